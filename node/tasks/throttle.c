#include "node/tasks/throttle.h"

#include <sys/param.h>

/* The factor when the backlog is as large as the space that is left. */
constexpr int STEEPNESS = 32;

void throttle_applied(struct throttle *t, const struct throttle_entry *entry)
{
    uint64_t bytes = entry->active_bytes + entry->frozen_bytes;

    /* At the limit the state machine itself stops apply, until the checkpoint ends. */
    if (entry->frozen_bytes == 0 || entry->active_bytes <= t->from_bytes ||
        bytes >= t->hard_bytes) {
        return;
    }
    double factor =
        STEEPNESS * (double)(entry->active_bytes - t->from_bytes) / (double)(t->hard_bytes - bytes);
    uint64_t rest_us =
        (uint64_t)MIN(factor * (double)(entry->ended_us - entry->began_us), THROTTLE_REST_MAX_US);

    t->resume_us = MAX(t->resume_us, entry->ended_us) + rest_us;
    t->rests_us += rest_us;
}

uint64_t throttle_rested_us(const struct throttle *t, uint64_t now_us)
{
    return t->rests_us - (MAX(t->resume_us, now_us) - now_us);
}

void throttle_release(struct throttle *t, uint64_t now_us)
{
    t->rests_us = throttle_rested_us(t, now_us);
    t->resume_us = 0;
}
