/* Queries in slices: each slice stays within its store reads, and the answer is the usual one.
 * `make replay-faults` does the same with the recorded queries of every release. */
#include "statemachine/types/event_feed.h"
#include "tests/unit/support/machine_fixture.h"

enum { ROUNDS = 150, SLICE_READS = 7, SLICES_MAX = 5000 };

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

/* Starts again with nothing in memory. */
static void make_cold(struct fixture *f)
{
    struct store *store;

    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(fixture_reopen(f), 0);
    store = &f->machine->state.layers.store;
    real_store = *store;
    store->get = counted_get;
    store->seek = counted_seek;
}

static void apply_ok(struct fixture *f, struct command c)
{
    apply(f, c);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

static void play_round(struct fixture *f, unsigned number)
{
    char id[16];

    snprintf(id, sizeof id, "n%u", number);
    struct command bet = money(COMMAND_BET, "demo", id, "alice", "EUR", 1);
    struct command withdrawal = money(COMMAND_WITHDRAW, "bank", id, "alice", "EUR", 1);

    bet.round = slice_of(id);
    withdrawal.gateway = slice_of("bank");
    withdrawal.expires_s = 60;
    f->time_ms += 4 * MS_PER_DAY;
    apply_ok(f, bet);
    apply_ok(f, withdrawal);
    apply_ok(f, create(COMMAND_PLAYER_CREATE, id));
}

static int setup_history(void **state)
{
    struct fixture *f = *state = malloc(sizeof *f);

    fixture_open(f, 1);
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_5), 0);
    assert_int_equal(fixture_world(f, players, PLAYERS), 0);
    struct command deposit = money(COMMAND_DEPOSIT, "bank", "funds", "alice", "EUR", 100000);

    deposit.gateway = slice_of("bank");
    apply_ok(f, deposit);
    for (unsigned i = 0; i < ROUNDS; i++) {
        play_round(f, i);
    }
    return 0;
}

/* `context` is the number of reads that the slice has left. */
static bool may_read(void *context)
{
    unsigned *left = context;

    return *left > 0 && (*left)-- > 0;
}

static bool has_waited(void *context)
{
    (void)context;
    return true;
}

static int run_slice(struct fixture *f, const struct bytes *query, unsigned most, struct bytes *out)
{
    unsigned left = most;
    const struct read_meter meter = {may_read, has_waited, &left};
    bool broken;

    n_reads = 0;
    int rc =
        machine_query_slice(f->machine, 0, slice_of_bytes(query), &meter, out, &broken, &f->fault);

    assert_false(broken);
    assert_in_range(n_reads, 0, most);
    assert_true(rc == 0 || out->len == 0);
    return rc;
}

static void assert_usual_answer(struct fixture *f, const struct bytes *query,
                                const struct bytes *answer)
{
    struct bytes usual = {0};
    bool broken;

    assert_int_equal(machine_query(f->machine, query->base, query->len, &usual, &broken, &f->fault),
                     0);
    assert_int_equal(answer->len, usual.len);
    assert_memory_equal(answer->base, usual.base, usual.len);
    bytes_release(&usual);
}

/* Returns the number of slices, or 0 if the query is malformed. */
static unsigned check_query(struct fixture *f, const struct query *q, unsigned slice_reads)
{
    struct bytes in = {0}, out = {0};
    unsigned n_slices = 0;

    query_encode(q, &in);
    if (query_decode(in.base, in.len, &(struct query){0}, &f->fault) == 0) {
        make_cold(f);
        for (n_slices = 1; run_slice(f, &in, slice_reads, &out) == 1; n_slices++) {
            assert_true(n_slices < SLICES_MAX);
        }
        make_cold(f);
        assert_usual_answer(f, &in, &out);
    }
    bytes_release(&in);
    bytes_release(&out);
    return n_slices;
}

/* Asks with the fewest names that the type accepts. Returns the number of slices, or 0. */
static unsigned check_type(struct fixture *f, enum query_type type, enum list_kind kind)
{
    static const char zeros[64];
    unsigned n_slices = 0;

    for (unsigned with = 0; n_slices == 0 && with < 128 * sizeof zeros; with++) {
        const struct query q = {
            .type = type,
            .limit = with & 1   ? 0
                     : with & 2 ? 1
                                : QUERY_RECORDS_MAX,
            .player = slice_of(with & 4 ? "alice" : ""),
            .principal = slice_of(with & 8 ? "demo" : ""),
            .id = slice_of(with & 16 ? "n1" : ""),
            .name = slice_of(with & 32 ? "EUR" : ""),
            .seq = with & 64 ? 1 : 0,
            .payload = {zeros, with / 128},
            .list = {.kind = kind, .round = slice_of(with & 16 ? "n1" : "")},
        };

        n_slices = check_query(f, &q, SLICE_READS);
    }
    return n_slices;
}

static void every_type_of_query_runs_in_slices(void **state)
{
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        if (query_type_known(type) && check_type(*state, type, 0) == 0) {
            fail_msg("no query of type %u is well formed", type);
        }
    }
    for (enum list_kind kind = 0; kind < LIST_KINDS; kind++) {
        assert_int_not_equal(check_type(*state, QUERY_LIST, kind), 0);
    }
}

static void long_pages_take_many_slices(void **state)
{
    static const enum query_type types[] = {QUERY_HISTORY, QUERY_LEDGER, QUERY_FEED};
    static const enum list_kind kinds[] = {LIST_PLAYERS, LIST_HISTORY, LIST_WITHDRAWALS};

    for (size_t i = 0; i < 3; i++) {
        const struct query page = {types[i], .player = slice_of(i == 0 ? "alice" : ""),
                                   .seq = i > 0, .limit = QUERY_RECORDS_MAX};

        assert_true(check_query(*state, &page, SLICE_READS) > ROUNDS / SLICE_READS);
        assert_true(check_type(*state, QUERY_LIST, kinds[i]) > ROUNDS / SLICE_READS);
    }
}

/* The first of these queries fills a cache of expiries, which a pause must not spoil. */
static void a_pause_loses_no_expiry(void **state)
{
    struct fixture *f = *state;
    struct bytes payload = {0};

    bytes_append_u8(&payload, 1 << EVENT_EXPIRY);
    event_position_append(&payload, &(struct event_position){0});
    for (unsigned days = 20; days <= 200; days *= 10) {
        const struct query q = {QUERY_EVENTS, .seq = f->time_ms - days * MS_PER_DAY, .limit = 100,
                                .payload = slice_of_bytes(&payload)};

        assert_true(check_query(f, &q, 1) > ROUNDS);
    }
    bytes_release(&payload);
}

static void confirm(struct fixture *f, const char *id)
{
    apply_ok(f, (struct command){.type = COMMAND_WITHDRAW_CONFIRM,
                                 .principal = slice_of("bank"),
                                 .original = slice_of(id),
                                 .player = slice_of("alice")});
}

/* The cache is filled in steps of 500 withdrawals. In slices too, a query ends after one step. */
static void a_paused_step_of_expiries_ends(void **state)
{
    struct fixture *f = *state;
    struct bytes payload = {0};

    for (unsigned i = 0; i < 600; i++) {
        char id[16];

        snprintf(id, sizeof id, "more%u", i);
        struct command withdrawal = money(COMMAND_WITHDRAW, "bank", id, "alice", "EUR", 1);

        withdrawal.gateway = slice_of("bank");
        withdrawal.expires_s = 60;
        apply_ok(f, withdrawal);
        confirm(f, id);
    }
    bytes_append_u8(&payload, 1 << EVENT_EXPIRY);
    event_position_append(&payload, &(struct event_position){0});
    const struct query q = {QUERY_EVENTS, .seq = f->time_ms - 20 * MS_PER_DAY, .limit = 100,
                            .payload = slice_of_bytes(&payload)};

    assert_true(check_query(f, &q, 100) > 1);
    bytes_release(&payload);
}

/* The query has read the newest withdrawal, and the index before it, when both change. */
static void a_checkpoint_between_slices_leaves_no_old_row(void **state)
{
    struct fixture *f = *state;
    struct bytes in = {0}, out = {0};

    play_round(f, ROUNDS);
    make_cold(f);
    query_encode(&(struct query){QUERY_LIST, .limit = 100, .list = {.kind = LIST_WITHDRAWALS}},
                 &in);
    assert_int_equal(run_slice(f, &in, 50, &out), 1);
    confirm(f, "n150");
    play_round(f, ROUNDS + 1);
    for (unsigned i = 0; i < 2; i++) { /* the second drops the written changes from memory */
        assert_int_equal(fixture_checkpoint(f), 0);
        assert_int_equal(run_slice(f, &in, 50, &out), 1);
        play_round(f, ROUNDS + 2 + i);
    }
    while (run_slice(f, &in, 50, &out) == 1) {
    }
    assert_usual_answer(f, &in, &out);
    bytes_release(&in);
    bytes_release(&out);
}

static void a_history_ends_despite_a_checkpoint_after_each_slice(void **state)
{
    struct fixture *f = *state;
    struct bytes in = {0}, out = {0};

    make_cold(f);
    query_encode(&(struct query){QUERY_HISTORY, .player = slice_of("alice"), .limit = 300}, &in);
    for (unsigned i = 0; run_slice(f, &in, 50, &out) == 1; i++) {
        assert_true(i < 10);
        play_round(f, 2 * ROUNDS + i);
        assert_int_equal(fixture_checkpoint(f), 0);
    }
    assert_usual_answer(f, &in, &out);
    for (unsigned i = 0; i < 2; i++) {
        play_round(f, 3 * ROUNDS + i);
        assert_int_equal(fixture_checkpoint(f), 0);
    }
    assert_null(f->machine->state.layers.slow->kept);
    bytes_release(&in);
    bytes_release(&out);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_type_of_query_runs_in_slices),
        cmocka_unit_test(long_pages_take_many_slices),
        cmocka_unit_test(a_pause_loses_no_expiry),
        cmocka_unit_test(a_checkpoint_between_slices_leaves_no_old_row),
        cmocka_unit_test(a_history_ends_despite_a_checkpoint_after_each_slice),
        cmocka_unit_test(a_paused_step_of_expiries_ends),
    };

    return cmocka_run_group_tests(tests, setup_history, teardown);
}
