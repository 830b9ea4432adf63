/* The state of one request of a repair. Functions return 0, or -1 with the request's problem set.
 */
#ifndef FLORIN_V1_SHARD_REPAIR_H
#define FLORIN_V1_SHARD_REPAIR_H

#include "api/shard/status.h"
#include "api/v1/shards/catalogue_merge.h"
#include "api/v1/shards/duplicates.h"
#include "api/v1/shards/levels.h"
#include "api/v1/shards/map_edit.h"

struct repair {
    struct map_edit edit;
    struct shard_status status[SHARDS_MAX + 1];
    uint64_t restored; /* a set of shards */
    struct catalogues catalogues;
    struct shard_map newest; /* of those in the catalogues */

    struct repair_cursor cursor; /* it starts over if a shard is restored in the middle */
    bool tail_only;              /* see repair_limit_to_tail; the cursor's fingerprint keeps it */
    uint64_t n_players, n_frozen;
    struct bytes conflicts; /* texts: the ids of payments and grants */
};

/* Changes nothing while a rival answers. Leaves the stage to be repeated after it has learned of
 * further shards, or has raised a level, which may have changed the map. At level 4 it first
 * leads to the check of overlap.h, and does its work in STAGE_CHECKED. */
int repair_catalogue(struct repair *r);

/* Before the check; `levels` is indexed by shard. At level 4, shards whose own maps have one epoch
 * all continue histories that were admitted together, and that gave no id to two players. So if
 * some of them were restored, the search for conflicts needs only the newest records. */
void repair_limit_to_tail(struct repair *r, const struct shard_levels *levels);

/* The `since_ms` of conflicts_walk. */
uint64_t repair_since_ms(const struct repair *r);

/* Stores the draft, and gives the catalogue to every shard. */
int repair_begin_epoch(struct repair *r);

#endif
