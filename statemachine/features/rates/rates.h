/* Stores and reads exchange rates (types/rate.h). TABLE_RATE has each one under its rate_key.
 * The row is empty once a rate in the other direction has replaced it.
 * Loop thread. */
#ifndef FLORIN_FEATURES_RATES_H
#define FLORIN_FEATURES_RATES_H

#include "statemachine/rules/rules.h"

rule_fn rules_rates_set;

/* QUERY_RATES. The payload is appended to `out`. 0, or -1 if the store has failed. */
int query_rates(const struct state *s, const struct query *q, struct bytes *out, struct answer *a,
                struct fault *fault);

#endif
