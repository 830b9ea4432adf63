/* A node's background checks: its links to other shards, the stored secrets, its entry in the
 * roster and, on a leader, its shard's endpoints. */
#ifndef FLORIN_MONITOR_H
#define FLORIN_MONITOR_H

#include "api/monitor/roster.h"
#include "api/request/exchange.h"

struct monitor;

/* Starts the thread. Borrows the api, which must have `shards`, and copies the listeners. */
struct monitor *monitor_start(const struct api *api, const struct listeners *listeners);
void monitor_stop(struct monitor *monitor);

/* Any thread. */
const struct self_report *monitor_self(const struct monitor *monitor);
void monitor_write_metrics(struct monitor *monitor, struct bytes *out);

#endif
