/* The inputs of a large merge are freed a little at a time, and never read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <fcntl.h>
#include <limits.h>
#include <sys/param.h>

#include "statemachine/store/lmdb/store_lmdb.h"
#include "tests/unit/support/ledger_fixture.h"

/* With runs of one key at level 0, each commit writes a large run. */
enum { KEYS = 1024, COMMITS = 100, TEXT_BYTES = 64, STEP_PAGES = 32 };

struct world {
    char folder[256];
    struct store store;
    struct store_lmdb *lmdb;
    struct fault fault;
    struct store_scrub_position scrubbed;
    uint64_t most_free;
    unsigned most_retired;
    bool below_level_5;
};

static void open_store(struct world *w, uint64_t spare_pages)
{
    assert_int_equal(store_lmdb_open(&w->store, w->folder, FIXTURE_MAP_BYTES, &w->fault), 0);
    assert_int_equal(w->store.pack(w->store.impl, &w->fault), 0);
    store_lmdb_set_run_least(&w->store, 1);
    w->lmdb = w->store.impl;
    w->lmdb->spare_pages = spare_pages;
    if (!w->below_level_5) {
        w->store.allow_retiring(w->lmdb);
    }
}

/* Every commit writes key 0 again. The value names the commit. */
static struct store_write row(unsigned commit, unsigned i, char text[static TEXT_BYTES])
{
    uint64_t noise = commit * KEYS + i;

    snprintf(text, TEXT_BYTES, "%04u%04u%04u", i, i == 0 ? 0 : commit, commit);
    for (size_t at = 12; at < TEXT_BYTES; at++) {
        noise = noise * UINT64_C(6364136223846793005) + 1;
        text[at] = (char)(noise >> 56);
    }
    return (struct store_write){TABLE_TRANSACTION, {text, 8}, {text + 8, TEXT_BYTES - 8}};
}

static void commit(struct world *w, unsigned number)
{
    char texts[KEYS][TEXT_BYTES];
    struct store_write writes[KEYS];
    int rc;

    for (unsigned i = 0; i < KEYS; i++) {
        writes[i] = row(number, i, texts[i]);
    }
    assert_int_equal(w->store.commit(w->lmdb, writes, KEYS, &w->fault), 0);
    do {
        rc = w->store.fold(w->lmdb, STEP_PAGES, &w->fault);
        assert_int_equal(w->store.renew(w->lmdb, &w->fault), 0);
    } while (rc == 1);
    assert_int_equal(rc, 0);
    w->most_free = MAX(w->most_free, w->lmdb->free.listed);
    w->most_retired = MAX(w->most_retired, w->lmdb->runs[0]->manifest.n_retired);
}

static void check(struct world *w, unsigned last)
{
    struct store view;

    for (unsigned n = 0; n < (last + 1) * KEYS; n += 31) {
        char text[TEXT_BYTES];
        const struct store_write r = row(n % KEYS == 0 ? last : n / KEYS, n % KEYS, text);
        struct slice value;

        assert_int_equal(w->store.get(w->lmdb, r.table, r.key, &value, &w->fault), 1);
        assert_true(slice_equal(value, r.value));
    }
    assert_int_equal(w->store.view(w->lmdb, &view, &w->fault), 0);
    assert_int_equal(view.scrub(view.impl, (struct store_watch){0}, &w->fault), 1);
    view.close(view.impl);
}

static int scrub_part(struct world *w, uint64_t bytes)
{
    struct store view;

    assert_int_equal(w->store.view(w->lmdb, &view, &w->fault), 0);
    int rc = view.scrub_part(view.impl, &w->scrubbed, bytes, (struct store_watch){0}, &w->fault);

    view.close(view.impl);
    if (rc == 1) {
        w->scrubbed = (struct store_scrub_position){0};
    }
    return rc;
}

static void run(struct world *w, uint64_t spare_pages)
{
    fixture_folder(w->folder);
    for (unsigned n = 0; n < COMMITS; n += 5) {
        open_store(w, spare_pages);
        for (unsigned i = 0; i < 5; i++) {
            commit(w, n + i);
            assert_in_range(scrub_part(w, 100000), 0, 1); /* resumes in runs that have shrunk */
        }
        check(w, n + 4);
        w->store.close(w->lmdb);
    }
    fixture_remove(w->folder);
}

/* The largest merge has over 1,000 pages of input. */
static void the_list_of_free_pages_stays_short(void **state)
{
    struct world w = {0};

    (void)state;
    run(&w, 200);
    assert_in_range(w.most_free, 200, 400);
    assert_in_range(w.most_retired, 1, RUN_SLOTS / 3);
}

static void retired_runs_give_up_their_slots(void **state)
{
    struct world w = {0};

    (void)state;
    run(&w, 0);
    assert_true(w.most_retired > RUN_SLOTS / 2);
}

static void earlier_releases_never_meet_a_retired_run(void **state)
{
    struct world w = {.below_level_5 = true};

    (void)state;
    run(&w, 200);
    assert_int_equal(w.most_retired, 0);
}

/* Zeroes the first leaf of a retired run, but for the page number that it begins with. */
static void damage_retired_run(struct world *w)
{
    const unsigned slot = w->lmdb->runs[0]->manifest.retired[0].slot;
    char name[STORE_NAME_BYTES], path[PATH_MAX];
    uint8_t page[4096] = {0};
    MDB_cursor *cursor;
    MDB_val k, v;
    MDB_dbi dbi;

    assert_int_equal(
        mdb_dbi_open(w->lmdb->read, store_runs_name(TABLE_TRANSACTION, slot, name), 0, &dbi), 0);
    assert_int_equal(mdb_cursor_open(w->lmdb->read, dbi, &cursor), 0);
    assert_int_equal(mdb_cursor_get(cursor, &k, &v, MDB_FIRST), 0);
    memcpy(page, (char *)k.mv_data - (uintptr_t)k.mv_data % sizeof page, sizeof(uint64_t));
    mdb_cursor_close(cursor);
    snprintf(path, sizeof path, "%s/data.mdb", w->folder);
    const int fd = open(path, O_WRONLY | O_CLOEXEC);

    assert_int_equal(pwrite(fd, page, sizeof page, (off_t)(load_le64(page) * sizeof page)),
                     sizeof page);
    close(fd);
}

/* It would spoil every backup and snapshot of the node, so the background scrub must find it. */
static void damage_in_a_retired_run_is_found(void **state)
{
    struct world w = {0};
    struct store view;

    (void)state;
    fixture_folder(w.folder);
    open_store(&w, 0);
    for (unsigned n = 0; w.most_retired == 0; n++) {
        commit(&w, n);
    }
    damage_retired_run(&w);
    assert_int_equal(w.store.view(w.lmdb, &view, &w.fault), 0);
    assert_int_equal(view.scrub(view.impl, (struct store_watch){0}, &w.fault), -1);
    view.close(view.impl);
    assert_int_equal(scrub_part(&w, FIXTURE_MAP_BYTES), -1);

    int rc;

    w.lmdb->spare_pages = UINT64_MAX;
    while ((rc = w.store.fold(w.lmdb, STEP_PAGES, &w.fault)) == 1) {
    }
    assert_int_equal(rc, -1);
    assert_non_null(strstr(w.fault.text, "is damaged"));
    w.store.close(w.lmdb);
    fixture_remove(w.folder);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_list_of_free_pages_stays_short),
        cmocka_unit_test(retired_runs_give_up_their_slots),
        cmocka_unit_test(damage_in_a_retired_run_is_found),
        cmocka_unit_test(earlier_releases_never_meet_a_retired_run),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
