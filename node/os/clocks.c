#include "node/os/clocks.h"

#include <uv.h>

#include "api/codec/time.h"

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
