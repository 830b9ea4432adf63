/* How much memory this process may use. */
#ifndef FLORIN_MEMORY_LIMIT_H
#define FLORIN_MEMORY_LIMIT_H

#include <stdint.h>

/* The host's memory, or the limit of the process's container or cgroup (v2). Any thread. */
uint64_t memory_limit_bytes(void);

#endif
