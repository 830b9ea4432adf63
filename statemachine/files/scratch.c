/* Provides temporary disk space; scratch.h has the contract.
 *
 * A large download or import must not fill a disk that the ledger needs, so a job fails while there
 * is still room. The check reserves nothing: each job counts only its own bytes, and other writers
 * can take the space between two checks. A job below 16 MiB is never checked, and a check passes if
 * the free space cannot be read.
 *
 * The files hold ledger data unencrypted, and only their owner may read them. Writes are buffered,
 * so a full disk may show only when the caller flushes or rewinds the file. */
#include "statemachine/files/scratch.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { MIB = 1 << 20, CHECK_EVERY = 16 * MIB, RESERVE_MIB = 2048 };

/* The same order as SQLite's, which the sorter uses. */
const char *scratch_directory(void)
{
    const char *const candidates[] = {getenv("SQLITE_TMPDIR"), getenv("TMPDIR"), "/var/tmp"};

    for (size_t i = 0; i < sizeof candidates / sizeof candidates[0]; i++) {
        if (candidates[i] != NULL && access(candidates[i], W_OK | X_OK) == 0) {
            return candidates[i];
        }
    }
    return "/tmp";
}

static int write_failed(struct fault *fault)
{
    int error = errno;

    return fault_set(fault, "cannot write a temporary file in %s: %s; free space or set TMPDIR",
                     scratch_directory(), strerror(error));
}

FILE *scratch_open(struct fault *fault)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/florin.XXXXXX", scratch_directory());
    int fd = mkstemp(path);
    if (fd < 0) {
        write_failed(fault);
        return NULL;
    }
    unlink(path);
    FILE *file = fdopen(fd, "w+");
    if (file == NULL) {
        write_failed(fault);
        close(fd);
    }
    return file;
}

int scratch_account(uint64_t *used, size_t bytes, struct fault *fault)
{
    uint64_t before = *used;
    struct statvfs disk;

    *used += bytes;
    if (before / CHECK_EVERY == *used / CHECK_EVERY || statvfs(scratch_directory(), &disk) != 0) {
        return 0;
    }
    uint64_t free_mib = (uint64_t)disk.f_bavail * disk.f_frsize / MIB;
    uint64_t needed_mib = *used / MIB + RESERVE_MIB;
    if (free_mib < needed_mib) {
        return fault_set(fault,
                         "%s has %" PRIu64 " MiB free, but temporary files need at least %" PRIu64
                         "; free space or set TMPDIR",
                         scratch_directory(), free_mib, needed_mib);
    }
    return 0;
}

int scratch_write(FILE *file, uint64_t *used, struct slice data, struct fault *fault)
{
    if (scratch_account(used, data.len, fault) != 0) {
        return -1;
    }
    return fwrite(data.base, 1, data.len, file) == data.len ? 0 : write_failed(fault);
}
