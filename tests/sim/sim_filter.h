/* The saved filter of ids in the simulator. Filters start tiny, so they grow and are saved often. A
 * node then finds its own copy, an old one, another node's or a torn one, and must deny no id. */
#ifndef FLORIN_SIM_FILTER_H
#define FLORIN_SIM_FILTER_H

#include "tests/sim/sim_node.h"

void filter_options(const struct node *n, struct machine_options *options);
/* After a checkpoint: grows and saves the filter, with faults. */
void filter_tend(struct node *n);
/* After the machine was opened. */
void filter_check(struct node *n);

#endif
