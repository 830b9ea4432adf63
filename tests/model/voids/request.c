/* Which adjustments a void takes with it. An adjustment names no win, only its request does. */
#include "tests/model/money/rules.h"
#include "tests/model/voids/rules.h"

bool model_is_item(const struct record *r)
{
    return (r->type == COMMAND_BET || r->type == COMMAND_WIN || r->type == COMMAND_ADJUST) &&
           r->verdict == VERDICT_APPLIED;
}

static bool is_in_request(const struct model *m, const struct record *r,
                          const struct record *member)
{
    return m->notes[r->seq - 1].call_seq == m->notes[member->seq - 1].call_seq;
}

const struct record *model_next_of_request(struct model *m, const struct record *member,
                                           const struct record *last)
{
    const struct record *r =
        last != NULL ? last + 1 : &m->records[m->notes[member->seq - 1].call_seq];

    for (; r < m->records + m->seq && is_in_request(m, r, member); r++) {
        if (model_is_item(r)) {
            return r;
        }
    }
    return NULL;
}

/* The bets and wins of a request that stand. */
struct owners {
    unsigned all, paying;               /* the second are wins above zero */
    unsigned all_listed, paying_listed; /* among the given entries */
    bool has_rollback;                  /* by the provider */
};

static bool is_among(const uint64_t *seqs, size_t n, uint64_t seq)
{
    while (n > 0 && seqs[n - 1] != seq) {
        n--;
    }
    return n > 0;
}

static struct owners owners_of(struct model *m, const struct record *adjustment,
                               const uint64_t *seqs, size_t n)
{
    struct owners o = {0};

    for (const struct record *r = model_next_of_request(m, adjustment, NULL); r != NULL;
         r = model_next_of_request(m, adjustment, r)) {
        if (transaction_of(m, r)->rolled_by != 0) {
            o.has_rollback |= !model_is_voided(m, r);
        } else if (r->type != COMMAND_ADJUST) {
            const bool pays = r->type == COMMAND_WIN && r->amount_minor > 0;

            o.all++;
            o.paying += pays;
            o.all_listed += is_among(seqs, n, r->seq);
            o.paying_listed += pays && is_among(seqs, n, r->seq);
        }
    }
    return o;
}

static bool is_standing_adjustment(struct model *m, const struct record *r)
{
    return r->type == COMMAND_ADJUST && r->verdict == VERDICT_APPLIED &&
           transaction_of(m, r)->rolled_by == 0;
}

bool model_goes_with(struct model *m, const struct record *r, const struct record *entry)
{
    if (!is_standing_adjustment(m, r) || !is_in_request(m, r, entry)) {
        return false;
    }
    const struct owners o = owners_of(m, r, &entry->seq, 1);

    return !o.has_rollback &&
           (o.paying_listed > 0 ? o.paying == 1 : o.all_listed > 0 && o.all == 1);
}

enum verdict model_add_adjustments(struct model *m, uint64_t *seqs, size_t *n, size_t most)
{
    const size_t n_of_round = *n;

    for (uint64_t seq = 1; seq <= m->seq; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (!is_standing_adjustment(m, r) || is_among(seqs, n_of_round, seq)) {
            continue;
        }
        const struct owners o = owners_of(m, r, seqs, n_of_round);
        const unsigned listed = o.paying > 0 ? o.paying_listed : o.all_listed;

        if (listed == 0) {
            continue;
        }
        if (listed < (o.paying > 0 ? o.paying : o.all) || o.has_rollback) {
            return VERDICT_FEE_UNCLEAR;
        }
        if (*n == most) {
            return VERDICT_ROUND_TOO_LARGE;
        }
        seqs[(*n)++] = seq;
    }
    return VERDICT_APPLIED;
}
