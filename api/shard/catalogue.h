/* Replicates the catalogue from the home shard to the other shards. The catalogue has the
 * currencies, providers, gateways, keys, policies and the shard map. The home shard appends each
 * changed row to a log, and the other shards apply that log through their own Raft logs.
 *
 * The node that takes a change tries to push it to every shard before it responds. In addition,
 * each shard's leader polls the home shard, which covers the pushes that failed.
 *
 * Pushes and polls give the same guarantees:
 * - They do not extend the log of a shard that has diverged, which needs a repair. A shard counts
 *   as diverged if the home shard lacks its last entry at that version, or if its map has a later
 *   epoch than the home shard's. Earlier entries are not compared.
 * - They never give a restored shard a map that would admit it again. Only a repair may do that.
 *
 * Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_CATALOGUE_H
#define FLORIN_SHARD_CATALOGUE_H

#include "api/shard/status.h"

#define SHARD_DIVERGED_TEXT                                                                        \
    "has a catalogue that differs from the home shard's; run: florinctl shard repair"

/* Appends to *log the entries of a shard after version `after`. */
[[nodiscard]] int catalogue_read(const struct shard_call *call, unsigned shard, uint64_t after,
                                 struct bytes *log);
/* Applies entries to a shard, in as many commands as it takes. */
[[nodiscard]] int catalogue_write(const struct shard_call *call, unsigned shard, struct slice log);

/* Applies the home shard's entries after the shard's version, without checking whether the shard
 * has diverged. Unless `admits`, the cluster_id of a restored shard is removed from the maps among
 * those entries, so that the shard stays restored. */
[[nodiscard]] int catalogue_copy(const struct shard_call *call, unsigned shard,
                                 const struct shard_status *status, bool admits);

/* Returns 1 if the shard has diverged. Unless the shard is SHARD_LOCAL, call->topology must come
 * from the home shard. */
[[nodiscard]] int catalogue_diverged(const struct shard_call *call, unsigned shard,
                                     const struct shard_status *status);

/* Tries to update every shard. Returns the set that may still be behind; sets no problem. */
uint64_t catalogue_push(const struct shard_call *call);

/* Brings this node's shard up to date. */
[[nodiscard]] int catalogue_poll(const struct shard_call *call);

#endif
