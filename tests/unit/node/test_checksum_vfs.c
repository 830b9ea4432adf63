/* The report database syncs large writes in parts. A fake base VFS counts the bytes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "node/reporting/database/checksum_vfs.h"

enum { PART_BYTES = 2 << 20, PARTS = 3 };

struct fake_file {
    sqlite3_file file;
    int unsynced_bytes, syncs;
};

static int fake_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 offset)
{
    (void)data;
    (void)offset;
    ((struct fake_file *)file)->unsynced_bytes += len;
    return SQLITE_OK;
}

/* Fails for the last part. */
static int fake_sync(sqlite3_file *file, int flags)
{
    struct fake_file *fake = (struct fake_file *)file;

    (void)flags;
    assert_int_equal(fake->unsynced_bytes, PART_BYTES);
    fake->unsynced_bytes = 0;
    return ++fake->syncs < PARTS ? SQLITE_OK : SQLITE_IOERR_FSYNC;
}

static int fake_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                     int *out_flags)
{
    static const sqlite3_io_methods methods = {.xWrite = fake_write, .xSync = fake_sync};

    (void)vfs;
    (void)name;
    *out_flags = flags;
    file->pMethods = &methods;
    return SQLITE_OK;
}

static void expect_parts(int flags)
{
    static const char page[CHECKSUM_PAGE_BYTES];
    sqlite3_vfs fake = {.szOsFile = sizeof(struct fake_file), .xOpen = fake_open};
    struct checksum_vfs vfs = {0};

    assert_int_equal(checksum_vfs_register(&vfs), SQLITE_OK);
    sqlite3_vfs_unregister(&vfs.vfs);
    vfs.base = &fake;
    sqlite3_file *file = test_calloc(1, (size_t)vfs.vfs.szOsFile);

    assert_int_equal(vfs.vfs.xOpen(&vfs.vfs, "reports", file, flags, &flags), SQLITE_OK);
    for (int end = CHECKSUM_PAGE_BYTES; end <= PARTS * PART_BYTES; end += CHECKSUM_PAGE_BYTES) {
        assert_int_equal(file->pMethods->xWrite(file, page, sizeof page, end - CHECKSUM_PAGE_BYTES),
                         end < PARTS * PART_BYTES ? SQLITE_OK : SQLITE_IOERR_FSYNC);
    }
    test_free(file);
}

static void test_database_and_wal_are_synced_in_parts(void **state)
{
    (void)state;
    expect_parts(SQLITE_OPEN_MAIN_DB);
    expect_parts(SQLITE_OPEN_WAL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_database_and_wal_are_synced_in_parts)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
