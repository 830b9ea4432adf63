#define _GNU_SOURCE /* group_member */
#include "statemachine/base/private_file.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

/* Root's own group is what systemd and container runtimes give to the secrets that they mount.
 * Root passes with any group, so that it can run --check for the service's user. */
static bool group_may_read(const struct stat *st)
{
    return st->st_uid == 0 && (st->st_gid == 0 || geteuid() == 0 || st->st_gid == getegid() ||
                               group_member(st->st_gid));
}

int private_file_check_status(const char *path, const struct stat *st, struct fault *fault)
{
    mode_t forbidden = group_may_read(st) ? 037 : 077;

    if ((st->st_mode & forbidden) == 0) {
        return 0;
    }
    return fault_set(fault, "%s: others may read or write this secret (mode %03o): %s", path,
                     st->st_mode & 0777u,
                     st->st_uid == geteuid() && st->st_uid != 0
                         ? "chmod 600 it"
                         : "chown it to the user that runs Florin and chmod 600 it, or chown it to "
                           "root and that user's group and chmod 640 it");
}

int private_file_check(const char *path, struct fault *fault)
{
    struct stat st;

    if (stat(path, &st) != 0) {
        return fault_set(fault, "%s: cannot be opened: %s", path, strerror(errno));
    }
    return private_file_check_status(path, &st, fault);
}
