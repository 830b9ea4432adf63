/* A settle: staff pay a missing win in advance. provisional.h says what the provider's later wins
 * do to it, and rules/hooks.h has the steps within those. Loop thread. */
#ifndef FLORIN_FEATURE_SETTLE_H
#define FLORIN_FEATURE_SETTLE_H

#include "statemachine/rules/legacy/matching.h"
#include "statemachine/features/settle/provisional.h"

rule_fn rules_settle;
rule_fn rules_settle_final;
/* rules_win_release, and what it means for the settle of the win's round. */
rule_fn rules_resolve_win;

/* Finds the settle that stands in round `name` of the win's provider, player and currency. */
bool settle_of_round(const struct state *s, const struct record *win, struct slice name,
                     struct settle *settle);

#endif
