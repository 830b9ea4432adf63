/* Keeps a large forward step of the system clock out of ledger time, by checking the system clock
 * against the monotonic clock. Ledger time does not go back by itself, so one wrong step would end
 * sessions, holds and exclusions early.
 *
 * The guard works on offsets: Unix time minus monotonic time, in ms. A healthy clock's offset is
 * nearly constant. The guard accepts an offset up to CLOCK_STEP_MAX_MS above a baseline. The
 * baseline rises by at most 1% of the elapsed time, so many small steps cannot quickly add up to a
 * large one. After a larger step, the last accepted offset stays in use, and time keeps running as
 * if there had been no step.
 *
 * `cluster_ms` is an offset that the cluster has accepted already. A step up to that offset needs
 * no confirmation by an operator, if it gains more than half of CLOCK_STEP_MAX_MS over the offset
 * in use. That margin keeps nodes from pushing each other forward by their small differences.
 * Through `cluster_ms`, a clock that was wrongly set back can be corrected, and a confirmation on
 * the leader spreads to the followers.
 *
 * Plain data without I/O. */
#ifndef FLORIN_CLOCK_GUARD_H
#define FLORIN_CLOCK_GUARD_H

#include <stdint.h>

#include "statemachine/base/ledger_time.h"

struct clock_guard {
    int64_t baseline_ms, accepted_ms;
    uint64_t slewed_at_ms; /* monotonic */
};

/* Trusts the offset unconditionally: at startup, or on an operator's confirmation. */
void clock_guard_trust(struct clock_guard *g, uint64_t now_ms, int64_t offset_ms);

/* Takes a new reading of the system clock's offset. `now_ms` is monotonic time. */
void clock_guard_observe(struct clock_guard *g, uint64_t now_ms, int64_t offset_ms,
                         int64_t cluster_ms);

/* The offset to use in place of the system clock's. */
int64_t clock_guard_limit(const struct clock_guard *g, int64_t offset_ms);

#endif
