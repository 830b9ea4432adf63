/* Refuses `recover --lead` if the cluster that it would replace still seems to run. Florin has no
 * lease, so an old cluster with a majority would go on taking bets beside the new one. One thread;
 * the check blocks. */
#ifndef FLORIN_OLD_VOTERS_H
#define FLORIN_OLD_VOTERS_H

#include "node/datadir/survivor.h"

/* Returns -1 with the fault if a majority of the survivor's voters accepts connections at their
 * peer addresses, and 0 otherwise. It waits at most a second, apart from looking up names. */
[[nodiscard]] int old_voters_check_stopped(const struct survivor *s, struct fault *fault);

#endif
