/* Remembers the shards of recent players, so that most requests need no lookup in the directory. It
 * is a set-associative cache of keyed 120-bit fingerprints, and holds about two million players in
 * 32 MiB, which are allocated at the first insertion.
 *
 * The epoch of the shard map is part of each fingerprint. A repair may move a player in the
 * directory, and its new epoch makes all older entries miss. Any thread. */
#ifndef FLORIN_PLACEMENT_CACHE_H
#define FLORIN_PLACEMENT_CACHE_H

#include "statemachine/types/shard/shard.h"

struct placement_cache;

struct placement_cache *placement_cache_new(void);
void placement_cache_free(struct placement_cache *cache);

/* SHARD_NONE unless the player was inserted under the same epoch of the shard map. */
unsigned placement_cache_get(struct placement_cache *cache, uint32_t epoch, struct slice player);
void placement_cache_put(struct placement_cache *cache, uint32_t epoch, struct placement placement);

#endif
