/* TABLE_RULE_SET: each rule set under its id. Return values, borrowing and threads are as in
 * state.h. */
#ifndef FLORIN_STATE_RULE_SET_H
#define FLORIN_STATE_RULE_SET_H

#include "statemachine/state/state.h"

int state_rule_set(const struct state *s, struct slice id, struct rule_set *set,
                   struct fault *fault);
void state_put_rule_set(struct state *s, struct slice id, const struct rule_set *set);

#endif
