/* The part of the ledger feed that tells of wins without a stake, and of wins that were rejected
 * for good (feature level 10). Returns 0 or -1. Any thread that may read the state. */
#ifndef FLORIN_FEED_STAKE_H
#define FLORIN_FEED_STAKE_H

#include "statemachine/state/state.h"
#include "statemachine/types/feed.h"

/* Sets lacks_stake and needs_review in the entry's context, whose settle_seq must be known. */
[[nodiscard]] int feed_describe_stakeless(const struct state *s, const struct record *subject,
                                          struct feed_entry *entry, struct fault *fault);

#endif
