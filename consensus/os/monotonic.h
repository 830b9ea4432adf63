/* The system's clock that never goes back, for threads that measure how long something takes. What
 * is decided goes by the host's clock (clock.h), which the simulator can bring. */
#ifndef FLORIN_MONOTONIC_H
#define FLORIN_MONOTONIC_H

#include <pthread.h>
#include <stdint.h>
#include <time.h>

static inline uint64_t monotonic_us(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/* A deadline, for a timed wait on CLOCK_MONOTONIC. */
static inline struct timespec monotonic_at_us(uint64_t us)
{
    return (struct timespec){.tv_sec = (time_t)(us / 1000000),
                             .tv_nsec = (long)(us % 1000000) * 1000};
}

static inline struct timespec monotonic_in_ms(uint64_t ms)
{
    return monotonic_at_us(monotonic_us() + ms * 1000);
}

/* Waits for `cond` with `lock` held. Returns false once the deadline has passed. The condition
 * variable needs no clock attribute. */
bool monotonic_wait(pthread_cond_t *cond, pthread_mutex_t *lock, struct timespec deadline);

#endif
