/* Lists refusals: failed requests of providers and gateways for which the node knew of no ledger
 * entry. A listed request that timed out may still have been applied.
 *
 * Each node keeps its own refusals in memory (api/metrics/refusal_log.h), and a sender may have
 * reached any node. So this module asks every member of every shard, and merges the repeats of one
 * request. A node that does not answer in time is listed in `unanswered`, and does not fail the
 * request. Worker threads, unless noted. */
#ifndef FLORIN_LOOKUPS_REFUSALS_H
#define FLORIN_LOOKUPS_REFUSALS_H

#include "api/metrics/refusal_log.h"
#include "api/request/exchange.h"

int handle_provider_requests(struct exchange *x);
int handle_gateway_requests(struct exchange *x);

/* Writes the members `requests` and `unanswered`, and sets *more if the filter's limit left some
 * out. Returns the latest start of any node that answered, in Unix ms. Refusals from before that
 * time may have been lost. */
uint64_t refusals_write(struct exchange *x, struct refusal_filter filter, bool *more);

/* Appends this node's reply to an encoded filter: the node's start time as a u64, and then the
 * matching refusals. Any thread. */
void refusals_of_node(const struct api *api, struct slice filter, struct bytes *out);
/* Appends, for each member of this node's cluster, the member's id as a u64 and a frame with its
 * reply. The frame is empty if no reply came. Appends nothing if the members are not known. */
void refusals_of_cluster(const struct exchange *x, struct slice filter, struct bytes *out);

#endif
