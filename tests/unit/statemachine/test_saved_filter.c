/* The saved filter of ids is used with its own store, and never believed if it is torn, foreign or
 * ahead of the store. */
#include <limits.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "statemachine/replay_caches.h"
#include "tests/unit/support/filter_copy.h"
#include "tests/unit/support/ledger_fixture.h"

constexpr int FILTER_BYTES = 600 << 10; /* three parts */

/* Returns whether the copy was used. */
static bool reopen(struct fixture *f, struct bytes *copy, size_t filter_bytes)
{
    struct machine_options options = {.changes_bytes_hard = 16 << 20,
                                      .filter_bytes = filter_bytes,
                                      .read_filter = filter_copy_read,
                                      .filter_context = copy};
    struct store store;

    memset(options.hash_key, f->hash_byte, sizeof options.hash_key);
    machine_close(f->machine);
    assert_int_equal(store_lmdb_open(&store, f->folder, FIXTURE_MAP_BYTES, &f->fault), 0);
    assert_int_equal(machine_open(&f->machine, store, &options, &f->fault), 0);
    assert_true(filter_knows_all(f->machine));
    return f->machine->saved_filter.records > 0;
}

static void begin(struct fixture *f, uint8_t hash_byte, struct bytes *copy, size_t filter_bytes)
{
    fixture_open(f, hash_byte);
    assert_false(reopen(f, copy, filter_bytes));
    assert_int_equal(fixture_world(f, (const char *const[]){"alice"}, 1), 0);
}

/* Books wins with these numbers, and a checkpoint after each `step` of them. */
static void play(struct fixture *f, unsigned from, unsigned to, unsigned step)
{
    for (unsigned i = from; i < to; i++) {
        struct command c = money(COMMAND_WIN, "demo", "", "alice", "EUR", 1);
        char id[16];

        snprintf(id, sizeof id, "w%u", i);
        c.id = c.round = slice_of(id);
        c.origin = f->index + 1;
        assert_int_equal(fixture_apply(f, &c), 0);
        if ((i + 1) % step == 0) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
}

static void save(struct fixture *f, struct bytes *copy)
{
    bytes_clear(copy);
    assert_int_equal(saved_filter_write(f->machine, filter_copy_append, copy, &f->fault), 1);
}

static void an_older_copy_gets_the_newer_ids(void **state)
{
    struct bytes copy = {0};
    struct fixture f;

    (void)state;
    begin(&f, 1, &copy, FILTER_BYTES);
    play(&f, 0, 1000, 500);
    save(&f, &copy);
    assert_true(reopen(&f, &copy, 0));
    play(&f, 1000, 2000, 500);
    assert_true(reopen(&f, &copy, 0));
    assert_int_equal(machine_filter_bytes(f.machine), FILTER_BYTES);
    fixture_close(&f);
    bytes_release(&copy);
}

static void a_torn_copy_is_not_used(void **state)
{
    struct bytes copy = {0}, older = {0};
    struct fixture f;

    (void)state;
    begin(&f, 1, &copy, FILTER_BYTES);
    play(&f, 0, 100, 100);
    save(&f, &older);
    play(&f, 100, 300, 100);
    save(&f, &copy);
    for (size_t at = 0; at < copy.len; at += at < 88 ? 8 : 100003) {
        struct bytes cut = {.base = copy.base, .len = at};

        assert_false(reopen(&f, &cut, 0));
        copy.base[at] ^= 1;
        assert_false(reopen(&f, &copy, 0));
        copy.base[at] ^= 1;
    }
    assert_true(reopen(&f, &copy, 0));

    const size_t last_part = FILTER_BYTES % (256 << 10) + sizeof(uint64_t);

    memcpy(older.base, copy.base, copy.len - last_part); /* overwritten but for an intact part */
    assert_false(reopen(&f, &older, 0));
    fixture_close(&f);
    bytes_release(&copy);
    bytes_release(&older);
}

static void another_stores_copy_is_not_used(void **state)
{
    static const struct {
        uint8_t hash_byte;
        unsigned from, to, step;
        bool used;
    } stores[] = {
        {1, 0, 60, 3, true},   /* the same store */
        {2, 0, 60, 3, false},  /* another key */
        {1, 0, 57, 3, false},  /* restored to an earlier point */
        {1, 0, 120, 6, false}, /* a replica with other checkpoints */
        {1, 1, 60, 3, false},  /* another history, whose list ends alike */
    };
    struct bytes copy = {0};
    struct fixture f;

    (void)state;
    begin(&f, 1, &copy, 0);
    play(&f, 0, 60, 3);
    save(&f, &copy);
    fixture_close(&f);
    for (size_t i = 0; i < sizeof stores / sizeof *stores; i++) {
        begin(&f, stores[i].hash_byte, &copy, 0);
        play(&f, 900, 900 + stores[i].from, 1000);
        play(&f, stores[i].from, stores[i].to, stores[i].step);
        assert_int_equal(reopen(&f, &copy, 0), stores[i].used);
        fixture_close(&f);
    }
    bytes_release(&copy);
}

static void a_filter_grows_until_memory_is_short(void **state)
{
    const atomic_bool never = false;
    struct bytes copy = {0};
    struct fixture f;

    (void)state;
    begin(&f, 1, &copy, 4096);
    f.machine->state.layers.seen.most_lines = 100;
    assert_false(saved_filter_is_due(f.machine));
    play(&f, 0, 1200, 600);
    assert_true(saved_filter_is_due(f.machine));
    save(&f, &copy);
    assert_false(saved_filter_is_due(f.machine) || machine_filter_lacks_memory(f.machine));

    assert_true(machine_may_read_ids(f.machine));
    assert_int_equal(machine_read_ids(f.machine, &never, &f.fault), 1);
    machine_end_read_ids(f.machine);
    assert_int_equal(machine_filter_bytes(f.machine), 100 * SEEN_LINE_BYTES);
    assert_true(saved_filter_is_due(f.machine));
    play(&f, 1200, 2400, 600);
    assert_true(machine_filter_lacks_memory(f.machine) && filter_knows_all(f.machine));

    assert_true(reopen(&f, &copy, 0)); /* the small copy is full, and is not read for the next */
    play(&f, 2400, 2401, 1);
    assert_int_equal(machine_read_ids(f.machine, &never, &f.fault), 1);
    machine_end_read_ids(f.machine);
    assert_true(filter_knows_all(f.machine));
    fixture_close(&f);
    bytes_release(&copy);
}

/* A failover replays a stopped node's log on its store, which it opens only to read. */
static void a_replay_on_a_file_has_the_filter_and_the_players(void **state)
{
    struct bytes copy = {0};
    struct machine_options options = {.changes_bytes_hard = 16 << 20,
                                      .read_filter = filter_copy_read,
                                      .filter_context = &copy,
                                      .resident_bytes = 1 << 20};
    struct fixture f;
    struct store store;
    char path[sizeof f.folder + sizeof "/data.mdb"];

    (void)state;
    begin(&f, 1, &copy, FILTER_BYTES);
    play(&f, 0, 500, 500);
    save(&f, &copy);
    play(&f, 500, 1000, 500);
    machine_close(f.machine);
    snprintf(path, sizeof path, "%s/data.mdb", f.folder);
    assert_int_equal(store_lmdb_open_file(&store, path, &f.fault), 0);
    assert_int_equal(machine_open(&f.machine, store, &options, &f.fault), 0);
    assert_false(machine_knows_ids(f.machine));

    replay_caches_load(f.machine);
    assert_true(filter_knows_all(f.machine));
    assert_true(f.machine->saved_filter.records > 0);
    assert_non_null(f.machine->state.layers.resident);
    const uint64_t seq = machine_sequence(f.machine);

    play(&f, 400, 1010, UINT_MAX); /* only the last ten are new */
    assert_int_equal(machine_sequence(f.machine), seq + 10);
    assert_int_equal(machine_players_missed(f.machine), 0);
    fixture_close(&f);
    bytes_release(&copy);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_older_copy_gets_the_newer_ids),
        cmocka_unit_test(a_torn_copy_is_not_used),
        cmocka_unit_test(another_stores_copy_is_not_used),
        cmocka_unit_test(a_filter_grows_until_memory_is_short),
        cmocka_unit_test(a_replay_on_a_file_has_the_filter_and_the_players),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
