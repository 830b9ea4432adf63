/* Merges two copies of a player. If shards were restored from backups of different histories, one
 * player can exist on two shards, with transactions on each. That arises only below feature level
 * 4, so a reader of today's rules can skip this folder. types/shard/merge.h defines the steps, and
 * docs/operating/old-data.md says what they leave behind.
 *
 * Terms:
 *   owner      the copy that the directory names; it stays
 *   stray      any other copy; it is sealed, exported and emptied
 *   item       a record, dialect reference or grant that the stray exports
 *   adopt      to book a stray's item at the owner, by the ordinary rules
 *   decision   staff's ruling on an item about which the two copies disagree
 *   offset     a correction that moves no player's money (merge_correct.c)
 *   report     one sender's record of a payment; a platform and a gateway may each send one
 *   twin       another sender's report under the same id
 *   house      here the casino as the holder of an unallocated payment
 *
 * Guarantees:
 * - A transaction that both copies have counts once. With a deposit of 100 on both, a bet of 10 on
 *   the owner and a bet of 30 on the stray, the player ends with 60. Money that both copies have
 *   spent becomes debt.
 * - Every step can be repeated, so an interrupted merge is simply run again.
 * - A decision that moves money makes the stray's outcome the one that later wins and rollbacks
 *   find.
 * - A command that undoes a decided transaction also reverses the decision, or moves nothing.
 *
 * Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_MERGE_H
#define FLORIN_FEATURE_MERGE_H

#include "statemachine/legacy/merge/state_merge.h"
#include "statemachine/rules/shard/rules_shard.h"

rule_fn rules_merge;

/* Runs any rule. If the rule would undo a transaction whose amount a merge decision has changed,
 * this reverses the decision and runs the rule again, all or nothing. If the undo could succeed
 * only with the decision left standing, as when the player cannot afford both, the command gets
 * VERDICT_DECIDED. The player's merge_status then names the transaction until its decision is
 * reversed. */
void decided_run(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

#endif
