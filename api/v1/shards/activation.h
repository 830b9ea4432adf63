/* The check that a sharded deployment may activate feature level 4.
 *
 * Level 4 is meant to begin without duplicate players and conflicts. The check blocks the upgrade
 * if a restored shard has not been repaired yet, if a duplicate player is not merged, or if the
 * walk of conflicts.h finds two players with the same payment or grant. The check writes nothing.
 * It has to read every shard, so each request does a part and returns a cursor. Worker threads;
 * calls block. */
#ifndef FLORIN_V1_SHARD_ACTIVATION_H
#define FLORIN_V1_SHARD_ACTIVATION_H

#include "api/request/exchange.h"
#include "api/v1/shards/cursor.h"

/* Level 4 may be activated if `blocked` is NULL and `next` is empty. */
struct activation {
    const char *blocked;            /* a static text with the reason and its remedy, or NULL */
    char next[CURSOR_TEXT_MAX + 1]; /* where the check continues */
};

/* Runs the next part of the check. `after` is empty at first, and then the `next` of the previous
 * result. Returns 0, or -1 with the request's problem set. */
int activation_check(struct exchange *x, struct slice after, struct activation *result);

#endif
