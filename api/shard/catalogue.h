/* Replicates the catalogue log between shards. Conventions are those of shards.h.
 *
 * The node that takes a change pushes it to every shard before it responds. In addition, each
 * shard's leader polls the home shard, which covers the pushes that failed. */
#ifndef FLORIN_SHARD_CATALOGUE_H
#define FLORIN_SHARD_CATALOGUE_H

#include "api/shard/shards.h"

/* Applies the entries of shard `from` after version `after` to shard `to`. */
int catalogue_copy(const struct shard_call *call, enum ticket_kind kind, unsigned from, unsigned to,
                   uint64_t after);

/* Brings every shard up to date. Returns the set that may still be behind; sets no problem. */
uint64_t catalogue_push(const struct shard_call *call);

/* Brings this node's shard up to date. */
int catalogue_poll(const struct shard_call *call);

#endif
