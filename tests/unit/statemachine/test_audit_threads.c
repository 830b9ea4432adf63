/* The number of threads changes no verdict of the audit, whatever is damaged. SEED=n draws other
 * ledgers and other damage. */
#include "tests/unit/support/audit_threads.h"

#include <fcntl.h>

#include "tests/unit/support/swapped_rows.h"

enum { N_PLAYERS = 150, ROUNDS = 250, CHECKPOINTS = 4, ROW_TRIALS = 12, BIT_TRIALS = 30 };
constexpr int SWAP_TRIALS = 6;

static unsigned first_seed(void)
{
    const char *seed = getenv("SEED");

    return seed == NULL ? 1 : 1000 * (unsigned)strtoul(seed, NULL, 10);
}

static unsigned draw(unsigned *seed, size_t n)
{
    return n == 0 ? 0 : (unsigned)((size_t)rand_r(seed) % n);
}

static void pay(struct fixture *f, struct command c)
{
    c.gateway = c.principal;
    apply(f, c);
}

static void add_players(struct fixture *f)
{
    struct command c = create(COMMAND_CURRENCY_CREATE, "SEK");
    char name[16], id[16];

    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_8), 0);
    c.scale = 5;
    apply(f, c);
    for (unsigned i = 0; i < N_PLAYERS; i++) {
        snprintf(name, sizeof name, "p%u", i);
        snprintf(id, sizeof id, "sek-%u", i);
        c = create(COMMAND_PLAYER_CREATE, name);
        c.origin = i + 1; /* so that it leaves an action */
        c.by[0] = (struct actor){slice_of("staff"), slice_of("key"), slice_of("::1"),
                                 slice_of("r"),     ROLE_OPERATOR,   1};
        c.n_by = 1;
        apply(f, c);
        pay(f, money(COMMAND_DEPOSIT, "bank", name, name, "EUR", 100));
        if (i % 5 == 0) {
            pay(f, money(COMMAND_DEPOSIT, "bank", id, name, "SEK", 100));
        }
    }
}

/* A bet, which may be refused, and then a win, a rollback, a withdrawal or a chargeback. */
static void play_round(struct fixture *f, unsigned *seed)
{
    char player[16], bet[24], id[24];

    snprintf(player, sizeof player, "p%u", draw(seed, N_PLAYERS));
    snprintf(bet, sizeof bet, "%08x-bet", (unsigned)rand_r(seed));
    snprintf(id, sizeof id, "%08x-next", (unsigned)rand_r(seed));
    struct command c = money(COMMAND_BET, "demo", bet, player, "EUR", draw(seed, 10) ? 2 : 9999);
    const unsigned next = draw(seed, 20);

    c.round = slice_of(bet);
    apply(f, c);
    if (next == 0) {
        pay(f, money(COMMAND_WITHDRAW, "bank", id, player, "EUR", 1));
    } else if (next == 1) {
        c = money(COMMAND_CHARGEBACK, "bank", id, player, "EUR", 99);
        c.original = c.player;
        pay(f, c);
    } else if (next < 5) {
        c = money(COMMAND_ROLLBACK, "demo", id, player, "EUR", 0);
        c.original = slice_of(bet);
        apply(f, c);
    } else {
        c = money(COMMAND_WIN, "demo", id, player, "EUR", 1);
        c.bet = slice_of(bet);
        apply(f, c);
    }
}

/* The tables get several runs. The last rounds are in no checkpoint. */
static struct fixture *make_ledger(unsigned *seed)
{
    void *f;

    assert_int_equal(setup(&f), 0);
    add_players(f);
    for (int i = 0; i < CHECKPOINTS; i++) {
        assert_int_equal(fixture_checkpoint(f), 0);
        for (int round = 0; round < ROUNDS; round++) {
            play_round(f, seed);
        }
    }
    return f;
}

static void drop_ledger(struct fixture *f)
{
    void *state = f;

    teardown(&state);
}

static bool is_sound(struct fault verdict)
{
    return strncmp(verdict.text, "sound", strlen("sound")) == 0;
}

static void flip_one_bit(struct bytes *bytes, unsigned *seed)
{
    if (bytes->base != NULL) {
        bytes->base[draw(seed, bytes->len)] ^= (uint8_t)(1 << draw(seed, 8));
    }
}

/* Flips a bit of a row's value, or adds a row beside one of the index, which has no values. */
static void damage_row(struct layers *l, unsigned *seed)
{
    static const enum store_table tables[] = {TABLE_LEDGER, TABLE_TRANSACTION, TABLE_TRANSACTION,
                                              TABLE_INDEX,  TABLE_BALANCE,     TABLE_PLAYER,
                                              TABLE_HOLD,   TABLE_ROUND};
    const enum store_table table = tables[draw(seed, sizeof tables / sizeof *tables)];
    struct bytes key = {0}, value = {0};
    size_t n;
    struct change *const *rows = changes_of(l->active, table, &n);

    assert_true(n > 0);
    const struct change *row = rows[draw(seed, n)];

    bytes_append(&key, row->key, row->key_len);
    bytes_append(&value, row->value, row->value_len);
    flip_one_bit(value.len > 0 ? &value : &key, seed);
    layers_put(l, table, slice_of_bytes(&key), slice_of_bytes(&value));
    bytes_release(&key);
    bytes_release(&value);
}

static void a_sound_ledger_is_split_and_passes(void **state)
{
    unsigned seed = first_seed(), n_ranges = 1;
    struct fixture *f = make_ledger(&seed);
    const struct store *store = &f->machine->state.layers.store;
    const struct fault alone = audit_verdict(f->machine, 0);

    (void)state;
    assert_true(is_sound(alone));
    assert_null(audit_start_pool(f->machine, 8)); /* no other thread could see the last rounds */
    assert_string_equal(audit_verdict(f->machine, 8).text, alone.text);
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_string_equal(audit_agreed_verdict(f->machine).text, alone.text);
    for (struct slice key = {0}; store->split(store->impl, TABLE_TRANSACTION, key, 1, &key);) {
        n_ranges++;
    }
    assert_true(n_ranges > 8);
    drop_ledger(f);
}

/* Several faults at once, so that a later piece can fail before an earlier one. */
static void wrong_rows_give_the_same_first_fault(void **state)
{
    unsigned n_found = 0;

    (void)state;
    for (unsigned trial = 0; trial < ROW_TRIALS; trial++) {
        unsigned seed = first_seed() + trial;
        struct fixture *f = make_ledger(&seed);

        for (unsigned n = 1 + draw(&seed, 6); n > 0; n--) {
            damage_row(&f->machine->state.layers, &seed);
        }
        const struct fault alone = audit_verdict(f->machine, 0);

        assert_int_equal(fixture_checkpoint(f), 0);
        assert_string_equal(audit_agreed_verdict(f->machine).text, alone.text);
        n_found += !is_sound(alone);
        drop_ledger(f);
    }
    assert_true(n_found > ROW_TRIALS / 2);
}

/* Changes the hash of the previous action, as the stored action `number` has it. */
static void break_chain(struct fixture *f, uint64_t number)
{
    struct layers *l = &f->machine->state.layers;
    char value[512];
    size_t n;
    struct change *const *rows = changes_of(l->active, TABLE_ACTION, &n);

    assert_int_equal(n, N_PLAYERS);
    struct change *row = rows[number - 1];

    assert_in_range(row->value_len, 2 * HASH_BYTES, sizeof value);
    memcpy(value, row->value, row->value_len);
    value[row->value_len - 2 * HASH_BYTES] ^= 1;
    changes_replace(l->active, row, (struct slice){value, row->value_len});
}

/* A piece has 16 actions here, so these are the last of one piece and the first of the next. */
static void the_chain_of_actions_is_checked_across_pieces(void **state)
{
    char expected[64];

    for (unsigned number = 16; number <= 17; number++) {
        assert_int_equal(setup(state), 0);
        struct fixture *f = *state;

        add_players(f);
        break_chain(f, number);
        break_chain(f, 100);
        assert_int_equal(fixture_checkpoint(f), 0);
        snprintf(expected, sizeof expected, "action %u: the hash chain is broken", number);
        const struct fault verdict = audit_agreed_verdict(f->machine);

        assert_non_null(strstr(verdict.text, expected));
        drop_ledger(f);
    }
}

static void flip_bits(int fd, unsigned seed)
{
    const size_t size = (size_t)lseek(fd, 0, SEEK_END);

    for (unsigned n = 1 + draw(&seed, 4); n > 0; n--) {
        const off_t at = draw(&seed, size);
        uint8_t byte;

        assert_int_equal(pread(fd, &byte, 1, at), 1);
        byte ^= (uint8_t)(1 << draw(&seed, 8));
        assert_int_equal(pwrite(fd, &byte, 1, at), 1);
    }
}

static void flipped_bits_give_the_same_first_fault(void **state)
{
    static const uint8_t hash_key[16] = {1};
    unsigned seed = first_seed(), n_found = 0;
    struct fixture *f = make_ledger(&seed);
    char path[300];

    (void)state;
    assert_int_equal(fixture_checkpoint(f), 0);
    machine_close(f->machine);
    f->machine = NULL;
    snprintf(path, sizeof path, "%s/data.mdb", f->folder);
    const int fd = open(path, O_RDWR | O_CLOEXEC);

    for (unsigned trial = 0; trial < BIT_TRIALS; trial++) {
        struct machine *file;

        flip_bits(fd, seed + trial);
        if (backup_open_state(path, hash_key, &file, &f->fault) == 0) {
            const struct fault verdict = audit_verdict(file, 1);

            assert_string_equal(audit_verdict(file, 8).text, verdict.text);
            assert_int_equal(is_sound(audit_verdict(file, 0)), is_sound(verdict));
            n_found += !is_sound(verdict);
            machine_close(file);
        }
        flip_bits(fd, seed + trial);
    }
    assert_true(n_found > BIT_TRIALS / 4);
    close(fd);
    drop_ledger(f);
}

/* Gives a table rows that mean nothing, if the ledger has left it with fewer than two. Unless the
 * table is packed, they share one leaf, so that a reader meets their order before their content. */
static void fill_table(struct fixture *f, enum store_table table, unsigned *seed)
{
    struct layers *l = &f->machine->state.layers;
    struct slice key, value;
    struct scan scan;
    char name[24];
    unsigned n = 0;

    scan_open(&scan, l, table);
    while (scan_next(&scan, &key, &value, &f->fault) == 1) {
        n++;
    }
    scan_close(&scan);
    for (unsigned i = 0; n < 2 && i < (store_table_is(table, STORE_PACKED) ? 1000 : 9); i++) {
        snprintf(name, sizeof name, "filler-%08x", (unsigned)rand_r(seed));
        layers_put(l, table, slice_of(name), slice_of(name));
    }
}

static struct fault verdict_of_file(const char *path, unsigned threads)
{
    static const uint8_t hash_key[16] = {1};
    struct machine *file;
    struct fault verdict;

    if (backup_open_state(path, hash_key, &file, &verdict) == 0) {
        verdict = audit_verdict(file, threads);
        machine_close(file);
    }
    return verdict;
}

/* Every other swap is at the start of a leaf, where a piece may begin. Some tables' filler is
 * refused by itself, so a swap must also change the verdict. */
static unsigned count_missed_swaps(const char *path, enum store_table table, unsigned *seed)
{
    const int fd = open(path, O_RDWR | O_CLOEXEC);
    const struct fault unswapped = verdict_of_file(path, 0);
    struct leaves leaves = {0};
    unsigned n_missed = 0;

    find_leaves(path, table, &leaves);
    assert_true(leaves.n > 0);
    for (unsigned trial = 0; trial < (leaves.n == 1 ? 2 : SWAP_TRIALS); trial++) {
        const struct leaf leaf = leaves.all[draw(seed, leaves.n)];
        const unsigned first = trial % 2 == 0 ? 0 : draw(seed, leaf.n_records - 1);

        swap_records(fd, leaf, first);
        const struct fault verdict = verdict_of_file(path, 1);

        assert_string_equal(verdict_of_file(path, 8).text, verdict.text);
        if (is_sound(verdict) || verdict.text[0] == '\0' ||
            strcmp(verdict.text, unswapped.text) == 0) {
            print_error("%s, record %u: %s\n", store_lmdb_names[table], first, verdict.text);
            n_missed++;
        }
        swap_records(fd, leaf, first);
    }
    close(fd);
    return n_missed;
}

static void swapped_rows_are_refused_in_every_table(void **state)
{
    unsigned seed = first_seed(), n_missed = 0;
    char path[300];

    (void)state;
    for (enum store_table table = 0; table < TABLE_COUNT; table++) {
        struct fixture *f = make_ledger(&seed);

        fill_table(f, table, &seed);
        assert_int_equal(fixture_checkpoint(f), 0);
        machine_close(f->machine);
        f->machine = NULL;
        snprintf(path, sizeof path, "%s/data.mdb", f->folder);
        n_missed += count_missed_swaps(path, table, &seed);
        drop_ledger(f);
    }
    assert_int_equal(n_missed, 0);
}

static bool until_half_way(void *last_percent, unsigned percent)
{
    *(unsigned *)last_percent = percent;
    return percent < 50;
}

static void the_watcher_can_stop_the_threads(void **state)
{
    unsigned seed = first_seed(), percent = 0;
    struct fixture *f = make_ledger(&seed);
    struct audit_report report = {.go_on = until_half_way, .context = &percent, .threads = 8};

    (void)state;
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(machine_audit_report(f->machine, &report, &f->fault), -1);
    assert_non_null(strstr(f->fault.text, "stopped"));
    assert_in_range(percent, 50, 60);
    drop_ledger(f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_sound_ledger_is_split_and_passes),
        cmocka_unit_test(wrong_rows_give_the_same_first_fault),
        cmocka_unit_test(the_chain_of_actions_is_checked_across_pieces),
        cmocka_unit_test(flipped_bits_give_the_same_first_fault),
        cmocka_unit_test(swapped_rows_are_refused_in_every_table),
        cmocka_unit_test(the_watcher_can_stop_the_threads),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
