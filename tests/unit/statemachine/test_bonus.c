/* The expiry queue under load, and the audit of bonuses. tests/scenarios has the money rules. */
#include "tests/unit/support/audit_threads.h"

#include "statemachine/features/bonus/bonus.h"

static void expect_applied(struct fixture *f, struct command c)
{
    apply(f, c);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

static int setup_level_3(void **state)
{
    struct command key = create(COMMAND_KEY_CREATE, "k");

    key.principal = slice_of("shop");
    key.role = ROLE_PLATFORM;
    key.secret_hash = (const uint8_t[SECRET_HASH_BYTES]){1};
    return setup(state) != 0 || fixture_upgrade(*state, 2) != 0 ||
           fixture_upgrade(*state, 3) != 0 || fixture_apply(*state, &key) != 0;
}

/* Creates player `number` with a bonus of the same name, without advancing the clock. */
static void grant(struct fixture *f, unsigned number, uint32_t expires_s)
{
    struct bytes terms = {0};
    char name[16];

    snprintf(name, sizeof name, "p%u", number);
    struct command c = money(COMMAND_BONUS_GRANT, "shop", name, name, "EUR", 10);

    bonus_terms_append(&terms, &(struct bonus_terms){expires_s, .wagering = 1});
    c.payload = slice_of_bytes(&terms);
    f->time_ms--;
    expect_applied(f, create(COMMAND_PLAYER_CREATE, name));
    f->time_ms--;
    expect_applied(f, c);
    bytes_release(&terms);
}

static wide_sum bonus_cost(struct fixture *f)
{
    const struct account house = {ACCOUNT_HOUSE, slice_of("bonus")};
    wide_sum minor;

    assert_int_equal(state_balance(&f->machine->state, house, slice_of("EUR"), &minor, &f->fault),
                     1);
    return -minor;
}

static void a_mass_expiry_adds_bounded_work_to_each_entry(void **state)
{
    enum { BONUSES = 100000, BYTES_PER_EXPIRY_MAX = 4096 };
    struct fixture *f = *state;
    const struct layers *layers = &f->machine->state.layers;
    unsigned n_entries = 0;
    char id[16];

    for (unsigned i = 0; i < BONUSES; i++) {
        grant(f, i, 60);
    }
    assert_int_equal(machine_next_expiry_ms(f->machine), f->time_ms + 60000);
    f->time_ms += 60000;

    /* The last bonus is due although the queue is far from it. */
    struct command bet = money(COMMAND_BET, "demo", "late", "p99999", "EUR", 1);

    bet.round = slice_of("r");
    apply(f, bet);
    assert_int_equal(f->outcome.verdict, VERDICT_INSUFFICIENT_FUNDS);
    for (; machine_next_expiry_ms(f->machine) != UINT64_MAX; n_entries++) {
        uint64_t seq = machine_sequence(f->machine);
        size_t written = layers_active_size(layers);

        snprintf(id, sizeof id, "b%u", n_entries);
        bet = money(COMMAND_BET, "demo", id, "alice", "EUR", 0);
        bet.amount = (struct decimal){1, 2};
        expect_applied(f, bet);
        assert_in_range(f->outcome.record.seq - seq, 2, EXPIRIES_PER_ENTRY + 1);
        assert_in_range(layers_active_size(layers) - written, 0,
                        EXPIRIES_PER_ENTRY * BYTES_PER_EXPIRY_MAX);
    }
    assert_int_equal(n_entries + 1, (BONUSES + EXPIRIES_PER_ENTRY - 1) / EXPIRIES_PER_ENTRY);
    assert_true(bonus_cost(f) == 0);
}

static void bonuses_expire_by_time_and_then_by_grant(void **state)
{
    enum { BONUSES = 300, SECONDS = 17 };
    struct fixture *f = *state;
    struct bonus previous = {.seq = 0}, b;
    struct record end;

    for (unsigned i = 0; i < BONUSES; i++) {
        grant(f, i, 1 + i * i % SECONDS);
    }
    uint64_t granted = machine_sequence(f->machine);

    for (unsigned second = 0; second < SECONDS; second++) {
        assert_int_equal(fixture_checkpoint(f), 0);
        assert_int_equal(fixture_reopen(f), 0);
        f->time_ms += 1000;
        expect_applied(f, (struct command){.type = COMMAND_BONUS_EXPIRE});
        assert_true(machine_next_expiry_ms(f->machine) > f->time_ms);
    }
    assert_int_equal(machine_sequence(f->machine), granted + BONUSES);
    for (uint64_t seq = granted + 1; seq <= granted + BONUSES; seq++, previous = b) {
        assert_int_equal(state_record(&f->machine->state, seq, &end, &f->fault), 0);
        assert_int_equal(state_bonus(&f->machine->state, end.previous, &b, &f->fault), 0);
        assert_in_range(end.at_ms, b.expires_at_ms, b.expires_at_ms + 999);
        assert_true(b.expires_at_ms > previous.expires_at_ms ||
                    (b.expires_at_ms == previous.expires_at_ms && b.seq > previous.seq));
    }
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void a_grant_books_its_players_expiry_first(void **state)
{
    struct fixture *f = *state;
    struct bytes terms = {0};

    for (unsigned i = 0; i < 3 * EXPIRIES_PER_ENTRY; i++) {
        grant(f, i, 1);
    }
    struct command c = money(COMMAND_BONUS_GRANT, "shop", "next", "p150", "EUR", 3);

    bonus_terms_append(&terms, &(struct bonus_terms){60, .wagering = 1});
    c.payload = slice_of_bytes(&terms);
    f->time_ms += 1000;
    expect_applied(f, c);
    assert_int_equal(f->outcome.record.previous, f->outcome.record.seq - 1);
    for (unsigned i = 0; i < 2; i++) {
        expect_applied(f, (struct command){.type = COMMAND_BONUS_EXPIRE});
    }
    assert_true(bonus_cost(f) == 300000);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
    bytes_release(&terms);
}

static void expect_audit_error(struct fixture *f, const char *words)
{
    assert_int_equal(audit_also_on_threads(f->machine, &f->fault), -1);
    assert_non_null(strstr(f->fault.text, words));
}

static void the_audit_finds_a_wrong_bonus_and_a_lost_expiry(void **state)
{
    struct fixture *f = *state;
    struct state *s = &f->machine->state;
    struct bonus b;

    grant(f, 0, 60);
    assert_int_equal(state_bonus(s, s->seq, &b, &f->fault), 0);
    b.wagered_minor++;
    state_put_bonus(s, &b);
    expect_audit_error(f, "its stored bonus is not what the ledger adds up to");

    assert_int_equal(state_bonus(s, s->seq, &b, &f->fault), 0);
    b.wagered_minor--;
    state_put_bonus(s, &b);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
    assert_int_equal(state_pop_expiry(s, &f->fault), 0);
    expect_audit_error(f, "their expiries");
}

static void the_totals_reject_what_does_not_follow_from_the_value(void **state)
{
    struct fixture *f = *state;
    struct bonus_totals granted = {0}, totals;
    struct command bet = money(COMMAND_BET, "demo", "b", "p0", "EUR", 4);

    grant(f, 0, 60);
    assert_null(bonus_totals_add(&granted, &f->outcome.record));
    bet.round = slice_of("r");
    expect_applied(f, bet);
    struct record forged[4] = {f->outcome.record, f->outcome.record, f->outcome.record,
                               f->outcome.record};

    forged[0].bonus.value_minor++;
    forged[1].bonus.state = BONUS_CONVERTED;
    forged[2].postings[0].amount_minor++;
    forged[3].bonus.converted_minor = 1;
    for (size_t i = 0; i < sizeof forged / sizeof *forged; i++) {
        totals = granted;
        assert_non_null(bonus_totals_add(&totals, &forged[i]));
    }
    assert_null(bonus_totals_add(&granted, &f->outcome.record));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_level_3, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_mass_expiry_adds_bounded_work_to_each_entry),
        TEST(bonuses_expire_by_time_and_then_by_grant),
        TEST(a_grant_books_its_players_expiry_first),
        TEST(the_audit_finds_a_wrong_bonus_and_a_lost_expiry),
        TEST(the_totals_reject_what_does_not_follow_from_the_value),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
