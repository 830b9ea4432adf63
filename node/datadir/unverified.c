/* Marks a state whose books are not known to be in order; unverified.h has the contract.
 *
 * A marked node serves, and verifies its books in the background (node/tasks/verifier.h). A
 * verification that passes removes the mark, but installing a snapshot without a mark does not.
 * After a failed verification, the node serves only until another voter reports that its own books
 * are in order. The node then exits, so that it cannot lead with wrong balances.
 *
 * A snapshot carries the mark but not the cause of a failure, so the receiver begins as unverified,
 * and finds the cause itself. A release that knows no mark takes such a snapshot for verified. */
#include "node/datadir/unverified.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "node/os/folders.h"

static const char trailer[4096] = "florin: unverified\n";

static const char *path_of(const char *data_dir, char path[static PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/unverified", data_dir);
    return path;
}

/* A crash can lose the cause but not the file, and the next verification finds the cause again. */
int unverified_mark_failed(const char *data_dir, const char *cause, struct fault *fault)
{
    char path[PATH_MAX];
    int fd = open(path_of(data_dir, path), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    int rv = fd < 0 || dprintf(fd, "%s", cause) < 0 || fsync(fd) != 0
                 ? fault_set(fault, "cannot write %s: %s", path, strerror(errno))
                 : folder_sync(data_dir, fault);

    if (fd >= 0) {
        close(fd);
    }
    return rv;
}

int unverified_mark(const char *data_dir, struct fault *fault)
{
    return unverified_mark_failed(data_dir, "", fault);
}

int unverified_clear(const char *data_dir, struct fault *fault)
{
    char path[PATH_MAX];

    return unlink(path_of(data_dir, path)) != 0 && errno != ENOENT
               ? fault_set(fault, "cannot remove %s: %s", path, strerror(errno))
               : folder_sync(data_dir, fault);
}

bool unverified_read(const char *data_dir, struct fault *cause)
{
    char path[PATH_MAX];
    int fd = open(path_of(data_dir, path), O_RDONLY | O_CLOEXEC);

    cause->text[0] = '\0';
    if (fd < 0) {
        return errno != ENOENT;
    }
    ssize_t n = read(fd, cause->text, sizeof cause->text - 1);

    cause->text[n > 0 ? n : 0] = '\0';
    close(fd);
    return true;
}

int unverified_send(const char *data_dir, int fd, struct fault *fault)
{
    struct fault cause;

    return unverified_read(data_dir, &cause) && write(fd, trailer, sizeof trailer) != sizeof trailer
               ? fault_set(fault, "cannot send the end of the state: %s", strerror(errno))
               : 0;
}

int unverified_receive(const char *folder, bool *marked, struct fault *fault)
{
    char path[PATH_MAX], end[sizeof trailer];
    int rv = 0;

    snprintf(path, sizeof path, "%s/data.mdb", folder);
    int fd = open(path, O_RDONLY | O_CLOEXEC);

    if (fd < 0 || lseek(fd, -(off_t)sizeof end, SEEK_END) < 0 ||
        read(fd, end, sizeof end) != sizeof end) {
        rv = fault_set(fault, "cannot read %s: %s", path, strerror(errno));
    } else {
        *marked = memcmp(end, trailer, sizeof end) == 0;
    }
    if (fd >= 0) {
        close(fd);
    }
    return rv;
}
