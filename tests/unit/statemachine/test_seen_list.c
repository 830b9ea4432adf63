/* The list of known ids: whatever the ledger has decided is in it, also after restarts, and in a
 * store of before there was one; and one that is not whole is never believed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <cmocka.h>

#include "statemachine/backup.h"
#include "statemachine/machine_private.h"
#include "tests/unit/support/ledger_fixture.h"

enum { IDS = 3000 }; /* several records of the list */

static int setup(void **state)
{
    static const char *const players[] = {"alice"};
    struct fixture *f = calloc(1, sizeof *f);

    fixture_open(f, 1);
    *state = f;
    return fixture_world(f, players, 1);
}

static int teardown(void **state)
{
    fixture_close(*state);
    free(*state);
    return 0;
}

static int win(struct fixture *f, unsigned i)
{
    struct command c = money(COMMAND_WIN, "demo", "", "alice", "EUR", 1);
    char id[16], round[16];

    snprintf(id, sizeof id, "w%u", i);
    snprintf(round, sizeof round, "r%u", i / 3);
    c.id = slice_of(id);
    c.round = slice_of(round);
    c.origin = f->index + 1;
    return fixture_apply(f, &c);
}

/* From `from` on, with checkpoints between, some of which bring no id. */
static void play(struct fixture *f, unsigned from)
{
    unsigned i;

    for (i = from; i < from + IDS; i++) {
        assert_int_equal(win(f, i), 0);
        assert_false(f->outcome.replayed);
        if (i % 1000 == 999) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
    assert_int_equal(win(f, from), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
}

static void all_known(struct fixture *f, unsigned n)
{
    unsigned i;

    assert_true(machine_knows_ids(f->machine));
    for (i = 0; i < n; i++) {
        assert_int_equal(win(f, i), 0);
        assert_true(f->outcome.replayed);
    }
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

/* Each start has another key to offer; the store's counts. */
static void test_starts(void **state)
{
    struct fixture *f = *state;
    unsigned i;

    for (i = 0; i < 3; i++) {
        play(f, i * IDS);
        f->hash_byte++;
        assert_int_equal(fixture_reopen(f), 0);
        all_known(f, (i + 1) * IDS);
    }
    assert_int_equal(f->machine->state.layers.hash_key[0], 1);
}

/* Writes one record of the list into the closed store. */
static void write_list(struct fixture *f, uint64_t number, struct slice value)
{
    uint64_t be = htobe64(number);
    struct store_write w = {TABLE_SEEN, {(const char *)&be, sizeof be}, value};
    struct store store;

    machine_close(f->machine);
    f->machine = NULL;
    assert_int_equal(store_lmdb_open(&store, f->folder, FIXTURE_MAP_BYTES, &f->fault), 0);
    assert_int_equal(store.commit(store.impl, &w, 1, &f->fault), 0);
    store.close(store.impl);
}

static void test_not_whole(void **state)
{
    static const struct {
        uint64_t number;
        struct slice value;
    } wrong[] = {
        {0, {"0123456789abcdef\xff\0\0\0\0\0\0", 24}}, /* there should be more */
        {0, {"0123456789abcdef", 16}},
        {1, {"1234", 4}},
        {1000, {"12345", 5}}, /* behind the last one */
    };
    struct fixture *f = *state;
    size_t i;

    for (i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        play(f, (unsigned)i * IDS);
        write_list(f, wrong[i].number, wrong[i].value);
        assert_int_equal(fixture_reopen(f), -1);
        assert_non_null(strstr(f->fault.text, "the list of known ids is damaged"));
        fixture_close(f);
        fixture_open(f, 1);
        assert_int_equal(fixture_world(f, (const char *const[]){"alice"}, 1), 0);
    }
}

/* Whoever verifies a backup learns that an id would be paid twice. */
static void test_missing_in_a_backup(void **state)
{
    static const uint8_t hash_key[16] = {9};
    struct fixture *f = *state;
    struct machine *m;
    char path[300], other[5] = {0};

    play(f, 0);
    snprintf(path, sizeof path, "%s/data.mdb", f->folder);
    assert_int_equal(backup_open_state(path, hash_key, &m, &f->fault), 0);
    assert_int_equal(machine_audit(m, &f->fault), 0);
    machine_close(m);
    write_list(f, 1, (struct slice){other, sizeof other});
    assert_int_equal(backup_open_state(path, hash_key, &m, &f->fault), 0);
    assert_int_equal(machine_audit(m, &f->fault), -1);
    assert_non_null(strstr(f->fault.text, "does not know"));
    machine_close(m);
}

/* It stands in files: another hash would know none of their ids. */
static void test_hash(void **state)
{
    static const uint8_t hash_key[CHANGES_HASH_KEY_BYTES] = "0123456789abcde";

    (void)state;
    assert_int_equal(changes_hash(hash_key, TABLE_TRANSACTION, slice_of("an id")),
                     UINT64_C(0xa39611dda5c78a22));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_starts),
        TEST(test_not_whole),
        TEST(test_missing_in_a_backup),
        cmocka_unit_test(test_hash),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
