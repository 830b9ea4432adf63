/* Rules for commands about the cluster as a whole. Loop thread. */
#ifndef FLORIN_RULES_CLUSTER_H
#define FLORIN_RULES_CLUSTER_H

#include "statemachine/rules/rules.h"

rule_fn rules_upgrade;

/* Indexes more of the data that was written at level 1. */
rule_fn rules_reindex;

/* Sets ledger time back to the leader's clock (rewind.h). Does nothing if that clock disagrees with
 * c->until_ms, or will catch up within a minute. */
rule_fn rules_clock_reset;

/* Replaces the roster by its next revision. */
rule_fn rules_roster;

/* Does nothing if the secret has changed since it was read, so it never undoes a new secret. */
rule_fn rules_reencrypt;

#endif
