/* Finds the shard that owns a command or query:
 *   it names a player                      that player's shard (directory.h)
 *   it names only a transaction or grant   the shard that a search by id finds (directory.h)
 *   it is a later event of a payment       the shard that has the payment now
 *   it assigns an unallocated payment      the player's shard, after a handover (handovers.h)
 *
 * On entry, *shard is the shard that the request has chosen so far, or SHARD_LOCAL. It stays as it
 * is for work that the table does not list, and for COMMAND_SESSION_OPEN, whose token names the
 * shard. A query or COMMAND_GRANT that names no player makes no search by id if a shard is already
 * chosen. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_OWNER_H
#define FLORIN_SHARD_OWNER_H

#include "api/shard/shards.h"

[[nodiscard]] int owner_of_player(struct shard_call *call, struct slice player, unsigned *shard);
/* This function also has effects. For a COMMAND_PLAYER_CREATE it places the player, and puts the
 * shard's name in the command as evidence of that placement. For an assignment it moves the payment
 * to the player's shard. It sets call->authoritative if a restored shard must decline the
 * command. */
[[nodiscard]] int owner_of_command(struct shard_call *call, struct command *c, unsigned *shard);
[[nodiscard]] int owner_of_query(struct shard_call *call, enum ticket_kind kind,
                                 const struct query *q, unsigned *shard);

#endif
