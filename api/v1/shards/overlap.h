/* The check with which a repair begins. It looks for overlaps: duplicate
 * players who are not merged (duplicates.h), and conflicts that involve a restored shard
 * (conflicts.h).
 *
 * Shards that were restored from different histories can each have the same player, payment or
 * grant. The repair then fails before it merges the catalogues or admits a shard, and tells the
 * operator which shard to restore again.
 *
 * Worker threads. Functions return 0, or -1 with the request's problem set. */
#ifndef FLORIN_V1_SHARD_OVERLAP_H
#define FLORIN_V1_SHARD_OVERLAP_H

#include "api/v1/shards/repair.h"

/* Continues STAGE_CHECK_PLAYERS or STAGE_CHECK_IDS. If either has found an overlap, the end of the
 * second stage fails. The problem then names a shard and, if known, a seq to which to restore that
 * shard. */
int overlap_check(struct repair *r);

/* Fails the repair because of a duplicate player who has appeared since the check. Returns -1. */
int overlap_reject_player(struct repair *r, const struct duplicate *d);

#endif
