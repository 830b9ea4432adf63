/* Drives the steps that move an unallocated payment between shards. Any node may repeat any of
 * them. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_HANDOVERS_H
#define FLORIN_SHARD_HANDOVERS_H

#include "api/shard/shards.h"

/* Moves a payment from the shard that holds it. */
int handover_run(struct shard_call *call, struct slice gateway, struct slice id, unsigned from,
                 unsigned to);

/* Completes the handover by which the payment left *shard, and sets *shard to its holder. */
int handover_follow(struct shard_call *call, struct slice gateway, struct slice id,
                    unsigned *shard);

/* Completes this shard's interrupted handovers. *settled, at first 0, is the number of its
 * handovers that need no further look. */
int handovers_resume(struct shard_call *call, uint64_t *settled);

/* Repeats a shard's handover, by its position from 1, on every shard that took part. Returns 1
 * beyond the last one. It stops at one that has assigned the payment instead, as backups of
 * different histories can. */
int handover_repeat(struct shard_call *call, unsigned shard, uint64_t position);

#endif
