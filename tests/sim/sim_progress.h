/* Liveness while faults last. A node is healthy if it runs, has a sound disk and has sound links to
 * the other healthy nodes.
 *
 * - While a majority of the voters is healthy, a healthy node acknowledges a command within a bound
 *   of simulated time, whatever the other nodes do.
 * - While nothing is wrong, or all disks are equally slow, the leader stays the same.
 * - A node that does not call itself behind (gate_is_behind) has applied every entry that was
 *   committed more than a few seconds ago.
 *
 * All clients may be waiting for a sick node, so the check sends commands of its own. */
#ifndef FLORIN_SIM_PROGRESS_H
#define FLORIN_SIM_PROGRESS_H

#include "tests/sim/sim_node.h"

void progress_start(struct world *w);
void progress_free(struct world *w);

/* The node has answered a client's commands with RESULT_OK. */
void progress_acknowledged(struct world *w, const struct node *n);

/* Something has happened that may cost the leader its term. */
void progress_disturbed(struct world *w);

#endif
