/* A file in the making, beside the one that it is to become.
 *
 * Each has a name of its own, so two that make the same file never write into one. It is locked as
 * long as its maker lives: one that is not locked was left by a maker that was interrupted.
 *
 * A pipe or device is never replaced, and neither is a link to one. It gets a copy of the finished
 * file, so that its reader gets nothing from a command that fails half way. */
#define _GNU_SOURCE /* mkostemps, renameat2 */
#include "cluster-config/ctl/base/ctl.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "statemachine/files/scratch.h"
#include "statemachine/base/directory.h"

#define ENDING ".partial"
enum { RANDOM_CHARS = 6, ENDING_CHARS = sizeof ENDING - 1 };

/* "FILE.abc123.partial"? */
static bool is_partial_of(const char *name, const char *file)
{
    size_t len = strlen(file);

    return strncmp(name, file, len) == 0 && name[len] == '.' &&
           strlen(name + len + 1) == RANDOM_CHARS + ENDING_CHARS &&
           strcmp(name + len + 1 + RANDOM_CHARS, ENDING) == 0;
}

/* Those of makers that are gone. What can't be looked at or locked stays. */
static void remove_left(const char *file)
{
    char path[CTL_PATH_MAX], name[CTL_PATH_MAX];
    const struct dirent *entry;
    DIR *folder;

    snprintf(path, sizeof path, "%s", file);
    snprintf(name, sizeof name, "%s", file);
    folder = opendir(dirname(path));
    while (folder != NULL && (entry = readdir(folder)) != NULL) {
        int fd;

        if (!is_partial_of(entry->d_name, basename(name))) {
            continue;
        }
        fd = openat(dirfd(folder), entry->d_name, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) == 0) {
            unlinkat(dirfd(folder), entry->d_name, 0);
        }
        if (fd >= 0) {
            close(fd);
        }
    }
    if (folder != NULL) {
        closedir(folder);
    }
}

/* The standard descriptor to which `file` is a link, as /dev/stdout is; or -1. Such a link must
 * stay even if the shell has redirected the descriptor to a regular file. */
static int standard_descriptor(const char *file)
{
    struct stat link, target, own;

    if (lstat(file, &link) != 0 || !S_ISLNK(link.st_mode) || stat(file, &target) != 0) {
        return -1;
    }
    for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++) {
        if (fstat(fd, &own) == 0 && own.st_dev == target.st_dev && own.st_ino == target.st_ino) {
            return fd;
        }
    }
    return -1;
}

static bool is_stream(const char *file)
{
    struct stat target;

    return standard_descriptor(file) >= 0 ||
           (stat(file, &target) == 0 && !S_ISREG(target.st_mode) && !S_ISDIR(target.st_mode));
}

static int begin_for_stream(struct ctl_partial *p, struct fault *fault)
{
    FILE *scratch = scratch_open(fault);

    if (scratch == NULL) {
        return -1;
    }
    p->fd = fcntl(fileno(scratch), F_DUPFD_CLOEXEC, 0);
    int rc = p->fd >= 0 ? 0 : fault_set(fault, "cannot open a temporary file: %s", strerror(errno));

    fclose(scratch);
    snprintf(p->path, sizeof p->path, "/proc/self/fd/%d", p->fd);
    return rc;
}

/* Returns 0, or -1 with errno set. */
static int copy_all(int from, int to)
{
    char block[1 << 16];

    for (off_t at = 0;;) {
        ssize_t n = pread(from, block, sizeof block, at);

        if (n <= 0 || (n = write(to, block, (size_t)n)) < 0) {
            return (int)n;
        }
        at += n;
    }
}

static int end_for_stream(struct ctl_partial *p, const char *file, struct fault *fault)
{
    const int standard = standard_descriptor(file);
    const int to = standard >= 0 ? standard : open(file, O_WRONLY | O_NOCTTY | O_CLOEXEC);
    int rc = CTL_OK;

    fflush(stdout);
    if (to < 0 || copy_all(p->fd, to) != 0) {
        fault_set(fault, "cannot write into %s: %s", file, strerror(errno));
        rc = CTL_UNAVAILABLE;
    }
    if (standard == STDOUT_FILENO) {
        dup2(STDERR_FILENO, STDOUT_FILENO); /* or the command's summary would follow the data */
    } else if (standard < 0 && to >= 0) {
        close(to);
    }
    ctl_partial_drop(p);
    return rc;
}

int ctl_partial_begin(struct ctl_partial *p, const char *file, struct fault *fault)
{
    struct stat at = {0};

    p->is_for_stream = is_stream(file);
    if (p->is_for_stream) {
        return begin_for_stream(p, fault);
    }
    remove_left(file);
    for (;;) {
        if (snprintf(p->path, sizeof p->path, "%s.XXXXXX" ENDING, file) >= (int)sizeof p->path) {
            return fault_set(fault, "the file's name is too long");
        }
        p->fd = mkostemps(p->path, ENDING_CHARS, O_CLOEXEC);
        if (p->fd < 0) {
            return fault_set(fault, "can't write beside %s: %s", file, strerror(errno));
        }
        /* Another one that looks for what was left may have been quicker with the lock, and has
         * removed it then. Where nothing can be locked, nobody removes anything. */
        if (flock(p->fd, LOCK_EX) != 0 || fstat(p->fd, &at) != 0 || at.st_nlink > 0) {
            return 0;
        }
        close(p->fd);
    }
}

static int take_name(const char *path, const char *file, bool force)
{
    if (force) {
        return rename(path, file);
    }
    if (renameat2(AT_FDCWD, path, AT_FDCWD, file, RENAME_NOREPLACE) == 0) {
        return 0;
    }
    if (errno != EINVAL && errno != ENOSYS) {
        return -1;
    }
    /* A file system that can't do that, such as NFS; a link replaces nothing either. */
    if (link(path, file) != 0) {
        return -1;
    }
    unlink(path);
    return 0;
}

int ctl_partial_end(struct ctl_partial *p, const char *file, bool force, struct fault *fault)
{
    int rc = CTL_UNAVAILABLE;

    if (p->is_for_stream && force) {
        return end_for_stream(p, file, fault);
    }
    if (p->is_for_stream) {
        fault_set(fault, "%s is a pipe or device; --force writes into it", file);
        rc = CTL_USAGE;
    } else if (fsync(p->fd) != 0) {
        fault_set(fault, "can't write %s: %s", p->path, strerror(errno));
    } else if (take_name(p->path, file, force) != 0) {
        rc = errno == EEXIST ? CTL_USAGE : rc;
        fault_set(fault, "can't make %s: %s%s", file, strerror(errno),
                  errno == EEXIST ? " by now; --force replaces it" : "");
    } else if (directory_sync_parent(file) != 0) {
        fault_set(fault, "%s was written, but its directory cannot be synced: %s", file,
                  strerror(errno));
    } else {
        close(p->fd);
        return CTL_OK;
    }
    ctl_partial_drop(p);
    return rc;
}

void ctl_partial_drop(struct ctl_partial *p)
{
    if (!p->is_for_stream) {
        unlink(p->path);
    }
    close(p->fd);
}

int ctl_replace_file(const char *file, struct slice content, unsigned mode, struct fault *fault)
{
    struct ctl_partial partial;

    if (ctl_partial_begin(&partial, file, fault) != 0) {
        return -1;
    }
    errno = ENOSPC; /* the cause of a short write */
    if (fchmod(partial.fd, mode) != 0 ||
        write(partial.fd, content.base, content.len) != (ssize_t)content.len) {
        fault_set(fault, "cannot write %s: %s", file, strerror(errno));
        ctl_partial_drop(&partial);
        return -1;
    }
    return ctl_partial_end(&partial, file, true, fault) == CTL_OK ? 0 : -1;
}
