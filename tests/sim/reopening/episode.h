/* One ticket that takes the cluster through every phase of a restore. It is one log entry, so other
 * clients never meet a closed cluster, and their checks need not know the phases. */
#ifndef FLORIN_SIM_REOPENING_EPISODE_H
#define FLORIN_SIM_REOPENING_EPISODE_H

#include "consensus/submit.h"
#include "tests/sim/sim.h"

/* Adds the commands, which need feature level 3. */
void episode_write(struct world *w, struct ticket *t);
/* Judges the outcomes of a ticket that has succeeded. */
void episode_check(struct world *w, const struct ticket *t);

#endif
