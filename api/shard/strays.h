/* Commands about a transaction that only a duplicate player's stray copy has. They are booked on
 * that copy, and a merge carries them to the owner. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_STRAYS_H
#define FLORIN_SHARD_STRAYS_H

#include "api/shard/directory.h"

/* Freezes the copy that the directory names. */
int strays_freeze(struct shard_call *call, struct actor by, struct slice player,
                  const char *reason);

/* Sets has_strays[i] for each located player. Returns the set of shards that did not answer. After
 * a repair, a node asks a player's shard once in each epoch; before any, it asks nothing. */
uint64_t strays_survey(const struct shard_call *call, const struct placement *players, size_t n,
                       bool *has_strays);

/* *shard is that of a player who has strays. Changes it to a stray's if the command repeats, or
 * refers to, a transaction that only the stray has. If the command may take money there, freezes
 * the owner, who has that money until the next merge. */
int strays_choose(struct shard_call *call, const struct command *c, struct slice player,
                  unsigned *shard);

/* strays_choose for any player. */
int strays_follow(struct shard_call *call, const struct command *c, struct slice player,
                  unsigned *shard);

/* strays_follow for a command that names no player, and whose original is *found. */
int strays_follow_found(struct shard_call *call, const struct command *c, const struct owner *found,
                        unsigned *shard);

#endif
