/* Merges two copies of a player (types/shard/merge.h), and keeps the decisions by which staff have
 * changed a transaction's amount in one.
 *
 * Guarantees: a command that undoes such a transaction also reverses the decision, or moves
 * nothing. A decision that moves money makes the stray's outcome the one that later wins and
 * rollbacks meet. Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_MERGE_H
#define FLORIN_FEATURE_MERGE_H

#include "statemachine/features/merge/state_merge.h"
#include "statemachine/rules/shard/rules_shard.h"

rule_fn rules_merge;

/* Runs any rule. If decisions stop it, reverses them and runs it again, all or nothing. If the
 * player can afford the undo only without that, it gets VERDICT_DECIDED, and the player's
 * merge_status names the transaction until its decision is reversed. */
void decided_run(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

#endif
