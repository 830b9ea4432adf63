/* Preloaded into `florinctl archive --follow`, so that a test can play months in seconds.
 * lockstep.js is the other side.
 *
 * Each pause of a thread lasts until the test begins the next round, and then counts as at least
 * ROUND_S on that thread's monotonic clock. So each job makes one step in a round. The library also
 * shifts the host's clock, kills the process at a chosen change of the disk, and records the least
 * free space that a base backup or a segment has left. */
#define _GNU_SOURCE 1

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

enum { ROUND_S = 60, POLL_NS = 5000000, ROUND_SHIFT = 16 };

/* The layout is shared with lockstep.js. */
struct control {
    _Atomic int32_t round;
    _Atomic int32_t paused; /* round << ROUND_SHIFT, plus the threads that have paused in it */
    _Atomic int32_t offset_s;
    _Atomic int32_t passed_s; /* between the rounds, on the monotonic clock */
    _Atomic int32_t kill_at;  /* counts down with each sync and removal; 0: never */
    _Atomic int32_t no_holes;
    _Atomic int32_t frees_late; /* a removed file keeps its room until the process ends */
    _Atomic int32_t least_after_base, least_after_segment; /* free bytes */
};

/* A preloaded library is given no context. This is written once, before main. */
static struct {
    struct control *control;
    int (*clock_gettime)(clockid_t, struct timespec *);
    int (*nanosleep)(const struct timespec *, struct timespec *);
    ssize_t (*write)(int, const void *, size_t);
    int (*fsync)(int);
    int (*unlink)(const char *);
    int (*fallocate)(int, int, off_t, off_t);
} host;

static thread_local time_t skipped_s;

__attribute__((constructor)) static void start(void)
{
    const char *path = getenv("FLORIN_LOCKSTEP");
    int fd = path == NULL ? -1 : open(path, O_RDWR | O_CLOEXEC);

    host.control = mmap(NULL, sizeof *host.control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (fd < 0 || host.control == MAP_FAILED) {
        perror("lockstep: cannot map the file that FLORIN_LOCKSTEP names");
        abort();
    }
    close(fd);
    unsetenv("LD_PRELOAD"); /* the upload command runs freely */
    host.clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    host.nanosleep = dlsym(RTLD_NEXT, "nanosleep");
    host.write = dlsym(RTLD_NEXT, "write");
    host.fsync = dlsym(RTLD_NEXT, "fsync");
    host.unlink = dlsym(RTLD_NEXT, "unlink");
    host.fallocate = dlsym(RTLD_NEXT, "fallocate");
}

/* --- time --- */

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
    if (host.clock_gettime == NULL) { /* another library's constructor has come first */
        start();
    }
    int rc = host.clock_gettime(clock_id, tp);

    tp->tv_sec +=
        clock_id == CLOCK_REALTIME ? host.control->offset_s : host.control->passed_s + skipped_s;
    return rc;
}

time_t time(time_t *timer)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    if (timer != NULL) {
        *timer = now.tv_sec;
    }
    return now.tv_sec;
}

int nanosleep(const struct timespec *requested_time, struct timespec *remaining)
{
    const int32_t round = host.control->round;
    int32_t paused = host.control->paused;

    (void)remaining;
    while (!atomic_compare_exchange_weak(&host.control->paused, &paused,
                                         MAX(paused, round << ROUND_SHIFT) + 1)) {
    }
    while (host.control->round == round) {
        host.nanosleep(&(struct timespec){0, POLL_NS}, NULL);
    }
    skipped_s += MAX(requested_time->tv_sec, ROUND_S);
    return 0;
}

/* --- the disk --- */

/* The gauge of the kind of file that `fd` is, or NULL. */
static _Atomic int32_t *gauge_of(int fd)
{
    char link[64], path[PATH_MAX] = "";

    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(link, path, sizeof path - 1) < 0) {
        return NULL;
    }
    if (strstr(path, "/.download") != NULL || strstr(path, "/.base.partial") != NULL) {
        return &host.control->least_after_base;
    }
    return strstr(path, "/.log.partial") != NULL ? &host.control->least_after_segment : NULL;
}

static void measure(int fd)
{
    const int error = errno;
    _Atomic int32_t *gauge = gauge_of(fd);
    struct statvfs disk;

    if (gauge != NULL && fstatvfs(fd, &disk) == 0) {
        const int32_t free_bytes = (int32_t)MIN(disk.f_bavail * disk.f_frsize, INT32_MAX);
        int32_t least = *gauge;

        while (free_bytes < least && !atomic_compare_exchange_weak(gauge, &least, free_bytes)) {
        }
    }
    errno = error;
}

static void kill_if_due(void)
{
    if (host.control->kill_at > 0 && atomic_fetch_sub(&host.control->kill_at, 1) == 1) {
        kill(getpid(), SIGKILL);
    }
}

ssize_t write(int fd, const void *buf, size_t n)
{
    ssize_t written = host.write(fd, buf, n);

    measure(fd);
    return written;
}

/* Each file is synced before it gets its name, so this gives it the time of the shifted clock. */
int fsync(int fd)
{
    struct timespec times[2];

    kill_if_due();
    measure(fd);
    clock_gettime(CLOCK_REALTIME, &times[0]);
    times[1] = times[0];
    if (gauge_of(fd) != NULL) {
        futimens(fd, times);
    }
    return host.fsync(fd);
}

int unlink(const char *name)
{
    kill_if_due();
    if (host.control->frees_late && strstr(name, ".zst") != NULL) {
        (void)open(name, O_RDONLY | O_CLOEXEC);
    }
    return host.unlink(name);
}

int fallocate(int fd, int mode, off_t offset, off_t len)
{
    if (host.control->no_holes) {
        errno = EOPNOTSUPP;
        return -1;
    }
    return host.fallocate(fd, mode, offset, len);
}
