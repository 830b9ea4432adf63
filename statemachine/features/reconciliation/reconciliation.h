/* Saves reconciliations, and records how staff resolve their differences. No money moves here.
 * types/staff/reconciliation.h describes the commands.
 *
 * The differences of one reconciliation do not fit one command. They are staged in parts, and a
 * last command publishes the reconciliation. No query shows it before that, so a reader never sees
 * half a save, and an interrupted save can be repeated under the same id. Once the id is published,
 * a save of the same statement is a replay, and a save of another statement is rejected.
 *
 * A command resolves all of its differences or none, and a resolution is final. Return values and
 * threads are as in rules.h. */
#ifndef FLORIN_FEATURE_RECONCILIATION_H
#define FLORIN_FEATURE_RECONCILIATION_H

#include "statemachine/features/reconciliation/state_reconciliation.h"
#include "statemachine/rules/rules.h"

/* COMMAND_RECONCILIATION_PART and COMMAND_RECONCILIATION_SAVE. */
rule_fn rules_reconciliation_step;
rule_fn rules_reconciliation_resolve;

/* QUERY_RECONCILIATIONS. The payload is appended to `out`. 0, or -1 if the replica is broken. */
[[nodiscard]] int query_reconciliations(struct state *s, const struct query *q, struct bytes *out,
                                        struct answer *a, struct fault *fault);

#endif
