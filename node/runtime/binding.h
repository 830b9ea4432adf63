/* Binds consensus/'s idea of a state machine to the wallet's. */
#ifndef FLORIN_BINDING_H
#define FLORIN_BINDING_H

#include "consensus/fsm.h"
#include "node/os/crash.h"
#include "node/tasks/prefetch.h"
#include "node/tasks/throttle.h"

struct binding {
    struct machine **machine; /* looked at on every call: it may be exchanged between calls */
    struct prefetch *prefetch;
    const bool *recalling; /* nothing is to be applied just now (recall.h) */
    struct throttle throttle;
    struct crash_watch crash;
    uint64_t entry_began_us;
    uint64_t query_pauses;
    uint64_t fetch_until_us; /* an entry waits for its prefetch; cleared like `throttled` */
    bool throttled; /* an entry waits for throttle.resume_us; the loop clears it in each turn */
};

void binding_init(struct fsm *fsm, struct binding *binding); /* borrowed */

#endif
