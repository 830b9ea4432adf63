/* One node: the rooms wired together on one event loop.
 *
 * Threads, by the names that `top -H` shows:
 *   florind          the loop: Raft, peers and the state machine; also
 *                    libuv's pool, which reads and writes copies of the state
 *   log-writer       writes and syncs the log when the loop does not do it itself
 *   checkpointer     writes what has changed to the store
 *   https-relay      terminates TLS for https_listen
 *   civetweb-worker  one client connection each; civetweb-master hands them out
 *   known-ids        after a start, reads all ids for their filter
 *   players          ... and then players and their balances
 *   prefetch         some, that read what bets will need when it is not in memory
 *   scrub            reads a copy of the state before it counts
 * Everything hangs off struct node, so one process may hold several. */
#ifndef FLORIN_NODE_H
#define FLORIN_NODE_H

#include "cluster-config/config/config.h"
#include "node/os/fatal.h"

struct node;

/* Opens log and state, listens. 0; -1 with the fault; or EXIT_REMOVED if a later generation has
 * replaced the node. *node is NULL unless it is 0, and the process must then end. */
int node_open(struct node **node, const struct florin_config *config, struct reporter *reporter,
              struct fault *fault);

/* Runs until SIGTERM or SIGINT, then stops in order: refuses new work, hands leadership over,
 * answers what is under way, writes a last checkpoint. A fatal condition ends the process from
 * within. Returns 0 after an orderly stop, EXIT_REMOVED when the cluster has told this node that
 * it is no member any more, or has lost its data (births.h), or was replaced (succession.h).
 * After NODE_START_AGAIN, close the node and open it again. */
enum { NODE_START_AGAIN = -1 };
int node_run(struct node *node);

void node_close(struct node *node);

#endif
