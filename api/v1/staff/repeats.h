/* Finds what a pending request seems to repeat. A request that is made again has a new id, so the
 * ledger cannot tell, and approving both pays twice. Worker threads. */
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
