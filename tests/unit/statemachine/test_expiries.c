/* The windows of expired withdrawals give each once and in order, whatever their size. */
#include "statemachine/types/event_feed.h"
#include "tests/unit/support/machine_fixture.h"

enum { DAYS = 1500, LONG_EVERY = 100, WINDOW = 200 };

/* A withdrawal a day. Some are held for as long as possible. */
static int setup_years(void **state)
{
    struct fixture *f = *state = malloc(sizeof *f);

    fixture_open(f, 1);
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_4), 0);
    assert_int_equal(fixture_world(f, players, PLAYERS), 0);
    for (unsigned day = 0; day < DAYS; day++) {
        char id[16];

        snprintf(id, sizeof id, "w%u", day);
        struct command c = money(COMMAND_WITHDRAW, "bank", id, "alice", "EUR", 1);

        c.gateway = slice_of("bank");
        c.expires_s = day % LONG_EVERY == 0 ? HOLD_EXPIRES_S_MAX : 60;
        f->time_ms += MS_PER_DAY;
        apply(f, c);
        assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    }
    return 0;
}

static void small_windows_give_every_expiry(void **state)
{
    struct fixture *f = *state;
    struct machine *m = f->machine;
    struct hold_expiry last = {0};

    for (unsigned n = 0; n < DAYS;) {
        struct expiries *e = expiries_window(&m->expiries, &m->state, m->state.clock_ms, last);
        int rc = expiries_update(e, &m->state, m->state.clock_ms, WINDOW, &f->fault);

        assert_true(rc >= 0 && e->n <= WINDOW);
        if (rc == 1 && expiries_cover(e, last)) {
            assert_true(expiries_after(e, last) < e->n);
            last = e->list[expiries_after(e, last)];
            n++;
        }
    }
}

/* Reads to the present. Returns the number of expiries. */
static unsigned follow(struct fixture *f, struct event_position *position, unsigned *n_steps)
{
    struct event_step step = {.more = true};
    struct bytes in = {0}, out = {0};
    unsigned n = 0;

    for (*n_steps = 0; step.more; ++*n_steps) {
        bytes_clear(&in);
        bytes_append_u8(&in, 1 << EVENT_EXPIRY);
        event_position_append(&in, position);
        const struct query q = {QUERY_EVENTS, .limit = 100, .payload = slice_of_bytes(&in)};

        step = event_step_of(ask(f, q, &out).payload);
        for (*position = step.end; step.items.left > 0; n++) {
            event_item_take(&step.items);
        }
    }
    bytes_release(&in);
    bytes_release(&out);
    return n;
}

static void pass_days(struct fixture *f, uint64_t days)
{
    f->time_ms += days * MS_PER_DAY;
    apply(f, (struct command){.type = COMMAND_REINDEX});
}

static void a_current_reader_needs_only_the_last_year(void **state)
{
    struct fixture *f = *state;
    struct event_position position = {.expired_ms = f->machine->state.clock_ms};
    unsigned n_steps;

    pass_days(f, 40);
    assert_int_equal(follow(f, &position, &n_steps), 1);
    assert_int_equal(n_steps, 1);
    unsigned n = 0;

    for (unsigned month = 0; month < 16; month++) {
        pass_days(f, 30);
        n += follow(f, &position, &n_steps);
    }
    assert_int_equal(n, 3);
    assert_int_equal(f->machine->expiries.recent.n + f->machine->expiries.other.n, 0);
    assert_int_equal(follow(f, &(struct event_position){0}, &n_steps), DAYS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(small_windows_give_every_expiry, setup_years, teardown),
        cmocka_unit_test_setup_teardown(a_current_reader_needs_only_the_last_year, setup_years,
                                        teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
