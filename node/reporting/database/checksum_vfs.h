/* An SQLite VFS that keeps a CRC32C at the end of each database page.
 *
 * SQLite detects only structural damage, so a flipped bit in an amount would otherwise end up in a
 * report. Reading a page with a wrong checksum from the main file fails with SQLITE_IOERR_DATA.
 *
 * The VFS also syncs the main file and the WAL, each after every 2 MiB written to it. One large
 * sync at the end of a batch would keep the Raft log's syncs waiting, and so delay bets. */
#ifndef FLORIN_CHECKSUM_VFS_H
#define FLORIN_CHECKSUM_VFS_H

#include <sqlite3.h>
#include <stddef.h>

enum { CHECKSUM_PAGE_BYTES = 4096, CHECKSUM_RESERVED_BYTES = 4 };

struct checksum_vfs {
    sqlite3_vfs vfs;
    sqlite3_vfs *base;
    char name[32];
    void (*yield)(void *context); /* may be NULL; called before each write */
    void *yield_context;
};

static inline void checksum_vfs_yield(const struct checksum_vfs *vfs)
{
    if (vfs->yield != NULL) {
        vfs->yield(vfs->yield_context);
    }
}

/* Registers the VFS under a unique `name`. Call sqlite3_vfs_unregister before freeing it. Any
 * thread. Returns an SQLite result code. */
int checksum_vfs_register(struct checksum_vfs *vfs);

#endif
