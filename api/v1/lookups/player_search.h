/* Finds players by part of their id or metadata, in the read model of every shard. Worker threads.
 */
#ifndef FLORIN_PLAYER_SEARCH_H
#define FLORIN_PLAYER_SEARCH_H

#include "api/v1/listing.h"

/* Writes the member `players` for the listing's prefix and for `text`, and `players_incomplete` if
 * a read model could not answer in full. Sets *more if it leaves matches out. 0, or -1 with the
 * problem. */
int player_search_write(struct listing *l, struct slice text, bool *more);

/* Responds to a search that another shard has relayed, with this shard's ids. Returns as above. */
int player_search_answer_shard(struct listing *l, struct slice text);

#endif
