/* Lists refusals: failed requests of providers and gateways for which the node knew of no ledger
 * entry. A listed request that timed out may still have been applied.
 *
 * Each node keeps its own refusals in memory (api/metrics/refusal_log.h), and a sender may have
 * reached any node. So this module asks every node (broadcast.h), and merges the repeats of one
 * request. Worker threads. */
#ifndef FLORIN_LOOKUPS_REFUSALS_H
#define FLORIN_LOOKUPS_REFUSALS_H

#include "api/metrics/refusal_log.h"
#include "api/request/exchange.h"

[[nodiscard]] int handle_provider_requests(struct exchange *x);
[[nodiscard]] int handle_gateway_requests(struct exchange *x);

/* Writes the members `requests` and `unanswered`, and sets *more if the filter's limit left some
 * out. Returns the latest start of any node that answered, in Unix ms. Refusals from before that
 * time may have been lost. */
uint64_t refusals_write(struct exchange *x, struct refusal_filter filter, bool *more);

#endif
