/* Stops a cluster that another one has replaced as its shard from serving players.
 *
 * The fence is a mark in the cluster's own directory, so it survives restarts and needs only
 * feature level 2. It holds for one epoch of the cluster's own map: a repair that includes the
 * cluster lifts it, which from level 4 on no repair does. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_FENCE_H
#define FLORIN_SHARD_FENCE_H

#include "api/shard/status.h"

/* True if a later map gives the shard of *status, which was not restored, to another cluster, or
 * omits it. */
bool fence_is_due(const struct shard_map *later, const struct shard_status *status);

/* Fences this node's shard, whose own map has this epoch. */
int fence_raise(const struct shard_call *call, uint32_t epoch);

/* Reads another shard's map, and raises the fence if it shows that this cluster was replaced. Fails
 * only if that shard does not answer. */
int fence_probe(const struct shard_call *call, unsigned shard);

/* By a stale read: 1 if the shard is fenced at this epoch of its map, else 0 or -1. */
int fence_read(const struct shard_call *call, unsigned shard, uint32_t epoch);

/* Notes the epoch of this node's own map, or 0 if it is unchanged, and reads the mark. */
int fence_load(const struct shard_call *call, uint32_t epoch);

/* Fails if one of these shards has been through a later repair than the home shard that answers.
 * That one's directory may then name the shard for a player who lives on another. */
int fence_check_directory(const struct shard_call *call, uint64_t shards);

bool fence_is_up(const struct shards *shards);

/* True if the fence is up, and only a restore or recovery can lift it. */
bool fence_is_final(const struct shard_call *call);

/* From feature level 4 on: true if the fence would stop the ticket, and this node's shard was
 * restored and has not been admitted. */
bool fence_awaits_repair(const struct shard_call *call, const struct ticket *t);

/* Precedes fence_admits for a ticket of this node's own shard. The first ones after the node's
 * start that the fence would stop wait for up to two seconds, while the node asks the other shards.
 * The monitor calls it without a ticket, so that later requests do not wait. */
int fence_prepare(const struct shard_call *call, const struct ticket *t);

/* False if the ticket moves money, changes a player or serves a game, and the fence is up or
 * `addressee` is a later generation of this cluster. It is empty for this node's own tickets. */
bool fence_admits(const struct shards *shards, const struct ticket *t, struct slice addressee);

#endif
