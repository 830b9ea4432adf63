/* Which shard owns a command or query. Conventions are those of shards.h.
 *
 * On entry *shard is the shard that the request has chosen so far, or SHARD_LOCAL. It is kept for
 * work that names neither a player nor a transaction. */
#ifndef FLORIN_SHARD_OWNER_H
#define FLORIN_SHARD_OWNER_H

#include "api/shard/shards.h"

int owner_of_player(struct shard_call *call, struct slice player, unsigned *shard);
/* Places the player of a COMMAND_PLAYER_CREATE, and adds the evidence to the command. Moves a
 * payment that is being assigned. Sets call->authoritative if the submission must be so. */
int owner_of_command(struct shard_call *call, struct command *c, unsigned *shard);
int owner_of_query(struct shard_call *call, enum ticket_kind kind, const struct query *q,
                   unsigned *shard);

#endif
