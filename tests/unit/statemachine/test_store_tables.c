/* Tables of later feature levels are created by their first write, and not before. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "tests/unit/support/runs_scene.h"

/* What release 0.1.0 writes. The catalog is LMDB's unnamed database. */
enum { RELEASED_FORMAT = 5, RELEASED_TABLES = 17, RELEASED_CATALOG_ENTRIES = 183 };

static const struct slice key = {"12345678", 8};

static void write_to(struct world *w, enum store_table table)
{
    struct store_write write = {table, key, slice_of("value")};

    assert_int_equal(w->store.commit(w->store.impl, &write, 1, &w->fault), 0);
    assert_true(w->store.fold(w->store.impl, 1, &w->fault) >= 0);
}

/* Exactly the first `written` tables have the key. */
static void expect_written(const struct store *store, unsigned written)
{
    struct slice found, value;
    struct fault fault;

    for (unsigned t = 0; t < TABLE_COUNT; t++) {
        assert_int_equal(store->get(store->impl, t, key, &value, &fault), t < written);
        assert_int_equal(store->seek(store->impl, t, key, &found, &value, &fault), t < written);
    }
    if (store->scrub != NULL) {
        assert_int_equal(store->scrub(store->impl, (struct store_watch){0}, &fault), 1);
    }
}

static void level_1_tables_make_the_released_file(void **state)
{
    struct world *w = *state;
    uint8_t format[2];
    MDB_stat catalog;
    struct raw r;

    open_store(w);
    for (unsigned t = 0; t < TABLE_LEVEL_1_COUNT; t++) {
        write_to(w, t);
    }
    w->store.close(w->store.impl);
    raw_open(w, &r);
    assert_int_equal(raw_get(&r, "florin", format, sizeof format), sizeof format);
    assert_int_equal(mdb_stat(r.txn, r.unnamed, &catalog), 0);
    raw_close(&r);
    assert_int_equal(format[0], RELEASED_FORMAT);
    assert_int_equal(format[1], RELEASED_TABLES);
    assert_int_equal(catalog.ms_entries, RELEASED_CATALOG_ENTRIES);
}

static void readers_keep_their_snapshot_while_a_table_is_created(void **state)
{
    struct world *w = *state;
    struct store before, after, file;

    for (unsigned t = 0; t < TABLE_COUNT; t++) {
        open_store(w);
        assert_int_equal(w->store.view(w->store.impl, &before, &w->fault), 0);
        write_to(w, t);
        assert_int_equal(w->store.view(w->store.impl, &after, &w->fault), 0);
        assert_int_equal(before.fetch(before.impl, t, key, &(struct slice){0}, &w->fault), 0);
        expect_written(&before, t);
        expect_written(&after, t + 1);
        expect_written(&w->store, t);
        assert_int_equal(w->store.renew(w->store.impl, &w->fault), 0);
        expect_written(&w->store, t + 1);
        before.close(before.impl);
        after.close(after.impl);
        w->store.close(w->store.impl);

        assert_int_equal(store_lmdb_open_file(&file, w->path, &w->fault), 0);
        expect_written(&file, t + 1);
        file.close(file.impl);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(level_1_tables_make_the_released_file, setup, teardown),
        cmocka_unit_test_setup_teardown(readers_keep_their_snapshot_while_a_table_is_created, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
