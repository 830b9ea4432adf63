/* Bonus funds (level 3). types/bonus/bonus.h has the model, and rules/hooks_bonus.h the steps
 * within ordinary commands. Loop thread. */
#ifndef FLORIN_FEATURE_BONUS_H
#define FLORIN_FEATURE_BONUS_H

#include "statemachine/rules/rules.h"
#include "statemachine/features/bonus/state_bonus.h"

rule_fn rules_bonus_grant;
rule_fn rules_bonus_end;
rule_fn rules_weights_create;
rule_fn rules_free_rounds;
rule_fn rules_free_rounds_step;

/* Takes up to EXPIRIES_PER_ENTRY due items off the queue, and books those that are still active. */
void bonus_expire_due(struct state *s);

/* The leg that splits a win or settle of this round which names no stake. */
uint64_t bonus_leg_of_round(const struct money *m, const struct round *round);

/* Whether a new win may follow a settle. It may not if its leg or free spins began after the
 * settle, or if the two belong to different bonuses. */
bool bonus_may_follow(struct money *m, uint64_t settle_seq);
/* Staff say that the held win, of which nothing is paid yet, is the money of the settle. */
void bonus_split_as_settle(struct state *s, uint64_t win_seq, uint64_t settle_seq);

/* QUERY_BONUSES, QUERY_WEIGHTS and QUERY_FREE_ROUNDS. The payload is appended to `out`. 0, or -1 if
 * the replica is broken. */
int query_for_bonus(struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                    struct fault *fault);

#endif
