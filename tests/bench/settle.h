/* Waits for the work that a load leaves behind, so that it is not charged to the next one. */
#ifndef FLORIN_BENCH_SETTLE_H
#define FLORIN_BENCH_SETTLE_H

#include "tests/cluster/cluster.h"

/* Returns when every node has indexed its reports and is idle, or ends the benchmark after ten
 * minutes. All nodes must be running. Returns the seconds until the last node had its reports. */
double settle(struct cluster *c);

#endif
