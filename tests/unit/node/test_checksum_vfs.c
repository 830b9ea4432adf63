/* The report database syncs large writes in parts, and checks the pages that it reads in parts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include <string.h>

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

struct memory_file {
    sqlite3_file file;
    uint8_t bytes[2 * CHECKSUM_PAGE_BYTES];
};

static int memory_read(sqlite3_file *file, void *data, int len, sqlite3_int64 offset)
{
    memcpy(data, ((struct memory_file *)file)->bytes + offset, (size_t)len);
    return SQLITE_OK;
}

static int memory_write(sqlite3_file *file, const void *data, int len, sqlite3_int64 offset)
{
    memcpy(((struct memory_file *)file)->bytes + offset, data, (size_t)len);
    return SQLITE_OK;
}

static int memory_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                       int *out_flags)
{
    static const sqlite3_io_methods methods = {.xRead = memory_read, .xWrite = memory_write};

    (void)vfs;
    (void)name;
    *out_flags = flags;
    file->pMethods = &methods;
    return SQLITE_OK;
}

/* SQLite 3.45 and later read an overflow page only as far as its value reaches. */
static void test_partial_read_checks_its_whole_page(void **state)
{
    static const char page[CHECKSUM_PAGE_BYTES] = "next page and a long value";
    sqlite3_vfs memory = {.szOsFile = sizeof(struct memory_file), .xOpen = memory_open};
    struct checksum_vfs vfs = {0};
    int flags = SQLITE_OPEN_MAIN_DB;
    char part[10];

    (void)state;
    assert_int_equal(checksum_vfs_register(&vfs), SQLITE_OK);
    sqlite3_vfs_unregister(&vfs.vfs);
    vfs.base = &memory;
    sqlite3_file *file = test_calloc(1, sizeof(struct memory_file) + (size_t)vfs.vfs.szOsFile);

    assert_int_equal(vfs.vfs.xOpen(&vfs.vfs, "reports", file, flags, &flags), SQLITE_OK);
    const sqlite3_io_methods *io = file->pMethods;

    assert_int_equal(io->xWrite(file, page, sizeof page, CHECKSUM_PAGE_BYTES), SQLITE_OK);
    assert_int_equal(io->xRead(file, part, sizeof part, CHECKSUM_PAGE_BYTES + 16), SQLITE_OK);
    assert_memory_equal(part, "long value", sizeof part);
    /* A read that crosses the end of its page cannot be checked. */
    assert_int_equal(io->xRead(file, part, sizeof part, 2 * CHECKSUM_PAGE_BYTES - 1),
                     SQLITE_IOERR_DATA);

    ((struct memory_file *)file)->bytes[CHECKSUM_PAGE_BYTES + 20] ^= 1;
    assert_int_equal(io->xRead(file, part, sizeof part, CHECKSUM_PAGE_BYTES + 16),
                     SQLITE_IOERR_DATA);
    /* The first page was never written, but its header can be read. */
    assert_int_equal(io->xRead(file, part, sizeof part, 24), SQLITE_OK);
    test_free(file);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_database_and_wal_are_synced_in_parts),
        cmocka_unit_test(test_partial_read_checks_its_whole_page),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
