/* The `monitor` thread, which runs a node's background jobs in turn, about twice a second:
 * - Keep this node's entry in the roster current (roster.h).
 * - Check that this node's keys decrypt the stored secrets (secrets.h).
 * - For the metrics, read the pending approvals, the oldest kept event, the disabled providers and
 *   the stops.
 * - On the leader, keep the shard's endpoints in step with its members (follow.h).
 * - Probe the other shards (links.h), and log an error while this cluster is fenced.
 *
 * A job that fails is simply run again in a later round. The monitor also starts and stops the
 * thread of watch.h. */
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
