/* How much memory this process may use. */
#ifndef FLORIN_MEMORY_LIMIT_H
#define FLORIN_MEMORY_LIMIT_H

#include <stdint.h>

/* The size of the host's memory, or the limit of the process's container or cgroup if that is
 * lower. Any thread. */
uint64_t memory_limit_bytes(void);

/* The lowest memory.max or memory.high of the v2 cgroup `group` ("/a/b") and its parents, in the
 * hierarchy that is mounted at `mount`. UINT64_MAX if none has a limit. */
uint64_t memory_limit_of_cgroup(const char *mount, const char *group);

#endif
