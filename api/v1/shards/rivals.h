/* Finds a second cluster that claims to be a shard, such as the original of a restored copy. */
#ifndef FLORIN_V1_SHARD_RIVALS_H
#define FLORIN_V1_SHARD_RIVALS_H

#include "api/shard/status.h"

/* Tries each of the endpoints, within half of the call's time. Returns -1 with the problem set if
 * one answers as the shard and is not the cluster of *status. Otherwise returns 1 if that cluster
 * answered, else 0. */
int rivals_check(const struct shard_call *call, unsigned shard, struct slice endpoints,
                 const struct shard_status *status);

#endif
