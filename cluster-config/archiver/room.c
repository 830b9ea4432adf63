/* Keeps the archiver from filling its disk, which it often shares with a voter.
 *
 * Base backups leave the reserve free: 1 GiB, or a tenth of a disk below 10 GiB. That is the room
 * that a node with the default disk_reserve needs in order to hold its log for the archiver.
 * Segments may use half of the reserve, because the log matters more than a new base backup: an
 * older base and the log still restore every bet. Notes are tiny, and are always written. */
#include <inttypes.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#include "cluster-config/archiver/archiver.h"

enum { RESERVE_MAX_BYTES = 1 << 30, RESERVE_PARTS = 10 };

/* What is written between two looks at the disk, also by another shard's job, and what zstd and age
 * still have in their buffers. */
constexpr int MARGIN_BYTES = 4 * ARCHIVER_LOOK_BYTES;

struct space {
    uint64_t free_bytes, reserve_bytes;
};

/* A disk that does not tell its size is not full. If it is broken, the next write will say so. */
static struct space look(const struct archiver *a)
{
    struct statvfs disk;

    if (statvfs(a->settings->dir, &disk) != 0 || disk.f_blocks == 0) {
        return (struct space){UINT64_MAX, 0};
    }
    return (struct space){
        .free_bytes = (uint64_t)disk.f_bavail * disk.f_frsize,
        .reserve_bytes =
            MIN((uint64_t)disk.f_blocks * disk.f_frsize / RESERVE_PARTS, RESERVE_MAX_BYTES),
    };
}

static uint64_t usable_bytes(struct space space)
{
    const uint64_t kept = space.reserve_bytes + MARGIN_BYTES;

    return space.free_bytes > kept ? space.free_bytes - kept : 0;
}

static uint64_t mebibytes_rounded_up(uint64_t bytes)
{
    return (bytes >> 20) + (bytes % (1 << 20) != 0);
}

int archiver_check_room(const struct archiver *a, uint64_t bytes, bool for_base,
                        struct fault *fault)
{
    struct space space = look(a);

    if (!for_base) {
        space.reserve_bytes /= 2;
    }
    if (bytes < usable_bytes(space)) {
        return 0;
    }
    return fault_set(fault,
                     "no space for %s: it needs %" PRIu64
                     " MiB besides the disk's reserve of %" PRIu64 " MiB, and %" PRIu64
                     " MiB are free. Enlarge the disk or free space on it",
                     for_base ? "a base backup" : "the log",
                     mebibytes_rounded_up(bytes) + mebibytes_rounded_up(MARGIN_BYTES),
                     space.reserve_bytes >> 20, space.free_bytes >> 20);
}

void archiver_expect_backup(struct archiver *a, uint64_t bytes)
{
    *a->settings->backups_bytes += bytes - a->backup_bytes; /* wraps if the backup has shrunk */
    a->backup_bytes = bytes;
}

uint64_t archiver_lacking_bytes(const struct archiver *a)
{
    const struct space space = look(a);
    const uint64_t wanted = space.reserve_bytes + MARGIN_BYTES + 2 * *a->settings->backups_bytes;

    return wanted > space.free_bytes ? wanted - space.free_bytes : 0;
}
