/* The thread `shard-poller`, which does the background work of a shard's leader. In each round it
 * follows the home shard's catalogue (catalogue.h), sweeps ids into the directory (claims.h),
 * resumes handovers (handovers.h) and retries kept events (kept.h).
 *
 * Every node runs the thread, but only a leader does the jobs. Each job is safe to repeat, so a
 * change of leader needs no coordination. A job that fails is logged when it first fails or its
 * error's HTTP status changes, and again when it recovers. */
#ifndef FLORIN_SHARD_POLLER_H
#define FLORIN_SHARD_POLLER_H

#include "api/shard/shards.h"

struct shard_poller;

/* Starts the thread, which in an unsharded cluster only retries kept events. Borrows `shards` and
 * `reporter` until shard_poller_stop, which joins the thread and frees the poller. */
struct shard_poller *shard_poller_start(struct shards *shards, struct reporter *reporter);
void shard_poller_stop(struct shard_poller *poller);

#endif
