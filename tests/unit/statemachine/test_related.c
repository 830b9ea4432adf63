/* The search of a reused round skips to the right record, in the store and in memory alike. */
#include "statemachine/rules/related.h"
#include "tests/unit/support/machine_fixture.h"

constexpr int RECORDS = 12;

static uint64_t book_loss(struct fixture *f, const char *round)
{
    char id[32];

    snprintf(id, sizeof id, "w%llu", (unsigned long long)f->index);
    struct command loss = money(COMMAND_WIN, "demo", id, "alice", "EUR", 0);

    loss.round = slice_of(round);
    apply(f, loss);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    return machine_sequence(f->machine);
}

static void expect_from(struct related *related, const uint64_t *seqs, unsigned first)
{
    struct record r;

    for (unsigned i = first; i < RECORDS; i++) {
        assert_true(related_next(related, &r));
        assert_int_equal(r.seq, seqs[i]);
    }
    assert_false(related_next(related, &r));
}

static void check_skips(struct state *s, void *context)
{
    const uint64_t *seqs = context;
    struct related related;

    related_open(&related, s, slice_of("demo"), slice_of("alice"));
    for (unsigned i = 0; i < RECORDS; i++) {
        related.after_seq = 0;
        for (unsigned n = 0; n <= RECORDS; n++) {
            related_seek(&related, INDEX_ROUND, slice_of("reused"));
            related_skip_to(&related, seqs[i], n);
            expect_from(&related, seqs, i > n ? i - n : 0);
        }
        related_seek(&related, INDEX_ROUND, slice_of("reused"));
        related.after_seq = seqs[i];
        expect_from(&related, seqs, i + 1);
    }
    related_close(&related);
}

static void a_skip_keeps_exactly_the_records_that_were_asked_for(void **state)
{
    struct fixture *f = *state;
    uint64_t seqs[RECORDS];

    fixture_upgrade(f, FEATURE_LEVEL_11);
    for (unsigned i = 0; i < RECORDS; i++) {
        seqs[i] = book_loss(f, "reused");
        for (unsigned n = 0; n < i % 3; n++) {
            book_loss(f, "other");
        }
        if (i == RECORDS / 2) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
    assert_int_equal(exit_catch(&f->machine->state, check_skips, seqs, &f->fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_skip_keeps_exactly_the_records_that_were_asked_for, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
