/* Finds conflicts. A conflict is a payment or grant that two shards have given to different
 * players, so that it may have been paid twice. Restores can cause conflicts, and so can feature
 * level 2, at which a shard does not yet claim such an id at the home shard before it books the id.
 *
 * The walk reads a page of ids from one shard, and asks every shard which player holds each id.
 * Worker threads; calls block. Functions return 0, or -1 with the call's problem set. */
#ifndef FLORIN_V1_SHARD_CONFLICTS_H
#define FLORIN_V1_SHARD_CONFLICTS_H

#include "api/shard/shards.h"
#include "api/v1/shards/cursor.h"
#include "statemachine/types/shard/claim.h"
#include "statemachine/types/shard/holding.h"

/* The slices are valid only during the visit. */
struct conflict {
    struct claimed_id id;
    uint64_t shards; /* the set of shards on which the id stands for a player */
    struct holding of[SHARDS_MAX + 1];
};

/* Returns 0, -1, or 1 to pause after the current page. */
typedef int conflict_fn(struct shard_call *call, const struct conflict *conflict, void *context);

/* Visits the conflicts among the grants and ledger records of the shards in `set`. Starts at *at,
 * advances *at, and pauses after about half of the call's time. A conflict can be visited several
 * times. Records older than `since_ms`, a Unix time or 0, may be skipped. */
[[nodiscard]] int conflicts_walk(struct shard_call *call, uint64_t set, uint64_t since_ms,
                                 struct position *at, conflict_fn *visit, void *context);

#endif
