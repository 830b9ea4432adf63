/* Retries kept events (statemachine/types/dialect/kept.h). A kept event is a gateway's event that
 * could not be applied when it arrived, such as the refund of a payment that is not known yet. The
 * shard that rejected the event keeps it. Once the missing payment or currency exists, the event is
 * submitted to whichever shard has the payment.
 *
 * An unsharded cluster runs the same code. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_KEPT_H
#define FLORIN_SHARD_KEPT_H

#include "api/shard/shards.h"

/* Tries the events that a shard keeps for one payment. */
[[nodiscard]] int kept_retry_payment(const struct shard_call *call, unsigned shard,
                                     struct slice gateway, struct slice payment);

/* Tries the next few of this shard's events, beginning after the number *after. Advances *after,
 * and resets it to 0 at the end of the list. */
[[nodiscard]] int kept_retry_next(const struct shard_call *call, uint64_t *after);

#endif
