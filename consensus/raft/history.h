/* The one failure of driver_receive and replica_frame after which this node's state is sound: a
 * message has proved that the leader lacks an entry which is committed here. */
#ifndef FLORIN_RAFT_HISTORY_H
#define FLORIN_RAFT_HISTORY_H

enum { HISTORY_LOST_BY_LEADER = -2 };

#define HISTORY_RUNBOOK "docs/operating/lost-entries.md"

#endif
