/* Allowances and approvals. They surround the other rules: `execute` decides a command as if
 * neither existed. Return values and threads are as in rules.h.
 *
 * Guarantees: what a principal's keys with an allowance move on one UTC day of ledger time never
 * exceeds the largest of those allowances. An approval applies its operation at most once, and only
 * with the charge that it shows. A key with an allowance gets no means to bet as a player. */
#ifndef FLORIN_RULES_ALLOWANCE_H
#define FLORIN_RULES_ALLOWANCE_H

#include "statemachine/rules/shard/rules_shard.h"

/* For a command that names its key. Executes it, or makes it wait for an approval. */
void rules_within_allowance(rule_fn *execute, struct state *s, const struct command *c,
                            struct decision *d);

/* COMMAND_APPROVE and COMMAND_REJECT. */
void rules_decide_approval(rule_fn *execute, struct state *s, const struct command *c,
                           struct decision *d);

#endif
