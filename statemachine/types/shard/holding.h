/* A holding says what one shard has under an id: for which player, and with what standing.
 *
 * Restoring shards from backups of different times can leave two shards with the same id. Each
 * shard then reports its holding, which helps the caller to choose between them.
 *
 * All functions are pure. Decoded slices borrow; holding_take sets in->failed on bad input. */
#ifndef FLORIN_TYPES_HOLDING_H
#define FLORIN_TYPES_HOLDING_H

#include "statemachine/types/shard/shard.h"

/* If two shards have credited one payment, a refund with the id PAYMENT:duplicate retracts one of
 * the credits. */
#define RETRACTION_SUFFIX "duplicate"

/* In ascending order. Where a standing decides between two copies of a transaction, a request means
 * the copy with the higher standing. For strays, see merge.h. */
enum standing {
    STANDING_RETIRED, /* it belongs to a stray that has been merged */
    /* A payment that was retracted or replaced, or a grant that was cancelled or whose win was
     * rolled back. */
    STANDING_RETRACTED,
    STANDING_REJECTED, /* the transaction was rejected */
    STANDING_STRAY,    /* it belongs to the stray copy of a duplicate player */
    STANDING_OWN,
};

/* If QUERY_OWNER has this `limit`, a holding follows the match in its answer.
 * QUERY_HOLDINGS answers each claim in its payload with a holding. If the shard lacks
 * the id, the standing means nothing. */
constexpr int OWNER_WITH_HOLDING = 1;

struct holding {
    enum standing standing;
    struct slice player; /* empty if the shard lacks the id, or no player has it */
    struct slice currency;
    struct slice record; /* the id of the deposit or other transaction; may be empty */
};

void holding_append(struct bytes *out, const struct holding *holding);
struct holding holding_take(struct cursor *in);

#endif
