/* Saving reconciliations and resolving their differences: see types/staff/reconciliation.h. */
#ifndef FLORIN_FEATURE_RECONCILIATION_H
#define FLORIN_FEATURE_RECONCILIATION_H

#include "statemachine/features/reconciliation/state_reconciliation.h"
#include "statemachine/rules/rules.h"

/* COMMAND_RECONCILIATION_PART and COMMAND_RECONCILIATION_SAVE. */
rule_fn rules_reconciliation_step;
rule_fn rules_reconciliation_resolve;

/* QUERY_RECONCILIATIONS. The payload is appended to `out`. 0, or -1 if the replica is broken. */
int query_reconciliations(struct state *s, const struct query *q, struct bytes *out,
                          struct answer *a, struct fault *fault);

#endif
