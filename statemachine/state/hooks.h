/* What the state needs of the features' rows. The features define these. Return values and threads
 * are as in state.h. */
#ifndef FLORIN_STATE_HOOKS_H
#define FLORIN_STATE_HOOKS_H

#include "statemachine/state/state.h"

/* features/reopening and features/bonus: these fill s->reopening and s->expiry_ms. 0 or -1. */
int state_load_reopening(struct state *s, struct fault *fault);
int state_load_expiry(struct state *s, struct fault *fault);

/* features/reopening: the record that stands for a payment which this principal has resent after
 * another booked it. */
int state_alias(const struct state *s, struct id_space ids, struct slice id, struct record *r,
                struct fault *fault);

/* A closing or a merge makes them. */
static inline bool state_may_have_aliases(const struct state *s)
{
    return s->reopening.closings > 0 || s->level >= FEATURE_LEVEL_3;
}

/* features/approval. No approval stays pending beyond `latest_ms`. 0 or -1. */
int state_expire_approvals(struct state *s, uint64_t latest_ms, struct fault *fault);

/* features/merge: whether the payment that is being adopted differs from any other sender's report
 * under its id. */
bool hook_is_distinct(const struct state *s);

#endif
