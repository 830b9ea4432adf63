/* Payments and grants that two shards have given to different players, which restores and feature
 * level 2 can cause. Conventions are those of shards.h. */
#ifndef FLORIN_V1_SHARD_CONFLICTS_H
#define FLORIN_V1_SHARD_CONFLICTS_H

#include "api/shard/shards.h"
#include "api/v1/shards/cursor.h"
#include "statemachine/types/shard/claim.h"
#include "statemachine/types/shard/holding.h"

/* Its slices last for the visit. */
struct conflict {
    struct claimed_id id;
    uint64_t shards; /* the set that has it */
    struct holding of[SHARDS_MAX + 1];
};

/* Returns 0, -1, or 1 to pause after the current page. */
typedef int conflict_fn(struct shard_call *call, const struct conflict *conflict, void *context);

/* Reads the grants and ledgers of a set of shards from *at on, for up to half of the call's time. A
 * conflict can be visited several times. There are none while a node runs release 0.2.0. It
 * skips the records that are older than `since_ms`, a Unix time or 0. */
int conflicts_walk(struct shard_call *call, uint64_t set, uint64_t since_ms, struct position *at,
                   conflict_fn *visit, void *context);

#endif
