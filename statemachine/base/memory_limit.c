/* Finds how much memory this process may use; memory_limit.h has the contract.
 *
 * By default, this limit decides how large the filter of known ids (store/seen.h) may grow. The
 * host's memory alone would mislead in a container, where the kernel can kill or throttle the
 * process much earlier.
 *
 * The result is a limit, and not the memory that is free. A cgroup file that cannot be read counts
 * as no limit, so the call never fails. Under cgroup v1, only the limit at the root of the mounted
 * hierarchy is seen. */
#include "statemachine/base/memory_limit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

constexpr int LINE_BYTES = 512;

/* Returns `line`, which is empty if the file cannot be read. */
static const char *first_line(const char *path, char line[static LINE_BYTES])
{
    FILE *file = fopen(path, "re");

    line[0] = '\0';
    if (file != NULL) {
        line[fgets(line, LINE_BYTES, file) != NULL ? strcspn(line, "\n") : 0] = '\0';
        fclose(file);
    }
    return line;
}

static uint64_t limit_in(const char *path)
{
    char line[LINE_BYTES];
    const uint64_t bytes = strtoull(first_line(path, line), NULL, 10); /* 0 for "max" */

    return bytes > 0 ? bytes : UINT64_MAX;
}

uint64_t memory_limit_of_cgroup(const char *mount, const char *group)
{
    uint64_t lowest = UINT64_MAX;
    char path[2 * LINE_BYTES];

    for (int len = (int)strlen(group); len >= 0; len--) {
        if (group[len] == '/' || group[len] == '\0') {
            snprintf(path, sizeof path, "%s%.*s/memory.max", mount, len, group);
            const uint64_t killed_at = limit_in(path);

            snprintf(path, sizeof path, "%s%.*s/memory.high", mount, len, group);
            const uint64_t throttled_at = limit_in(path);

            lowest = MIN(lowest, MIN(killed_at, throttled_at));
        }
    }
    return lowest;
}

uint64_t memory_limit_bytes(void)
{
    const uint64_t host = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    char line[LINE_BYTES];
    const uint64_t group = strncmp(first_line("/proc/self/cgroup", line), "0::", 3) == 0
                               ? memory_limit_of_cgroup("/sys/fs/cgroup", line + 3)
                               : limit_in("/sys/fs/cgroup/memory/memory.limit_in_bytes");

    return MIN(group, host);
}
