/* Tells the reports of wins without a stake, and of rejected wins; feed_stake.h has the contract.
 *
 * The rules mark such an entry once. Whether the case is still open is read from the present state,
 * so that the row leaves the exceptions report when someone has put the case right. */
#include "statemachine/queries/feed_stake.h"

#include "statemachine/state/settlement.h"
#include "statemachine/state/state_handover.h"

/* Whether a win that preceded the rejected bet, or the tombstone of its bet, still stands: 1, 0 or
 * -1. */
static int has_early_win(const struct state *s, const struct record *bet, struct fault *fault)
{
    struct round round = {.unnamed_wins = 0};
    uint64_t wins;

    if (settlement_early_wins(s, bet, &wins, fault) != 0 ||
        (bet->type == COMMAND_BET && bet->round.len > 0 &&
         state_round(s, bet->principal, bet->player, bet->round, &round, fault) < 0)) {
        return -1;
    }
    return wins > 0 || round.unnamed_wins > 0;
}

/* Whether the win stands, while a bet that it needs does not: 1, 0 or -1. */
static int stands_alone(const struct state *s, const struct record *win, struct fault *fault)
{
    struct transaction row = {0};
    struct entry_ref bet;
    struct id_space ids;

    if (state_transaction_of(s, win, &row, fault) < 0 ||
        state_id_space(s, win->principal, win->player, &ids, fault) != 0) {
        return -1;
    }
    const int rc = settlement_find_bet(s, ids, win, &bet, fault);

    if (rc < 0) {
        return -1;
    }
    return row.rolled_by == 0 &&
           (rc == 0 || bet.transaction.rolled_by != 0 || win_awaits_voided_play(&row) ||
            (row.is_for_round && row.lacks_stake));
}

/* Whether the casino has the money of a rejected deposit, and no account shows it: 1, 0 or -1. A
 * platform may ask before it takes the money, but a gateway reports money that it has. A dialect
 * sets that money aside as an unallocated payment, which a handover may have moved since. */
static int is_in_no_account(const struct state *s, const struct record *deposit,
                            const struct transaction *row, struct fault *fault)
{
    struct unallocated payment;
    struct handover handover;

    if (!row->is_paired && !slice_equal(deposit->principal, deposit->gateway)) {
        return 0;
    }
    int rc = state_unallocated(s, deposit->gateway, deposit->id, &payment, fault);

    if (rc == 0) {
        rc = state_handover(s, deposit->gateway, deposit->id, &handover, fault);
    }
    return rc < 0 ? -1 : rc == 0;
}

static bool may_be_marked(const struct feed_entry *entry)
{
    const struct record *r = &entry->record;

    if (r->verdict != VERDICT_APPLIED) {
        return r->type == COMMAND_BET || r->verdict == VERDICT_TOMBSTONE ||
               record_is(r, CATEGORY_UNPAID);
    }
    return r->type == COMMAND_WIN_RELEASE ||
           (r->type == COMMAND_WIN && entry->context.settle_seq != 0);
}

int feed_describe_stakeless(const struct state *s, const struct record *subject,
                            struct feed_entry *entry, struct fault *fault)
{
    const struct record *r = &entry->record;
    struct transaction own = {0};
    int rc = 0;

    if (!may_be_marked(entry)) {
        return 0;
    }
    if (state_transaction_of(s, r, &own, fault) < 0) {
        return -1;
    }
    if (record_is(r, CATEGORY_UNPAID) && r->type == COMMAND_DEPOSIT) {
        rc = is_in_no_account(s, r, &own, fault);
    } else if (record_is(r, CATEGORY_UNPAID)) {
        rc = own.rolled_by == 0;
    } else if (own.lacks_stake) {
        rc = r->verdict != VERDICT_APPLIED ? has_early_win(s, r, fault)
                                           : stands_alone(s, subject, fault);
    }
    entry->context.lacks_stake = own.lacks_stake;
    entry->context.needs_review = rc == 1;
    return rc < 0 ? -1 : 0;
}
