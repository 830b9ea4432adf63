/* Finds when the oldest unfinished bulk jobs started, for the alert FlorinBulkJobUnfinished.
 *
 * Only the home shard has jobs. Each refresh reads one page of them, and the gauge changes when the
 * list ends. A stopped job counts for as long as it can be resumed. */
#ifndef FLORIN_MONITOR_BULK_JOBS_H
#define FLORIN_MONITOR_BULK_JOBS_H

#include <stdatomic.h>

#include "api/shard/shards.h"
#include "statemachine/types/staff/bulk.h"

/* All zeros is a gauge that has read nothing. */
struct bulk_gauge {
    char after[ID_MAX + 1];
    uint64_t oldest_so_far_ms[BULK_STATUSES];
    atomic_uint_least64_t oldest_ms[BULK_STATUSES]; /* Unix time; 0: no job has that status */
};

/* Only the monitor's thread. */
void bulk_gauge_refresh(struct bulk_gauge *gauge, const struct shard_call *call,
                        const struct gate_view *view);
/* Appends Prometheus text. Any thread. */
void bulk_gauge_write(struct bulk_gauge *gauge, struct bytes *out);

#endif
