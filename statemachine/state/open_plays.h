/* The index of open plays: the seqs of the entries that stand for a changed play which staff must
 * decide (feature level 11). changed_play.h keeps the index exact after each command.
 *
 * A step to the next open play costs at most 21 point reads, however many plays have been decided
 * or have never opened. Functions return -1 if the replica is broken. Loop thread. */
#ifndef FLORIN_OPEN_PLAYS_H
#define FLORIN_OPEN_PLAYS_H

#include "statemachine/state/state.h"

/* Adds `seq` to the index, or removes it. Returns 0 or -1. */
[[nodiscard]] int open_plays_set(struct state *s, uint64_t seq, bool is_open, struct fault *fault);

/* Replaces *seq by the first open play from there on, which may be *seq itself. Returns 1, or 0 if
 * there is none. */
[[nodiscard]] int open_plays_find(const struct state *s, uint64_t *seq, bool backwards,
                                  struct fault *fault);

#endif
