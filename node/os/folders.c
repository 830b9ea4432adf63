#define _GNU_SOURCE /* nftw */
#include "node/os/folders.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

#include "statemachine/base/directory.h"

enum { COPY_BYTES = 64 << 20, OPEN_FOLDERS = 8 };

int folder_is_empty(const char *path, bool *empty, struct fault *fault)
{
    DIR *folder = opendir(path);
    struct dirent *entry;

    *empty = true;
    if (folder == NULL) {
        return errno == ENOENT ? 0
                               : fault_set(fault, "can't look into %s: %s", path, strerror(errno));
    }
    while ((entry = readdir(folder)) != NULL) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            strcmp(entry->d_name, "lost+found") != 0) {
            *empty = false;
        }
    }
    closedir(folder);
    return 0;
}

static int remove_one(const char *path, const struct stat *at, int type, struct FTW *ftw)
{
    (void)at;
    (void)type;
    (void)ftw;
    return remove(path);
}

int folder_remove(const char *path, struct fault *fault)
{
    if (nftw(path, remove_one, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS) != 0 && errno != ENOENT) {
        return fault_set(fault, "can't remove %s: %s", path, strerror(errno));
    }
    return 0;
}

int folder_sync(const char *path, struct fault *fault)
{
    if (directory_sync(path) != 0) {
        return fault_set(fault, "can't sync the folder %s: %s", path, strerror(errno));
    }
    return 0;
}

/* libuv lets the file system share blocks where it can. */
static int copy_bytes(int in, int out, uint64_t bytes)
{
    for (uint64_t done = 0; done < bytes;) {
        uv_fs_t request;
        const int n = uv_fs_sendfile(NULL, &request, out, in, (int64_t)done,
                                     MIN(bytes - done, COPY_BYTES), NULL);

        uv_fs_req_cleanup(&request);
        if (n <= 0) {
            errno = n < 0 ? -n : EIO; /* at 0, the file became shorter */
            return -1;
        }
        done += (uint64_t)n;
    }
    return fsync(out);
}

int file_copy(const char *from, const char *to, uint64_t bytes, struct fault *fault)
{
    int in = open(from, O_RDONLY | O_CLOEXEC);
    int out = -1;
    int rv = -1;

    if (in < 0) {
        return fault_set(fault, "can't open %s: %s", from, strerror(errno));
    }
    out = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (out < 0) {
        fault_set(fault, "can't make %s: %s", to, strerror(errno));
        goto out;
    }
    rv = copy_bytes(in, out, bytes);
    if (rv != 0) {
        fault_set(fault, "can't copy %s to %s: %s", from, to, strerror(errno));
        unlink(to);
    }
out:
    if (out >= 0) {
        close(out);
    }
    close(in);
    return rv;
}

int folder_copy_file(const char *from, const char *to, const char *name, struct fault *fault)
{
    char source[PATH_MAX], target[PATH_MAX];
    struct stat at;

    snprintf(source, sizeof source, "%s/%s", from, name);
    snprintf(target, sizeof target, "%s/%s", to, name);
    if (stat(source, &at) != 0) {
        return fault_set(fault, "can't look at %s/%s: %s", from, name, strerror(errno));
    }
    return S_ISREG(at.st_mode) ? file_copy(source, target, (uint64_t)at.st_size, fault) : 0;
}
