/* The lists that level 11 indexes: each has the answer of a scan, also across the upgrade, and its
 * store reads do not grow with the entries that it passes. */
#include <sys/param.h>

#include "statemachine/state/open_plays.h"
#include "statemachine/types/event_feed.h"
#include "statemachine/types/payment_scan.h"
#include "statemachine/types/shard/claim.h"
#include "tests/unit/support/machine_fixture.h"

constexpr int MANY = 6000;

/* Appends what a whole list holds to `items`. */
typedef void list_reader(struct fixture *f, const void *filter, struct bytes *items);

/* The machine's own get and seek are replaced by these, which count. */
static struct store real_store;
static unsigned n_reads;

static int counted_get(void *impl, enum store_table table, struct slice key, struct slice *value,
                       struct fault *fault)
{
    n_reads++;
    return real_store.get(impl, table, key, value, fault);
}

static int counted_seek(void *impl, enum store_table table, struct slice key, struct slice *found,
                        struct slice *value, struct fault *fault)
{
    n_reads++;
    return real_store.seek(impl, table, key, found, value, fault);
}

/* The store reads of a list, with nothing in memory. */
static unsigned count_reads(struct fixture *f, list_reader *read, const void *filter)
{
    struct bytes items = {0};

    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(fixture_reopen(f), 0);
    struct store *store = &f->machine->state.layers.store;

    real_store = *store;
    store->get = counted_get;
    store->seek = counted_seek;
    n_reads = 0;
    read(f, filter, &items);
    assert_true(items.len > 0);
    bytes_release(&items);
    return n_reads;
}

static struct command by_staff(struct fixture *f, struct command c)
{
    c.n_by = 1;
    c.by[0] = (struct actor){.principal = slice_of("casino"),
                             .key = slice_of("key"),
                             .address = slice_of("127.0.0.1"),
                             .request = slice_of("request"),
                             .role = ROLE_PLATFORM};
    c.origin = f->index + 1;
    return c;
}

/* The id is new. The entry may be a rejection, which the lists have too. */
static void book(struct fixture *f, enum command_type type, const char *principal, const char *who)
{
    const uint64_t seq = f->machine->state.seq;
    char id[24];

    snprintf(id, sizeof id, "t%llu", (unsigned long long)f->index);
    struct command c = money(type, principal, id, who, "EUR", 1);

    if (type != COMMAND_BET) {
        c.gateway = c.principal;
    }
    c.expires_s = type == COMMAND_WITHDRAW ? 1 : 0;
    apply(f, c);
    assert_int_equal(f->machine->state.seq, seq + 1);
}

static void change_player(struct fixture *f, const char *who)
{
    const uint64_t number = f->machine->state.actions.number;

    apply(f, by_staff(f, (struct command){COMMAND_PLAYER_UPDATE, .player = slice_of(who),
                                          .sets = SET_FROZEN, .reason = slice_of("")}));
    assert_int_equal(f->machine->state.actions.number, number + 1);
}

static void share_ids(struct fixture *f, const char *gateway)
{
    apply(f, (struct command){COMMAND_PRINCIPAL_UPDATE, .name = slice_of(gateway),
                              .role = ROLE_GATEWAY, .sets = SET_SHARED_IDS, .shared_ids = true});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

static int setup_level_10(void **state)
{
    struct fixture *f = *state = malloc(sizeof *f);
    struct command cards = create(COMMAND_PRINCIPAL_CREATE, "cards");

    fixture_open(f, 1);
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_10), 0);
    assert_int_equal(fixture_world(f, players, PLAYERS), 0);
    cards.role = ROLE_GATEWAY;
    apply(f, cards);
    return 0;
}

/* `filter` is a struct payment_scan. Reads backwards in windows, as the API does. */
static void read_payments(struct fixture *f, const void *filter, struct bytes *items)
{
    const struct payment_scan *scan = filter;
    char text[PAYMENT_SCAN_TEXT_MAX + 1];
    struct bytes out = {0};

    for (uint64_t next = f->machine->state.seq; next >= scan->oldest_seq;) {
        const uint32_t n = (uint32_t)MIN(next - scan->oldest_seq + 1, QUERY_RECORDS_MAX);
        const struct query q = {QUERY_LEDGER, .id = payment_scan_format(scan, text),
                                .name = slice_of(LEDGER_PAYMENTS), .seq = next - n + 1, .limit = n};
        struct answer a = ask(f, q, &out);
        uint64_t seqs[2 * QUERY_RECORDS_MAX], first = 0;
        size_t n_seqs = 0;

        for (struct record r; answer_next_record(&a, &r, &f->fault) == 1;) {
            first = first != 0 ? first : r.seq;
            seqs[n_seqs] = r.seq;
            n_seqs += scan->types[r.type];
        }
        while (n_seqs > 0) {
            bytes_append_u64(items, seqs[--n_seqs]);
        }
        assert_in_range(first, scan->oldest_seq, q.seq);
        next = first - 1;
    }
    bytes_release(&out);
}

static void read_claims(struct fixture *f, const void *filter, struct bytes *items)
{
    struct bytes out = {0};

    (void)filter;
    for (uint64_t seq = 1; seq != SWEEP_DONE;) {
        const struct query q = {QUERY_SWEEP, .seq = seq, .limit = SWEEP_ALL_UNALLOCATED};
        const struct slice page = ask(f, q, &out).payload;
        struct cursor in = cursor_of(page.base, page.len);

        seq = claim_page_take(&in).next.seq;
        bytes_append(items, in.at, in.left);
    }
    bytes_release(&out);
}

/* `filter` is a player's id. Each item has its position, so those are compared too. */
static void read_events(struct fixture *f, const void *filter, struct bytes *items)
{
    struct bytes in = {0}, out = {0};

    for (struct event_step step = {.more = true}; step.more;) {
        bytes_clear(&in);
        bytes_append_u8(&in, 1 << EVENT_ENTRY | 1 << EVENT_PLAYER | 1 << EVENT_EXPIRY);
        event_position_append(&in, &step.end);
        const struct query q = {QUERY_EVENTS, .player = slice_of(filter), .limit = 100,
                                .payload = slice_of_bytes(&in)};

        step = event_step_of(ask(f, q, &out).payload);
        assert_false(step.diverged);
        bytes_append(items, step.items.at, step.items.left);
    }
    bytes_release(&in);
    bytes_release(&out);
}

static void assert_as_a_scan(struct fixture *f, list_reader *read, const void *filter)
{
    const uint64_t level_11_seq = f->machine->state.level_11_seq;
    struct bytes indexed = {0}, scanned = {0};

    read(f, filter, &indexed);
    f->machine->state.level_11_seq = 0; /* no query uses the indexes */
    read(f, filter, &scanned);
    f->machine->state.level_11_seq = level_11_seq;
    assert_true(scanned.len > 0);
    assert_int_equal(indexed.len, scanned.len);
    assert_memory_equal(indexed.base, scanned.base, scanned.len);
    bytes_release(&indexed);
    bytes_release(&scanned);
}

static void draw_command(struct fixture *f, unsigned kind, unsigned *seed)
{
    const char *who = players[rand_r(seed) % 30 == 0 ? 0 : 1];

    switch (kind) {
    case 0:
        book(f, COMMAND_DEPOSIT, rand_r(seed) % 2 ? "bank" : "cards", who);
        break;
    case 1:
        book(f, COMMAND_WITHDRAW, "bank", who);
        break;
    case 2:
        change_player(f, who);
        break;
    default:
        book(f, COMMAND_BET, "demo", who);
    }
}

/* Stretches of each kind of command, with a few of the other kinds among them. */
static void add_stretches(struct fixture *f, unsigned *seed)
{
    static const unsigned kinds[] = {0, 3, 2, 1, 3};

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        for (int n = (kinds[i] == 3 ? 1100 : 600) + rand_r(seed) % 300; n > 0; n--) {
            draw_command(f, rand_r(seed) % 50 == 0 ? (unsigned)rand_r(seed) % 4 : kinds[i], seed);
        }
    }
}

static void the_lists_are_complete_across_the_upgrade(void **state)
{
    struct fixture *f = *state;
    const char *chosen = getenv("SEED");
    unsigned seed = chosen != NULL ? (unsigned)strtoul(chosen, NULL, 10) : 1;

    add_stretches(f, &seed);
    book(f, COMMAND_DEPOSIT, "cards", "alice");
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_11), 0);
    change_player(f, "alice"); /* before the level's first record, so it has no index entry */
    book(f, COMMAND_DEPOSIT, "cards", "alice");
    add_stretches(f, &seed);
    assert_int_equal(fixture_checkpoint(f), 0);
    add_stretches(f, &seed); /* these stay in the memtable */
    share_ids(f, "cards");
    assert_as_a_scan(f, read_claims, NULL);
    share_ids(f, "bank");
    assert_as_a_scan(f, read_claims, NULL);
    for (unsigned i = 0; i < 9; i++) {
        struct payment_scan scan = {0};

        scan.oldest_seq = 1 + i * (f->machine->state.seq / 12) + (unsigned)rand_r(&seed) % 100;
        scan.types[COMMAND_DEPOSIT] = i % 3 != 0;
        scan.types[COMMAND_WITHDRAW] = i % 3 != 1;
        assert_as_a_scan(f, read_payments, &scan);
    }
    for (unsigned i = 0; i < 3; i++) {
        assert_as_a_scan(f, read_events, players[i]);
    }
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static void add_others(struct fixture *f, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        book(f, i % 2 ? COMMAND_BET : COMMAND_DEPOSIT, i % 2 ? "demo" : "bank", "bob");
        change_player(f, "bob");
    }
}

/* A scan would read MANY more rows the second time. */
static void more_entries_of_others_cost_no_reads(void **state)
{
    const struct payment_scan withdrawals = {1, .types[COMMAND_WITHDRAW] = true};
    const struct {
        list_reader *read;
        const void *filter;
    } lists[] = {{read_payments, &withdrawals}, {read_claims, NULL}, {read_events, "alice"}};
    struct fixture *f = *state;
    unsigned before[3];

    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_11), 0);
    share_ids(f, "cards");
    book(f, COMMAND_WITHDRAW, "bank", "alice");
    book(f, COMMAND_DEPOSIT, "cards", "alice");
    add_others(f, MANY);
    for (size_t i = 0; i < 3; i++) {
        before[i] = count_reads(f, lists[i].read, lists[i].filter);
    }
    add_others(f, MANY);
    for (size_t i = 0; i < 3; i++) {
        assert_in_range(count_reads(f, lists[i].read, lists[i].filter), 1, before[i] + 50);
    }
}

/* ---- Open plays ---- */

static void read_open_plays(struct fixture *f, const void *direction, struct bytes *items)
{
    const bool backwards = slice_of(direction).len > 0;
    struct bytes out = {0};
    const struct answer a =
        ask(f,
            (struct query){QUERY_OPEN_PLAYS, .seq = backwards ? UINT64_MAX : 0,
                           .limit = QUERY_RECORDS_MAX, .payload = slice_of(direction)},
            &out);

    bytes_append(items, a.payload.base, a.payload.len);
    bytes_release(&out);
}

/* Returns the seq of the win, which is in round `round` and has the id `id`. */
static uint64_t win(struct fixture *f, const char *id, const char *round)
{
    struct command c = money(COMMAND_WIN, "demo", id, "alice", "EUR", 1);

    c.round = slice_of(round);
    apply(f, c);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    return f->machine->state.seq;
}

static void void_win(struct fixture *f, const char *id)
{
    apply(f, (struct command){COMMAND_VOID, .principal = slice_of("casino"),
                              .provider = slice_of("demo"), .original = slice_of(id),
                              .reason = slice_of("x")});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

/* Voids a win. If the provider `goes_on`, returns the seq of its next win, which opens the play. */
static uint64_t add_play(struct fixture *f, bool goes_on)
{
    char round[24], id[32];

    snprintf(round, sizeof round, "r%llu", (unsigned long long)f->index);
    snprintf(id, sizeof id, "%s-later", round);
    win(f, round, round);
    void_win(f, round);
    return goes_on ? win(f, id, round) : 0;
}

/* Half of the plays never open. The others close with the void of their held win. */
static void add_closed_plays(struct fixture *f, unsigned n)
{
    char id[32];

    for (unsigned i = 0; i < n; i++) {
        snprintf(id, sizeof id, "r%llu-later", (unsigned long long)f->index);
        if (add_play(f, i % 2) != 0) {
            void_win(f, id);
        }
    }
}

static void plays_that_need_no_decision_cost_no_reads(void **state)
{
    struct fixture *f = *state;
    struct bytes items = {0};
    uint64_t rows[2];

    apply(f, (struct command){COMMAND_KEY_CREATE, .name = slice_of("key"),
                              .principal = slice_of("casino"), .role = ROLE_PLATFORM,
                              .secret_hash = (const uint8_t[SECRET_HASH_BYTES]){1}});
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_11), 0);
    for (size_t i = 0; i < 2; i++) {
        rows[i] = add_play(f, true);
        add_closed_plays(f, MANY / 2);
    }
    read_open_plays(f, "", &items);
    assert_int_equal(items.len, sizeof rows);
    assert_int_equal(load_le64(items.base), rows[0]);
    assert_int_equal(load_le64(items.base + sizeof *rows), rows[1]);
    assert_in_range(count_reads(f, read_open_plays, ""), 1, 50);
    assert_in_range(count_reads(f, read_open_plays, "backwards"), 1, 50);
    bytes_release(&items);
}

static uint64_t find_open(struct fixture *f, uint64_t seq, bool backwards)
{
    const int rc = open_plays_find(&f->machine->state, &seq, backwards, &f->fault);

    assert_in_range(rc, 0, 1);
    return rc == 1 ? seq : 0;
}

/* No other test has a ledger that is long enough for the upper words of the index. */
static void the_index_of_open_plays_takes_any_seq(void **state)
{
    constexpr int N = 2 * 62;
    struct fixture *f = *state;
    uint64_t seqs[N + 2] = {0}; /* the first and the last stand for none */

    for (size_t i = 1; i <= N; i++) {
        seqs[i] = (UINT64_C(4) << (i - 1) / 2) - i % 2;
        assert_int_equal(open_plays_set(&f->machine->state, seqs[i], true, &f->fault), 0);
    }
    for (size_t i = 1; i <= N; i++) {
        assert_int_equal(find_open(f, seqs[i], false), seqs[i]);
        assert_int_equal(find_open(f, seqs[i], true), seqs[i]);
        assert_int_equal(find_open(f, seqs[i] + 1, false), seqs[i + 1]);
        assert_int_equal(find_open(f, seqs[i] - 1, true), seqs[i - 1]);
    }
    for (size_t i = 1; i <= N; i++) {
        assert_int_equal(open_plays_set(&f->machine->state, seqs[i], false, &f->fault), 0);
        assert_int_equal(find_open(f, 0, false), seqs[i + 1]);
        assert_int_equal(find_open(f, seqs[i], true), 0);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_lists_are_complete_across_the_upgrade, setup_level_10,
                                        teardown),
        cmocka_unit_test_setup_teardown(more_entries_of_others_cost_no_reads, setup_level_10,
                                        teardown),
        cmocka_unit_test_setup_teardown(plays_that_need_no_decision_cost_no_reads, setup_level_10,
                                        teardown),
        cmocka_unit_test_setup_teardown(the_index_of_open_plays_takes_any_seq, setup_level_10,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
