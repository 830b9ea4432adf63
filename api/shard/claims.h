/* Gives new payment and grant ids their owning shard. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_CLAIMS_H
#define FLORIN_SHARD_CLAIMS_H

#include "api/shard/shards.h"

/* shard_submit for one command. If the shard answers VERDICT_UNCLAIMED, this claims the id, sets
 * *shard to its owner and submits the command there. */
int claims_submit(struct shard_call *call, unsigned *shard, struct ticket *t);

/* shard_submit for many commands. If some are VERDICT_UNCLAIMED, this claims their ids for `shard`
 * and submits all of them again. That verdict stays only for an id that another shard owns. */
int claims_submit_many(struct shard_call *call, unsigned shard, struct ticket **t);

/* False if this node's shard was restored and the ticket would give it an id that may be another
 * shard's. The rules cannot tell: the backup may predate level 3 or a gateway's shared_ids.
 * Sets no problem. Only a restored shard makes calls, and those are queries. */
bool claims_admit(const struct shard_call *call, const struct ticket *t);

/* The set of shards whose ids are not all in the directory yet. */
int claims_unswept(const struct shard_call *call, enum ticket_kind kind, uint64_t *set);
/* Enters such ids for about half of the call's time. */
int claims_sweep(const struct shard_call *call);

#endif
