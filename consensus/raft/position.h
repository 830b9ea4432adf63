/* How far a member is. It tells the other members every second, and they hold their logs by it. */
#ifndef FLORIN_RAFT_POSITION_H
#define FLORIN_RAFT_POSITION_H

#include "consensus/status.h"

/* `checkpoint` and `committed` are at least the index of the last snapshot that it began to copy.
 */
struct member_position {
    bool known;             /* false for a release before 0.8.0 */
    uint64_t checkpoint;    /* the snapshot that it would offer as the leader */
    uint64_t committed;     /* it has stored the log up to here, and knows that to be committed */
    uint64_t first, stored; /* the ends of its log */
    struct status_install install;
};

#endif
