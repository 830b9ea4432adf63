/* Long commits that put parts on the disk before themselves, and one that never came: nobody sees
 * its parts, and the next one goes on as if it had not been. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "statemachine/store/lmdb/store_lmdb_early.h"
#include "statemachine/store/lmdb/store_lmdb_pages.h"
#include "tests/unit/support/runs_scene.h"

enum {
    PLAYERS = 300,
    RECORDS = 1000,
    PART = 4096,
    KEY_TOO_LONG = 600,
    HOLDS = 20000,
    ROOM = 2 << 20,
    PAGE = 4096,
};

struct writes {
    struct store_write all[HOLDS + RECORDS];
    char keys[HOLDS + RECORDS][12], value[100];
    size_t n;
};

static void add(struct writes *s, enum store_table table, unsigned number)
{
    char *key = s->keys[s->n];

    snprintf(key, sizeof s->keys[0], "%08u", number % 100000000);
    s->all[s->n++] = (struct store_write){table, {key, 8}, {s->value, sizeof s->value}};
}

/* All players' balances and the ledger's records from `first` to `last`. */
static int commit(struct world *w, char mark, unsigned first, unsigned last, bool fails)
{
    static struct writes s;
    static char long_key[KEY_TOO_LONG];
    unsigned i;

    s.n = 0;
    memset(s.value, mark, sizeof s.value);
    for (i = 0; i < PLAYERS; i++) {
        add(&s, TABLE_BALANCE, i);
    }
    for (i = first; i <= last; i++) {
        add(&s, TABLE_LEDGER, i);
    }
    if (fails) { /* at the very end, which is in the commit itself */
        memset(long_key, 'k', sizeof long_key);
        s.all[s.n++] = (struct store_write){
            TABLE_SESSION, {long_key, sizeof long_key}, {s.value, sizeof s.value}};
    }
    return w->store.commit(w->store.impl, s.all, s.n, &w->fault);
}

static void expect(struct store *store, char mark, unsigned records)
{
    struct slice value, found;
    struct fault fault;
    char key[12];
    unsigned i;

    for (i = 0; i < PLAYERS; i++) {
        snprintf(key, sizeof key, "%08u", i);
        assert_int_equal(store->get(store->impl, TABLE_BALANCE, slice_of(key), &value, &fault), 1);
        assert_int_equal(value.base[0], mark);
    }
    for (i = 1; i <= records + 1; i++) {
        snprintf(key, sizeof key, "%08u", i);
        assert_int_equal(store->get(store->impl, TABLE_LEDGER, slice_of(key), &value, &fault),
                         i <= records);
        assert_int_equal(
            store->seek(store->impl, TABLE_LEDGER, slice_of(key), &found, &value, &fault),
            i <= records);
    }
}

static void open_parts(struct world *w)
{
    assert_int_equal(store_lmdb_open(&w->store, w->folder, RUNS_MAP_BYTES, &w->fault), 0);
    store_lmdb_set_part(&w->store, PART);
}

static void close_store(struct world *w)
{
    w->store.close(w->store.impl);
}

static bool left_parts(struct world *w)
{
    assert_int_equal(w->store.renew(w->store.impl, &w->fault), 0);
    return ((struct store_lmdb *)w->store.impl)->ledger_cut;
}

static void remove_mark(struct world *w)
{
    MDB_val k = text_val("early");
    struct raw r;

    raw_open(w, &r);
    assert_int_equal(mdb_del(r.txn, r.unnamed, &k, NULL), 0);
    raw_close(&r);
}

static void test_never_came(void **state)
{
    struct world *w = *state;
    struct store other;
    char copy[320];
    FILE *f;

    open_parts(w);
    assert_int_equal(commit(w, 'a', 1, 100, false), 0);
    assert_false(left_parts(w));
    assert_int_equal(commit(w, 'b', 101, RECORDS, true), -1);
    assert_true(left_parts(w));
    expect(&w->store, 'a', 100);

    assert_int_equal(w->store.view(w->store.impl, &other, &w->fault), 0);
    expect(&other, 'a', 100);
    other.close(other.impl);
    snprintf(copy, sizeof copy, "%s/copy.mdb", w->folder);
    f = fopen(copy, "w");
    assert_non_null(f);
    assert_int_equal(w->store.copy(w->store.impl, fileno(f), &w->fault), 0);
    fclose(f);
    assert_int_equal(store_lmdb_open_file(&other, copy, &w->fault), 0);
    expect(&other, 'a', 100);
    other.close(other.impl);

    close_store(w);
    open_parts(w);
    assert_true(left_parts(w));
    expect(&w->store, 'a', 100);
    assert_int_equal(commit(w, 'c', 101, 150, false), 0);
    assert_false(left_parts(w));
    expect(&w->store, 'c', 150);
    close_store(w);
}

/* The first one of all. */
static void test_empty_ledger(void **state)
{
    struct world *w = *state;
    struct slice value;

    open_parts(w);
    assert_int_equal(commit(w, 'a', 1, RECORDS, true), -1);
    assert_true(left_parts(w));
    assert_int_equal(
        w->store.get(w->store.impl, TABLE_LEDGER, slice_of("00000001"), &value, &w->fault), 0);
    assert_int_equal(
        w->store.get(w->store.impl, TABLE_BALANCE, slice_of("00000001"), &value, &w->fault), 0);
    assert_int_equal(commit(w, 'b', 1, 3, false), 0);
    assert_false(left_parts(w));
    expect(&w->store, 'b', 3);
    close_store(w);
}

/* Records that are changed anywhere cost a page each, so that there is room for all but the end. */
static int change_holds(struct world *w, unsigned step, unsigned records)
{
    static struct writes s;
    unsigned i;

    s.n = 0;
    memset(s.value, 'h', sizeof s.value);
    for (i = 1; i <= records; i++) {
        add(&s, TABLE_LEDGER, i);
    }
    for (i = 0; i < HOLDS; i += step) {
        add(&s, TABLE_HOLD, i);
    }
    return w->store.commit(w->store.impl, s.all, s.n, &w->fault);
}

/* It is tried again each second. */
static void test_again_without_room(void **state)
{
    struct world *w = *state;
    uint64_t bytes, more;
    unsigned i;

    open_parts(w);
    assert_int_equal(change_holds(w, 1, 0), 0);
    bytes = w->store.bytes(w->store.impl);
    close_store(w);
    assert_int_equal(store_lmdb_open(&w->store, w->folder, bytes + ROOM, &w->fault), 0);
    store_lmdb_set_part(&w->store, PART);
    assert_int_equal(change_holds(w, 30, 200), STORE_NO_ROOM);
    more = w->store.bytes(w->store.impl);
    assert_true(more > bytes);
    for (i = 0; i < 3; i++) {
        assert_int_equal(change_holds(w, 30, 200), STORE_NO_ROOM);
        assert_int_equal(w->store.bytes(w->store.impl), more);
    }
    close_store(w);

    open_parts(w);
    assert_true(left_parts(w));
    assert_int_equal(change_holds(w, 30, 200), 0);
    assert_false(left_parts(w));
    close_store(w);
}

/* The next commit gives their pages back, and whose they are is believed then. */
static void test_damaged_parts(void **state)
{
    static const atomic_bool never = false;
    struct world *w = *state;
    struct lmdb_tree tree;
    struct raw r;
    FILE *f;

    open_parts(w);
    assert_int_equal(commit(w, 'a', 1, 100, false), 0);
    assert_int_equal(commit(w, 'b', 101, RECORDS, true), -1);
    close_store(w);
    assert_int_equal(store_lmdb_scrub_file(w->path, &never, &w->fault), 1);
    raw_open(w, &r);
    raw_get(&r, "balance.2", (uint8_t *)&tree, sizeof tree);
    raw_close(&r);
    f = fopen(w->path, "r+");
    assert_non_null(f);
    assert_int_equal(fseek(f, (long)tree.root * PAGE, SEEK_SET), 0);
    assert_int_equal(fputc(0, f), 0); /* it begins with its number */
    fclose(f);
    assert_int_equal(store_lmdb_scrub_file(w->path, &never, &w->fault), -1);
    assert_non_null(
        strstr(w->fault.text, "table balance: a page is another one than it should be"));
}

static void expect_refused(struct world *w, const char *how)
{
    struct store other;

    assert_int_equal(store_lmdb_open(&other, w->folder, RUNS_MAP_BYTES, &w->fault), -1);
    assert_non_null(strstr(w->fault.text, how));
}

/* A mark that is missed would have the ledger hold what never came. */
static void test_damaged(void **state)
{
    static const uint8_t short_mark[4], wrong[13] = {1, '0', '0', '0', '0', '0', '0', '0', '1'};
    struct world *w = *state;

    open_parts(w);
    assert_int_equal(commit(w, 'a', 1, 100, false), 0);
    close_store(w);
    write_record(w, "early", wrong, sizeof wrong);
    expect_refused(w, "is damaged (early: a wrong checksum)");
    write_record(w, "early", short_mark, sizeof short_mark);
    expect_refused(w, "is damaged (early: a wrong size)");
    remove_mark(w);
    expect_refused(w, "is damaged (early: the record is missing)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_never_came, setup, teardown),
        cmocka_unit_test_setup_teardown(test_empty_ledger, setup, teardown),
        cmocka_unit_test_setup_teardown(test_again_without_room, setup, teardown),
        cmocka_unit_test_setup_teardown(test_damaged_parts, setup, teardown),
        cmocka_unit_test_setup_teardown(test_damaged, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
