/* Changes of a player's status, closing aside. They work on copies, which the caller puts.
 *
 * A self-exclusion that does not lapse has no end in the player's row until a return is requested,
 * so a bet needs no lookup. Its terms are in struct exclusion. They read only the clock and the
 * level. */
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
