/* Takes the cluster through the phases of a restore, one ticket at a time, so that the other
 * clients and the faults meet each phase. Another client's command may come between those of one
 * ticket. The checker knows whether a waiver is in force, but not which transactions have it. */
#ifndef FLORIN_SIM_REOPENING_EPISODE_H
#define FLORIN_SIM_REOPENING_EPISODE_H

#include "consensus/submit.h"
#include "statemachine/types/outcome.h"
#include "tests/sim/sim.h"

/* Adds the commands that lead to the next phase. They need feature level 3. */
void episode_write(struct world *w, struct ticket *t);

/* Whether the phase has kept a command from having an outcome. */
bool episode_postpones(const struct outcome *o);

/* For each command when the first node applies it: checks what the phase allows. */
void episode_check(struct world *w, struct node *n, struct slice command, const struct outcome *o);

#endif
