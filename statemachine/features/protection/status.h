/* Changes of a player's status, closing aside. They work on copies, which the caller puts.
 *
 * A self-exclusion that does not lapse has no end in the player's row until a return is requested,
 * so a bet needs no lookup. Its terms are in struct exclusion. Pure. */
#ifndef FLORIN_PROTECTION_STATUS_H
#define FLORIN_PROTECTION_STATUS_H

#include "statemachine/state/state.h"

/* Whether the update would end or shorten a running self-exclusion, or replace it by a break. */
bool status_is_forbidden(const struct player *p, const struct exclusion *e, const struct command *c,
                         uint64_t clock_ms);

/* Applies an update that is not forbidden. `terms` are those of a new self-exclusion. */
void status_change(struct player *p, struct exclusion *e, const struct command *c,
                   struct terms terms, uint64_t clock_ms);

#endif
