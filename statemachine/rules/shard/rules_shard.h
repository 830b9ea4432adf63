/* The rules of sharding: the shard map, the directory of players and ids, and the catalogue.
 *
 * The directory says which shard has each player. The catalogue is the rows that all shards share,
 * such as currencies, principals and keys. The home shard has the directory and the master copy of
 * the catalogue. It appends ("publishes") each changed row of the catalogue to a log, which the
 * other shards apply. The API routes commands by a shard map that may be outdated, so the rules
 * check again that a command has reached the right shard. See docs/internals/sharding.md. Errors
 * and threads are as in rules.h. */
#ifndef FLORIN_RULES_SHARD_H
#define FLORIN_RULES_SHARD_H

#include "statemachine/rules/rules.h"
#include "statemachine/types/command_spec.h"
#include "statemachine/types/shard/shard.h"

/* Replaces the shard map by its next revision. The first map makes this cluster the home shard. */
rule_fn rules_shard_update;
/* Before that rule: whether its map is a repair's, with a new epoch but no new shard. */
bool rules_shard_update_repairs(const struct state *s, const struct command *c);
/* Makes an empty cluster a shard, and disables its own keys. */
rule_fn rules_shard_join;
/* Applies catalogue entries from another shard. */
rule_fn rules_catalogue;
/* Enters players in the directory, unless they have a shard already. */
rule_fn rules_place;
/* Likewise for the ids of payments and grants. */
rule_fn rules_claim;

/* Sets *verdict to VERDICT_MERGING if a merge has suspended the player. `player` may be empty. */
void rules_check_suspension(const struct state *s, struct slice player, enum verdict *verdict);

/* Runs the rule of a payment or grant, unless it would take an id that may be another shard's. */
void rules_check_claim(rule_fn *rule, struct state *s, const struct command *c, struct decision *d);

/* Sets *verdict to VERDICT_WRONG_SHARD if the directory places the player on another shard. Queries
 * call it too, so it returns 0 or -1. */
[[nodiscard]] int rules_check_placement(const struct state *s, struct slice player,
                                        enum verdict *verdict, struct fault *fault);

/* rules_on_shard for the commands that change the state even without a local player. */
void rules_check_and_publish(rule_fn *rule, struct state *s, const struct command *c,
                             struct decision *d);

/* Runs any rule. In a sharded deployment it also logs catalogue changes, and gives
 * VERDICT_WRONG_SHARD where it can tell that the command belongs on another shard. */
static inline void rules_on_shard(rule_fn *rule, struct state *s, const struct command *c,
                                  struct decision *d)
{
    const struct command_spec *spec = command_spec(c->type);

    if ((spec->catalogue || c->type == COMMAND_PLAYER_CREATE || c->type == COMMAND_PAYMENT ||
         c->type == COMMAND_UPGRADE) &&
        !is_legacy(s, LEGACY_NO_SHARDS)) {
        rules_check_and_publish(rule, s, c, d);
        return;
    }
    if ((c->gateway.len > 0 && c->id.len > 0) || spec->makes_grant) {
        rules_check_claim(rule, s, c, d);
    } else {
        rule(s, c, d);
    }
    if (d->verdict == VERDICT_APPLIED || d->has_record) {
        return;
    }
    /* While a merge runs, the command may have failed only because what it refers to is at the
     * player's other copy. So the caller is told to retry. */
    if (c->type < COMMAND_CURRENCY_CREATE && !d->repeats) {
        rules_check_suspension(s, c->player, &d->verdict);
    }
    if (verdict_status(d->verdict) == 404) {
        TRY(rules_check_placement, s, c->player, &d->verdict);
    }
}

#endif
