/* Logs that this node has no leader, and why. Raft itself retries elections in silence, so an idle
 * cluster that has lost its quorum would otherwise log nothing.
 *
 * The first line comes after three election timeouts without a connected leader, so an ordinary
 * election logs nothing. The line is repeated every minute, and whenever the number of connected
 * voters changes. The watch changes nothing in the node. Loop thread. */
#ifndef FLORIN_QUORUM_WATCH_H
#define FLORIN_QUORUM_WATCH_H

#include <stdint.h>

struct node;

/* Starts zeroed. Times are those of node_now_ms. */
struct quorum_watch {
    uint64_t look_at_ms;
    uint64_t report_at_ms; /* 0 while there is a leader */
    bool reported;
    unsigned reported_connected; /* the voters that were connected at the last report */
};

/* Call this in each pump. It does its work once a second. */
void quorum_watch_look(struct node *n);

#endif
