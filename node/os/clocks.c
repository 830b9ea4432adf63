/* Reads the process's clocks; clocks.h has the contract.
 *
 * Modules such as the submission queue take their clock as a callback, so that tests can supply the
 * time. These are the real clocks for those callbacks, in milliseconds.
 *
 * Use node_now_ms for timeouts and intervals. It never goes back, but its values mean nothing after
 * a reboot or on another host. node_wall_ms is the system's clock, unguarded, and can step either
 * way. Neither is ledger time, which comes from the log. */
#include "node/os/clocks.h"

#include <uv.h>

#include "consensus/os/system_clock.h"

uint64_t node_now_ms(void *node)
{
    (void)node;
    return uv_hrtime() / 1000000;
}

uint64_t node_wall_ms(void *node)
{
    (void)node;
    return time_now_ms();
}
