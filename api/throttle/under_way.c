/* Whoever stops says so before it looks at the number, and the last to leave lowers the number
 * before it looks whether that was said: one of the two sees the other. */
#include "api/throttle/under_way.h"

#include "consensus/os/monotonic.h"

void under_way_init(struct under_way *u)
{
    atomic_init(&u->requests, 0);
    atomic_init(&u->stopping, false);
    pthread_mutex_init(&u->lock, NULL);
    pthread_cond_init(&u->idle, NULL);
    pthread_cond_init(&u->rested, NULL);
}

void under_way_release(struct under_way *u)
{
    pthread_cond_destroy(&u->rested);
    pthread_cond_destroy(&u->idle);
    pthread_mutex_destroy(&u->lock);
}

bool under_way_enter(struct under_way *u)
{
    atomic_fetch_add(&u->requests, 1);
    return atomic_load(&u->stopping);
}

void under_way_leave(struct under_way *u)
{
    if (atomic_fetch_sub(&u->requests, 1) == 1 && atomic_load(&u->stopping)) {
        pthread_mutex_lock(&u->lock);
        pthread_cond_signal(&u->idle);
        pthread_mutex_unlock(&u->lock);
    }
}

void under_way_rest(struct under_way *u, uint64_t us)
{
    const struct timespec until = monotonic_at_us(monotonic_us() + us);

    pthread_mutex_lock(&u->lock);
    while (!atomic_load(&u->stopping) && monotonic_wait(&u->rested, &u->lock, until)) {
    }
    pthread_mutex_unlock(&u->lock);
}

void under_way_stop(struct under_way *u, unsigned max_s)
{
    const struct timespec until = monotonic_in_ms(UINT64_C(1000) * max_s);

    pthread_mutex_lock(&u->lock);
    atomic_store(&u->stopping, true);
    pthread_cond_broadcast(&u->rested);
    while (atomic_load(&u->requests) > 0 && monotonic_wait(&u->idle, &u->lock, until)) {
    }
    pthread_mutex_unlock(&u->lock);
}
