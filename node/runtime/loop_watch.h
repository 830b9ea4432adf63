/* Logs and counts the turns of the main loop that took so long that bets and heartbeats waited. A
 * turn's length is its busy time, without the time spent waiting for events. The watch also copies
 * the number of query pauses to the metrics. It changes nothing in the node. Loop thread. */
#ifndef FLORIN_LOOP_WATCH_H
#define FLORIN_LOOP_WATCH_H

#include <stdint.h>

enum { LOOP_BLOCKED_MS = 250, LOOP_WATCH_LOG_EVERY_MS = 10000 };

/* Starts as {0}. */
struct loop_watch {
    uint64_t busy_ns;        /* at the last look: the monotonic clock less the loop's idle time */
    uint64_t quiet_until_ms; /* monotonic; no warning is logged before this time */
    uint64_t query_pauses;   /* the count that was last given to the metrics */
};

struct node;

void loop_watch_look(struct node *n); /* at the end of each turn */

#endif
