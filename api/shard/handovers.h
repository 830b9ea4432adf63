/* Moves an unallocated payment to the shard of the player to whom staff assign it. One shard then
 * decides the assignment and all later events of the payment, as a single cluster would.
 *
 * A handover has three steps:
 * 1. The old shard reserves the payment, which freezes it, and stores the handover.
 * 2. The new shard, the *holder*, commits: it books what is left of the payment into its
 *    house:unallocated.
 * 3. The old shard commits: it books the same amount out, and keeps the handover as a pointer to
 *    the holder.
 *
 * No step depends on the player, so a handover is never aborted. Each step is idempotent, and any
 * node may repeat it. If a handover is interrupted, the old shard's leader completes it, and so
 * does a later event of the payment, such as a refund.
 *
 * Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_HANDOVERS_H
#define FLORIN_SHARD_HANDOVERS_H

#include "api/shard/shards.h"

/* Moves a payment from the shard that holds it. */
[[nodiscard]] int handover_run(struct shard_call *call, struct slice gateway, struct slice id,
                               unsigned from, unsigned to);

/* Completes the handover by which the payment left *shard, and sets *shard to its holder. */
[[nodiscard]] int handover_follow(struct shard_call *call, struct slice gateway, struct slice id,
                                  unsigned *shard);

/* Completes this shard's interrupted handovers. *settled counts the handovers, from the first on,
 * that are known to be complete. The caller starts it at 0 and keeps it between calls. */
[[nodiscard]] int handovers_resume(struct shard_call *call, uint64_t *settled);

/* Commits a shard's handover again on every shard that took part. `position` counts from 1, and the
 * result is 1 if the shard has no such handover. If a shard has assigned the payment instead, which
 * backups of different histories can cause, the repeat stops there and returns 0. */
[[nodiscard]] int handover_repeat(struct shard_call *call, unsigned shard, uint64_t position);

#endif
