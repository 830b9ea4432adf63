/* The one state of a bet, a round or a payment, from the facts that the rules keep.
 *
 * A round that was opened below level 3 has no leg. While it is open, it and its unsettled bets
 * have LIFECYCLE_NONE. Pure; any thread. */
#ifndef FLORIN_LIFECYCLE_H
#define FLORIN_LIFECYCLE_H

#include "statemachine/state/state_dialect.h"

enum lifecycle lifecycle_of_round(const struct round *round);

/* Of an applied bet. `round` is NULL if the bet names none. */
enum lifecycle lifecycle_of_bet(const struct transaction *bet, const struct round *round);

/* Of an applied record with its row. `unallocated` is the payment that a record of that type names,
 * else NULL. LIFECYCLE_NONE unless the record is a payment, refund or chargeback. */
enum lifecycle lifecycle_of_payment(const struct record *r, const struct transaction *row,
                                    const struct unallocated *unallocated);

/* Of a confirmed withdrawal, from its confirmation with that record's row. */
enum lifecycle lifecycle_of_payout(const struct record *confirmation,
                                   const struct transaction *row);

#endif
