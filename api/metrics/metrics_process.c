/* What every exporter says of its process, under the names that Prometheus' own clients use, so
 * that existing dashboards know them. What can't be read is left out. Only /proc/self is read,
 * because the unit's ProcSubset=pid hides the rest of /proc. */
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "api/metrics/metrics.h"
#include "api/metrics/metrics_private.h"
#include "consensus/os/system_clock.h"

static bool read_text(const char *path, char *text, size_t size)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t n = fd < 0 ? -1 : read(fd, text, size - 1);

    if (fd >= 0) {
        close(fd);
    }
    text[n > 0 ? n : 0] = '\0';
    return n > 0;
}

static void write_memory(struct bytes *out)
{
    unsigned long long size, resident;
    uint64_t page = (uint64_t)sysconf(_SC_PAGESIZE);
    char text[256];

    if (!read_text("/proc/self/statm", text, sizeof text) ||
        sscanf(text, "%llu %llu", &size, &resident) != 2) {
        return;
    }
    metrics_one(out, "process_virtual_memory_bytes", "gauge",
                "Address space, mostly the store_map_bytes reservation.", size * page);
    metrics_one(out, "process_resident_memory_bytes", "gauge",
                "Resident memory, including reclaimable pages of the store.", resident * page);
}

/* Field 22 of /proc/self/stat: clock ticks from boot to this process' start. The name in field 2
 * may hold anything, so the fields are counted from its closing bracket. */
static bool start_ticks(unsigned long long *ticks)
{
    char text[1024];
    const char *at;

    if (!read_text("/proc/self/stat", text, sizeof text) || (at = strrchr(text, ')')) == NULL) {
        return false;
    }
    return sscanf(at + 1,
                  " %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d "
                  "%*d %*d %llu",
                  ticks) == 1;
}

uint64_t metrics_process_start_s(void)
{
    uint64_t now_ms = time_real_ms(), age_ms = 0;
    unsigned long long ticks;
    struct timespec uptime;

    if (start_ticks(&ticks) && clock_gettime(CLOCK_BOOTTIME, &uptime) == 0) {
        uint64_t uptime_ms = (uint64_t)uptime.tv_sec * 1000 + (uint64_t)uptime.tv_nsec / 1000000;
        uint64_t start_ms = ticks * 1000 / (uint64_t)sysconf(_SC_CLK_TCK);

        age_ms = uptime_ms > start_ms ? uptime_ms - start_ms : 0;
    }
    return (now_ms - age_ms) / 1000;
}

static void write_descriptors(struct bytes *out)
{
    DIR *folder = opendir("/proc/self/fd");
    struct rlimit limit;
    uint64_t n = 0;

    if (folder != NULL) {
        while (readdir(folder) != NULL) {
            n++;
        }
        closedir(folder);
        /* Not the two dots, nor the folder itself. */
        metrics_one(out, "process_open_fds", "gauge", "Open files and connections.", n - 3);
    }
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        metrics_one(out, "process_max_fds", "gauge", "Limit on open file descriptors.",
                    limit.rlim_cur);
    }
}

void metrics_write_process(struct bytes *out, uint64_t start_s)
{
    struct rusage used;

    if (getrusage(RUSAGE_SELF, &used) == 0) {
        metrics_seconds(out, "process_cpu_seconds_total", "counter", "CPU time, user and system.",
                        (uint64_t)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) * 1000000 +
                            (uint64_t)(used.ru_utime.tv_usec + used.ru_stime.tv_usec));
    }
    write_memory(out);
    metrics_one(out, "process_start_time_seconds", "gauge", "Start of the process, in Unix time.",
                start_s);
    write_descriptors(out);
}
