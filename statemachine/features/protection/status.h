/* Changes of a player's status, other than closing the account.
 *
 * A running self-exclusion can be extended, but never shortened. It ends in one of two ways:
 * - It lapses at the `until_ms` in the player's row.
 * - Under terms with return_on_request, it lasts until the player asks to return and has waited
 *   return_wait_s. The earliest time of that request is in struct exclusion. The player's row has
 *   no end until the request is made, so a bet needs no second lookup.
 *
 * These functions change the caller's copies of the rows, which the caller then stores. Of the
 * state they read only the clock and the feature level. Loop thread. */
#ifndef FLORIN_PROTECTION_STATUS_H
#define FLORIN_PROTECTION_STATUS_H

#include "statemachine/state/state.h"

/* Whether the update would end or shorten a running self-exclusion, or is a break that would not
 * keep the player away any longer. */
bool status_is_forbidden(const struct state *s, const struct player *p, const struct exclusion *e,
                         const struct command *c);

/* Applies an update that is not forbidden. `terms` are those of a new self-exclusion. */
void status_change(const struct state *s, struct player *p, struct exclusion *e,
                   const struct command *c, struct terms terms);

#endif
