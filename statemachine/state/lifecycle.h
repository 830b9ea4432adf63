/* The lifecycle of a bet, a round or a payment: the one word, such as "settled", that describes its
 * state. A lifecycle is derived from the rows that the rules keep, so every reader shows the same
 * word.
 *
 * A round that was opened below level 3 has no leg (rows.h), so nothing says whether it waits for a
 * result. While such a round is open, the round and its unsettled bets have LIFECYCLE_NONE. Pure;
 * any thread. */
#ifndef FLORIN_LIFECYCLE_H
#define FLORIN_LIFECYCLE_H

#include "statemachine/state/state_dialect.h"

enum lifecycle lifecycle_of_round(const struct round *round);

/* The lifecycle of an applied bet. `round` is NULL if the bet names no round. */
enum lifecycle lifecycle_of_bet(const struct transaction *bet, const struct round *round);

/* The lifecycle of an applied record, whose transaction is `row`. For a record of type
 * `unallocated`, pass the payment that it names; otherwise pass NULL. The result is LIFECYCLE_NONE
 * unless the record is a payment, refund or chargeback. */
enum lifecycle lifecycle_of_payment(const struct record *r, const struct transaction *row,
                                    const struct unallocated *unallocated);

/* The lifecycle of a confirmed withdrawal. `row` is the transaction of its confirmation. */
enum lifecycle lifecycle_of_payout(const struct record *confirmation,
                                   const struct transaction *row);

#endif
