/* Decodes the approvals in a query's answer. Worker threads. Functions return 0, or -1 with the
 * problem set. */
#ifndef FLORIN_API_DECODED_APPROVAL_H
#define FLORIN_API_DECODED_APPROVAL_H

#include "api/request/submit.h"
#include "statemachine/types/staff/approval.h"

/* An approval with its parts decoded. It borrows from the answer. */
struct decoded_approval {
    struct approval approval;
    struct charge charge;
    struct command operation;
};

[[nodiscard]] int approval_decode(struct exchange *x, struct cursor *in,
                                  struct decoded_approval *d);

/* Visits the player's pending approvals or, without a player, all those of x->shard. A shard has at
 * most PENDING_MAX. Each is valid during its call. */
typedef void approval_visit_fn(void *context, const struct decoded_approval *d);
[[nodiscard]] int approvals_visit_pending(struct exchange *x, enum ticket_kind consistency,
                                          struct slice player, approval_visit_fn *visit,
                                          void *context);

#endif
