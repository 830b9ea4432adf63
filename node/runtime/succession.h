/* What a node does about generations (generation.h). Loop thread.
 *
 * Nodes of different generations exchange no frame. One that meets a later generation stops for
 * good, unless it is empty and waits to join: then it takes that generation and starts again. A
 * generation stops no node, shard or archiver before it has committed its first entry. */
#ifndef FLORIN_SUCCESSION_H
#define FLORIN_SUCCESSION_H

#include <stdbool.h>
#include <stdint.h>

#include "statemachine/base/report.h"

struct node;

/* Reads the generation from the log's directory, and names the cluster. 0, or -1 with the fault. */
int succession_open(struct node *n, struct fault *fault);

/* What the node shows in peer handshakes. */
uint64_t succession_shown(const struct node *n);

/* Tells the peer links and the API whether the generation has committed. After each pump, and once
 * before the loop runs. */
void succession_observe(struct node *n);

/* False, after a log line, if a later generation has replaced the node. */
bool succession_may_serve(const struct node *n);

/* peer_options.on_generation */
void succession_meet(void *node, uint64_t peer, uint64_t generation);

#endif
