#include "statemachine/base/memory_limit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LINE_BYTES = 512 };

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

uint64_t memory_limit_bytes(void)
{
    const uint64_t host = (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    char line[LINE_BYTES], path[2 * LINE_BYTES] = "/sys/fs/cgroup/memory/memory.limit_in_bytes";

    if (strncmp(first_line("/proc/self/cgroup", line), "0::", 3) == 0) {
        snprintf(path, sizeof path, "/sys/fs/cgroup%s/memory.max", line + 3);
    }
    const uint64_t group = strtoull(first_line(path, line), NULL, 10); /* 0 for "max" */

    return group > 0 && group < host ? group : host;
}
