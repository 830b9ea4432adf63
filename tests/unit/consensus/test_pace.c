/* The rule by which background work yields, on a clock of the test's own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "consensus/os/pace.h"

enum { SECOND_US = 1000000, QUIET_US = 500, LIMIT_US = 2 * QUIET_US + PRESSURE_MARGIN_US };

/* The time that `work_us` of work take in steps of `step_us`, from second 1 on. With `bets`, a
 * quick commit comes with each step. */
static uint64_t duration_us(struct pressure *p, bool bets, uint64_t work_us, uint64_t step_us)
{
    uint64_t now_us = SECOND_US;
    struct work_pace pace = {p, now_us};

    for (uint64_t done_us = 0; done_us < work_us; done_us += step_us) {
        now_us += step_us;
        if (bets) {
            pressure_note(p, LATENCY_COMMIT, LIMIT_US, now_us);
        }
        now_us += pace_rest_us(&pace, now_us);
    }
    return now_us - SECOND_US;
}

/* A quiet commit, and then one that takes `took_us` and ends at second 1. */
static void note_commits(struct pressure *p, uint64_t took_us)
{
    pressure_note(p, LATENCY_COMMIT, QUIET_US, 1);
    pressure_note(p, LATENCY_COMMIT, took_us, SECOND_US);
}

static void quick_commits_leave_full_speed(void **state)
{
    struct pressure p = {0};

    (void)state;
    note_commits(&p, LIMIT_US);
    assert_int_equal(duration_us(&p, true, SECOND_US, 10), SECOND_US);
    assert_int_equal(duration_us(NULL, true, SECOND_US, 10), SECOND_US);
}

static void a_stall_leaves_a_quarter_for_five_seconds(void **state)
{
    struct pressure p = {0};

    (void)state;
    note_commits(&p, SECOND_US);
    assert_int_equal(duration_us(&p, true, SECOND_US, 10), 4 * SECOND_US);
    assert_int_equal(duration_us(&p, true, SECOND_US, 20000), 4 * SECOND_US);
    /* 1.25 s of the work are done in the five seconds. */
    assert_int_equal(duration_us(&p, true, 2 * SECOND_US, 10), 5750000);
}

static void only_long_delays_make_pressure_high(void **state)
{
    const uint64_t high_us = 2 * QUIET_US + PRESSURE_HIGH_MARGIN_US;
    struct pressure p = {0};

    (void)state;
    for (int i = 0; i < 1000; i++) {
        note_commits(&p, high_us);
    }
    assert_true(pressure_is_on(&p, SECOND_US));
    assert_false(pressure_is_high(&p, SECOND_US));
    note_commits(&p, high_us + 5000);
    assert_true(pressure_is_high(&p, SECOND_US + 99999));
    assert_false(pressure_is_high(&p, SECOND_US + 100000));
    note_commits(&p, SECOND_US);
    assert_false(pressure_is_high(&p, SECOND_US + PRESSURE_IDLE_MS * 1000));
    assert_false(pressure_is_high(NULL, SECOND_US));
}

static void pressure_lasts_in_proportion_to_the_excess(void **state)
{
    struct pressure p = {0};

    (void)state;
    note_commits(&p, LIMIT_US + 5000);
    assert_true(pressure_is_on(&p, SECOND_US + 99999));
    assert_false(pressure_is_on(&p, SECOND_US + 100000));
    pressure_note(&p, LATENCY_COMMIT, LIMIT_US + 1000, SECOND_US);
    assert_true(pressure_is_on(&p, SECOND_US + 119999));
    assert_false(pressure_is_on(&p, SECOND_US + 120000));
}

/* Three zones: syncs take 2 ms, and commits 4 to 8 ms. */
static void a_distant_cluster_is_judged_by_its_own_latency(void **state)
{
    struct pressure p = {0};
    uint64_t now_us = SECOND_US;

    (void)state;
    for (uint64_t i = 0; i < 200000; i++, now_us += 1000) {
        pressure_note(&p, LATENCY_LOG_WRITE, 2000, now_us);
        pressure_note(&p, LATENCY_COMMIT, 4000 + 1000 * (i % 5), now_us);
        assert_false(pressure_is_on(&p, now_us));
    }
    pressure_note(&p, LATENCY_LOG_WRITE, 8000, now_us);
    assert_true(pressure_is_on(&p, now_us));
}

static void a_lasting_change_becomes_the_quiet_latency(void **state)
{
    struct pressure p = {0};

    (void)state;
    note_commits(&p, QUIET_US);
    for (uint64_t now_ms = 1000; now_ms < 200000; now_ms += 100) {
        pressure_note(&p, LATENCY_COMMIT, 20000, 1000 * now_ms);
        if (now_ms < PRESSURE_QUIET_MS || now_ms > 2 * PRESSURE_QUIET_MS + PRESSURE_MS + 1000) {
            assert_int_equal(pressure_is_on(&p, 1000 * now_ms), now_ms < PRESSURE_QUIET_MS);
        }
    }
}

static void an_idle_node_returns_to_full_speed(void **state)
{
    struct pressure p = {0};

    (void)state;
    note_commits(&p, SECOND_US);
    assert_int_equal(duration_us(&p, false, SECOND_US, 10), 1375000);
}

static void a_rest_is_bounded(void **state)
{
    struct pressure p = {.slow_until_us = UINT64_MAX};

    (void)state;
    assert_int_equal(duration_us(&p, true, SECOND_US, SECOND_US), SECOND_US + PACE_REST_MAX_US);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(quick_commits_leave_full_speed),
        cmocka_unit_test(a_stall_leaves_a_quarter_for_five_seconds),
        cmocka_unit_test(only_long_delays_make_pressure_high),
        cmocka_unit_test(pressure_lasts_in_proportion_to_the_excess),
        cmocka_unit_test(a_distant_cluster_is_judged_by_its_own_latency),
        cmocka_unit_test(a_lasting_change_becomes_the_quiet_latency),
        cmocka_unit_test(an_idle_node_returns_to_full_speed),
        cmocka_unit_test(a_rest_is_bounded),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
