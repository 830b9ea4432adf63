/* The background work of a shard's leader: following the catalogue, sweeping ids into the directory
 * and resuming handovers. */
#ifndef FLORIN_SHARD_POLLER_H
#define FLORIN_SHARD_POLLER_H

#include "api/shard/shards.h"

struct shard_poller;

/* Starts the thread, which sends nothing in an unsharded cluster. Borrows both. */
struct shard_poller *shard_poller_start(struct shards *shards, struct reporter *reporter);
void shard_poller_stop(struct shard_poller *poller);

#endif
