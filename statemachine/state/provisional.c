#include "statemachine/state/provisional.h"

#include "statemachine/state/state_private.h"

int state_settle(const struct state *s, uint64_t seq, struct settle *settle, struct fault *fault)
{
    struct entry_ref *entry = &settle->entry;
    const struct record *r = &entry->record;

    if (state_record(s, seq, &entry->record, fault) != 0 ||
        state_id_space(s, r->principal, r->player, &entry->ids, fault) != 0) {
        return -1;
    }
    int rc = state_transaction(s, entry->ids, r->id, &entry->transaction, fault);

    if (rc == 1) {
        rc = state_round(s, r->principal, r->player, r->round, &settle->round, fault);
    }
    if (rc < 0) {
        return -1;
    }
    if (rc == 0 || r->type != COMMAND_SETTLE) {
        return state_damaged(fault, "settle", r->id);
    }
    bool stands =
        settle->round.provisional.seq == seq && settle->round.provisional.amount_minor > 0;

    settle->provisional = stands ? settle->round.provisional : (struct provisional){0};
    return 0;
}

int state_held_minor(const struct state *s, const struct record *r, const struct transaction *row,
                     int64_t *minor, struct fault *fault)
{
    struct settle settle;

    *minor = r->held && row->released_by == 0 ? r->amount_minor - row->prepaid_minor : 0;
    if (*minor == 0 || r->type != COMMAND_SETTLE) {
        return 0;
    }
    if (state_settle(s, r->seq, &settle, fault) != 0) {
        return -1;
    }
    *minor = provisional_left(settle.provisional);
    return 0;
}
