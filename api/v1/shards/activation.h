/* Feature level 4 prevents duplicate players and conflicts, so it needs a deployment without any.
 * The check reads every shard, a part in each request, and writes nothing. */
#ifndef FLORIN_V1_SHARD_ACTIVATION_H
#define FLORIN_V1_SHARD_ACTIVATION_H

#include "api/request/exchange.h"
#include "api/v1/shards/cursor.h"

/* Level 4 may be activated if both are empty. */
struct activation {
    const char *blocked;            /* the reason and its remedy, a constant; or NULL */
    char next[CURSOR_TEXT_MAX + 1]; /* where the check continues */
};

/* `after` is empty, or an earlier `next`. 0, or -1 with the request's problem set. */
int activation_check(struct exchange *x, struct slice after, struct activation *result);

#endif
