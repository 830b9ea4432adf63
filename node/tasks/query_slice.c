#include "node/tasks/query_slice.h"

static bool may_read(void *context)
{
    struct query_slice *s = context;

    s->read_began_us = s->now_us();
    uint64_t computed_us = s->read_began_us - s->began_us - s->waited_us;

    return s->waited_us < QUERY_SLICE_US || s->waited_us < computed_us;
}

static bool has_waited(void *context)
{
    struct query_slice *s = context;
    uint64_t took_us = s->now_us() - s->read_began_us;

    if (took_us >= QUERY_SLOW_READ_US) {
        s->waited_us += took_us;
    }
    return s->waited_us > 0;
}

struct read_meter query_slice_begin(struct query_slice *slice, uint64_t (*now_us)(void))
{
    *slice = (struct query_slice){.now_us = now_us, .began_us = now_us()};
    return (struct read_meter){may_read, has_waited, slice};
}
