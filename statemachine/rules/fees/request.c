/* Finds the transactions of one request; request.h has the contract.
 *
 * A request's records follow each other, and share their player, time and origin. */
#include "statemachine/rules/fees/request.h"

#include <sys/param.h>

#include "statemachine/rules/stake/stake.h"

/* An item may bring further records, such as the conversion of a bonus. */
constexpr int RECORDS_BESIDE_MAX = 4 * ITEMS_MAX;

static bool is_item(const struct record *r)
{
    return (r->type == COMMAND_BET || r->type == COMMAND_WIN || r->type == COMMAND_ADJUST) &&
           r->verdict == VERDICT_APPLIED;
}

/* Reads entry `seq`, whose row is set only for an item. An item of another request ends the search,
 * which a batch of one player would otherwise make long. */
static bool may_be_beside(const struct state *s, const struct entry_ref *member, uint64_t seq,
                          struct entry_ref *e)
{
    const struct record *of = &member->record, *r = &e->record;

    if (seq == 0 || seq > s->seq || MAX(seq, of->seq) - MIN(seq, of->seq) >= RECORDS_BESIDE_MAX) {
        return false;
    }
    TRY(state_record, s, seq, &e->record);
    e->transaction.seq = 0;
    return r->at_ms == of->at_ms && slice_equal(r->player, of->player) &&
           (!is_item(r) || !TRY(state_transaction_of, s, r, &e->transaction) ||
            e->transaction.origin == member->transaction.origin);
}

static void add_if(bool belongs, struct request_seqs *list, uint64_t seq)
{
    if (belongs && list->n < ITEMS_MAX) {
        list->seqs[list->n++] = seq;
    }
}

static void add_item(const struct state *s, const struct entry_ref *item,
                     struct request_entries *request)
{
    const struct record *r = &item->record;
    const bool stands = item->transaction.rolled_by == 0;
    const bool adjusts = r->type == COMMAND_ADJUST;
    const bool is_fee = adjusts && r->debit.kind == ACCOUNT_PLAYER;

    add_if(r->type == COMMAND_WIN, &request->wins, r->seq);
    add_if(is_fee, &request->fees, r->seq);
    add_if(stands && !adjusts, &request->standing, r->seq);
    add_if(stands && r->type == COMMAND_WIN && r->amount_minor > 0, &request->paying, r->seq);
    add_if(stands && adjusts, &request->adjustments, r->seq);
    add_if(!stands && adjusts, &request->voided, r->seq);
    request->last_seq = adjusts ? request->last_seq : r->seq;
    request->has_voided_fee |= is_fee && !stands;
    request->has_standing_fee |= is_fee && stands;
    request->has_held |= r->held;
    request->has_rollback |= !stands && !stake_is_void(s, item->transaction.rolled_by);
}

void request_read(const struct state *s, const struct entry_ref *member,
                  struct request_entries *request)
{
    uint64_t seq = member->record.seq;
    struct entry_ref e;

    *request = (struct request_entries){.last_seq = 0};
    while (may_be_beside(s, member, seq - 1, &e)) {
        seq--;
    }
    for (; may_be_beside(s, member, seq, &e); seq++) {
        if (e.transaction.seq != 0) {
            add_item(s, &e, request);
        }
    }
}
