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

/* Whether `a_ms` is a later end than `b_ms`. An end of 0 means never. */
static inline bool status_ends_later(uint64_t a_ms, uint64_t b_ms)
{
    return b_ms != 0 && (a_ms == 0 || a_ms > b_ms);
}

/* Whether the update sets a block that takes effect when the running self-exclusion ends. */
bool status_queues_block(const struct state *s, const struct player *p, const struct command *c);

/* Whether the player is shown as self-excluded, with a block that can outlast the exclusion. */
bool status_block_follows(const struct state *s, const struct player *p, const struct exclusion *e);

/* Whether the update would end or shorten a running self-exclusion, or is a break that would not
 * keep the player away any longer. */
bool status_is_forbidden(const struct state *s, const struct player *p, const struct exclusion *e,
                         const struct command *c);

/* Applies an update that is not forbidden. `terms` are those of a new self-exclusion. */
void status_change(const struct state *s, struct player *p, struct exclusion *e,
                   const struct command *c, struct terms terms);

#endif
