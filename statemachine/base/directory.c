/* Makes and syncs directories; directory.h has the contract.
 *
 * Syncing a file makes its content durable, but not its name, which belongs to the directory.
 * Without a sync of the directory, a power failure can lose a new file, or bring back the file that
 * a rename has replaced.
 *
 * Sync the file first, then rename it, and then sync the directory. Only that one directory is
 * synced, so a directory that is itself new needs a sync of its parent too. */
#include "statemachine/base/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int directory_sync(const char *path)
{
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    if (fd < 0) {
        return -1;
    }
    int rc = fsync(fd);

    close(fd);
    return rc;
}

int directory_sync_parent(const char *path)
{
    char copy[PATH_MAX];

    snprintf(copy, sizeof copy, "%s", path);
    return directory_sync(dirname(copy));
}

int folder_make(const char *path, struct fault *fault)
{
    char part[PATH_MAX];

    for (size_t len = 1; len <= strlen(path); len++) {
        if (path[len] != '/' && path[len] != '\0') {
            continue;
        }
        snprintf(part, sizeof part, "%.*s", (int)len, path);
        if (mkdir(part, 0700) == 0 ? directory_sync_parent(part) != 0 : errno != EEXIST) {
            return fault_set(fault, "cannot create %s: %s", part, strerror(errno));
        }
    }
    return 0;
}
