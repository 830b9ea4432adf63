/* A row that one replica lacks, or holds with another value, changes the digest of its table only.
 */
#include "tests/unit/support/machine_fixture.h"

static void digest(struct fixture *f, struct table_digest out[TABLE_COUNT])
{
    assert_int_equal(machine_table_digests(f->machine, (struct store_watch){0}, out, &f->fault), 0);
}

static void expect_difference(struct fixture *f, enum store_table table, const char *value)
{
    struct table_digest before[TABLE_COUNT], after[TABLE_COUNT];

    digest(f, before);
    layers_put(&f->machine->state.layers, table, slice_of("some row"), slice_of(value));
    digest(f, after);
    for (enum store_table t = 0; t < TABLE_COUNT; t++) {
        assert_int_equal(memcmp(before[t].digest, after[t].digest, HASH_BYTES) != 0, t == table);
    }
    assert_non_null(after[table].name);
}

static void every_replicated_table_counts(void **state)
{
    for (enum store_table t = 0; t < TABLE_COUNT; t++) {
        if (t != TABLE_META && t != TABLE_SEEN && t != TABLE_LEDGER) { /* that takes only records */
            expect_difference(*state, t, "new");
            expect_difference(*state, t, "old");
        }
    }
}

static void a_checkpoint_changes_no_digest(void **state)
{
    struct table_digest before[TABLE_COUNT], after[TABLE_COUNT];

    digest(*state, before);
    assert_int_equal(fixture_checkpoint(*state), 0);
    assert_int_equal(fixture_reopen(*state), 0);
    digest(*state, after);
    assert_memory_equal(before, after, sizeof before);
    assert_int_equal(after[TABLE_PLAYER].rows, PLAYERS);
    assert_int_equal(after[TABLE_LEDGER].rows, PLAYERS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(every_replicated_table_counts, setup, teardown),
        cmocka_unit_test_setup_teardown(a_checkpoint_changes_no_digest, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
