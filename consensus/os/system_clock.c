/* Reads the machine's clocks; system_clock.h has the contract. */
#include "consensus/os/system_clock.h"

#include <time.h>

#include "consensus/os/monotonic.h"

/* The project's only mutable state at file level. Every layer reads the clock, and all must agree.
 * It is written before any thread starts. */
static struct {
    bool is_set;
    uint64_t ahead_ms;
} dev_offset;

void time_set_dev_offset(uint64_t ahead_ms)
{
    dev_offset.is_set = true;
    dev_offset.ahead_ms = ahead_ms;
}

bool time_has_dev_offset(void)
{
    return dev_offset.is_set;
}

uint64_t time_now_ms(void)
{
    return time_real_ms() + dev_offset.ahead_ms;
}

uint64_t time_real_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

uint64_t time_steady_us(void)
{
    return monotonic_us();
}
