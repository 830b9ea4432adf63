/* An entry of the feed is the same whether it is read alone or in any window. */
#define _GNU_SOURCE /* memmem */
#include <malloc.h>

#include "statemachine/types/feed.h"
#include "tests/unit/support/machine_fixture.h"

constexpr int COMMANDS = 400;

static unsigned draw(unsigned *seed, unsigned n)
{
    return (unsigned)rand_r(seed) % n;
}

/* Few names, so that rounds are shared and wins come early, late or for another player's bet. */
static void play(struct fixture *f, unsigned *seed, unsigned n)
{
    static const enum command_type types[] = {COMMAND_BET, COMMAND_BET, COMMAND_WIN, COMMAND_WIN,
                                              COMMAND_ROLLBACK};
    static const char *const names[] = {"alice", "bob", "vip"};
    char id[16], other[16], round[16];
    struct command c = money(types[draw(seed, 5)], "demo", "", names[draw(seed, 3)], "EUR", 1);

    snprintf(id, sizeof id, "t%u", n);
    snprintf(other, sizeof other, "t%u", n + 2 - draw(seed, 12));
    snprintf(round, sizeof round, "r%u", n / 10 + draw(seed, 2));
    c.id = slice_of(id);
    if (c.type == COMMAND_ROLLBACK) {
        c.original = slice_of(other);
        c.amount = whole(0);
    } else {
        c.round = slice_of(c.type == COMMAND_BET || draw(seed, 4) > 0 ? round : "");
        c.bet = slice_of(c.type == COMMAND_WIN && draw(seed, 2) > 0 ? other : "");
    }
    f->time_ms -= draw(seed, 4) > 0; /* most commands share their millisecond */
    assert_int_equal(fixture_apply(f, &c), 0);
}

static void read_feed(const struct machine *m, uint32_t limit, struct bytes *out)
{
    struct fault fault;

    bytes_clear(out);
    for (uint64_t seq = 1; seq <= machine_sequence(m); seq += limit) {
        const struct feed_scan scan = {seq, limit, feed_append, .context = out};

        assert_int_equal(machine_feed(m, &scan, &fault), 0);
    }
}

static void test_any_window_gives_the_same_entries(void **state)
{
    struct fixture *f = *state;
    struct command vip = create(COMMAND_PLAYER_CREATE, "vip");
    struct bytes alone = {0}, together = {0};
    struct machine *view;
    unsigned seed = 1;

    for (unsigned n = 0; n < COMMANDS; n++) {
        if (n == COMMANDS / 4) {
            assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_2), 0);
            assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_3), 0);
            vip.segment = slice_of("gold");
            apply(f, vip);
        }
        play(f, &seed, n);
    }
    assert_true(machine_sequence(f->machine) > COMMANDS / 2);
    read_feed(f->machine, 1, &alone);
    assert_non_null(memmem(alone.base, alone.len, "gold", 4));
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(machine_view(f->machine, &view, &f->fault), 0);
    for (uint32_t limit = 2; limit < 2 * COMMANDS; limit += limit / 2) {
        read_feed(limit % 2 ? view : f->machine, limit, &together);
        assert_int_equal(together.len, alone.len);
        assert_memory_equal(together.base, alone.base, alone.len);
    }
    machine_close(view);
    bytes_release(&alone);
    bytes_release(&together);
}

static bool count(void *n, const struct feed_entry *entry)
{
    (void)entry;
    ++*(unsigned *)n;
    return true;
}

static bool refuse(void *n)
{
    (void)n;
    return false;
}

static void test_an_ended_scan_visits_one_entry(void **state)
{
    struct fixture *f = *state;
    unsigned n = 0;

    assert_int_equal(machine_feed(f->machine,
                                  &(struct feed_scan){1, PLAYERS, count, &n, .proceed = refuse},
                                  &f->fault),
                     0);
    assert_int_equal(n, 1);
}

static bool note_heap(void *most_bytes, const struct feed_entry *entry)
{
    size_t *most = most_bytes, bytes = mallinfo2().uordblks;

    assert_int_equal(entry->record.type, COMMAND_ROLLBACK);
    *most = bytes > *most ? bytes : *most;
    return true;
}

/* Each rollback looks back over its player's last records, which lie before the window. */
static void test_a_scan_keeps_only_its_window(void **state)
{
    enum { BETS = 60, HEAP_BYTES_PER_ENTRY = 2000 };
    struct fixture *f = *state;
    char id[16], original[16];
    struct machine *view;

    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_2), 0);
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_3), 0);
    apply(f, money(COMMAND_WIN, "demo", "funds", "alice", "EUR", BETS));
    for (unsigned n = 0; n < 2 * BETS; n++) {
        snprintf(id, sizeof id, "t%u", n);
        snprintf(original, sizeof original, "t%u", n % BETS);
        struct command c = money(COMMAND_BET, "demo", id, "alice", "EUR", 1);

        if (n >= BETS) {
            c.type = COMMAND_ROLLBACK;
            c.original = slice_of(original);
            c.amount = whole(0);
        }
        assert_int_equal(fixture_apply(f, &c), 0);
    }
    assert_int_equal(fixture_checkpoint(f), 0);
    assert_int_equal(machine_view(f->machine, &view, &f->fault), 0);
    size_t before = mallinfo2().uordblks, most = before;
    const struct feed_scan scan = {machine_sequence(view) - BETS + 1, BETS, note_heap,
                                   .context = &most};

    assert_int_equal(machine_feed(view, &scan, &f->fault), 0);
    assert_in_range(most - before, 0, BETS * HEAP_BYTES_PER_ENTRY);
    machine_close(view);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_any_window_gives_the_same_entries, setup, teardown),
        cmocka_unit_test_setup_teardown(test_an_ended_scan_visits_one_entry, setup, teardown),
        cmocka_unit_test_setup_teardown(test_a_scan_keeps_only_its_window, setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
