/* Stores and reads exchange rates (types/rate.h), which only reports use. TABLE_RATE has each rate
 * under its rate_key.
 *
 * From level 6, setting a rate removes that day's rate in the other direction, so that the two
 * cannot disagree. The store cannot delete, so a removed rate is an empty row. The audit event
 * lists each rate that has changed, with its former value. Loop thread. */
#ifndef FLORIN_FEATURES_RATES_H
#define FLORIN_FEATURES_RATES_H

#include "statemachine/rules/rules.h"

rule_fn rules_rates_set;

/* QUERY_RATES. The payload replaces the contents of `out`. 0, or -1 if the store has failed. */
[[nodiscard]] int query_rates(const struct state *s, const struct query *q, struct bytes *out,
                              struct answer *a, struct fault *fault);

#endif
