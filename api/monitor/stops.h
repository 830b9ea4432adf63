/* The gauge of staff's active stops (statemachine/types/stops/stop.h). By it the alerts warn of a
 * stop, and do not page for the bookings that the stop has ended. */
#ifndef FLORIN_MONITOR_STOPS_H
#define FLORIN_MONITOR_STOPS_H

#include "api/shard/shards.h"

struct stops_gauge;

struct stops_gauge *stops_gauge_new(void);
void stops_gauge_free(struct stops_gauge *gauge);

/* Reads this node's stops again if its directory has changed. After a failure the gauge stays as it
 * was, and the next call tries again. One thread. */
void stops_gauge_refresh(struct stops_gauge *gauge, const struct shard_call *call,
                         const struct gate_view *view);

/* Appends Prometheus text. Any thread. */
void stops_gauge_write(struct stops_gauge *gauge, struct bytes *out);

#endif
