/* When a ledger is written in blocks, what that saves, and that nothing else shows it. */
#include <sodium.h>

#include "statemachine/machine_private.h"
#include "statemachine/store/lmdb/store_lmdb.h"
#include "tests/unit/support/machine_fixture.h"

enum { ROUNDS = 600, CHECKPOINTS = 5, UUID_CHARS = 36 };

static struct store_lmdb *store_of(const struct fixture *f)
{
    return f->machine->state.layers.store.impl;
}

static char *uuid(char kind, unsigned round, char text[static UUID_CHARS + 1])
{
    uint8_t seed[randombytes_SEEDBYTES] = {(uint8_t)kind}, bytes[UUID_CHARS / 2];

    store_le32(seed + 1, round);
    randombytes_buf_deterministic(bytes, sizeof bytes, seed);
    sodium_bin2hex(text, UUID_CHARS + 1, bytes, sizeof bytes);
    text[8] = text[13] = text[18] = text[23] = '-';
    return text;
}

static void play_round(struct fixture *f, unsigned round)
{
    char bet[UUID_CHARS + 1], win[UUID_CHARS + 1], name[UUID_CHARS + 1];
    struct command c = money(COMMAND_BET, "demo", uuid('b', round, bet), "alice", "EUR", 1);

    c.round = slice_of(uuid('r', round, name));
    apply(f, c);
    c.type = COMMAND_WIN;
    c.bet = c.id;
    c.id = slice_of(uuid('w', round, win));
    apply(f, c);
}

static void play(struct fixture *f, unsigned first_round)
{
    for (unsigned i = 1; i <= CHECKPOINTS * ROUNDS; i++) {
        play_round(f, first_round + i);
        if (i % ROUNDS == 0) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
}

static int file_format(struct fixture *f)
{
    struct store_lmdb *s = store_of(f);
    int tables;

    return store_lmdb_format(s, s->read, &tables, &f->fault);
}

static size_t ledger_pages(struct fixture *f)
{
    struct store_lmdb *s = store_of(f);
    MDB_stat stat;

    assert_int_equal(mdb_stat(s->read, s->trees[TABLE_LEDGER].dbi, &stat), 0);
    return stat.ms_leaf_pages + stat.ms_overflow_pages;
}

/* A copy of the store at any moment has either the format of level 3, or the state of level 4. */
static void blocks_begin_after_level_4_is_stored(void **state)
{
    struct fixture *f = *state;

    assert_int_equal(fixture_upgrade(f, 3), 0);
    play(f, 0);
    assert_int_equal(fixture_upgrade(f, 4), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(file_format(f), FILE_FORMAT);

    assert_int_equal(fixture_reopen(f), 0);
    play_round(f, 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(file_format(f), FORMAT_WITH_BLOCKS);

    /* Creating a table writes the format again. */
    assert_int_equal(fixture_reopen(f), 0);
    assert_int_equal(store_lmdb_create_tables(store_of(f), TABLE_COUNT - 1, &f->fault), 0);
    assert_int_equal(fixture_reopen(f), 0);
    assert_int_equal(file_format(f), FORMAT_WITH_BLOCKS);
}

static void runs_retire_after_level_5_is_stored(void **state)
{
    struct fixture *f = *state;

    assert_int_equal(fixture_upgrade(f, 4), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(fixture_upgrade(f, 5), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_false(store_of(f)->retires);

    assert_int_equal(fixture_reopen(f), 0);
    play_round(f, 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_true(store_of(f)->retires);
}

static void grow_over_the_upgrade(struct fixture *f, size_t *plain_pages)
{
    assert_int_equal(fixture_upgrade(f, 3), 0);
    play(f, 0);
    assert_int_equal(fixture_upgrade(f, 4), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    *plain_pages = ledger_pages(f);
    play(f, CHECKPOINTS * ROUNDS);
    for (unsigned round = 1; round <= 2 * CHECKPOINTS * ROUNDS; round += 7) {
        const uint64_t seq = machine_sequence(f->machine);

        play_round(f, round);
        assert_int_equal(machine_sequence(f->machine), seq); /* both ids are known */
    }
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void blocks_halve_the_ledger_and_change_no_row(void **state)
{
    uint8_t digest[HASH_BYTES], plain_digest[HASH_BYTES];
    struct fixture *f = *state, *plain;
    size_t plain_pages;
    void *other;

    assert_int_equal(setup(&other), 0);
    plain = other;
    plain->machine->state.layers.store.pack = NULL;
    grow_over_the_upgrade(plain, &plain_pages);
    assert_int_equal(file_format(plain), FILE_FORMAT);
    grow_over_the_upgrade(f, &plain_pages);
    assert_in_range(ledger_pages(f) - plain_pages, 1, plain_pages / 2);

    assert_int_equal(machine_digest(plain->machine, plain_digest, &plain->fault), 0);
    assert_int_equal(machine_digest(f->machine, digest, &f->fault), 0);
    assert_memory_equal(digest, plain_digest, HASH_BYTES);
    teardown(&other);
}

/* Copies that were never released would fill chunks of 32 KiB. */
static bool holds_little(void *machine)
{
    const struct copies *copies = ((struct machine *)machine)->state.layers.copies;

    return copies->used < 8192;
}

static bool audit_holds_little(void *machine, unsigned percent)
{
    (void)percent;
    return holds_little(machine);
}

static void reading_everything_keeps_few_rows(void **state)
{
    struct fixture *f = *state;
    struct audit_report report = {.go_on = audit_holds_little, .context = f->machine};
    struct table_digest digests[TABLE_COUNT];

    assert_int_equal(fixture_upgrade(f, 4), 0);
    play(f, 0);
    assert_int_equal(machine_audit_report(f->machine, &report, &f->fault), 0);
    audit_report_release(&report);
    assert_int_equal(machine_table_digests(f->machine,
                                           (struct store_watch){holds_little, f->machine}, digests,
                                           &f->fault),
                     0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(blocks_begin_after_level_4_is_stored),
        TEST(runs_retire_after_level_5_is_stored),
        TEST(blocks_halve_the_ledger_and_change_no_row),
        TEST(reading_everything_keeps_few_rows),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
