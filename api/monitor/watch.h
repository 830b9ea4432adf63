/* Probes the endpoints of other shards that owe this node an answer (api/shard/health.h).
 *
 * A probe is a linearizable read, so it fails on a frozen node and on hung disks alike. One is
 * nearly always waiting at a hung endpoint, whose recovery is thus noticed at once. While every
 * endpoint answers, nothing is sent. */
#ifndef FLORIN_MONITOR_WATCH_H
#define FLORIN_MONITOR_WATCH_H

#include "api/shard/shards.h"

struct watch;

/* Starts the thread, which starts one more for each probe under way. Borrows the shards. */
struct watch *watch_start(struct shards *shards);
void watch_stop(struct watch *watch);

#endif
