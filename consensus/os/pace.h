/* Decides when background work yields to bets: compaction, report indexing, backups, verification
 * and snapshot transfers. Thread priorities alone are not enough, because they do not apply to the
 * disk, and a worker that wakes up does not preempt a running thread.
 *
 * The quiet latency of log writes, and that of commits, is the shortest recent one (struct
 * quiet_latency). A write or commit is slow if it takes more than twice the quiet latency plus
 * PRESSURE_MARGIN_US. The node is then "under pressure" for PRESSURE_FACTOR times the excess. For
 * example, with a quiet latency of 1 ms, a write of 15 ms has an excess of 10 ms and causes 200 ms
 * of pressure. These periods add up, but never reach further than PRESSURE_MS into the future. A
 * node that has been idle for PRESSURE_IDLE_MS is not under pressure.
 *
 * Under pressure, a job that paces itself gets about a quarter of the time: after about a
 * millisecond of work, the job rests three times as long. Without pressure, pacing adds no rest, so
 * a machine with capacity to spare is not slowed down.
 *
 * High pressure follows the same rule with PRESSURE_HIGH_MARGIN_US. A snapshot transfer yields only
 * to high pressure, because the cluster has one copy fewer until the transfer ends. */
#ifndef FLORIN_WORK_PACE_H
#define FLORIN_WORK_PACE_H

#include <stdatomic.h>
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

/* The shortest latency of one kind, in the current period of PRESSURE_QUIET_MS and in the period
 * before. */
struct quiet_latency {
    uint64_t current_us, previous_us, period_ends_us;
};

/* Each node has one, which starts zeroed. Any thread may read it, but only one thread may note each
 * kind of latency. Times are those of monotonic_us. */
struct pressure {
    atomic_uint_fast64_t until_us;
    atomic_uint_fast64_t slow_until_us; /* when the pressure ends if the node stays busy */
    atomic_uint_fast64_t high_until_us;
    struct quiet_latency quiet[LATENCY_KINDS];
};

/* These accept NULL, which is never under pressure. */
void pressure_note(struct pressure *p, enum latency_kind kind, uint64_t took_us, uint64_t now_us);
bool pressure_is_on(const struct pressure *p, uint64_t now_us);
bool pressure_is_high(const struct pressure *p, uint64_t now_us);

/* The pacing of one background job. One thread at a time may use it. */
struct work_pace {
    const struct pressure *pressure; /* borrowed */
    uint64_t began_us;               /* when the work since the last rest began */
};

/* Call this when the job starts, and when it continues after waiting for something else. */
struct work_pace pace_begin(const struct pressure *pressure);

/* Returns how long to rest now, for a caller that does its own sleeping. The next step of work is
 * taken to begin after that rest. */
uint64_t pace_rest_us(struct work_pace *pace, uint64_t now_us);

/* Sleeps if a rest is due. It costs one clock read otherwise. Hold no lock that bets need. */
void pace_yield(struct work_pace *pace);

#endif
