/* The rule by which compaction, report indexing, backups, verification and snapshot transfers yield
 * to bets.
 *
 * A log write or a commit is slow if it takes PRESSURE_MARGIN_US more than twice its quiet latency,
 * which is that of the fastest one in the last minute or two. The node is then under pressure for
 * PRESSURE_FACTOR times the excess. Those times add up to at most PRESSURE_MS, and end when the
 * node has been idle for PRESSURE_IDLE_MS. Under pressure, each kind of background work gets a
 * quarter of the time: it rests after every millisecond or so. Otherwise it runs at full speed, so
 * that a large machine does not pay for a small one. Priorities alone are not enough: they do not
 * apply to the disk, and a worker that wakes up does not preempt a running thread.
 *
 * High pressure follows the same rule with PRESSURE_HIGH_MARGIN_US. A snapshot transfer yields only
 * to that, because the cluster has one copy fewer until the transfer ends. */
#ifndef FLORIN_WORK_PACE_H
#define FLORIN_WORK_PACE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

enum {
    PRESSURE_MARGIN_US = 3000,
    PRESSURE_HIGH_MARGIN_US = 25000,
    PRESSURE_FACTOR = 20,
    PRESSURE_QUIET_MS = 60000,
    PRESSURE_MS = 5000,
    PRESSURE_IDLE_MS = 500,
    PACE_SLOWDOWN = 4,
    PACE_STEP_US = 1000,
    PACE_REST_MAX_US = 100000, /* so that a thread notices in time that it is to stop */
};

enum latency_kind { LATENCY_LOG_WRITE, LATENCY_COMMIT, LATENCY_KINDS };

/* The fastest of one kind, in the current period of PRESSURE_QUIET_MS and in the one before. */
struct quiet_latency {
    uint64_t current_us, previous_us, period_ends_us;
};

/* One for each node. Starts zeroed. Any thread, but only one notes each kind. Times are those of
 * monotonic_us. */
struct pressure {
    atomic_uint_fast64_t until_us;
    atomic_uint_fast64_t slow_until_us; /* the latest that quick writes can extend it to */
    atomic_uint_fast64_t high_until_us;
    struct quiet_latency quiet[LATENCY_KINDS];
};

/* These accept NULL, which is never under pressure. */
void pressure_note(struct pressure *p, enum latency_kind kind, uint64_t took_us, uint64_t now_us);
bool pressure_is_on(const struct pressure *p, uint64_t now_us);
bool pressure_is_high(const struct pressure *p, uint64_t now_us);

/* One job's, on one thread at a time. */
struct work_pace {
    const struct pressure *pressure; /* borrowed */
    uint64_t began_us;               /* when the work since the last rest began */
};

/* The work starts, or continues after it has waited for something else. */
struct work_pace pace_begin(const struct pressure *pressure);

/* How long to rest now, for a caller who sleeps by itself. The next step begins after that. */
uint64_t pace_rest_us(struct work_pace *pace, uint64_t now_us);

/* Sleeps if a rest is due. It costs one clock read otherwise. Hold no lock that bets need. */
void pace_yield(struct work_pace *pace);

#endif
