/* Commands about a transaction that only a duplicate player's stray copy has. They are booked on
 * that copy, and a merge carries them to the owner. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_STRAYS_H
#define FLORIN_SHARD_STRAYS_H

#include "api/shard/directory.h"

/* Freezes the copy that the directory names. */
int strays_freeze(struct shard_call *call, struct actor by, struct slice player,
                  const char *reason);

/* Before a command goes to the shard of *found. If it is to take money from a stray, freezes the
 * owner, who has that money until the next merge. */
int strays_secure(struct shard_call *call, const struct command *c, const struct owner *found);

/* *shard is that of the command's player. Changes it to a stray's for a refund, chargeback or
 * reversal whose original is there. */
int strays_follow(struct shard_call *call, const struct command *c, unsigned *shard);

#endif
