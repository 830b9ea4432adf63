/* Raises a new cluster to its initial feature level, so that the operator need not upgrade a
 * cluster that was just created.
 *
 * An empty ledger is at level 1. A leader that finds a ledger without keys submits the ordinary
 * upgrade command, ahead of the first operator key. The special cases are:
 *  - A founding member runs an older release. The cluster gets at most that member's level.
 *  - A founding member is absent. After a short wait the cluster starts at level 1, and this node
 *    upgrades it when that member connects. If this node restarts before then, the upgrade may be
 *    left to the operator.
 *
 * Loop thread only. */
#ifndef FLORIN_INITIAL_LEVEL_H
#define FLORIN_INITIAL_LEVEL_H

#include "consensus/replica/replica.h"

struct initial_level {
    unsigned level;        /* to reach; 0: nothing is left to do */
    uint64_t found_new_ms; /* monotonic time when the ledger was found empty; 0: it was not */
    uint64_t retry_at_ms;
    uint64_t catch_up_index; /* a leader applies up to here before it judges the ledger empty */
};

/* `level` 0 selects the highest. */
void initial_level_init(struct initial_level *task, unsigned level);

/* Call after each pump; never blocks. Returns false while the first key should wait. */
bool initial_level_advance(struct initial_level *task, struct replica *replica, struct gate *gate,
                           uint64_t now_ms);

#endif
