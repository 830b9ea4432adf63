/* Reads and writes the file that holds the saved filter of ids; filter_file.h has the contract.
 *
 * The saved filter only shortens a start, which would otherwise read every id in the store. So a
 * read that fails is no error: the node then builds the filter anew. These functions only move
 * bytes, and saved_filter.h decides whether a copy is whole and belongs to the store.
 *
 * A save writes and syncs the spare file, and then exchanges the two names. If the process ends at
 * any point, the previous copy or the new one is thus in place. The price is disk space for two
 * copies. */
#define _GNU_SOURCE /* renameat2 */

#include "node/datadir/filter_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "statemachine/base/failpoint.h"
#include "statemachine/base/write_behind.h"
#include "statemachine/saved_filter.h"

constexpr int READS_AHEAD = 16;

static const char *path_of(const char *data_dir, const char *name, char path[static PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/state/%s", data_dir, name);
    return path;
}

bool filter_file_read(void *data_dir, uint64_t offset, void *data, size_t len)
{
    char path[PATH_MAX];
    int fd = open(path_of(data_dir, FILTER_FILE, path), O_RDONLY | O_CLOEXEC);

    if (fd < 0) {
        return false;
    }
    (void)posix_fadvise(fd, (off_t)(offset + READS_AHEAD * len), (off_t)len, POSIX_FADV_WILLNEED);
    const bool whole = pread(fd, data, len, (off_t)offset) == (ssize_t)len;

    (void)posix_fadvise(fd, 0, (off_t)(offset + len), POSIX_FADV_DONTNEED);
    close(fd);
    return whole;
}

struct output {
    int fd, error;
    uint64_t bytes;
    struct work_pace pace;
    const atomic_bool *stop;
};

static bool append(void *context, const void *data, size_t len)
{
    struct output *o = context;
    const ssize_t n = write(o->fd, data, len);

    if (n != (ssize_t)len) {
        o->error = n < 0 ? errno : ENOSPC;
        return false;
    }
    FAILPOINT("filter: a part written");
    o->error = write_behind(o->fd, o->bytes, o->bytes + len);
    (void)posix_fadvise(o->fd, 0, (off_t)o->bytes, POSIX_FADV_DONTNEED);
    o->bytes += len;
    pace_yield(&o->pace);
    return o->error == 0 && !*o->stop;
}

/* Returns 0 or an errno. The folder needs no sync: if a crash undoes the rename, the older copy is
 * still valid. */
static int put_in_place(int fd, const char *spare, const char *path)
{
    if (fdatasync(fd) != 0) {
        return errno;
    }
    FAILPOINT("filter: written");
    if (renameat2(AT_FDCWD, spare, AT_FDCWD, path, RENAME_EXCHANGE) != 0 &&
        rename(spare, path) != 0) {
        return errno;
    }
    FAILPOINT("filter: in place");
    return 0;
}

int filter_file_save(const char *data_dir, struct machine *m, const struct pressure *pressure,
                     const atomic_bool *stop, struct fault *fault)
{
    char spare[PATH_MAX], path[PATH_MAX];
    struct output o = {.pace = pace_begin(pressure), .stop = stop};

    o.fd = open(path_of(data_dir, FILTER_FILE_SPARE, spare), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (o.fd < 0) {
        return fault_set(fault, "cannot open %s: %s", spare, strerror(errno));
    }
    const int rv = saved_filter_write(m, append, &o, fault);

    if (rv == 1) {
        o.error = put_in_place(o.fd, spare, path_of(data_dir, FILTER_FILE, path));
    }
    close(o.fd);
    return o.error != 0 ? fault_set(fault, "cannot write %s: %s", spare, strerror(o.error)) : rv;
}
