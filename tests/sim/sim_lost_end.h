/* The fault of a log that loses its end while its node is down: the newest segment is removed,
 * emptied, or cut between two records.
 *
 * If a start refuses that log, the operator puts the file back. Otherwise the node runs with what
 * is left, and the other laws judge the consequences. */
#ifndef FLORIN_SIM_LOST_END_H
#define FLORIN_SIM_LOST_END_H

#include "tests/sim/sim_node.h"

void lose_log_end(struct node *n);

#endif
