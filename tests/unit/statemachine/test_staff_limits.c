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

static void win_in_round(struct fixture *f, const char *round, unsigned number)
{
    char id[32];

    snprintf(id, sizeof id, "%s-%u", round, number);
    struct command win = money(COMMAND_WIN, "demo", id, "alice", "EUR", 1);

    win.round = slice_of(round);
    apply(f, win);
}

static void void_round_of(struct fixture *f, const char *round, unsigned wins)
{
    for (unsigned i = 0; i < wins; i++) {
        win_in_round(f, round, i);
    }
    apply(f, (struct command){.type = COMMAND_ROUND_VOID,
                              .principal = slice_of("staff"),
                              .id = slice_of(round),
                              .provider = slice_of("demo"),
                              .player = slice_of("alice"),
                              .round = slice_of(round),
                              .reason = slice_of("stuck")});
}

static void add_staff(struct fixture *f, unsigned level)
{
    static const uint8_t hash[SECRET_HASH_BYTES] = {1};

    assert_int_equal(fixture_upgrade(f, level), 0);
    apply(f, (struct command){.type = COMMAND_KEY_CREATE,
                              .name = slice_of("staff"),
                              .principal = slice_of("staff"),
                              .role = ROLE_PLATFORM,
                              .secret_hash = hash});
}

static void a_void_takes_up_to_1000_entries(void **state)
{
    struct fixture *f = *state;

    add_staff(f, 2);
    void_round_of(f, "longest", 1000);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(f->outcome.record.balance_minor, 100 * 100000);
    void_round_of(f, "too-long", 1001);
    assert_int_equal(f->outcome.verdict, VERDICT_ROUND_TOO_LARGE);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

/* 1,000 voided wins and 1,000 later ones fill the play. */
static void a_full_play_holds_further_wins_for_single_releases(void **state)
{
    struct fixture *f = *state;
    char seq[24];

    add_staff(f, FEATURE_LEVEL_11);
    void_round_of(f, "r", 1000);
    const int64_t before_minor = f->outcome.record.balance_minor;

    for (unsigned i = 1000; i < 2000; i++) {
        win_in_round(f, "r", i);
    }
    const int64_t win_minor = f->outcome.record.amount_minor;

    snprintf(seq, sizeof seq, "%llu", (unsigned long long)f->outcome.record.seq);
    win_in_round(f, "r", 2000);
    assert_true(f->outcome.record.held);
    apply(f, (struct command){.type = COMMAND_RESOLVE,
                              .principal = slice_of("staff"),
                              .player = slice_of("alice"),
                              .original = slice_of(seq),
                              .payload = slice_of("r-1999"),
                              .category = slice_of("provider"),
                              .reason = slice_of("played")});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(f->outcome.funds.available_minor, before_minor + 2000 * win_minor);
    apply(f, (struct command){.type = COMMAND_WIN_RELEASE,
                              .principal = slice_of("staff"),
                              .provider = slice_of("demo"),
                              .original = slice_of("r-2000")});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(f->outcome.funds.available_minor, before_minor + 2001 * win_minor);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_payment_without_a_player_cannot_be_reversed, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_void_takes_up_to_1000_entries, setup, teardown),
        cmocka_unit_test_setup_teardown(a_full_play_holds_further_wins_for_single_releases, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
