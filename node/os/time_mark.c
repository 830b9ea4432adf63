/* Keeps a point in time as the modification time of an empty file; time_mark.h has the contract.
 *
 * A node remembers in this way when the last backup began, and how far the archive has come.
 * Without the file, every restart would report "never". A modification time needs no format, and
 * cannot be half written.
 *
 * After a restart, the time may be older than the last one that was set: by up to the tolerance, or
 * by more after a power loss or a failed write. A missing file reads as 0. */
#include "node/os/time_mark.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

void time_mark_load(struct time_mark *m, const char *directory, const char *name)
{
    struct stat file;
    uint64_t unix_ms = 0;

    snprintf(m->path, sizeof m->path, "%s/%s", directory, name);
    if (stat(m->path, &file) == 0) {
        unix_ms = (uint64_t)file.st_mtim.tv_sec * 1000 + (uint64_t)file.st_mtim.tv_nsec / 1000000;
    }
    m->unix_ms = unix_ms;
    m->saved_ms = unix_ms;
}

void time_mark_set(struct time_mark *m, uint64_t unix_ms, uint64_t tolerance_ms)
{
    const struct timespec at = {(time_t)(unix_ms / 1000), (long)(unix_ms % 1000) * 1000000};
    uint64_t saved_ms = m->saved_ms;

    m->unix_ms = unix_ms;
    if (unix_ms >= saved_ms && unix_ms - saved_ms < tolerance_ms) {
        return;
    }
    m->saved_ms = unix_ms;
    int fd = open(m->path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    if (fd >= 0) {
        futimens(fd, (const struct timespec[]){at, at});
        close(fd);
    }
}
