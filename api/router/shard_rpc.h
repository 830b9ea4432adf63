/* Serves the calls of other shards (api/shard/rpc.h), and those that members of this cluster make
 * for reports and game lists. The callee never forwards a ticket to a further shard. The callee may
 * make calls of its own, each with a deadline. For example, it probes the other shards after its
 * start (fence.h), asks about claims after a restore (claims.h), and reads the home shard's rates
 * for a report in another currency. */
#ifndef FLORIN_ROUTER_SHARD_RPC_H
#define FLORIN_ROUTER_SHARD_RPC_H

#include "api/request/route.h"

extern const struct mount shard_rpc_mount;

#endif
