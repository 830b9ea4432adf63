/* What a replica forwards, logs and rejects at each feature level. */
#include "tests/unit/support/replica_host.h"

#include "consensus/replica/advertisement.h"
#include "consensus/replica/replica_private.h"

static struct host *host_at(unsigned members, unsigned level)
{
    struct host *h = host_new(members);

    host_stop(h);
    h->level = level;
    host_start(h, 7);
    return h;
}

static void receive(struct host *h, const char *bytes, size_t len)
{
    struct fault fault;

    assert_int_equal(replica_frame(h->replica, 2, FRAME_ROOM, (struct slice){bytes, len}, &fault),
                     0);
}

static void hear_status(struct host *h)
{
    static const char status[] = {ROOM_DISK, 0};

    receive(h, status, sizeof status);
    host_heartbeat(h, 2, 2);
}

/* Node 2 connects and leads. */
static void follow(struct host *h, uint8_t max_level, const char *version)
{
    struct bytes frame = {0};

    replica_lost(h->replica, 2);
    advertisement_encode(
        &(struct advertisement){.max_level = max_level, .version = slice_of(version)}, &frame);
    receive(h, (const char *)frame.base, frame.len);
    bytes_release(&frame);
    hear_status(h);
}

static size_t sent(const struct host *h, enum frame_kind kind)
{
    size_t n = 0;

    for (size_t i = 0; i < h->n_sent; i++) {
        n += h->sent[i].kind == kind;
    }
    return n;
}

static void expect_result(struct host *h, struct ticket *t, enum ticket_result result)
{
    host_pump(h);
    host_write_all(h);
    assert_true(ticket_is_done(t));
    assert_int_equal(t->result, result);
    ticket_release(t);
}

static void test_nothing_new_is_forwarded_to_a_downgraded_leader(void **state)
{
    struct host *h = host_at(3, 1);

    (void)state;
    follow(h, 2, FLORIN_OLDEST_PEER);
    follow(h, 1, FLORIN_OLDEST_PEER);
    expect_result(h, host_hand_in(h, TICKET_COMMANDS, 1, "new"), RESULT_UPGRADE_REQUIRED);
    expect_result(h, host_hand_in(h, TICKET_COMMANDS, 1, "upgrade"), RESULT_UPGRADE_REQUIRED);
    expect_result(h, host_hand_in(h, TICKET_QUERY, 0, "new"), RESULT_UPGRADE_REQUIRED);
    assert_int_equal(sent(h, FRAME_FORWARD), 0);
    host_free(h);
}

static void test_a_lagging_follower_asks_the_leader(void **state)
{
    static const enum ticket_kind kinds[] = {TICKET_COMMANDS, TICKET_QUERY, TICKET_STALE_QUERY};
    struct host *h = host_at(3, 1);

    (void)state;
    follow(h, 2, FLORIN_OLDEST_PEER);
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        struct ticket *t = host_hand_in(h, kinds[i], 1, "new");

        host_pump(h);
        assert_false(ticket_is_done(t));
        assert_int_equal(sent(h, FRAME_FORWARD), i + 1);
        ticket_release(t);
    }
    host_free(h);
}

static void test_the_leader_waits_for_an_activation_in_its_log(void **state)
{
    struct host *h = host_at(1, 1);

    (void)state;
    expect_result(h, host_hand_in(h, TICKET_COMMANDS, 1, "new"), RESULT_UPGRADE_REQUIRED);
    assert_int_equal(h->count, 0);
    ticket_release(host_hand_in(h, TICKET_COMMANDS, 1, "upgrade"));
    host_pump(h);
    assert_int_equal(h->level, 1);
    expect_result(h, host_hand_in(h, TICKET_COMMANDS, 1, "new"), RESULT_OK);
    assert_int_equal(h->count, 2);
    host_free(h);
}

static void test_an_old_node_is_excluded_after_activation(void **state)
{
    struct host *h = host_at(3, 2);

    (void)state;
    follow(h, 1, FLORIN_OLDEST_PEER);
    assert_int_equal(driver_leader(h->replica->driver), 0);
    assert_false(replica_copying(h->replica, 2));
    h->now_ms += 5000; /* an election */
    host_pump(h);
    host_write_all(h);
    assert_int_equal(sent(h, FRAME_RAFT), 0);
    follow(h, 2, FLORIN_OLDEST_PEER);
    assert_int_equal(driver_leader(h->replica->driver), 2);
    host_free(h);
}

static void test_a_peer_of_an_earlier_release_is_ignored(void **state)
{
    struct host *h = host_at(3, 1);

    (void)state;
    hear_status(h); /* 0.1.0 advertises nothing */
    assert_int_equal(driver_leader(h->replica->driver), 0);
    follow(h, FEATURE_LEVEL_9, "1.2.0");
    assert_int_equal(driver_leader(h->replica->driver), 0);
    assert_false(replica_copying(h->replica, 2));
    assert_int_equal(sent(h, FRAME_RAFT), 0);
    follow(h, FEATURE_LEVEL_10, "10.0.0");
    assert_int_equal(driver_leader(h->replica->driver), 2);
    host_free(h);
}

static void test_malformed_advertisements_are_dropped(void **state)
{
    static const char longer[] = {ROOM_LEVEL, 9, 1, 'v', 42}, quote[] = {ROOM_LEVEL, 2, 1, '"'};
    struct host *h = host_at(3, 1);

    (void)state;
    for (size_t len = 0; len < 4; len++) {
        receive(h, longer, len);
    }
    receive(h, quote, sizeof quote);
    assert_int_equal(replica_peer_level(h->replica, 2), 0);
    receive(h, longer, sizeof longer);
    assert_int_equal(replica_peer_level(h->replica, 2), 9);
    host_free(h);
}

static void test_the_url_is_optional_and_printable(void **state)
{
    struct advertisement sent = {3,
                                 slice_of("v"),
                                 {.known = true},
                                 .api_url = slice_of("https://a:1")},
                         got;
    struct bytes frame = {0};

    (void)state;
    advertisement_encode(&sent, &frame);
    assert_true(advertisement_decode(slice_of_bytes(&frame), &got));
    assert_true(slice_equal(got.api_url, sent.api_url));

    frame.base[frame.len - 1] = '\n';
    assert_true(advertisement_decode(slice_of_bytes(&frame), &got));
    assert_true(got.health.known && got.api_url.len == 0);

    frame.len -= 1 + sent.api_url.len; /* as release 0.3.0 sends it */
    assert_true(advertisement_decode(slice_of_bytes(&frame), &got));
    assert_true(got.health.known && got.api_url.len == 0);
    bytes_release(&frame);
}

/* Node 2 is no member here, as the leader is none to a joiner. */
static void test_the_archive_time_follows_even_an_empty_url(void **state)
{
    struct advertisement sent = {4,
                                 slice_of("v"),
                                 {.known = true, .archived_ms = 7},
                                 .api_url = slice_of("")},
                         got;
    struct bytes frame = {0};

    (void)state;
    advertisement_encode(&sent, &frame);
    assert_true(advertisement_decode(slice_of_bytes(&frame), &got));
    assert_int_equal(got.health.archived_ms, 7);

    frame.len--;
    assert_true(advertisement_decode(slice_of_bytes(&frame), &got));
    assert_true(got.health.known && got.health.archived_ms == 0);
    bytes_release(&frame);
}

static void test_an_unknown_peer_gets_the_advertisement_again(void **state)
{
    static const char level[] = {ROOM_LEVEL, 3, 1, 'v'}, status[] = {ROOM_DISK, 0};

    (void)state;
    for (unsigned members = 1; members <= 3; members += 2) {
        struct host *h = host_at(members, 1);
        size_t before = sent(h, FRAME_ROOM);

        receive(h, level, sizeof level);
        assert_int_equal(sent(h, FRAME_ROOM), before);
        receive(h, status, sizeof status);
        assert_int_equal(sent(h, FRAME_ROOM), before + (members == 1));
        host_free(h);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_nothing_new_is_forwarded_to_a_downgraded_leader),
        cmocka_unit_test(test_a_lagging_follower_asks_the_leader),
        cmocka_unit_test(test_the_leader_waits_for_an_activation_in_its_log),
        cmocka_unit_test(test_an_old_node_is_excluded_after_activation),
        cmocka_unit_test(test_a_peer_of_an_earlier_release_is_ignored),
        cmocka_unit_test(test_malformed_advertisements_are_dropped),
        cmocka_unit_test(test_the_url_is_optional_and_printable),
        cmocka_unit_test(test_the_archive_time_follows_even_an_empty_url),
        cmocka_unit_test(test_an_unknown_peer_gets_the_advertisement_again),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
