/* Saving reconciliations and resolving their differences: see types/staff/reconciliation.h. */
#ifndef FLORIN_RULES_RECONCILIATION_H
#define FLORIN_RULES_RECONCILIATION_H

#include "statemachine/rules/rules.h"

/* COMMAND_RECONCILIATION_PART and COMMAND_RECONCILIATION_SAVE. */
int rules_reconciliation_step(struct state *s, const struct command *c, struct decision *d,
                              struct fault *fault);
int rules_reconciliation_resolve(struct state *s, const struct command *c, struct decision *d,
                                 struct fault *fault);

#endif
