#include "cluster-config/archive/remote.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster-config/archive/child.h"
#include "cluster-config/archive/layout.h"

static int rclone(const char *const *argv, int out, struct fault *fault)
{
    struct child child;

    return child_start(&child, "rclone", argv, -1, out, fault) != 0 ? -1
                                                                    : child_wait(&child, fault);
}

/* Creates the empty file `name` below `dir`, or the directory if `name` ends in a slash. */
static int make_placeholder(const char *dir, const char *name, struct fault *fault)
{
    char path[ARCHIVE_PATH_MAX];
    bool made = true;

    archive_path(path, "%s/%s", dir, name);
    for (char *slash = path + strlen(dir); made && slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        made = mkdir(path, 0700) == 0 || errno == EEXIST;
        *slash = '/';
    }
    return made && (mknod(path, S_IFREG | 0600, 0) == 0 || errno == EEXIST)
               ? 0
               : fault_set(fault, "cannot create %s: %s", path, strerror(errno));
}

int archive_remote_open(struct archive_remote *remote, const char *name, const char *dir,
                        struct fault *fault)
{
    const char *const argv[] = {"rclone", "lsf", "-R", "--max-depth=4", "--", name, NULL};
    char line[ARCHIVE_PATH_MAX - ARCHIVE_DIR_MAX - 1];

    *remote = (struct archive_remote){.name = name, .dir = dir};
    /* rclone would take a path with a colon for a remote. */
    if (strlen(dir) > ARCHIVE_DIR_MAX || strchr(dir, ':') != NULL) {
        return fault_set(
            fault, "--remote needs a local directory whose path has no colon and at most %d bytes",
            ARCHIVE_DIR_MAX);
    }
    FILE *listing = tmpfile();

    if (listing == NULL) {
        return fault_set(fault, "cannot create a temporary file: %s", strerror(errno));
    }
    int rc = rclone(argv, fileno(listing), fault) != 0 ? -1 : fseek(listing, 0, SEEK_SET);
    bool is_archive = false;

    while (rc == 0 && fgets(line, sizeof line, listing) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        if (strstr(line, ARCHIVE_SHARD_PREFIX) == line && strstr(line, "/..") == NULL) {
            rc = make_placeholder(dir, line, fault);
            is_archive = true;
        }
    }
    fclose(listing);
    return rc != 0 || is_archive
               ? rc
               : fault_set(fault, "%s is not an archive: it has no directory such as shard-home",
                           name);
}

int archive_remote_fetch(struct archive_remote *remote, const char *path, struct fault *fault)
{
    char file[ARCHIVE_PATH_MAX], bucket[ARCHIVE_PATH_MAX];

    if (remote == NULL) {
        return 0;
    }
    const char *name = path + strlen(remote->dir);
    bool shows = isatty(STDERR_FILENO) == 1 && strstr(name, "/base/") != NULL;
    const char *const argv[] = {"rclone",
                                "copy",
                                "--transfers=32",
                                shows ? "--progress" : "--quiet",
                                archive_path(file, "--include=%s", name),
                                archive_path(bucket, "--include=%s/*", name),
                                "--",
                                remote->name,
                                remote->dir,
                                NULL};

    if (remote->failure.text[0] == '\0' &&
        rclone(argv, shows ? STDERR_FILENO : -1, &remote->failure) == 0) {
        return 0;
    }
    *fault = remote->failure;
    return -1;
}
