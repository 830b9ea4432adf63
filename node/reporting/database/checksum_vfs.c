/* An SQLite VFS that keeps a CRC32C at the end of each database page.
 *
 * Only the pages of the main file have this checksum. A page that is read from the WAL is not
 * checked, which is why database_commit moves the WAL's pages to the main file as soon as it can. A
 * page gets its checksum in that move, so damage that it has taken in the WAL may never show.
 * Temporary files are not checked either, and damage shows only when its page is read.
 *
 * The page's number is part of the checksum, so a page in the wrong place fails too. An older
 * version of the same page passes. The database must have pages of CHECKSUM_PAGE_BYTES, and reserve
 * CHECKSUM_RESERVED_BYTES of each.
 *
 * SQLite reads the file's header in parts, before it knows the size of a page, and those reads are
 * not checked. From version 3.45 it also reads the overflow pages of a large value in parts, so any
 * other partial read fetches and checks its whole page. A mapped page would not be checked, so
 * `mmap_size` must stay 0.
 *
 * The VFS is built on unix-excl, which keeps the WAL's index on the heap. No file is thus mapped,
 * so a truncated file or a full disk cannot kill the node with SIGBUS. No other process can use the
 * database while the node has it open. */
#include "node/reporting/database/checksum_vfs.h"

#include <stdio.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/crc32c.h"

enum {
    CONTENT_BYTES = CHECKSUM_PAGE_BYTES - CHECKSUM_RESERVED_BYTES,
    UNSYNCED_BYTES_MAX = 2 << 20
};

/* The state of one open file. It lies in memory directly after the base VFS's file object, whose
 * pMethods points to `methods` and so leads back to this struct. */
struct overrides {
    sqlite3_io_methods methods;
    const sqlite3_io_methods *base;
    const struct checksum_vfs *vfs;
    int unsynced_bytes;
};

static const sqlite3_io_methods *base_methods(const sqlite3_file *file)
{
    return ((const struct overrides *)file->pMethods)->base;
}

/* The page number is the seed, which also detects a page in the wrong place. */
static uint32_t checksum(const void *page, sqlite3_int64 offset)
{
    return crc32c((uint32_t)(offset / CHECKSUM_PAGE_BYTES), page, CONTENT_BYTES);
}

static int read_page(sqlite3_file *file, void *page, sqlite3_int64 offset)
{
    int rc = base_methods(file)->xRead(file, page, CHECKSUM_PAGE_BYTES, offset);

    if (rc == SQLITE_IOERR_SHORT_READ ||
        (rc == SQLITE_OK && load_le32((uint8_t *)page + CONTENT_BYTES) != checksum(page, offset))) {
        return SQLITE_IOERR_DATA;
    }
    return rc;
}

static int read_checked(sqlite3_file *file, void *data, int len, sqlite3_int64 offset)
{
    const int start = (int)(offset % CHECKSUM_PAGE_BYTES);
    uint8_t page[CHECKSUM_PAGE_BYTES];

    if (len == CHECKSUM_PAGE_BYTES) {
        return read_page(file, data, offset);
    }
    if (offset < CHECKSUM_PAGE_BYTES) {
        return base_methods(file)->xRead(file, data, len, offset); /* a part of the file header */
    }
    if (len > CHECKSUM_PAGE_BYTES - start) {
        return SQLITE_IOERR_DATA; /* the database has pages of another size */
    }
    int rc = read_page(file, page, offset - start);

    if (rc == SQLITE_OK) {
        memcpy(data, page + start, (size_t)len);
    }
    return rc;
}

/* One sync of a whole batch would keep the Raft log's syncs waiting for the disk. */
static int write_in_parts(sqlite3_file *file, const void *data, int len, sqlite3_int64 offset)
{
    struct overrides *overrides = (struct overrides *)file->pMethods;

    checksum_vfs_yield(overrides->vfs);
    int rc = overrides->base->xWrite(file, data, len, offset);

    overrides->unsynced_bytes += len;
    if (rc != SQLITE_OK || overrides->unsynced_bytes < UNSYNCED_BYTES_MAX) {
        return rc;
    }
    overrides->unsynced_bytes = 0;
    return overrides->base->xSync(file, SQLITE_SYNC_NORMAL | SQLITE_SYNC_DATAONLY);
}

static int write_page(sqlite3_file *file, const void *page, int len, sqlite3_int64 offset)
{
    uint8_t copy[CHECKSUM_PAGE_BYTES];

    if (len != CHECKSUM_PAGE_BYTES) {
        return SQLITE_IOERR_DATA;
    }
    memcpy(copy, page, CONTENT_BYTES);
    store_le32(copy + CONTENT_BYTES, checksum(page, offset));
    return write_in_parts(file, copy, len, offset);
}

static int open_file(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                     int *out_flags)
{
    sqlite3_vfs *base = ((struct checksum_vfs *)vfs)->base;
    int rc = base->xOpen(base, name, file, flags, out_flags);

    if (rc == SQLITE_OK && (flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL))) {
        struct overrides *overrides = (struct overrides *)((char *)file + base->szOsFile);

        *overrides =
            (struct overrides){*file->pMethods, file->pMethods, (struct checksum_vfs *)vfs, 0};
        if (flags & SQLITE_OPEN_MAIN_DB) {
            overrides->methods.xRead = read_checked;
            overrides->methods.xWrite = write_page;
        } else {
            overrides->methods.xWrite = write_in_parts;
        }
        file->pMethods = &overrides->methods;
    }
    return rc;
}

int checksum_vfs_register(struct checksum_vfs *vfs)
{
    /* unix-excl keeps the WAL index on the heap. With the default memory-mapped file, truncation
     * or a full disk would kill the node with SIGBUS. */
    vfs->base = sqlite3_vfs_find("unix-excl");
    if (vfs->base == NULL) {
        return SQLITE_ERROR;
    }
    snprintf(vfs->name, sizeof vfs->name, "florin-%p", (void *)vfs);
    vfs->vfs = *vfs->base;
    vfs->vfs.zName = vfs->name;
    vfs->vfs.szOsFile += (int)sizeof(struct overrides);
    vfs->vfs.xOpen = open_file;
    return sqlite3_vfs_register(&vfs->vfs, 0);
}
