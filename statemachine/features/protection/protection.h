/* Player protection: players, their statuses and limits, and rule sets.
 *
 * A rule set holds the terms and default limits under which a player plays. Moving a player to
 * another set cannot be used to escape a restriction. Where the new set is stricter, it applies at
 * once. Where it is looser, the earlier terms and default limits stay for the cooling-off period
 * that was in force. Removing a player's set counts as such a move.
 *
 * status.h has the rules of a status, person.h those of linked accounts, and rules_import.c those
 * of an update from an import. Return values and threads are as in rules.h. */
#ifndef FLORIN_FEATURE_PROTECTION_H
#define FLORIN_FEATURE_PROTECTION_H

#include "statemachine/features/protection/status.h"
#include "statemachine/rules/rules.h"

rule_fn rules_rule_set_create;
rule_fn rules_player_create;
rule_fn rules_player_update;
/* Applies only those parts of a player's update that lift no restriction. */
rule_fn rules_player_tighten;
rule_fn rules_password_set;

/* Loads set `id`, or the terms of a player without one if `id` is empty. May set *verdict. */
void rules_find_rule_set(const struct state *s, struct slice id, struct rule_set *set,
                         enum verdict *verdict);

/* Keeps `terms` in force for one cooling-off period, unless the player's own terms are at least as
 * strict. */
void protection_retain(struct protection *p, struct terms terms, uint64_t clock_ms);

/* Moves the player of *p to rule set `id`, which has these terms. *p then borrows `id`. */
void protection_assign(struct protection *p, struct slice id, struct terms terms,
                       uint64_t clock_ms);

/* The terms in force for *p, tightened by any terms that the update brings from another copy of the
 * player. */
struct terms rules_terms_of_update(const struct state *s, const struct command *c,
                                   const struct protection *p);

/* Whether the player's terms allow a bonus with this wagering multiple. */
bool rules_allows_wagering(const struct state *s, struct slice player, uint32_t wagering);

/* TABLE_RULE_SET has each set under its id. Return values and borrowing are as in state.h. */
[[nodiscard]] int state_rule_set(const struct state *s, struct slice id, struct rule_set *set,
                                 struct fault *fault);
void state_put_rule_set(struct state *s, struct slice id, const struct rule_set *set);

#endif
