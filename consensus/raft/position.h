/* A member's progress in the log. Each member sends its position to all others every second. From
 * these positions, every node decides how much of its log to hold for a member that lags
 * (driver_hold.c). */
#ifndef FLORIN_RAFT_POSITION_H
#define FLORIN_RAFT_POSITION_H

#include "consensus/status.h"

/* Once a member has begun to receive a snapshot, its `checkpoint` and `committed` are at least the
 * index of that snapshot. */
struct member_position {
    bool known;             /* false if the member has reported none */
    uint64_t checkpoint;    /* the snapshot that it would offer as the leader */
    uint64_t committed;     /* it has stored the log up to here, and knows that to be committed */
    uint64_t first, stored; /* the first and the last index of its log */
    struct status_install install;
};

#endif
