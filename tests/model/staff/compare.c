/* Compares the back office's lists with the model, and runs the auditor's ledger verifier. */
#include "tests/model/compare.h"

#include <inttypes.h>

#include "cluster-config/verify/ledger_verify.h"
#include "tests/model/settle/rules.h"

static bool has_ended(struct model *m, const struct record *r, const char *how)
{
    uint64_t seq = model_end(m, r, how)->transaction.seq;

    return seq != 0 && m->records[seq - 1].verdict == VERDICT_APPLIED;
}

/* The record's state in the list, or ITEM_NONE if it does not belong there. */
static enum item_state state_in(struct model *m, enum list_kind kind, const struct record *r)
{
    if (kind == LIST_HELD_WINS && r->held) {
        if (model_under_review(m, r) > 0) {
            return ITEM_HELD;
        }
        return transaction_of(m, r)->rolled_by != 0 ? ITEM_VOIDED : ITEM_RELEASED;
    }
    if (kind == LIST_WITHDRAWALS && r->type == COMMAND_WITHDRAW && r->verdict == VERDICT_APPLIED) {
        const struct m_hold *h = model_hold(m, r->principal, r->player, r->id);

        if (h->ended) {
            return has_ended(m, r, "confirm") ? ITEM_CONFIRMED : ITEM_CANCELLED;
        }
        return h->expires_at_ms > m->clock_ms ? ITEM_PENDING : ITEM_EXPIRED;
    }
    return ITEM_NONE;
}

/* The newest record of the list at or before `seq`, or 0. */
static uint64_t newest_in(struct model *m, enum list_kind kind, uint64_t seq)
{
    while (seq > 0 && state_in(m, kind, &m->records[seq - 1]) == ITEM_NONE) {
        seq--;
    }
    return seq;
}

static bool differs(struct engine *e, enum list_kind kind, uint64_t seq)
{
    fault_set(&e->f.fault, "the list of %s differs at seq %" PRIu64,
              kind == LIST_HELD_WINS ? "held wins" : "withdrawals", seq);
    return false;
}

static bool same_list(struct engine *e, struct model *m, enum list_kind kind, struct bytes *bytes)
{
    struct query q = {.type = QUERY_LIST, .limit = 7, .list.kind = kind};
    uint64_t seq = newest_in(m, kind, m->seq);
    char cursor[LIST_CURSOR_MAX];
    struct list_step step;
    struct list_item item;
    struct answer a;
    struct record r;

    for (;;) {
        if (engine_ask(e, &q, &a, bytes) != 0) {
            return false;
        }
        step = list_step_of(a.payload);
        if (step.unindexed != 0 && model_may_be_indexing(m)) {
            return true;
        }
        for (; list_step_next(&step, &item) == 1; seq = newest_in(m, kind, seq - 1)) {
            if (record_unseal(item.body.base, item.body.len, &r, &e->f.fault) != 0 ||
                r.seq != seq || item.state != state_in(m, kind, &r)) {
                return differs(e, kind, seq);
            }
        }
        if (step.cursor.len == 0) {
            return seq == 0 || differs(e, kind, seq);
        }
        q.list.cursor =
            (struct slice){memcpy(cursor, step.cursor.base, step.cursor.len), step.cursor.len};
    }
}

bool compare_lists(struct engine *e, struct model *m, struct bytes *bytes)
{
    return !m->level_2 ||
           (same_list(e, m, LIST_WITHDRAWALS, bytes) && same_list(e, m, LIST_HELD_WINS, bytes));
}

bool verifier_accepts(const struct model *m, struct fault *fault)
{
    struct ledger_verifier *verifier = ledger_verifier_new();
    bool ok = true;

    for (size_t i = 0; i < m->principals.n; i++) {
        const struct m_principal *p = m->principals.list[i]->object;

        ledger_verifier_ids(verifier, table_part(m->principals.list[i], 0), p->policy.ids_scope);
    }
    for (uint64_t i = 0; ok && i < m->seq; i++) {
        ok = ledger_verifier_add(verifier, &m->records[i], fault) == 0;
    }
    ok = ok && ledger_verifier_finish(verifier, fault) == 0;
    ledger_verifier_free(verifier);
    return ok;
}
