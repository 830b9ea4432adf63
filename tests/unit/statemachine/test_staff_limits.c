/* Edge cases of the staff commands that a scenario table cannot set up. */
#include "tests/unit/support/machine_fixture.h"

#include "statemachine/rules/book.h"

static void book_house(struct state *s, void *record)
{
    money_book_house(s, record, 1);
}

static void a_payment_without_a_player_cannot_be_reversed(void **state)
{
    struct fixture *f = *state;
    struct slice bank = slice_of("bank"), id = slice_of("stray");
    struct record r = {.type = COMMAND_UNALLOCATED,
                       .principal = bank,
                       .gateway = bank,
                       .id = id,
                       .currency = slice_of("EUR"),
                       .requested_minor = 5,
                       .debit = {ACCOUNT_GATEWAY, bank},
                       .credit = {ACCOUNT_HOUSE, slice_of("unallocated")}};

    assert_int_equal(fixture_upgrade(f, 2), 0);
    assert_int_equal(exit_catch(&f->machine->state, book_house, &r, &f->fault), 0);
    assert_int_equal(fixture_checkpoint(f), 0);
    apply(f, (struct command){.type = COMMAND_REVERSAL, .principal = bank, .original = id});
    assert_int_equal(f->outcome.verdict, VERDICT_INVALID_STATE);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void void_round_of(struct fixture *f, const char *round, unsigned wins)
{
    for (unsigned i = 0; i < wins; i++) {
        char id[32];
        struct command win;

        snprintf(id, sizeof id, "%s-%u", round, i);
        win = money(COMMAND_WIN, "demo", id, "alice", "EUR", 1);
        win.round = slice_of(round);
        apply(f, win);
    }
    apply(f, (struct command){.type = COMMAND_ROUND_VOID,
                              .principal = slice_of("staff"),
                              .id = slice_of(round),
                              .provider = slice_of("demo"),
                              .player = slice_of("alice"),
                              .round = slice_of(round),
                              .reason = slice_of("stuck")});
}

static void a_void_takes_up_to_1000_entries(void **state)
{
    static const uint8_t hash[SECRET_HASH_BYTES] = {1};
    struct fixture *f = *state;

    assert_int_equal(fixture_upgrade(f, 2), 0);
    apply(f, (struct command){.type = COMMAND_KEY_CREATE,
                              .name = slice_of("staff"),
                              .principal = slice_of("staff"),
                              .role = ROLE_PLATFORM,
                              .secret_hash = hash});
    void_round_of(f, "longest", 1000);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(f->outcome.record.balance_minor, 100 * 100000);
    void_round_of(f, "too-long", 1001);
    assert_int_equal(f->outcome.verdict, VERDICT_ROUND_TOO_LARGE);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_payment_without_a_player_cannot_be_reversed, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_void_takes_up_to_1000_entries, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
