/* Rules for commands about the cluster as a whole. Loop thread. */
#ifndef FLORIN_RULES_CLUSTER_H
#define FLORIN_RULES_CLUSTER_H

#include "statemachine/rules/rules.h"

/* Activates the feature level in c->scale. The level never falls. */
rule_fn rules_upgrade;

/* Indexes more of the data that was written at level 1. */
rule_fn rules_reindex;

/* Sets ledger time back to the leader's clock (state/rewind.h). Does nothing if that clock is more
 * than a minute from c->until_ms, or if it will catch up with ledger time within a minute. */
rule_fn rules_clock_reset;

/* Replaces the roster (types/shard/roster.h) by its next revision. Any other revision is
 * rejected. */
rule_fn rules_roster;

/* Replaces the ciphertext of a stored secret. It does nothing if the secret has changed since the
 * sender read it, so it never undoes a new secret. */
rule_fn rules_reencrypt;

#endif
