/* Tells a slow call to another shard from a hung node, by probing each endpoint that has owed this
 * node an answer for too long (api/shard/health.h).
 *
 * A probe is a linearizable read, so it fails on a frozen node and on hung disks alike. A hung
 * endpoint gets a new probe soon after the last one has ended. So a probe is nearly always waiting
 * there, and the endpoint's recovery is soon noticed. While every endpoint answers promptly,
 * nothing is sent. */
#ifndef FLORIN_MONITOR_WATCH_H
#define FLORIN_MONITOR_WATCH_H

#include "api/shard/shards.h"

struct watch;

/* Starts the watching thread, which starts a temporary thread for each probe. Borrows the
 * shards. */
struct watch *watch_start(struct shards *shards);
void watch_stop(struct watch *watch);

#endif
