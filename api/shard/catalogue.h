/* Replicates the catalogue log between shards. Conventions are those of shards.h.
 *
 * The node that takes a change pushes it to every shard before it responds. In addition, each
 * shard's leader polls the home shard, which covers the pushes that failed. Both only extend a log
 * that the home shard's continues, and neither gives a restored shard a map that readmits it. */
#ifndef FLORIN_SHARD_CATALOGUE_H
#define FLORIN_SHARD_CATALOGUE_H

#include "api/shard/status.h"

#define SHARD_DIVERGED_TEXT                                                                        \
    "has a catalogue that differs from the home shard's; run: florinctl shard repair"

/* Appends to *log the entries of a shard after version `after`. */
int catalogue_read(const struct shard_call *call, unsigned shard, uint64_t after,
                   struct bytes *log);
/* Applies entries to a shard, in as many commands as it takes. */
int catalogue_write(const struct shard_call *call, unsigned shard, struct slice log);

/* Applies the home shard's entries after the shard's version, whatever its log holds. Unless
 * `admits`, the maps among them lose a restored shard's cluster_id, so that it stays restored. */
int catalogue_copy(const struct shard_call *call, unsigned shard, const struct shard_status *status,
                   bool admits);

/* Returns 1 if the shard has entries that the home shard lacks. Unless the shard is SHARD_LOCAL,
 * call->topology must come from the home shard. */
int catalogue_diverged(const struct shard_call *call, unsigned shard,
                       const struct shard_status *status);

/* Brings every shard up to date. Returns the set that may still be behind; sets no problem. */
uint64_t catalogue_push(const struct shard_call *call);

/* Brings this node's shard up to date. */
int catalogue_poll(const struct shard_call *call);

#endif
