/* The rules and the audit while level 1 data is being backfilled, and afterwards. */
#include "tests/unit/support/audit_threads.h"

#include "statemachine/state/index.h"
#include "statemachine/types/dialect/play.h"

constexpr int BACKLOG = BACKFILL_PER_COMMAND + 16 * BACKFILL_PER_ENTRY;

static void expect(struct fixture *f, struct command c, enum verdict verdict)
{
    apply(f, c);
    assert_int_equal(f->outcome.verdict, verdict);
}

static struct command bet(const char *id)
{
    return money(COMMAND_BET, "demo", id, "alice", "EUR", 1);
}

static struct command win(const char *id, const char *of_bet)
{
    struct command c = money(COMMAND_WIN, "demo", id, "alice", "EUR", 1);

    c.bet = slice_of(of_bet);
    return c;
}

static struct command rollback(const char *id, const char *original)
{
    struct command c = money(COMMAND_ROLLBACK, "demo", id, "alice", "EUR", 0);

    c.original = slice_of(original);
    return c;
}

static struct command set_policy(uint32_t sets)
{
    return (struct command){.type = COMMAND_PRINCIPAL_UPDATE,
                            .role = ROLE_PROVIDER,
                            .name = slice_of("demo"),
                            .sets = sets,
                            .settlement =
                                sets == SET_SETTLEMENT ? SETTLEMENT_ONCE : SETTLEMENT_UNCHECKED,
                            .require_session = sets == SET_REQUIRE_SESSION};
}

static void expect_audit_error(struct fixture *f, const char *words)
{
    assert_int_equal(audit_also_on_threads(f->machine, &f->fault), -1);
    assert_non_null(strstr(f->fault.text, words));
}

static void level_1_wins_settle_their_bets(void **state)
{
    struct fixture *f = *state;

    apply(f, bet("paid"));
    apply(f, win("w1", "paid"));
    apply(f, bet("reopened"));
    apply(f, win("w2", "reopened"));
    apply(f, win("w3", "reopened"));
    for (unsigned i = 0; i < BACKLOG; i++) {
        char id[16];

        snprintf(id, sizeof id, "filler-%u", i);
        apply(f, win(id, NULL));
    }
    assert_int_equal(fixture_upgrade(f, 2), 0);
    expect(f, rollback("before-backfill", "w2"), VERDICT_APPLIED);
    expect(f, set_policy(SET_SETTLEMENT), VERDICT_INDEXING);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);

    apply(f, (struct command){.type = COMMAND_REINDEX});
    expect(f, set_policy(SET_SETTLEMENT), VERDICT_APPLIED);
    expect(f, win("w4", "paid"), VERDICT_ALREADY_SETTLED);
    expect(f, rollback("r1", "paid"), VERDICT_ALREADY_SETTLED);
    expect(f, rollback("after-backfill", "w3"), VERDICT_APPLIED);
    expect(f, win("w5", "reopened"), VERDICT_APPLIED);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void a_level_1_win_settles_its_round(void **state)
{
    struct fixture *f = *state;
    struct command first = win("w1", NULL), second = win("w2", NULL);
    struct bytes steps = {0};

    first.round = second.round = slice_of("r");
    apply(f, first);
    for (unsigned i = 0; i < BACKLOG; i++) {
        char id[16];

        snprintf(id, sizeof id, "filler-%u", i);
        apply(f, win(id, NULL));
    }
    assert_int_equal(fixture_upgrade(f, 3), 0);
    bytes_append_u8(&steps, PLAY_SETTLES_ROUND);
    play_step_append(
        &steps, &(struct play_step){.type = COMMAND_WIN, .id = second.id, .amount = slice_of("1")});
    const struct command play = {.type = COMMAND_PLAY,
                                 .principal = second.principal,
                                 .player = second.player,
                                 .currency = second.currency,
                                 .round = second.round,
                                 .payload = slice_of_bytes(&steps)};

    expect(f, play, VERDICT_INDEXING);
    apply(f, (struct command){.type = COMMAND_REINDEX});
    expect(f, play, VERDICT_ALREADY_SETTLED);
    bytes_release(&steps);
}

static void a_session_counts_before_it_is_backfilled(void **state)
{
    struct fixture *f = *state;

    for (unsigned i = 0; i <= BACKLOG; i++) {
        char id[SECRET_HASH_BYTES] = "";

        snprintf(id, sizeof id, "s%05u", i);
        apply(f, (struct command){.type = COMMAND_SESSION_OPEN,
                                  .name = slice_of(id),
                                  .player = slice_of(i == BACKLOG ? "alice" : "bob"),
                                  .principal = slice_of("demo"),
                                  .token_hash = (const uint8_t *)id,
                                  .ttl_s = 600});
    }
    assert_int_equal(fixture_upgrade(f, 2), 0);
    expect(f, set_policy(SET_REQUIRE_SESSION), VERDICT_APPLIED);
    expect(f, bet("b1"), VERDICT_APPLIED);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void the_audit_finds_a_missing_entry(void **state)
{
    struct fixture *f = *state;

    apply(f, win("w1", "b1"));
    index_put_progress(&f->machine->state, &(struct index_progress){.records_left = 0});
    assert_int_equal(fixture_upgrade(f, 2), 0);
    expect_audit_error(f, "index");
}

static void the_audit_finds_a_stray_entry(void **state)
{
    static const enum index_kind kinds[] = {INDEX_ROUND, INDEX_CURRENCY, INDEX_SESSION};

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct index_key key = index_key(kinds[i], slice_of("nobody"), slice_of(NULL), 1);
        struct fixture *f;

        assert_int_equal(setup(state), 0);
        f = *state;
        assert_int_equal(fixture_upgrade(f, 2), 0);
        layers_put(&f->machine->state.layers, TABLE_INDEX,
                   (struct slice){key.bytes, sizeof key.bytes}, slice_of(""));
        expect_audit_error(f, "secondary indexes");
        assert_int_equal(teardown(state), 0);
    }
}

static void the_audit_finds_a_wrong_count_of_wins(void **state)
{
    struct fixture *f = *state;
    struct id_space ids = {.principal = slice_of("demo")};
    struct transaction t;

    assert_int_equal(fixture_upgrade(f, 2), 0);
    apply(f, bet("b1"));
    apply(f, win("w1", "b1"));
    assert_int_equal(state_transaction(&f->machine->state, ids, slice_of("b1"), &t, &f->fault), 1);
    t.wins = 0;
    state_put_transaction(&f->machine->state, ids, slice_of("b1"), &t);
    expect_audit_error(f, "count of wins");
}

static void the_audit_finds_a_wrong_count_of_rollbacks(void **state)
{
    struct fixture *f = *state;
    struct id_space ids = {.principal = slice_of("demo")};
    struct transaction t;

    assert_int_equal(fixture_upgrade(f, 3), 0);
    apply(f, bet("b1"));
    assert_int_equal(state_transaction(&f->machine->state, ids, slice_of("b1"), &t, &f->fault), 1);
    t.repeats = 1;
    state_put_transaction(&f->machine->state, ids, slice_of("b1"), &t);
    expect_audit_error(f, "count of rollbacks");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(level_1_wins_settle_their_bets, setup, teardown),
        cmocka_unit_test_setup_teardown(a_level_1_win_settles_its_round, setup, teardown),
        cmocka_unit_test_setup_teardown(a_session_counts_before_it_is_backfilled, setup, teardown),
        cmocka_unit_test_setup_teardown(the_audit_finds_a_missing_entry, setup, teardown),
        cmocka_unit_test(the_audit_finds_a_stray_entry),
        cmocka_unit_test_setup_teardown(the_audit_finds_a_wrong_count_of_wins, setup, teardown),
        cmocka_unit_test_setup_teardown(the_audit_finds_a_wrong_count_of_rollbacks, setup,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
