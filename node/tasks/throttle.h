/* Slows apply gradually while checkpoints fall behind. Without it, writers would run at full speed
 * until the memtables reach their hard limit, and then stall until a checkpoint of that size ends.
 *
 * After an entry, apply rests for as long as the entry took, times a factor. The factor is zero
 * until the next checkpoint is overdue. It grows with the backlog, and without bound as the
 * memtables approach the limit. On a leader the commit window then fills, which slows the clients.
 *
 * Main loop. Times are microseconds of a monotonic clock. */
#ifndef FLORIN_THROTTLE_H
#define FLORIN_THROTTLE_H

#include <stdbool.h>
#include <stdint.h>

enum { THROTTLE_REST_MAX_US = 1000000 };

struct throttle {
    uint64_t from_bytes; /* an active memtable above this size is a backlog */
    uint64_t hard_bytes; /* the limit of both memtables together */
    uint64_t resume_us;
    uint64_t rested_us; /* the sum of all rests */
};

struct throttle_entry {
    uint64_t began_us, ended_us;
    uint64_t active_bytes, frozen_bytes; /* the memtables after it */
};

void throttle_applied(struct throttle *t, const struct throttle_entry *entry);

/* Timers count milliseconds, so shorter rests add up before apply pauses. */
static inline bool throttle_holds(const struct throttle *t, uint64_t now_us)
{
    return t->resume_us > now_us + 1000;
}

#endif
