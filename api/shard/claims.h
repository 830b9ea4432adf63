/* Gives new payment and grant ids their owning shard. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_CLAIMS_H
#define FLORIN_SHARD_CLAIMS_H

#include "api/shard/shards.h"

/* shard_submit for one command. If the shard answers VERDICT_UNCLAIMED, this claims the id, sets
 * *shard to its owner and submits the command there. */
int claims_submit(struct shard_call *call, unsigned *shard, struct ticket *t);

/* Whether this node must decline the ticket until the repair: it may create a payment or grant, and
 * a restore has put this shard below feature level 3, at which another shard answers. */
bool claims_await_repair(const struct shard_call *call, const struct ticket *t);

/* The set of shards whose ids are not all in the directory yet. */
int claims_unswept(const struct shard_call *call, enum ticket_kind kind, uint64_t *set);
/* Enters such ids for about half of the call's time. */
int claims_sweep(const struct shard_call *call);

#endif
