/* Finds rivals. A rival is a second cluster that answers as a shard, such as the original of a
 * restored copy. If both stayed in service, each would book the same players' money, so a repair
 * fails while a rival answers. A change of endpoints that leads to a restored copy or to another
 * cluster fails while a rival answers at the former endpoints. Worker threads; the call blocks. */
#ifndef FLORIN_V1_SHARD_RIVALS_H
#define FLORIN_V1_SHARD_RIVALS_H

#include "api/shard/status.h"

/* Probes each of the comma-separated endpoints, within half of the call's time. Returns 1 if the
 * cluster of *status answered, and 0 if nobody did. Returns -1 with the problem set if a rival
 * answered, or if a probe proved nothing because of overload or a pending DNS lookup. */
[[nodiscard]] int rivals_check(const struct shard_call *call, unsigned shard,
                               struct slice endpoints, const struct shard_status *status);

#endif
