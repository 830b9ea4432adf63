/* The audit's checksums find what its lookups find, in a random ledger with one damaged row. */
#include "statemachine/state/index.h"
#include "statemachine/store/scan.h"
#include "tests/unit/support/machine_fixture.h"

enum { STEPS = 300, TRIALS = 150, SEED = 1 };

static const char *const providers[] = {"demo", "slots"};
static const char *const currencies[] = {"EUR", "USD"};

/* A view of the ledger, whose store can lose one row. */
struct trial {
    struct machine *view;
    struct layers *layers;
    struct store store;
    enum store_table table;
    struct slice lost;
    struct copies picked;
    unsigned n_id_lookups;
};

static unsigned below(uint64_t *random, size_t bound)
{
    *random = *random * UINT64_C(6364136223846793005) + 1;
    return (unsigned)((*random >> 32) * bound >> 32);
}

/* The step decides the provider, player and currency, so a later command can name its id. */
static struct command play(enum command_type type, unsigned step, const char *id, int64_t units)
{
    return money(type, providers[step % 2], id, players[step % 3], currencies[step % 7 == 0],
                 units);
}

static void play_step(struct fixture *f, unsigned step, uint64_t *random)
{
    const unsigned kind = below(random, 8), earlier = step - below(random, step < 6 ? step : 6);
    char id[16], other[16], item[16];
    struct command c;

    snprintf(id, sizeof id, "t%u", step);
    snprintf(other, sizeof other, "t%u", earlier == step ? STEPS + step : earlier);
    snprintf(item, sizeof item, "i%u", step);
    if (kind < 3) {
        c = play(COMMAND_BET, step, id, below(random, 8) == 0 ? 1000 : 1);
        c.round = c.id;
    } else if (kind < 6) {
        c = play(COMMAND_WIN, earlier, id, 2);
        c.bet = slice_of(other);
    } else if (kind == 6) {
        c = play(COMMAND_ROLLBACK, earlier, id, 0);
        c.original = slice_of(other);
    } else {
        c = play(COMMAND_ATOMIC, step, id, 0);
        c.enters_id = true;
        c.n_items = 1;
        c.items[0].type = COMMAND_BET;
        c.items[0].id = slice_of(item);
        c.items[0].amount = whole(below(random, 2) == 0 ? 1000 : 1);
    }
    apply(f, c);
}

static int setup_ledger(void **state)
{
    struct command c = create(COMMAND_CURRENCY_CREATE, "USD");
    uint64_t random = SEED;

    assert_int_equal(setup(state), 0);
    struct fixture *f = *state;

    apply(f, c);
    c = create(COMMAND_PRINCIPAL_CREATE, "slots");
    c.role = ROLE_PROVIDER;
    c.ids_scope = IDS_PER_PLAYER;
    apply(f, c);
    assert_int_equal(fixture_upgrade(f, 3), 0);
    for (unsigned step = 1; step <= STEPS; step++) {
        play_step(f, step, &random);
        if (step % 100 == 0) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
    return 0;
}

static int get(void *impl, enum store_table table, struct slice key, struct slice *value,
               struct fault *fault)
{
    struct trial *t = impl;

    t->n_id_lookups += table == TABLE_TRANSACTION;
    return table == t->table && slice_equal(key, t->lost)
               ? 0
               : t->store.get(t->store.impl, table, key, value, fault);
}

static int seek(void *impl, enum store_table table, struct slice key, struct slice *found,
                struct slice *value, struct fault *fault)
{
    struct trial *t = impl;
    char next[STORE_KEY_MAX + 1] = "";
    int rc = t->store.seek(t->store.impl, table, key, found, value, fault);

    if (rc != 1 || table != t->table || !slice_equal(*found, t->lost)) {
        return rc;
    }
    memcpy(next, found->base, found->len);
    return seek(impl, table, (struct slice){next, found->len + 1}, found, value, fault);
}

static void trial_begin(struct trial *t, struct fixture *f, enum store_table table)
{
    struct audit_report report = {0};

    *t = (struct trial){.table = table};
    assert_int_equal(machine_view(f->machine, &t->view, &f->fault), 0);
    assert_int_equal(machine_audit_report(t->view, &report, &f->fault), 0);
    assert_false(report.by_lookup);
    audit_report_release(&report);
    t->layers = &t->view->state.layers;
    t->store = t->layers->store;
    t->layers->store = (struct store){.impl = t, .get = get, .seek = seek};
}

/* The result of the audit, which must be that of an audit by lookup. */
static int trial_end(struct trial *t, struct fault *fault)
{
    struct audit_report by_lookup = {.by_lookup = true};
    struct fault expected = {""};
    int rc = machine_audit(t->view, fault);

    assert_int_equal(rc, machine_audit_report(t->view, &by_lookup, &expected));
    if (t->table == TABLE_LEDGER) { /* either one of two checks can meet it first */
        assert_non_null(strstr(fault->text, "is missing"));
    } else if (rc != 0) {
        assert_string_equal(fault->text, expected.text);
    }
    audit_report_release(&by_lookup);
    t->layers->store = t->store;
    machine_close(t->view);
    copies_clear(&t->picked);
    return rc;
}

/* A random row of the trial's table, other than the index's progress. */
static void pick(struct trial *t, uint64_t *random, struct slice *key, struct slice *value)
{
    struct slice k, v;
    struct fault fault;
    struct scan scan;
    size_t n = 0;

    *key = *value = slice_of("");
    scan_open(&scan, t->layers, t->table);
    while (scan_next(&scan, &k, &v, &fault) == 1) {
        if (k.len > 1 && below(random, ++n) == 0) {
            *key = k;
            *value = v;
        }
    }
    scan_close(&scan);
    assert_true(n > 0);
    *key = copies_add(&t->picked, *key);
    *value = copies_add(&t->picked, *value);
}

static bool is_a_records_row(struct trial *t, struct slice key, struct slice value)
{
    struct transaction row;
    struct entry_ref entry;
    struct id_space ids;
    struct fault fault;
    struct slice id;

    assert_int_equal(transaction_decode(key, value, &ids, &id, &row, &fault), 0);
    return state_entry(&t->view->state, ids, id, &entry, &fault) == 1;
}

static void a_lost_row_is_found(void **state)
{
    static const enum store_table tables[] = {TABLE_TRANSACTION, TABLE_INDEX, TABLE_LEDGER};
    struct fixture *f = *state;
    unsigned n_named = 0;
    uint64_t random = SEED;

    for (unsigned i = 0; i < TRIALS; i++) {
        struct slice key, value;
        struct trial t;

        trial_begin(&t, f, tables[i % 3]);
        pick(&t, &random, &key, &value);
        /* The ledger does not prove the row of a call or tombstone, or a player's first entries. */
        bool needed = t.table == TABLE_TRANSACTION ? is_a_records_row(&t, key, value)
                                                   : key.base[0] != INDEX_CURRENCY;

        t.lost = key;
        int rc = trial_end(&t, &f->fault);

        assert_true(rc == -1 || !needed);
        n_named += rc == -1 && strstr(f->fault.text, "missing from the currency index") != NULL;
    }
    assert_true(n_named > 0);
}

static void an_added_row_is_found(void **state)
{
    struct fixture *f = *state;
    uint64_t random = SEED;

    for (unsigned i = 0; i < TRIALS; i++) {
        char name[STORE_KEY_MAX];
        struct slice key, value;
        struct trial t;

        trial_begin(&t, f, i % 2 == 0 ? TABLE_TRANSACTION : TABLE_INDEX);
        pick(&t, &random, &key, &value);
        bool is_id = t.table == TABLE_TRANSACTION;
        bool needed = !is_id || is_a_records_row(&t, key, value);

        memcpy(name, key.base, key.len);
        name[is_id ? key.len - 1 : 1] ^= 0x40;
        layers_put(t.layers, t.table, (struct slice){name, key.len}, value);
        /* With this, the number of rows stays right. */
        t.lost = i % 4 < 2 ? key : slice_of("");
        bool like_a_call = is_id && t.lost.len == 0;

        assert_true(trial_end(&t, &f->fault) == -1 || !needed || like_a_call);
    }
}

static void a_changed_row_is_found(void **state)
{
    constexpr int ORIGIN_AT = 16; /* before it: seq and rolled_by */
    struct fixture *f = *state;
    uint64_t random = SEED;

    for (unsigned i = 0; i < TRIALS; i++) {
        struct slice key, value;
        char changed[256] = "";
        struct trial t;

        trial_begin(&t, f, TABLE_TRANSACTION);
        pick(&t, &random, &key, &value);
        bool needed = is_a_records_row(&t, key, value);
        size_t at = i % 2 == 0 ? 0 : below(&random, value.len);

        memcpy(changed, value.base, value.len);
        changed[at] = (char)(changed[at] ^ 1 << below(&random, 8));
        layers_put(t.layers, t.table, key, (struct slice){changed, value.len});
        assert_true(trial_end(&t, &f->fault) == -1 || !needed || at >= ORIGIN_AT);
    }
}

/* The two changes would cancel in a sum of 64 bits. */
static void large_counts_do_not_cancel(void **state)
{
    struct fixture *f = *state;

    for (unsigned i = 0; i < 2 * PLAYERS; i++) {
        struct id_space ids = {.principal = slice_of("bank")};
        struct transaction row;
        struct trial t;
        char id[16];

        trial_begin(&t, f, TABLE_TRANSACTION);
        for (unsigned k = 0; k <= i / PLAYERS; k++) {
            snprintf(id, sizeof id, "d-%s", players[(i + k) % PLAYERS]);
            assert_int_equal(state_transaction(&t.view->state, ids, slice_of(id), &row, &f->fault),
                             1);
            row.wins = UINT64_C(1) << 63;
            state_put_transaction(&t.view->state, ids, slice_of(id), &row);
        }
        assert_int_equal(trial_end(&t, &f->fault), -1);
        assert_non_null(strstr(f->fault.text, "count of wins"));
    }
}

static void bets_and_wins_need_no_lookup(void **state)
{
    struct fixture *f = *state;
    struct trial t;

    assert_int_equal(fixture_upgrade(f, 3), 0);
    for (unsigned i = 0; i < STEPS; i++) {
        char bet[16], win[16];
        struct command c;

        snprintf(bet, sizeof bet, "b%u", i);
        snprintf(win, sizeof win, "w%u", i);
        apply(f, money(COMMAND_BET, "demo", bet, "alice", "EUR", 1));
        c = money(COMMAND_WIN, "demo", win, "alice", "EUR", 1);
        c.bet = slice_of(bet);
        apply(f, c);
    }
    assert_int_equal(fixture_checkpoint(f), 0);
    trial_begin(&t, f, TABLE_TRANSACTION);
    assert_int_equal(trial_end(&t, &f->fault), 0);
    assert_int_equal(t.n_id_lookups, 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_ledger, teardown)
    const struct CMUnitTest tests[] = {
        TEST(a_lost_row_is_found),
        TEST(an_added_row_is_found),
        TEST(a_changed_row_is_found),
        TEST(large_counts_do_not_cancel),
        cmocka_unit_test_setup_teardown(bets_and_wins_need_no_lookup, setup, teardown),
    };
#undef TEST

    return cmocka_run_group_tests(tests, NULL, NULL);
}
