/* Keeps a node from before a restore or recovery from serving beside the cluster that has replaced
 * it. Each restore or recovery that keeps the `cluster_id` begins a new generation
 * (statemachine/base/generation.h), and nodes show their generation in the peer handshake.
 *
 * Nodes of different generations exchange no frame. When a node meets a later generation:
 *  - A node with data records its successor (node/datadir/lineage.h) and exits with EXIT_REMOVED.
 *    While that record exists, the node refuses to start.
 *  - An empty node that waits to join takes the later generation, and starts again.
 *
 * A handshake stops no node before the later generation has committed its first entry. So a restore
 * by mistake cannot stop a running cluster until a majority of the restored voters has started. A
 * drill copy, which is restored with --drill for practice, neither stops production nor is stopped
 * by it. Loop thread. */
#ifndef FLORIN_SUCCESSION_H
#define FLORIN_SUCCESSION_H

#include <stdint.h>

#include "statemachine/base/report.h"

struct node;

/* Reads the generation from the log's directory, and sets n->cluster_name from it. Returns 0, or -1
 * with the fault. */
[[nodiscard]] int succession_open(struct node *n, struct fault *fault);

/* Returns the generation that the node shows in peer handshakes. A drill copy shows a value that no
 * real generation has. */
uint64_t succession_shown(const struct node *n);

/* Records when the generation has committed, and tells the peer links and the API whether it has.
 * Call this once before the loop runs, and after each pump. */
void succession_observe(struct node *n);

/* False, after a log line, if the node knows of a successor. */
bool succession_may_serve(const struct node *n);

/* The callback peer_options.on_generation: `peer` has shown another generation. If that is a later
 * generation, the node ends as described above. */
void succession_meet(void *node, uint64_t peer, uint64_t generation);

#endif
