/* TABLE_REOPENING: the phase of a restored cluster (types/reopening/phase.h).
 *
 *   "phase"  a struct reopening, cached in s->reopening
 *
 * Return values and threads are as in state.h. */
#ifndef FLORIN_STATE_REOPENING_H
#define FLORIN_STATE_REOPENING_H

#include "statemachine/state/state.h"

/* Fills s->reopening. 0 or -1. */
int state_load_reopening(struct state *s, struct fault *fault);
/* Stores s->reopening. Not in a draft, which could not take the cached value back. */
void state_put_reopening(struct state *s);

#endif
