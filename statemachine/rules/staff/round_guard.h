/* if_seq: staff act on a round only while it is as they saw it (level 3).
 *
 * A round changes with each applied record in it, with its closing, and with a win that another
 * round pays for one of its bets. A rejection changes nothing. Once the void of a win awaits
 * approval, further play does not count either, or a player could outrun it.
 *
 * Functions walk the round's index. Loop thread. */
#ifndef FLORIN_ROUND_GUARD_H
#define FLORIN_ROUND_GUARD_H

#include "statemachine/rules/exit.h"

/* Sets *verdict to stale unless c->if_seq is a seq of c's round, and no change has followed it.
 * A command without if_seq passes, except a settle of a round that has paid a win: that win may be
 * the one that the caller misses. */
void round_guard_check(const struct state *s, const struct command *c, enum verdict *verdict);

/* An if_seq that ties c to its round as it is now. 0 if there is nothing to tie it to, or for a
 * settle that is stale without one. */
void round_guard_seq(const struct state *s, const struct command *c, uint64_t *seq);

#endif
