/* Keeps the searchable text of players current.
 *
 * The audit log says which players have been created or updated. Their metadata comes from the
 * state, because metadata must be erasable and so is not in the audit log. Bets take no part in
 * this. Only the follower thread (read_model.h) calls the indexer. */
#ifndef FLORIN_PLAYER_INDEXER_H
#define FLORIN_PLAYER_INDEXER_H

#include "node/reporting/database/database.h"
#include "node/reporting/feed_source.h"

/* Indexes some actions after the database's position, up to number `last`, and advances the
 * position. An action that does not continue the hash chain invalidates the database.
 * Returns 1, 0 if the node cannot supply them now, or -1. */
[[nodiscard]] int player_indexer_add(struct database *db, struct feed_source *source, uint64_t last,
                                     struct fault *fault);

#endif
