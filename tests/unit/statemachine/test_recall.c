/* Players and balances are read into memory beside a machine that goes on. */
#include "tests/unit/support/machine_fixture.h"
#include "statemachine/fetch.h"

enum { MORE = 1500 };

static void reopen(struct fixture *f, size_t resident_bytes)
{
    struct machine_options options = {.changes_bytes_soft = 1 << 20,
                                      .changes_bytes_hard = 1 << 30,
                                      .resident_bytes = resident_bytes};
    struct store store;

    assert_int_equal(fixture_checkpoint(f), 0);
    machine_close(f->machine);
    assert_int_equal(store_lmdb_open(&store, f->folder, FIXTURE_MAP_BYTES, &f->fault), 0);
    assert_int_equal(machine_open(&f->machine, store, &options, &f->fault), 0);
}

static bool holds(struct fixture *f, const char *player)
{
    struct command c = money(COMMAND_BET, "demo", "asked", player, "EUR", 1);

    bytes_clear(&f->command);
    command_encode(&c, &f->command);
    return (machine_lacks(f->machine, f->command.base, f->command.len) & FETCH_RECORDS) == 0;
}

/* All parts, as the reading thread hands them over. */
struct parts {
    struct bytes filling;
    struct bytes of[64];
    unsigned n;
};

static bool keep_part(void *context)
{
    struct parts *p = context;

    assert_true(p->n < sizeof p->of / sizeof *p->of);
    p->of[p->n++] = p->filling;
    bytes_init(&p->filling);
    return true;
}

static void read_players(struct fixture *f, struct parts *p)
{
    *p = (struct parts){.n = 0};
    assert_int_equal(machine_read_players(f->machine, &p->filling, keep_part, p, &f->fault), 1);
}

/* Whether they were all wanted. */
static bool take_players(struct fixture *f, struct parts *p)
{
    bool wanted = true;
    unsigned i;

    for (i = 0; i < p->n; i++) {
        wanted = wanted && machine_take_players(f->machine, &p->of[i]);
        bytes_release(&p->of[i]);
    }
    return wanted;
}

/* After them what was changed before is in the store, and in no set of changes. */
static void pass_two_checkpoints(struct fixture *f)
{
    int i;

    for (i = 0; i < 2; i++) {
        assert_int_equal(fixture_checkpoint(f), 0);
        apply(f, money(COMMAND_BET, "demo", i == 0 ? "c1" : "c2", "bob", "EUR", 1));
    }
}

/* Others need the room, all of it. */
static void crowd(struct fixture *f)
{
    char value[500] = {0};
    unsigned i;

    for (i = 0; i < (1 << 20) / sizeof value; i++) {
        resident_put(f->machine->state.layers.resident, TABLE_SESSION,
                     (struct slice){(const char *)&i, sizeof i}, i * UINT64_C(0x9e3779b97f4a7c15),
                     (struct slice){value, sizeof value});
    }
}

static struct store real;

static int get_no_player(void *impl, enum store_table table, struct slice key, struct slice *value,
                         struct fault *fault)
{
    assert_true(table != TABLE_PLAYER && table != TABLE_BALANCE);
    return real.get(impl, table, key, value, fault);
}

/* All of them, in parts; then no bet needs the store. */
static void test_all_players(void **state)
{
    struct fixture *f = *state;
    struct parts parts;
    unsigned i;
    char name[16];

    for (i = 0; i < MORE; i++) {
        snprintf(name, sizeof name, "p%u", i);
        apply(f, create(COMMAND_PLAYER_CREATE, name));
    }
    apply(f, money(COMMAND_BET, "demo", "b0", "bob", "EUR", 1)); /* the provider has a balance */
    reopen(f, 1 << 20);
    assert_false(holds(f, "alice"));
    read_players(f, &parts);
    assert_true(parts.n > 1);
    assert_true(take_players(f, &parts));
    assert_true(holds(f, "alice"));
    assert_true(holds(f, "dave"));
    real = f->machine->state.layers.store;
    f->machine->state.layers.store.get = get_no_player;
    apply(f, money(COMMAND_BET, "demo", "b1", "alice", "EUR", 1));
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    assert_int_equal(machine_players_missed(f->machine), 0);
    f->machine->state.layers.store.get = real.get;
    crowd(f);
    apply(f, money(COMMAND_BET, "demo", "b2", "carol", "EUR", 1));
    assert_int_equal(machine_players_missed(f->machine), 2); /* she, and her balance */
}

/* What was read before a bet must not come back over it, wherever that is by then. */
static void test_a_newer_balance(void **state)
{
    struct fixture *f = *state;
    struct parts parts;
    int64_t balance;
    int checkpoints;

    for (checkpoints = 0; checkpoints < 3; checkpoints++) {
        char id[8];

        reopen(f, 1 << 20);
        read_players(f, &parts);
        snprintf(id, sizeof id, "a%d", checkpoints);
        apply(f, money(COMMAND_BET, "demo", id, "alice", "EUR", 1));
        balance = f->outcome.balance_now_minor;
        if (checkpoints > 0) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
        if (checkpoints > 1) {
            apply(f, money(COMMAND_BET, "demo", "other", "bob", "EUR", 1));
            assert_int_equal(fixture_checkpoint(f), 0);
        }
        assert_true(take_players(f, &parts));
        snprintf(id, sizeof id, "b%d", checkpoints);
        apply(f, money(COMMAND_BET, "demo", id, "alice", "EUR", 1));
        assert_true(f->outcome.balance_now_minor < balance);
    }
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

/* Nor when it had to make room: then what was read counts no more. */
static void test_a_full_memory(void **state)
{
    struct fixture *f = *state;
    struct parts parts;
    int64_t balance;

    reopen(f, 1 << 20);
    read_players(f, &parts);
    apply(f, money(COMMAND_BET, "demo", "b1", "alice", "EUR", 1));
    balance = f->outcome.balance_now_minor;
    pass_two_checkpoints(f);
    crowd(f);
    assert_false(take_players(f, &parts));
    apply(f, money(COMMAND_BET, "demo", "b2", "alice", "EUR", 1));
    assert_true(f->outcome.balance_now_minor < balance);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

/* Who plays has a player and a balance in memory, but limits are only written when they change. */
static void test_forgotten_limits(void **state)
{
    struct fixture *f = *state;
    struct command c = {.type = COMMAND_PLAYER_UPDATE, .player = slice_of("alice"), .n_limits = 1};

    c.limits[0] = (struct limit_change){
        .kind = LIMIT_STAKE, .currency = slice_of("EUR"), .amount = whole(100)};
    apply(f, c);
    reopen(f, 1 << 20);
    apply(f, money(COMMAND_BET, "demo", "b1", "alice", "EUR", 1));
    apply(f, money(COMMAND_BET, "demo", "b2", "bob", "EUR", 1));
    assert_false(holds(f, "alice"));
    assert_true(holds(f, "bob")); /* he has none */
    apply(f, c);
    assert_true(holds(f, "alice"));
}

static void test_no_room(void **state)
{
    struct fixture *f = *state;
    struct parts parts;

    reopen(f, 0);
    read_players(f, &parts);
    assert_false(take_players(f, &parts));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_all_players, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_newer_balance, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_full_memory, setup, teardown),
        cmocka_unit_test_setup_teardown(test_forgotten_limits, setup, teardown),
        cmocka_unit_test_setup_teardown(test_no_room, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
