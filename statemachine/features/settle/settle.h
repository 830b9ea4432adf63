/* A settle: staff pay a missing win in advance. provisional.h says what the provider's later wins
 * do to it, and rules/hooks.h has the steps within those. Loop thread. */
#ifndef FLORIN_FEATURE_SETTLE_H
#define FLORIN_FEATURE_SETTLE_H

#include "statemachine/rules/legacy/matching.h"
#include "statemachine/features/settle/provisional.h"

rule_fn rules_settle;
rule_fn rules_settle_final;

#endif
