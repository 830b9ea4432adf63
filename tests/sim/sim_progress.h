/* Liveness while faults last. A node is healthy if it runs, has a sound disk and has sound links to
 * the other healthy nodes.
 *
 * - While a majority of the voters is healthy, a healthy node acknowledges a command within a bound
 *   of simulated time, whatever the other nodes do.
 * - While a healthy majority has a leader, commands wait for no timer of a node outside it: a
 * member that the majority needs does not keep waiting for a copy from such a node.
 * - While nothing is wrong, or all disks are equally slow, the leader stays the same.
 * - A node that does not call itself behind (gate_is_behind) has applied every entry that was
 *   committed more than a few seconds ago.
 * - While the same majority is healthy and nothing happens, it goes through only a few terms,
 *   and only a few transfers have a target with a sick disk.
 * - While nothing is wrong, a planned handover succeeds, and pauses commands for a bounded number
 *   of syncs and round trips. Every member then trails the leader by a bounded time.
 *
 * A node that copies or catches up is exempt, but the checks go on for the other nodes.
 *
 * All clients may be waiting for a sick node, so the check sends commands of its own. */
#ifndef FLORIN_SIM_PROGRESS_H
#define FLORIN_SIM_PROGRESS_H

#include "tests/sim/sim_node.h"

void progress_start(struct world *w);
void progress_free(struct world *w);

/* The node has answered a client's commands with RESULT_OK. */
void progress_acknowledged(struct world *w, const struct node *n);

/* After each pump, and before faults_aim. */
void progress_pumped(struct world *w, struct node *n);

/* Something happens that may cost the leader its term. A transfer or a clean stop is `planned`. */
void progress_disturbed(struct world *w, bool planned);

#endif
