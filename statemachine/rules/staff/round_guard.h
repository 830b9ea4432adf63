/* The guard `if_seq`: staff act on a round only while it is as they saw it (level 3). Otherwise
 * they might, for example, pay a missing win just after the provider's win has arrived. The command
 * names the seq of the round's last change that staff saw, and gets `stale` after a later one.
 *
 * A round changes with each applied record in it, with its closing, and with a win that another
 * round pays for one of its bets. A rejection changes nothing. From level 5, once the void of a win
 * or settle awaits approval, only a rollback, a void, a settle or a settle's final mark in the
 * round counts. Otherwise a player could keep the void stale by playing on.
 *
 * These functions walk the round's index. Loop thread. */
#ifndef FLORIN_ROUND_GUARD_H
#define FLORIN_ROUND_GUARD_H

#include "statemachine/rules/exit.h"

/* Sets *verdict to stale unless c->if_seq is a seq of c's round, and no change has followed it. For
 * the void of a transaction without a round, if_seq must be that transaction's seq, or from level
 * 11 that of the rollback which has last brought it back. A command without if_seq passes, except a
 * settle of a round that may have paid a win, because that win may be the one that the caller
 * believes to be missing. */
void round_guard_check(const struct state *s, const struct command *c, enum verdict *verdict);

/* An if_seq that ties c to its round as it is now. 0 if there is nothing to tie it to, or for a
 * settle that is stale without one. */
void round_guard_seq(const struct state *s, const struct command *c, uint64_t *seq);

#endif
