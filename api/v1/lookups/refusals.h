/* Gathers the refusal logs (api/metrics/refusal_log.h) of all nodes. Worker threads, unless noted.
 */
#ifndef FLORIN_LOOKUPS_REFUSALS_H
#define FLORIN_LOOKUPS_REFUSALS_H

#include "api/metrics/refusal_log.h"
#include "api/request/exchange.h"

int handle_provider_requests(struct exchange *x);
int handle_gateway_requests(struct exchange *x);

/* Writes the members `requests` and `unanswered`, and sets *more if the filter's limit left some
 * out. Returns the Unix ms at which the last of the nodes that answered was started. */
uint64_t refusals_write(struct exchange *x, struct refusal_filter filter, bool *more);

/* Appends this node's reply to an encoded filter: u64 its start, then refusals. Any thread. */
void refusals_of_node(const struct api *api, struct slice filter, struct bytes *out);
/* Appends, for each member of this node's cluster: u64 its id, and a frame with its reply, which is
 * empty if none came. Appends nothing if the members are not known. */
void refusals_of_cluster(const struct exchange *x, struct slice filter, struct bytes *out);

#endif
