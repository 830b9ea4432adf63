/* Responses that are held back until the client's time-out has passed.
 *
 * A delay occupies its worker thread, so their number is bounded. Lock-free; any thread. */
#ifndef FLORIN_DELAYS_H
#define FLORIN_DELAYS_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct delays {
    unsigned max;
    atomic_uint n;
};

/* Sleeps until `end_us` of time_steady_us, or returns false at once if there is no room. A client
 * that is not trusted has room only while half of it is free. */
bool delays_sleep(struct delays *delays, bool trusted, uint64_t end_us);

#endif
