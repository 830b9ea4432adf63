/* Stops a cluster that another cluster has replaced as its shard from serving players. After a
 * shard has been restored elsewhere and repaired, its old cluster may come back. If both took bets,
 * a player could spend the same balance twice.
 *
 * A cluster learns that it was replaced when the home shard's catalogue, or a probe of any other
 * shard, shows a map of a later epoch that gives its shard to another cluster or omits it. It then
 * raises the fence, and declines the tickets that serve players: reads of a wallet for a game, and
 * commands that name a player, make a grant or are not TRAFFIC_ADMIN (command_spec.h). A node that
 * has just started asks the other shards before it serves such a ticket. If none answers, it serves
 * its players, because bets must not depend on another shard. A replaced cluster that can reach no
 * other shard is therefore not stopped.
 *
 * The fence is a mark in the cluster's own directory, so it survives restarts and needs only
 * feature level 2. It holds for one epoch of the cluster's own map. Below level 4, a repair that
 * includes the cluster begins a new epoch and so lifts the fence. From level 4 on, no repair does,
 * because admitting the cluster again would drop all that its successor has booked.
 *
 * Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_FENCE_H
#define FLORIN_SHARD_FENCE_H

#include "api/shard/status.h"

/* True if the cluster of *status must be fenced: it was not restored, and `later` is a map of a
 * later repair that gives its shard to another cluster or omits the shard. */
bool fence_is_due(const struct shard_map *later, const struct shard_status *status);

/* Fences this node's shard, whose own map has this epoch. */
[[nodiscard]] int fence_raise(const struct shard_call *call, uint32_t epoch);

/* Reads another shard's map, and raises the fence if it shows that this cluster was replaced. Fails
 * only if that read fails. */
[[nodiscard]] int fence_probe(const struct shard_call *call, unsigned shard);

/* By a stale read: 1 if the shard is fenced at this epoch of its map, else 0 or -1. */
[[nodiscard]] int fence_read(const struct shard_call *call, unsigned shard, uint32_t epoch);

/* Notes `epoch` as that of this node's own map, and reads whether the fence is up at that epoch.
 * Pass 0 if the epoch is unchanged. */
[[nodiscard]] int fence_load(const struct shard_call *call, uint32_t epoch);

/* Fails if the home shard does not answer, or if one of these shards shows a later repair than the
 * home shard does. In the second case that home shard has been replaced, and its directory may name
 * the wrong shard for a player. */
[[nodiscard]] int fence_check_directory(const struct shard_call *call, uint64_t shards);

bool fence_is_up(const struct shards *shards);

/* True if the fence is up, and only a restore or recovery can lift it. */
bool fence_is_final(const struct shard_call *call);

/* From feature level 4 on: true if the ticket serves players and is no part of a repair, and this
 * node's shard was restored and has not been repaired. */
bool fence_awaits_repair(const struct shard_call *call, const struct ticket *t);

/* Call this before fence_admits for a ticket of this node's own shard. After the node's start, the
 * first tickets that a fence would stop wait here while the node asks the other shards. The monitor
 * calls this with `t` NULL, so that later requests need not wait. */
[[nodiscard]] int fence_prepare(const struct shard_call *call, const struct ticket *t);

/* False if the ticket is one that a fence stops, while either the fence is up or `addressee` is a
 * later generation of this cluster. `addressee` is the cluster that the caller meant to reach, and
 * is empty for this node's own tickets. */
bool fence_admits(const struct shards *shards, const struct ticket *t, struct slice addressee);

#endif
