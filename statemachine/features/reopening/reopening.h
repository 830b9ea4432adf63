/* The rules of a restored cluster's phases (types/reopening/phase.h). Return values and threads are
 * as in rules.h. */
#ifndef FLORIN_FEATURE_REOPENING_H
#define FLORIN_FEATURE_REOPENING_H

#include "statemachine/features/reopening/state_reopening.h"
#include "statemachine/rules/shard/rules_shard.h"

/* Closes the cluster if the operator asked for it, or if the restored state was not open. */
rule_fn rules_restore;
rule_fn rules_open;

/* rules_on_shard for a cluster that is not open. */
void rules_while_reopening(rule_fn *rule, struct state *s, const struct command *c,
                           struct decision *d);

/* QUERY_REOPENING and QUERY_WAIVED. The payload is appended to `out`. 0, or -1 if the replica is
 * broken. */
int query_reopening(struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                    struct fault *fault);

/* Whether the query would show a game a balance that lacks the lost transactions. */
bool query_must_wait(const struct state *s, const struct query *q);

#endif
