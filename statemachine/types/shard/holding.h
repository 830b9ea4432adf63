/* Whose an id is on one shard. It decides between shards that a restore has left with the same id.
 *
 * All functions are pure. Decoded slices borrow; holding_take sets in->failed on bad input. */
#ifndef FLORIN_TYPES_HOLDING_H
#define FLORIN_TYPES_HOLDING_H

#include "statemachine/types/shard/shard.h"

/* A refund with the id PAYMENT:duplicate retracts a payment that another shard has credited too. */
#define RETRACTION_SUFFIX "duplicate"

/* Of two copies of a player's transaction, the one with the higher standing is meant. */
enum standing {
    STANDING_RETIRED,   /* it is of a stray that has been merged */
    STANDING_RETRACTED, /* or a grant that was cancelled, or whose win was rolled back */
    STANDING_REJECTED,  /* or the shard lacks the id */
    STANDING_STRAY,     /* it is of a duplicate player's stray copy */
    STANDING_OWN,
};

/* Follows the match in the answer to a QUERY_OWNER with this `limit`, which release 0.2.0 ignores.
 * QUERY_HOLDINGS answers each claim of its payload with one. */
enum { OWNER_WITH_HOLDING = 1 };

struct holding {
    enum standing standing;
    struct slice player; /* empty if the shard lacks the id, or no player has it */
    struct slice currency;
    struct slice record; /* the id of the deposit or other transaction; may be empty */
};

void holding_append(struct bytes *out, const struct holding *holding);
struct holding holding_take(struct cursor *in);

#endif
