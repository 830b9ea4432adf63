/* Keeps an account from being erased while a provider may still pay a win into it. Worker threads.
 */
#ifndef FLORIN_V1_WAITING_ROUNDS_H
#define FLORIN_V1_WAITING_ROUNDS_H

#include "api/request/exchange.h"

/* Refuses, and names the rounds, if the player has an open round in which a bet has no result. The
 * rounds of a provider with `silent_losses` do not count. Reads the player's shard, and changes
 * nothing. Returns 0, or -1 with the problem. */
[[nodiscard]] int waiting_rounds_check(struct exchange *x, struct slice player);

#endif
