/* Level 3 rewrites rows at a clock reset, and level 4 adjusts them when they are read. */
#include "tests/unit/support/machine_fixture.h"

enum { STEPS = 400, SEEDS = 3, HOUR_MS = 3600000 };

static unsigned pick(unsigned *seed, unsigned below)
{
    return (unsigned)rand_r(seed) % below;
}

static struct command reset_to(uint64_t time_ms)
{
    struct slice name = slice_of("olga");

    return (struct command){COMMAND_CLOCK_RESET, .origin = time_ms, .until_ms = time_ms, .n_by = 1,
                            .by = {{name, name, name, name, ROLE_OPERATOR, 1}}};
}

static void open_at(struct fixture *f, unsigned level)
{
    fixture_open(f, 1);
    f->time_ms = UINT64_C(1000) * MS_PER_DAY;
    assert_int_equal(fixture_upgrade(f, level), 0);
    assert_int_equal(fixture_world(f, players, PLAYERS), 0);
}

/* `id` and `token` name this step, and `earlier` some step before. */
static struct command any_command(unsigned *seed, const char *id, const char *earlier,
                                  const uint8_t *token)
{
    const char *player = players[pick(seed, PLAYERS)];
    struct command c = {.player = slice_of(player)};

    switch (pick(seed, 6)) {
    case 0:
        c = money(COMMAND_WITHDRAW, "bank", id, player, "EUR", 1);
        c.gateway = slice_of("bank");
        c.expires_s = 3600 * (1 + pick(seed, 200));
        return c;
    case 1:
        return (struct command){COMMAND_WITHDRAW_CANCEL, .principal = slice_of("bank"),
                                .original = slice_of(earlier)};
    case 2:
        c.type = COMMAND_SESSION_OPEN;
        c.name = slice_of(id);
        c.principal = slice_of("demo");
        c.token_hash = token;
        c.ttl_s = 3600 * (1 + pick(seed, 24));
        return c;
    case 3:
        c.type = COMMAND_PLAYER_UPDATE;
        c.n_limits = 1;
        c.limits[0] = (struct limit_change){LIMIT_STAKE, pick(seed, LIMIT_PERIODS), slice_of("EUR"),
                                            .amount = whole(1 + pick(seed, 9))};
        return c;
    default:
        return money(COMMAND_BET, "demo", id, player, "EUR", 1);
    }
}

/* Every time and sum that a reset concerns, as the rules see it. */
static void observe(struct fixture *f, unsigned steps, struct bytes *out)
{
    const struct state *s = &f->machine->state;

    bytes_clear(out);
    bytes_append_u64(out, f->outcome.verdict);
    for (unsigned i = 0; i < PLAYERS; i++) {
        struct limits limits;
        struct purse p;

        assert_int_equal(state_purse(s, slice_of(players[i]), slice_of("EUR"), &p, &f->fault), 1);
        bytes_append_u32(out, p.day);
        bytes_append_u64(out, (uint64_t)purse_available(&p));
        bytes_append(out, p.used, sizeof p.used);
        bytes_append(out, p.holds, p.n_holds * sizeof *p.holds);
        assert_true(state_limits(s, slice_of(players[i]), &limits, &f->fault) >= 0);
        for (unsigned k = 0; k < limits.n; k++) {
            bytes_append_u64(out, (uint64_t)limits.of[k].amount_minor);
            bytes_append_u64(out, limits.of[k].pending ? limits.of[k].effective_at_ms : 0);
        }
    }
    for (unsigned i = 0; i <= steps; i++) {
        struct session session = {0};
        struct hold hold = {0};
        char id[16];

        snprintf(id, sizeof id, "c%u", i);
        assert_true(state_session(s, slice_of(id), &session, &f->fault) >= 0);
        assert_true(state_hold(s, (struct id_space){.principal = slice_of("bank")}, slice_of(id),
                               &hold, &f->fault) >= 0);
        bytes_append_u64(out, session.info.expires_at_ms);
        bytes_append_u64(out, hold.expires_at_ms);
    }
}

static void compare_history(unsigned seed)
{
    struct fixture both[2];
    struct bytes seen[2] = {{0}, {0}};
    uint64_t time_ms = UINT64_C(1001) * MS_PER_DAY;

    open_at(&both[0], FEATURE_LEVEL_3);
    open_at(&both[1], FEATURE_LEVEL_4);
    for (unsigned step = 0; step < STEPS; step++) {
        uint8_t token[SECRET_HASH_BYTES] = {(uint8_t)step, (uint8_t)(step >> 8), 1};
        char id[16], earlier[16];
        unsigned kind = pick(&seed, 30);

        snprintf(id, sizeof id, "c%u", step);
        snprintf(earlier, sizeof earlier, "c%u", step - pick(&seed, step < 20 ? step + 1 : 20));
        struct command c = any_command(&seed, id, earlier, token);

        time_ms += pick(&seed, kind == 0 ? 24 * 20 : 3) * (uint64_t)HOUR_MS + 1;
        if (kind < 4 && kind > 0) {
            time_ms -= (1 + pick(&seed, kind == 1 ? 24 * 20 : 30)) * (uint64_t)HOUR_MS;
            c = reset_to(time_ms);
        }
        for (unsigned i = 0; i < 2; i++) {
            both[i].time_ms = time_ms;
            apply(&both[i], c);
            observe(&both[i], step, &seen[i]);
        }
        assert_int_equal(seen[0].len, seen[1].len);
        assert_memory_equal(seen[0].base, seen[1].base, seen[0].len);
        if (step % 100 == 50) {
            assert_int_equal(fixture_checkpoint(&both[1]), 0);
            assert_int_equal(fixture_reopen(&both[1]), 0);
        }
    }
    assert_true(both[1].machine->state.n_resets > 10);
    for (unsigned i = 0; i < 2; i++) {
        if (machine_audit(both[i].machine, &both[i].fault) != 0) {
            fail_msg("%s", both[i].fault.text);
        }
        fixture_close(&both[i]);
        bytes_release(&seen[i]);
    }
}

static void both_levels_give_the_same_limits_holds_and_sessions(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        compare_history(seed);
    }
}

static size_t balances_written(unsigned level)
{
    struct fixture f;
    size_t n;

    open_at(&f, level);
    assert_int_equal(fixture_checkpoint(&f), 0);
    assert_int_equal(fixture_reopen(&f), 0);
    f.time_ms -= UINT64_C(30) * MS_PER_DAY;
    apply(&f, reset_to(f.time_ms));
    assert_int_equal(machine_clock_ms(f.machine), f.time_ms);
    changes_of(f.machine->state.layers.active, TABLE_BALANCE, &n);
    fixture_close(&f);
    return n;
}

static void level_4_rewrites_no_balance(void **state)
{
    (void)state;
    assert_int_equal(balances_written(FEATURE_LEVEL_3), PLAYERS);
    assert_int_equal(balances_written(FEATURE_LEVEL_4), 0);
}

static void a_stamp_leaves_the_other_endings_of_a_row(void **state)
{
    const struct id_space ids = {.principal = slice_of("bank")};
    const struct slice name = slice_of("alice"), code = slice_of("EUR");
    struct hold hold = {1, 0, HOLD_NEVER, 5, name, code, name, .is_kept = true};
    struct purse purse = {.has_had_bonus = true, .migrated = true, .bonus = {1, 2, 3, 4, 5}}, read;
    struct currency currency = {0};
    struct layers_key key;
    struct fixture f;

    (void)state;
    open_at(&f, FEATURE_LEVEL_4);
    f.time_ms -= MS_PER_DAY;
    apply(&f, reset_to(f.time_ms));
    struct state *s = &f.machine->state;

    purse_key(s, name, code, &key);
    state_put_purse_at(s, &key, &currency, 0, &purse);
    assert_int_equal(state_purse(s, name, code, &read, &f.fault), 1);
    assert_true(read.stamp == 1 && read.migrated && read.has_had_bonus);
    assert_memory_equal(&read.bonus, &purse.bonus, sizeof purse.bonus);
    state_put_hold(s, ids, name, &hold);
    hold = (struct hold){0};
    assert_int_equal(state_hold(s, ids, name, &hold, &f.fault), 1);
    assert_true(hold.is_kept && hold.expires_at_ms == HOLD_NEVER);
    fixture_close(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(both_levels_give_the_same_limits_holds_and_sessions),
        cmocka_unit_test(a_stamp_leaves_the_other_endings_of_a_row),
        cmocka_unit_test(level_4_rewrites_no_balance),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
