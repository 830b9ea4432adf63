/* Finds when this shard's oldest held win came, for the alert FlorinWinsHeld.
 *
 * The list of held wins begins with the newest. Each refresh reads one page of it, and the gauge
 * changes when the list ends. So a long queue delays the gauge, and costs the main loop no more. */
#ifndef FLORIN_MONITOR_HELD_H
#define FLORIN_MONITOR_HELD_H

#include <stdatomic.h>

#include "api/shard/shards.h"

/* All zeros is a gauge that has read nothing. */
struct held_gauge {
    char cursor[LIST_CURSOR_MAX];
    size_t cursor_len;
    uint64_t oldest_so_far_ms;
    atomic_uint_least64_t oldest_ms; /* Unix time; 0: no win is held */
};

/* Only the monitor's thread. */
void held_gauge_refresh(struct held_gauge *gauge, const struct shard_call *call);
/* Appends Prometheus text. Any thread. */
void held_gauge_write(struct held_gauge *gauge, struct bytes *out);

#endif
