/* Decides when a query has kept the main loop waiting for the disk long enough, and must pause so
 * that bets are served. The time between two pauses is a slice.
 *
 * Only store reads that were slow count, so a query on a warm store runs to its end. A slice ends
 * once such reads have taken QUERY_SLICE_US. But each slice starts the query again from its
 * beginning (statemachine/store/slow_reads.h), so a slice also goes on until it has waited as long
 * as it has computed. So at most about half of the query's time goes into computing that must be
 * repeated.
 *
 * Main loop. Times are microseconds of a monotonic clock. */
#ifndef FLORIN_QUERY_SLICE_H
#define FLORIN_QUERY_SLICE_H

#include "statemachine/store/store.h"

enum {
    QUERY_SLICE_US = 2000,
    QUERY_SLOW_READ_US = 40, /* a read that takes this long is taken to have waited for the disk */
};

struct query_slice {
    uint64_t (*now_us)(void);
    uint64_t began_us, read_began_us;
    uint64_t waited_us; /* the sum of the slow reads */
};

/* Starts a slice, and returns the meter to run the query with. The meter borrows *slice. */
struct read_meter query_slice_begin(struct query_slice *slice, uint64_t (*now_us)(void));

#endif
