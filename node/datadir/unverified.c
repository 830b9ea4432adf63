#include "node/datadir/unverified.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "node/os/folders.h"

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
