/* Makes the existing providers need sessions when `cluster upgrade` raises the home shard to level
 * 10. Functions return an exit code, after printing any error. */
#ifndef FLORIN_CTL_SESSION_PLAN_H
#define FLORIN_CTL_SESSION_PLAN_H

#include "cluster-config/ctl/base/ctl.h"

struct session_plan {
    json_t *providers;   /* owned: the ids of those that will need sessions; NULL if none will */
    bool home_is_raised; /* before this run */
    bool asks_home;      /* this run's nodes are the home shard's */
};

/* Checks --without-sessions against the providers, and prints those that will need sessions.
 * Changes nothing. The caller releases plan->providers either way. */
[[nodiscard]] int session_plan_make(struct ctl *ctl, struct session_plan *plan);

/* After the raise. `level` is the level that the asked shard has now. */
[[nodiscard]] int session_plan_apply(struct ctl *ctl, const struct session_plan *plan,
                                     json_int_t level);

#endif
