/* Saving reconciliations and resolving their differences: see types/staff/reconciliation.h. */
#ifndef FLORIN_RULES_RECONCILIATION_H
#define FLORIN_RULES_RECONCILIATION_H

#include "statemachine/rules/rules.h"

/* COMMAND_RECONCILIATION_PART and COMMAND_RECONCILIATION_SAVE. */
rule_fn rules_reconciliation_step;
rule_fn rules_reconciliation_resolve;

#endif
