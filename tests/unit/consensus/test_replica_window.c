/* How many entries a leader has under way. */
#include "tests/unit/support/replica_host.h"

#include "consensus/replica/replica_private.h"

static void commit_in(struct host *h, unsigned took_ms, unsigned times)
{
    while (times-- > 0) {
        struct ticket *t = host_hand_in(h, TICKET_COMMANDS, 1, "a");

        host_pump(h);
        h->now_ms += took_ms;
        host_write_all(h);
        assert_true(ticket_is_done(t));
        ticket_release(t);
    }
}

/* How many entries 40 requests become before the first one commits. */
static uint64_t entries_under_way(struct host *h, unsigned commands_each)
{
    constexpr int REQUESTS = 40;
    struct ticket *tickets[REQUESTS];

    for (unsigned i = 0; i < REQUESTS; i++) {
        tickets[i] = host_hand_in(h, TICKET_COMMANDS, commands_each, "a bet of 20 letters.");
        host_pump(h);
    }
    uint64_t entries = driver_last_index(replica_driver(h->replica)) - h->applied;

    host_write_all(h);
    for (unsigned i = 0; i < REQUESTS; i++) {
        assert_true(ticket_is_done(tickets[i]));
        assert_int_equal(tickets[i]->result, RESULT_OK);
        ticket_release(tickets[i]);
    }
    assert_int_equal(h->replica->open_bytes, 0);
    return entries;
}

static void test_the_window_follows_the_commit(void **state)
{
    static const struct {
        unsigned commit_ms, entries;
    } cases[] = {{1, 2}, {4, 8}, {10, 20}, {500, 32}};

    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct host *h = host_new(1);

        commit_in(h, cases[i].commit_ms, 3);
        assert_int_equal(entries_under_way(h, 1), cases[i].entries);
        host_free(h);
    }
}

static void test_only_lasting_slowness_widens_it(void **state)
{
    struct host *h = host_new(1);

    (void)state;
    for (unsigned i = 0; i < 20; i++) {
        commit_in(h, 1, 1);
        commit_in(h, 20, 10);
    }
    assert_int_equal(entries_under_way(h, 1), 2);
    commit_in(h, 1, 1);
    commit_in(h, 20, 100);
    assert_int_equal(entries_under_way(h, 1), 32);
    host_free(h);
}

static void test_batches_do_not_use_the_added_slots(void **state)
{
    struct host *h = host_new(1);

    (void)state;
    h->replica->options.group_bytes = 6000;
    commit_in(h, 4, 3);
    assert_int_equal(entries_under_way(h, 240), 3); /* 5.8 KB each, against 16 KiB */
    host_free(h);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_window_follows_the_commit),
        cmocka_unit_test(test_only_lasting_slowness_widens_it),
        cmocka_unit_test(test_batches_do_not_use_the_added_slots),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
