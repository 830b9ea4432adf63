/* Syncs a directory; directory.h has the contract.
 *
 * Syncing a file makes its content durable, but not its name, which belongs to the directory.
 * Without a sync of the directory, a power failure can lose a new file, or bring back the file that
 * a rename has replaced.
 *
 * Sync the file first, then rename it, and then sync the directory. Only that one directory is
 * synced, so a directory that is itself new needs a sync of its parent too. */
#include "statemachine/base/directory.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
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
