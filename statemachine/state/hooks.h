/* What the state needs of the features' rows. The features define these. Return values and threads
 * are as in state.h. */
#ifndef FLORIN_STATE_HOOKS_H
#define FLORIN_STATE_HOOKS_H

#include "statemachine/state/state.h"

/* features/merge: whether the payment that is being adopted differs from any other sender's report
 * under its id. */
bool hook_is_distinct(const struct state *s);

#endif
