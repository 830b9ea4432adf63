/* Splits a batch by shard. The commands for one shard keep their order and go there as one ticket,
 * called a part. The parts are independent, so some may be applied while others fail. Conventions
 * are those of shards.h. */
#ifndef FLORIN_SHARD_SPLIT_H
#define FLORIN_SHARD_SPLIT_H

#include "api/shard/shards.h"

/* Submits the parts concurrently, and fills t->out with the outcomes in the original order. Sets
 * *used to the set of shards. The commands of a part that fails get VERDICT_SHARD_UNAVAILABLE or
 * VERDICT_SHARD_TIMEOUT. The call itself succeeds if any part does.
 *
 * With `creates`, all players are placed first, and the call fails if any part does. */
[[nodiscard]] int shards_split(struct shard_call *call, struct ticket *t, bool creates,
                               uint64_t *used);

#endif
