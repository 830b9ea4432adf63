/* A special error of driver_receive and replica_frame: a message has proved that the leader lacks
 * an entry which is committed on this node. It is their only failure after which this node's state
 * is sound. The node stops, because it may have the only intact ledger. */
#ifndef FLORIN_RAFT_HISTORY_H
#define FLORIN_RAFT_HISTORY_H

constexpr int HISTORY_LOST_BY_LEADER = -2;

#define HISTORY_RUNBOOK "docs/operating/differing-replicas.md"

#endif
