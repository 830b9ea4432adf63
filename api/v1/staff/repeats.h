/* Warns an approver of what a pending request seems to repeat.
 *
 * A request that is made again has a new id, so the ledger cannot recognize it. If two people each
 * request a correction of 50 for the same complaint, approving both pays 100. So this module looks
 * for the player's other requests and ledger entries of the same kind and amount, from a week
 * before the request onwards. A settle is staff's payment of a missing win. A credit correction can
 * pay the same win, so the two count as the same kind. Both are also compared with the player's
 * wins at any provider, and with the settles of 90 days.
 *
 * The result is only a warning, and blocks no approval. Worker threads. */
#ifndef FLORIN_API_REPEATS_H
#define FLORIN_API_REPEATS_H

#include "api/request/submit.h"
#include "statemachine/types/staff/approval.h"

/* An approval with its parts decoded. It borrows from the answer. */
struct decoded_approval {
    struct approval approval;
    struct charge charge;
    struct command operation;
};

/* Both return 0, or -1 with the problem set. */
int approval_decode(struct exchange *x, struct cursor *in, struct decoded_approval *d);

/* Searches x->shard, and writes the members `duplicates`, `duplicates_incomplete` and `voids`. */
int repeats_write(struct exchange *x, const struct decoded_approval *request);

#endif
