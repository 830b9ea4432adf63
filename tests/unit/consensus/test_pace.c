/* The rule by which background work yields, on a clock of the test's own. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "consensus/os/pace.h"

enum { SECOND_US = 1000000 };

/* The time that `work_us` of work take in steps of `step_us`, from second 1 on. With `bets`, a
 * quick commit comes with each step. */
static uint64_t duration_us(struct pressure *p, bool bets, uint64_t work_us, uint64_t step_us)
{
    uint64_t now_us = SECOND_US;
    struct work_pace pace = {p, now_us};

    for (uint64_t done_us = 0; done_us < work_us; done_us += step_us) {
        now_us += step_us;
        if (bets) {
            pressure_note(p, PRESSURE_FROM_US, now_us);
        }
        now_us += pace_rest_us(&pace, now_us);
    }
    return now_us - SECOND_US;
}

static void quick_commits_leave_full_speed(void **state)
{
    struct pressure p = {0};

    (void)state;
    assert_int_equal(duration_us(&p, true, SECOND_US, 10), SECOND_US);
    assert_int_equal(duration_us(NULL, true, SECOND_US, 10), SECOND_US);
}

static void a_slow_commit_leaves_a_quarter_for_five_seconds(void **state)
{
    struct pressure p = {0};

    (void)state;
    pressure_note(&p, PRESSURE_FROM_US + 1, SECOND_US);
    assert_int_equal(duration_us(&p, true, SECOND_US, 10), 4 * SECOND_US);
    assert_int_equal(duration_us(&p, true, SECOND_US, 20000), 4 * SECOND_US);
    /* 1.25 s of the work are done in the five seconds. */
    assert_int_equal(duration_us(&p, true, 2 * SECOND_US, 10), 5750000);
}

static void an_idle_node_returns_to_full_speed(void **state)
{
    struct pressure p = {0};

    (void)state;
    pressure_note(&p, PRESSURE_FROM_US + 1, SECOND_US);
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
        cmocka_unit_test(a_slow_commit_leaves_a_quarter_for_five_seconds),
        cmocka_unit_test(an_idle_node_returns_to_full_speed),
        cmocka_unit_test(a_rest_is_bounded),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
