/* Writers are the clients that make the longest outage a measure of the cluster.
 *
 * The workloads' clients draw a node for each call, so all of them soon wait for a paused node. A
 * writer stays at one node, and writes only to that node's shard. There is a writer for each node
 * that a run can have, and the writers are numbered after the workloads' clients. */
#ifndef FLORIN_JEPSEN_WRITERS_H
#define FLORIN_JEPSEN_WRITERS_H

#include "jepsen/runner/run.h"

/* The workloads' clients and the writers together. */
unsigned clients_count(const struct run *run);

bool client_is_writer(const struct client *c);

/* The writer's thread: sends one win if its node takes part in the run, and then pauses. */
void writer_step(struct client *c);

#endif
