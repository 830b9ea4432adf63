/* Slows apply gradually while checkpoints fall behind. Without the throttle, writers would run at
 * full speed until the memtables reach their hard limit, and then stall until a checkpoint of that
 * size ends.
 *
 * After a log entry, apply rests for as long as the entry took, times a factor. The factor is zero
 * until the next checkpoint is overdue: one checkpoint is still being written, and the active
 * memtable is already above `from_bytes`. The factor grows with that backlog, and without bound as
 * the memtables approach the limit. One entry's rest is at most THROTTLE_REST_MAX_US. A leader may
 * have only so many entries proposed and not yet applied, so its rests slow the clients.
 *
 * Main loop. Times are microseconds of a monotonic clock. */
#ifndef FLORIN_THROTTLE_H
#define FLORIN_THROTTLE_H

#include <stdint.h>

constexpr int THROTTLE_REST_MAX_US = 1000000;

struct throttle {
    uint64_t from_bytes; /* an active memtable above this size is a backlog */
    uint64_t hard_bytes; /* the limit of both memtables together */
    uint64_t resume_us;
    uint64_t rests_us; /* the sum of all rests, with the one that ends at resume_us */
};

struct throttle_entry {
    uint64_t began_us, ended_us;
    uint64_t active_bytes, frozen_bytes; /* the memtables' sizes after the entry */
};

/* Adds the rest that is due after an applied entry. */
void throttle_applied(struct throttle *t, const struct throttle_entry *entry);

/* Ends the current rest. Call this when a checkpoint has ended, because that removes the backlog
 * for which apply was resting. */
void throttle_release(struct throttle *t, uint64_t now_us);

/* How long apply has rested so far. It never decreases. */
uint64_t throttle_rested_us(const struct throttle *t, uint64_t now_us);

/* Whether apply must wait now. Timers count whole milliseconds, so shorter rests add up until they
 * exceed one millisecond. */
static inline bool throttle_holds(const struct throttle *t, uint64_t now_us)
{
    return t->resume_us > now_us + 1000;
}

#endif
