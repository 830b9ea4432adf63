/* Serves the calls of other shards (api/shard/rpc.h), and those that members of this cluster make
 * for reports and game lists. Except in an upgrade or after a restore, the callee does not pass a
 * call on to a third shard. So a request makes one hop, and shards cannot deadlock. */
#ifndef FLORIN_ROUTER_SHARD_RPC_H
#define FLORIN_ROUTER_SHARD_RPC_H

#include "api/request/route.h"

extern const struct mount shard_rpc_mount;

#endif
