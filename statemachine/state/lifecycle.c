/* Derives the lifecycle of a bet, a round or a payment; lifecycle.h has the contract.
 *
 * A lifecycle describes the present, so it can go back: a settled bet can be open again if its only
 * win is rolled back. "Settled" does not mean that a win was paid. A bet without a round stays open
 * until a win names it or it is reversed.
 *
 * A round is played in *legs*. A leg is a run of bets and the wins that follow them, and the next
 * bet after such a win normally begins a new leg. A bet in a round also counts as settled once its
 * leg has a win, once a later leg has begun, or once the round is closed. An open round is waiting
 * while its current leg has an unreversed bet but no win, and otherwise counts as settled. Staff's
 * payment of a missing win counts as a win. A jackpot or promotional win that names no bet does
 * not, because it can arrive at any time. Nor does the correction of an earlier leg's win. */
#include "statemachine/state/lifecycle.h"

enum lifecycle lifecycle_of_round(const struct round *round)
{
    if (round->closed_by != 0) {
        return round->voided ? LIFECYCLE_VOIDED : LIFECYCLE_CLOSED;
    }
    if (round->leg.since == 0) {
        return LIFECYCLE_NONE;
    }
    return round->leg.bets > 0 && round->leg.wins == 0 ? LIFECYCLE_WAITING : LIFECYCLE_SETTLED;
}

enum lifecycle lifecycle_of_bet(const struct transaction *bet, const struct round *round)
{
    enum lifecycle of_round = round == NULL ? LIFECYCLE_WAITING : lifecycle_of_round(round);

    if (bet->rolled_by != 0) {
        return LIFECYCLE_REVERSED;
    }
    if (bet->wins > 0 || (round != NULL && bet->seq < round->leg.since)) {
        return LIFECYCLE_SETTLED;
    }
    if (of_round == LIFECYCLE_NONE) {
        return LIFECYCLE_NONE;
    }
    return of_round == LIFECYCLE_WAITING ? LIFECYCLE_OPEN : LIFECYCLE_SETTLED;
}

static enum lifecycle of_unallocated(const struct unallocated *payment)
{
    enum unallocated_status status = unallocated_status(payment);

    if (status == UNALLOCATED_ASSIGNED) {
        return LIFECYCLE_ASSIGNED;
    }
    return status == UNALLOCATED_REFUNDED ? LIFECYCLE_REFUNDED : LIFECYCLE_OPEN;
}

enum lifecycle lifecycle_of_payment(const struct record *r, const struct transaction *row,
                                    const struct unallocated *unallocated)
{
    if (unallocated != NULL) {
        return unallocated->seq == r->seq ? of_unallocated(unallocated) : LIFECYCLE_NONE;
    }
    if (r->type == COMMAND_DEPOSIT) {
        if (row->taken_minor == 0) {
            return LIFECYCLE_CREDITED;
        }
        return row->taken_minor < r->amount_minor ? LIFECYCLE_PARTLY_RETURNED : LIFECYCLE_RETURNED;
    }
    if (r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) {
        return LIFECYCLE_NONE;
    }
    if (row->rolled_by != 0) {
        return LIFECYCLE_REVERSED;
    }
    return row->taken_minor > 0 ? LIFECYCLE_PARTLY_REVERSED : LIFECYCLE_DEBITED;
}

enum lifecycle lifecycle_of_payout(const struct record *confirmation, const struct transaction *row)
{
    if (row->taken_minor == 0) {
        return LIFECYCLE_DEBITED;
    }
    return row->taken_minor < confirmation->requested_minor ? LIFECYCLE_PARTLY_RETURNED
                                                            : LIFECYCLE_RETURNED;
}
