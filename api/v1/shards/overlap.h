/* The check before a repair at feature level 4: no player, payment or grant is on two shards.
 *
 * It writes nothing. Functions return 0, or -1 with the request's problem set. */
#ifndef FLORIN_V1_SHARD_OVERLAP_H
#define FLORIN_V1_SHARD_OVERLAP_H

#include "api/v1/shards/repair.h"

/* Continues STAGE_CHECK_PLAYERS or STAGE_CHECK_IDS. At their end it fails if they found something,
 * and names the last point of a restored shard that lacks all of it. */
int overlap_check(struct repair *r);

/* Fails for a duplicate that has come about since that check. */
int overlap_reject_player(struct repair *r, const struct duplicate *d);

#endif
