/* Transactions whose amount staff have changed by a decision in a merge.
 *
 * Guarantees: a command that undoes such a transaction also reverses the decision, or moves
 * nothing. A decision that moves money makes the stray's outcome the one that later wins and
 * rollbacks meet. Return values and threads are as in rules.h. */
#ifndef FLORIN_RULES_DECIDED_H
#define FLORIN_RULES_DECIDED_H

#include "statemachine/rules/book.h"
#include "statemachine/rules/shard/rules_shard.h"

void decided_name(struct entry_name id, uint8_t out[static HASH_BYTES]);

/* Runs any rule. If decisions stop it, reverses them and runs it again, all or nothing. If the
 * player can afford the undo only without that, it gets VERDICT_DECIDED, and the player's
 * merge_status names the transaction until its decision is reversed. */
void decided_run(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

#endif
