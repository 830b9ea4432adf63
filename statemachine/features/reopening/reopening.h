/* The rules of a restored cluster's phases (types/reopening/phase.h). Return values and threads are
 * as in rules.h. */
#ifndef FLORIN_RULES_PHASE_H
#define FLORIN_RULES_PHASE_H

#include "statemachine/rules/shard/rules_shard.h"

/* Closes the cluster if the operator asked for it, or if the restored state was not open. */
rule_fn rules_restore;
rule_fn rules_open;

/* rules_on_shard for a cluster that is not open. */
void rules_while_reopening(rule_fn *rule, struct state *s, const struct command *c,
                           struct decision *d);

#endif
