/* What is particular to calls through a dialect: responses without a seq, rejections without a
 * record, and records without a call of their own. */
#include "jepsen/checks/check_private.h"

/* All zero if there is none. */
static struct record find(const struct checking *k, const struct call *c, struct ref id, bool end)
{
    size_t slot = 0;
    uint64_t seq =
        ledger_find(k->l, history_text(k->h, c->provider), history_text(k->h, id), end, &slot);
    struct record r = {0};

    if (seq != 0) {
        ledger_record(k->l, seq, &r);
    }
    return r;
}

void check_dialects_resolve(struct checking *k)
{
    for (size_t i = 0; i < k->h->n_parts; i++) {
        struct part *p = &k->h->parts[i];
        const struct call *c = &k->h->calls[p->call];
        bool end = fn_ends_original(c->f);
        struct ref id = end ? p->original : p->id;

        if (!c->dialect || c->end != END_OK || fn_is_read(c->f) || p->answered) {
            continue;
        }
        /* A reversal that came first bars the refund or dispute, which is only acknowledged. */
        if (fn_takes_back_deposit(c->f) && find(k, c, id, true).verdict == VERDICT_TOMBSTONE) {
            continue;
        }
        p->seq = find(k, c, id, end).seq;
        p->answered = p->seq != 0;
        if (!p->answered) {
            anomaly_tell(k, ANOMALY_LOST, p->call, NOBODY, 0, 0,
                         "%s %.*s was acknowledged, and is not in the ledger", fn_name(c->f),
                         (int)id.len, history_text(k->h, id).base);
        }
    }
}

static bool may_reject(const struct checking *k, const struct call *c, struct slice error)
{
    const struct part *p = &k->h->parts[c->first_part];

    if (slice_is(error, "unknown_transaction") &&
        (fn_takes_back_deposit(c->f) || c->f == FN_REVERSE)) {
        uint64_t seq = find(k, c, c->f == FN_REVERSE ? c->payment : p->original, false).seq;

        return seq == 0 || k->facts[seq - 1].known_ns >= c->invoked_ns;
    }
    return slice_is(error, "unavailable") || slice_is(error, "overloaded") ||
           slice_is(error, "refused");
}

void check_dialects(struct checking *k)
{
    for (uint32_t i = 0; i < k->h->n_calls; i++) {
        const struct call *c = &k->h->calls[i];
        struct slice error = history_text(k->h, c->error);

        if (c->dialect && c->end == END_FAIL && !fn_is_read(c->f) && !may_reject(k, c, error)) {
            anomaly_tell(k, ANOMALY_WRONG_REFUSAL, i, NOBODY, 0, 0,
                         "a dialect's %s was rejected with %.*s for no reason", fn_name(c->f),
                         (int)error.len, error.base);
        }
    }
}

bool check_needs_no_call(const struct record *r)
{
    return check_is_expiry(r) || r->reinstates || slice_is(r->gateway, UNALLOCATED_GATEWAY) ||
           (r->type == COMMAND_ROUND_CLOSE && slice_is(r->principal, DIALECT_PROVIDER));
}
