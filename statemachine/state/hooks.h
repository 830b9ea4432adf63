/* Functions that the state layer calls, but that the features define, because they concern the
 * features' rows. The features rank above this layer, so it cannot include their headers. Return
 * values and threads are as in state.h. */
#ifndef FLORIN_STATE_HOOKS_H
#define FLORIN_STATE_HOOKS_H

#include "statemachine/state/state.h"

/* features/reopening and features/bonus: these fill s->reopening and s->expiry_ms. 0 or -1. */
[[nodiscard]] int state_load_reopening(struct state *s, struct fault *fault);
[[nodiscard]] int state_load_expiry(struct state *s, struct fault *fault);

/* features/reopening: finds the record behind an alias. An id becomes an alias when its principal
 * reports a payment that another principal has already booked. */
[[nodiscard]] int state_alias(const struct state *s, struct id_space ids, struct slice id,
                              struct record *r, struct fault *fault);
/* Makes record `seq` stand for this id. A `seq` of 0 removes the
 * alias. */
void state_put_alias(struct state *s, struct id_space ids, struct slice id, uint64_t seq);

/* Below level 3, aliases arise only after the cluster has been closed. */
static inline bool state_may_have_aliases(const struct state *s)
{
    return s->reopening.closings > 0 || s->level >= FEATURE_LEVEL_3;
}

/* features/approval: makes every pending approval expire by `latest_ms` at the latest. 0 or -1. */
[[nodiscard]] int state_expire_approvals(struct state *s, uint64_t latest_ms, struct fault *fault);

/* legacy/merge: whether the payment that a merge is adopting is a different payment from any
 * other sender's report under the same id. */
bool hook_is_distinct(const struct state *s);

#endif
