/* Probes the endpoints of the other shards, and reports their state in the log and in metrics.
 * One thread probes; any thread may write the metrics. */
#ifndef FLORIN_MONITOR_LINKS_H
#define FLORIN_MONITOR_LINKS_H

#include "api/shard/shards.h"

struct links;

/* Borrows the reporter. */
struct links *links_new(struct reporter *reporter);
void links_free(struct links *links);

/* If a probe is due, probes the next endpoint of each other shard. Blocks at most until the call's
 * deadline. The state that is reported for a shard changes only after a whole pass over the shard's
 * endpoints. */
void links_probe(struct links *links, const struct shard_call *call);

void links_write_metrics(struct links *links, struct bytes *out);

#endif
