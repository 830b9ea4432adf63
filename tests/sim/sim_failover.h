/* A recovery in the middle of the trouble: every node loses power, the one with the best log runs
 * the code of `recover --lead`, and the others that of `recover --follow`.
 *
 * Afterwards a voter of the old generation keeps shaking hands with each node. It must be stopped
 * by none before the new generation has committed, and by each that knows of that, across crashes.
 *
 * No disk is lost, so everything in sim_check.h must hold across it. It happens only in seeds whose
 * members never change, because a recovery rewrites such changes. */
#ifndef FLORIN_SIM_FAILOVER_H
#define FLORIN_SIM_FAILOVER_H

#include "tests/sim/sim.h"

void failover_start(struct world *w);

#endif
