/* Chooses the size of the store's memory map for `store_map_bytes = auto`.
 *
 * The store cannot outgrow its map, and a larger map needs a restart. All nodes hold the same data,
 * so nodes with equal maps would stop taking writes at about the same time. A map takes only
 * address space, and neither memory nor disk, so the automatic size is generous.
 *
 * The size is halved until three such maps fit the address space. Two stores are mapped while a
 * snapshot is installed, and the third share is for the rest of the process. The floor of 64 GiB is
 * returned even if it does not fit. If the file system's size cannot be read, the choice starts
 * from 1 TiB. */
#include "node/os/map_size.h"

#include <stddef.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/statvfs.h>

#define GIB (UINT64_C(1) << 30)
#define TIB (UINT64_C(1) << 40)

/* The address space must have room for this many maps. Two stores are mapped while a snapshot is
 * installed, and the third share is for everything else. */
constexpr int ADDRESS_SPACE_SHARES = 3;

static bool can_map(uint64_t bytes)
{
    void *map = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

    return map != MAP_FAILED && munmap(map, bytes) == 0;
}

uint64_t map_size_auto_bytes(const char *directory)
{
    uint64_t bytes = TIB;
    struct statvfs fs;

    if (statvfs(directory, &fs) == 0) {
        uint64_t disk_bytes = MIN((uint64_t)fs.f_blocks * fs.f_frsize, 8 * TIB);

        bytes = MAX(bytes, roundup(2 * disk_bytes, GIB));
    }
    while (bytes > 64 * GIB && !can_map(ADDRESS_SPACE_SHARES * bytes)) {
        bytes /= 2;
    }
    return MAX(bytes, 64 * GIB);
}
