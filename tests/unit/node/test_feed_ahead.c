/* Threads that read the feed ahead give the entries of one plain scan, and end when they must. */
#include "tests/unit/support/machine_fixture.h"

#include "node/reporting/feed_ahead.h"

enum { ROUNDS = 600, PAGE_ENTRIES = 25, THREADS = 8 };

struct reading {
    struct feed_source source;
    atomic_bool stopping;
    struct feed_ahead *ahead;
    struct bytes entries;
    uint64_t next_seq;
    unsigned n_offers, refuse_every;
};

/* Each round ends long after its bet, so often on another page. */
static int setup_ledger(void **state)
{
    char id[16], bet[16];

    assert_int_equal(setup(state), 0);
    assert_int_equal(fixture_upgrade(*state, FEATURE_LEVEL_8), 0);
    for (int i = 0; i < ROUNDS; i++) {
        snprintf(id, sizeof id, "b%d", i);
        struct command c = money(COMMAND_BET, "demo", id, players[i % PLAYERS], "EUR", 1);

        c.round = c.id;
        apply(*state, c);
        snprintf(id, sizeof id, "e%d", i);
        snprintf(bet, sizeof bet, "b%d", i - 10 * PLAYERS);
        if (i % 7 == 0) {
            c = money(COMMAND_ROLLBACK, "demo", id, players[i % PLAYERS], "EUR", 0);
            c.original = slice_of(bet);
        } else {
            c = money(COMMAND_WIN, "demo", id, players[i % PLAYERS], "EUR", 1);
            c.bet = slice_of(bet);
        }
        apply(*state, c);
    }
    return fixture_checkpoint(*state);
}

static bool take(void *context, const struct feed_entry *entry)
{
    struct reading *r = context;

    if (r->refuse_every > 0 && ++r->n_offers % r->refuse_every == 0) {
        return false;
    }
    r->next_seq++;
    return feed_append(&r->entries, entry);
}

static void begin(struct reading *r, const struct fixture *f)
{
    *r = (struct reading){.next_seq = 1};
    feed_source_init(&r->source, NULL);
    feed_source_attach(&r->source, f->machine);
}

static void start_threads(struct reading *r, unsigned threads)
{
    feed_ahead_stop(r->ahead);
    r->ahead = feed_ahead_start(
        &(struct feed_ahead_options){&r->source, &r->stopping, r->next_seq, PAGE_ENTRIES, threads});
}

static bool step(struct reading *r)
{
    return feed_ahead_scan(r->ahead, &(struct feed_scan){r->next_seq, 30, take, .context = r});
}

static void read_until_it_ends(struct reading *r)
{
    while (step(r)) {
    }
    assert_false(step(r));
}

static void finish_and_compare(struct reading *r, struct fixture *f)
{
    struct bytes plain = {0};

    read_until_it_ends(r);
    assert_int_equal(r->next_seq, machine_sequence(f->machine) + 1);
    assert_int_equal(
        machine_feed(f->machine, &(struct feed_scan){1, UINT32_MAX, feed_append, .context = &plain},
                     &f->fault),
        0);
    assert_int_equal(r->entries.len, plain.len);
    assert_memory_equal(r->entries.base, plain.base, plain.len);
    feed_ahead_stop(r->ahead);
    feed_source_release(&r->source);
    bytes_release(&r->entries);
    bytes_release(&plain);
}

static void any_number_of_threads_gives_the_same_entries(void **state)
{
    struct reading r;

    for (unsigned threads = 1; threads <= THREADS; threads *= 2) {
        begin(&r, *state);
        start_threads(&r, threads);
        finish_and_compare(&r, *state);
    }
}

static void a_refused_entry_comes_again(void **state)
{
    struct reading r;

    begin(&r, *state);
    r.refuse_every = 7;
    start_threads(&r, THREADS);
    finish_and_compare(&r, *state);
}

/* A snapshot closes the machine while the threads are reading it. */
static void it_ends_when_the_source_detaches(void **state)
{
    struct fixture *f = *state;
    struct reading r;

    begin(&r, f);
    start_threads(&r, THREADS);
    assert_true(step(&r));
    feed_source_attach(&r.source, NULL);
    assert_int_equal(fixture_reopen(f), 0);
    read_until_it_ends(&r);
    assert_true(r.next_seq < machine_sequence(f->machine));
    feed_source_attach(&r.source, f->machine);
    start_threads(&r, THREADS);
    finish_and_compare(&r, f);
}

static void it_ends_when_the_node_stops(void **state)
{
    struct reading r;

    begin(&r, *state);
    start_threads(&r, THREADS);
    assert_true(step(&r));
    r.stopping = true;
    read_until_it_ends(&r);
    assert_true(r.next_seq < ROUNDS * 2);
    feed_ahead_stop(r.ahead);
    r.ahead = NULL;
    r.stopping = false;
    start_threads(&r, THREADS);
    finish_and_compare(&r, *state);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_number_of_threads_gives_the_same_entries),
        cmocka_unit_test(a_refused_entry_comes_again),
        cmocka_unit_test(it_ends_when_the_source_detaches),
        cmocka_unit_test(it_ends_when_the_node_stops),
    };

    return cmocka_run_group_tests(tests, setup_ledger, teardown);
}
