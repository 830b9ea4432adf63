/* What a node concludes about another shard's endpoints, on a clock that the test sets. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <stdlib.h>

#include "api/shard/health.h"

struct site {
    struct shard_health health;
    struct shard_endpoint a, b;
    uint64_t now_us;
};

static int set_up(void **state)
{
    struct site *s = calloc(1, sizeof *s);
    struct shard_endpoint endpoints[SHARD_ENDPOINTS_MAX];

    assert_non_null(s);
    health_init(&s->health);
    assert_int_equal(health_endpoints(&s->health, slice_of("http://a,http://b"), endpoints), 2);
    s->a = endpoints[0];
    s->b = endpoints[1];
    s->now_us = 100000000;
    *state = s;
    return 0;
}

static int tear_down(void **state)
{
    health_destroy(&((struct site *)*state)->health);
    free(*state);
    return 0;
}

/* A call waits for endpoint a. */
static void wait_for(struct site *s, enum health_need need, uint64_t span_us)
{
    for (uint64_t end_us = s->now_us + span_us; s->now_us < end_us; s->now_us += 50000) {
        health_wait(s->a, need, s->now_us);
    }
}

static void answer_at_once(const struct site *s, struct shard_endpoint e, enum health_need need,
                           enum health_outcome outcome)
{
    health_record(e, need, outcome, s->now_us, s->now_us);
}

static enum endpoint_rank rank(const struct site *s, enum health_need need)
{
    return health_rank(s->a, need, s->now_us);
}

static void a_silent_endpoint_is_doubted_then_hung_until_it_serves(void **state)
{
    struct site *s = *state;

    wait_for(s, NEED_LOG, HEALTH_DOUBT_US - 50000);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
    wait_for(s, NEED_LOG, 50000);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_DOUBTED);
    answer_at_once(s, s->a, NEED_LOG, HEALTH_TIMED_OUT);
    wait_for(s, NEED_LOG, HEALTH_HUNG_US - HEALTH_DOUBT_US);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_HUNG);
    assert_int_equal(health_rank(s->b, NEED_LOG, s->now_us), ENDPOINT_VOTER);
    answer_at_once(s, s->a, NEED_LOG, HEALTH_SERVED);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
}

static void a_busy_endpoint_keeps_a_slow_call(void **state)
{
    struct site *s = *state;
    uint64_t began_us = s->now_us;

    for (int i = 0; i < 100; i++) {
        wait_for(s, NEED_LOG, 200000);
        answer_at_once(s, s->b, NEED_LOG, HEALTH_SERVED);
        assert_false(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
        assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
        answer_at_once(s, s->a, NEED_LOG, HEALTH_SERVED);
    }
    assert_false(health_is_stuck(&s->health, began_us, s->now_us));
    assert_false(health_take_doubt(&s->health));
}

static void stale_reads_do_not_hide_a_hung_disk(void **state)
{
    struct site *s = *state;
    uint64_t began_us = s->now_us;

    wait_for(s, NEED_LOG, HEALTH_HUNG_US);
    answer_at_once(s, s->a, NEED_NODE, HEALTH_SERVED);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_HUNG);
    assert_int_equal(rank(s, NEED_NODE), ENDPOINT_DOUBTED);
    assert_true(health_is_stuck(&s->health, began_us, s->now_us));
}

static void a_node_that_serves_no_stale_read_is_hung_for_every_call(void **state)
{
    struct site *s = *state;

    wait_for(s, NEED_NODE, HEALTH_HUNG_US);
    assert_int_equal(rank(s, NEED_NODE), ENDPOINT_HUNG);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_HUNG);
}

/* Trying it costs nothing, and finds a restarted node at once. */
static void an_endpoint_that_refuses_promptly_is_not_hung(void **state)
{
    struct site *s = *state;

    wait_for(s, NEED_LOG, HEALTH_HUNG_US);
    answer_at_once(s, s->a, NEED_LOG, HEALTH_REFUSED);
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_SUSPECT);
    s->now_us += HEALTH_SUSPICION_US;
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
}

static void a_call_leaves_only_for_an_endpoint_that_works(void **state)
{
    struct site *s = *state;
    uint64_t began_us = s->now_us;

    answer_at_once(s, s->b, NEED_LOG, HEALTH_SERVED);
    wait_for(s, NEED_LOG, HEALTH_LEAVE_US);
    answer_at_once(s, s->b, NEED_NODE, HEALTH_SERVED);
    assert_false(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    assert_true(health_take_doubt(&s->health));
    answer_at_once(s, s->b, NEED_LOG, HEALTH_SERVED);
    assert_true(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    assert_false(health_take_doubt(&s->health));
}

/* Every call takes 0.8 s, and endpoint b ends one every 0.1 s. */
static void a_call_stays_while_the_whole_shard_is_slow(void **state)
{
    struct site *s = *state;
    const uint64_t began_us = s->now_us, took_us = 800000;

    while (s->now_us < began_us + 2 * took_us) {
        wait_for(s, NEED_LOG, 100000);
        health_record(s->b, NEED_LOG, HEALTH_SERVED, s->now_us - took_us, s->now_us);
        assert_false(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    }
}

static void a_later_call_overtakes_by_its_start_less_its_duration(void **state)
{
    struct site *s = *state;
    const uint64_t began_us = s->now_us, took_us = 400000;
    const uint64_t later_us = began_us + HEALTH_DOUBT_US + took_us;

    wait_for(s, NEED_LOG, later_us + took_us - began_us);
    health_record(s->b, NEED_LOG, HEALTH_SERVED, later_us - 1, s->now_us);
    assert_false(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    health_record(s->b, NEED_LOG, HEALTH_SERVED, later_us, s->now_us);
    assert_true(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    /* An old call that ends afterwards takes nothing back. */
    health_record(s->b, NEED_LOG, HEALTH_SERVED, began_us, s->now_us);
    assert_true(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
}

/* On a slow shard, a probe that arrives just after a commit is answered at once. */
static void an_answer_outweighs_an_earlier_overtaking(void **state)
{
    struct site *s = *state;
    const uint64_t began_us = s->now_us;

    wait_for(s, NEED_LOG, 400000);
    answer_at_once(s, s->b, NEED_LOG, HEALTH_SERVED);
    answer_at_once(s, s->a, NEED_LOG, HEALTH_SERVED);
    wait_for(s, NEED_LOG, HEALTH_LEAVE_US);
    assert_false(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
    assert_true(health_take_doubt(&s->health));
    answer_at_once(s, s->b, NEED_LOG, HEALTH_SERVED);
    assert_true(health_should_leave(s->a, NEED_LOG, began_us, s->now_us));
}

static void a_standby_follows_even_a_voter_that_has_failed(void **state)
{
    struct site *s = *state;

    answer_at_once(s, s->a, NEED_NODE, HEALTH_SERVED_BY_STANDBY);
    answer_at_once(s, s->b, NEED_LOG, HEALTH_REFUSED);
    assert_true(health_rank(s->b, NEED_LOG, s->now_us) < rank(s, NEED_LOG));
    answer_at_once(s, s->a, NEED_NODE, HEALTH_SERVED); /* promoted */
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
}

static void a_new_url_and_an_unprobed_one_start_afresh(void **state)
{
    struct site *s = *state;

    wait_for(s, NEED_LOG, HEALTH_HUNG_US);
    s->a.url = slice_of("http://c");
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
    wait_for(s, NEED_LOG, HEALTH_HUNG_US);
    s->now_us += HEALTH_FORGET_US;
    assert_int_equal(rank(s, NEED_LOG), ENDPOINT_VOTER);
}

#define AT_A_SITE(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_A_SITE(a_silent_endpoint_is_doubted_then_hung_until_it_serves),
        AT_A_SITE(a_busy_endpoint_keeps_a_slow_call),
        AT_A_SITE(stale_reads_do_not_hide_a_hung_disk),
        AT_A_SITE(a_node_that_serves_no_stale_read_is_hung_for_every_call),
        AT_A_SITE(an_endpoint_that_refuses_promptly_is_not_hung),
        AT_A_SITE(a_call_leaves_only_for_an_endpoint_that_works),
        AT_A_SITE(a_call_stays_while_the_whole_shard_is_slow),
        AT_A_SITE(a_later_call_overtakes_by_its_start_less_its_duration),
        AT_A_SITE(an_answer_outweighs_an_earlier_overtaking),
        AT_A_SITE(a_standby_follows_even_a_voter_that_has_failed),
        AT_A_SITE(a_new_url_and_an_unprobed_one_start_afresh),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
