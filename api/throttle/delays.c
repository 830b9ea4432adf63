#include "api/throttle/delays.h"

#include <unistd.h>

#include "api/codec/time.h"

static bool enter(struct delays *delays, unsigned max)
{
    unsigned n = atomic_load(&delays->n);

    while (n < max && !atomic_compare_exchange_weak(&delays->n, &n, n + 1)) {
    }
    return n < max;
}

bool delays_sleep(struct delays *delays, bool trusted, uint64_t end_us)
{
    uint64_t now_us = time_steady_us();

    if (now_us >= end_us) {
        return true;
    }
    if (!enter(delays, trusted ? delays->max : (delays->max + 1) / 2)) {
        return false;
    }
    for (; now_us < end_us; now_us = time_steady_us()) {
        usleep((useconds_t)(end_us - now_us));
    }
    atomic_fetch_sub(&delays->n, 1);
    return true;
}
