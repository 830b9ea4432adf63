/* Finds players by part of their id or metadata.
 *
 * The ledger can match the text only as a prefix of a player's id. Other matches come from the read
 * model of each shard, which yields only ids. Each such player is then read from the ledger, which
 * supplies the player's details. A read model that is behind or turned off does not fail the
 * search, but marks it as incomplete. Worker threads. */
#ifndef FLORIN_PLAYER_SEARCH_H
#define FLORIN_PLAYER_SEARCH_H

#include "api/v1/listing.h"

/* Writes the member `players` for the listing's prefix and for `text`, and `players_incomplete` if
 * a read model could not answer in full. Sets *more if it leaves matches out. 0, or -1 with the
 * problem. */
int player_search_write(struct listing *l, struct slice text, bool *more);

/* Responds to a search that another shard has relayed, with the ids of this shard's matches.
 * Returns 0, or -1 with the problem. */
int player_search_answer_shard(struct listing *l, struct slice text);

#endif
