/* The list of players across shards, in the order of their ids. Worker threads. */
#ifndef FLORIN_SHARDED_LIST_H
#define FLORIN_SHARDED_LIST_H

#include "api/request/shard_choice.h"

/* Asks every shard for one step of a list whose cursor is the last name examined. Appends to
 * *merged one step in the format of a single cluster, and to *origins one byte for each item, which
 * is the item's shard. Returns 0, or -1 with the problem set. */
[[nodiscard]] int sharded_list_step(struct exchange *x, enum ticket_kind kind,
                                    const struct query *q, struct bytes *merged,
                                    struct bytes *origins);

#endif
