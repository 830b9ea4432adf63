/* Keeps payment and grant ids unique across shards. Each shard sees only its own ids, so a
 * gateway's payment that is reported for two players could otherwise be credited on two shards. A
 * claim is an entry in the home shard's directory that gives one id to one shard.
 *
 * 1. The command goes to its player's shard. If it would use up a new id that needs a claim, the
 *    shard answers VERDICT_UNCLAIMED. A replay needs no claim, and ends here.
 * 2. This node claims the id at the home shard, by a put-if-absent.
 * 3. It submits the command to the shard that owns the id, with the map's epoch as evidence of the
 *    claim. The ordinary rules there apply it, replay it or report a conflict.
 *
 * A claim is never released, even if step 3 is lost.
 *
 * Ids from before the current epoch may have no claim. The home shard's leader therefore *sweeps*
 * the other shards: it reads their ids and enters them in the directory. Until a shard has been
 * swept, step 2 first asks that shard whether it has the id.
 *
 * Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_CLAIMS_H
#define FLORIN_SHARD_CLAIMS_H

#include "api/shard/shards.h"

/* shard_submit for one command. If the shard answers VERDICT_UNCLAIMED, this claims the id, sets
 * *shard to its owner and submits the command there. An approval is not sent to another shard, and
 * fails with a conflict instead. */
[[nodiscard]] int claims_submit(struct shard_call *call, unsigned *shard, struct ticket *t);

/* shard_submit for many commands. If some get VERDICT_UNCLAIMED, this claims their ids for `shard`
 * and submits all commands again, in a new ticket that replaces *t. A command whose id another
 * shard owns keeps that verdict. */
[[nodiscard]] int claims_submit_many(struct shard_call *call, unsigned shard, struct ticket **t);

/* False if this node's shard was restored, and the ticket would use a new id that another shard may
 * own. The shard's own rules may not ask for a claim, because its backup may predate level 3 or a
 * gateway's shared_ids. Sets no problem. Only a restored shard makes calls here, and those are
 * queries. */
bool claims_admit(const struct shard_call *call, const struct ticket *t);

/* The set of shards whose ids are not all in the directory yet. */
[[nodiscard]] int claims_unswept(const struct shard_call *call, enum ticket_kind kind,
                                 uint64_t *set);
/* Sweeps those shards for about half of the call's time. A later call continues the work. */
[[nodiscard]] int claims_sweep(const struct shard_call *call);

#endif
