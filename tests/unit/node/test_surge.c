/* When a provider is losing. Amounts are whole euros, and the casino's daily stakes are 500,000. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "node/reporting/surge.h"

enum : int64_t { MINUTE = 60'000, HOUR = 60 * MINUTE, DAY = 24 * HOUR };
static constexpr int64_t NOON = 20'000 * DAY + 12 * HOUR;

struct provider {
    struct surge surge;
    uint64_t seq;
};

/* Adds `n` wins, or stakes if the amount is negative. Returns the seq of the first. */
static uint64_t pay(struct provider *p, int64_t at_ms, int n, int64_t amount)
{
    for (int i = 0; i < n; i++) {
        surge_add(&p->surge, ++p->seq, at_ms, amount);
    }
    return p->seq + 1 - (uint64_t)n;
}

static void reverse(struct provider *p, uint64_t first_seq, uint64_t n, int64_t amount)
{
    for (uint64_t seq = first_seq; seq < first_seq + n; seq++) {
        surge_reverse(&p->surge, seq, amount);
    }
}

static bool is_losing(const struct provider *p, int64_t now_ms)
{
    return surge_is_losing(&p->surge, now_ms, (struct surge_stakes){true, .daily_minor = 500'000});
}

static void test_without_a_history_a_surge_must_pass_a_hundredth_of_the_stakes(void **)
{
    struct provider p = {0};

    pay(&p, NOON, 1, -1000);
    pay(&p, NOON, 13, 500);
    assert_false(is_losing(&p, NOON));
    pay(&p, NOON, 1, 1);
    assert_true(is_losing(&p, NOON));
    assert_true(surge_loss_minor(&p.surge, NOON) == 5501);
    assert_false(surge_is_losing(&p.surge, NOON, (struct surge_stakes){.is_known = false}));
}

static void test_a_surge_must_pass_twice_the_record_of_a_year(void **)
{
    const int64_t days[] = {1, 365, 366};

    for (size_t i = 0; i < 3; i++) {
        const int64_t now_ms = NOON + days[i] * DAY;
        struct provider p = {0};

        pay(&p, NOON, 10, 1000);
        pay(&p, NOON + HOUR, 5, 1000); /* the day's lower surge changes nothing */
        pay(&p, now_ms, 19, 1000);
        assert_int_equal(is_losing(&p, now_ms), days[i] > 365);
        pay(&p, now_ms, 1, 1);
        assert_true(is_losing(&p, now_ms));
    }
}

static void test_a_jackpot_counts_only_in_a_currency_without_stakes(void **)
{
    struct provider p = {0};

    pay(&p, NOON, 1, 3'000'000);
    assert_false(is_losing(&p, NOON));
    assert_true(surge_is_losing(&p.surge, NOON, (struct surge_stakes){true, true, 500'000}));
    pay(&p, NOON + DAY, 12, 500); /* nor has it become the record */
    assert_true(is_losing(&p, NOON + DAY));
}

static void test_the_window_is_two_quarters(void **)
{
    struct provider p = {0};

    pay(&p, NOON, 6, 500);
    pay(&p, NOON + 29 * MINUTE, 6, 500);
    assert_true(is_losing(&p, NOON + 29 * MINUTE));
    assert_false(is_losing(&p, NOON + 30 * MINUTE));
    pay(&p, NOON + 30 * MINUTE, 1, 500);
    assert_true(surge_loss_minor(&p.surge, NOON + 30 * MINUTE) == 3500);
}

static void test_a_bug_before_midnight_is_no_record_until_the_morning(void **)
{
    struct provider p = {0};
    int64_t at_ms = NOON + 11 * HOUR;

    for (; at_ms < NOON + 18 * HOUR; at_ms += 5 * MINUTE) {
        pay(&p, at_ms, 100, 500);
        assert_true(is_losing(&p, at_ms));
    }
    assert_false(is_losing(&p, at_ms));
}

static void test_voided_wins_leave_the_window_and_the_history(void **)
{
    const int64_t delays_ms[] = {MINUTE, 3 * DAY};

    for (size_t i = 0; i < 2; i++) {
        struct provider p = {0};
        const uint64_t first = pay(&p, NOON, 40, 49'999);

        pay(&p, NOON + delays_ms[i], 1, -1);
        reverse(&p, first, 40, 49'999);
        pay(&p, NOON + delays_ms[i], 1, -1);
        assert_false(is_losing(&p, NOON + delays_ms[i]));
        pay(&p, NOON + 5 * DAY, 12, 500);
        assert_true(is_losing(&p, NOON + 5 * DAY));
    }
}

static void test_a_reversal_lowers_only_the_surge_that_had_the_win(void **)
{
    struct provider p = {0};
    const uint64_t morning = pay(&p, NOON - 3 * HOUR, 5, 1000);

    pay(&p, NOON, 10, 1000);
    pay(&p, NOON + DAY, 19, 1000);
    reverse(&p, morning, 5, 1000);
    assert_false(is_losing(&p, NOON + DAY));
    assert_true(surge_loss_minor(&p.surge, NOON + DAY) == 19'000);
}

static void test_a_huge_win_that_is_rolled_back_hides_nothing(void **)
{
    struct provider p = {0};

    reverse(&p, pay(&p, NOON, 1, INT64_MAX), 1, INT64_MAX);
    pay(&p, NOON, 12, 500);
    assert_true(is_losing(&p, NOON));
}

static void test_a_corrected_jackpot_is_still_one_jackpot(void **)
{
    struct provider p = {0};
    const uint64_t wrong = pay(&p, NOON, 1, 3'000'000);

    pay(&p, NOON, 1, 2'900'000);
    reverse(&p, wrong, 1, 3'000'000);
    assert_false(is_losing(&p, NOON));
}

static void hold(struct provider *p, int64_t at_ms)
{
    pay(p, at_ms, 1, 10);
    surge_add_hold(&p->surge, at_ms);
}

static void test_five_holds_within_five_minutes(void **)
{
    struct provider p = {0};

    for (int minute = 0; minute <= 8; minute += 2) {
        hold(&p, NOON + minute * MINUTE);
    }
    hold(&p, NOON + 9 * MINUTE);
    assert_false(is_losing(&p, NOON + 9 * MINUTE));
    hold(&p, NOON + 9 * MINUTE);
    assert_true(surge_is_losing(&p.surge, NOON + 29 * MINUTE, (struct surge_stakes){0}));
    assert_false(is_losing(&p, NOON + 30 * MINUTE));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_without_a_history_a_surge_must_pass_a_hundredth_of_the_stakes),
        cmocka_unit_test(test_a_surge_must_pass_twice_the_record_of_a_year),
        cmocka_unit_test(test_a_jackpot_counts_only_in_a_currency_without_stakes),
        cmocka_unit_test(test_the_window_is_two_quarters),
        cmocka_unit_test(test_a_bug_before_midnight_is_no_record_until_the_morning),
        cmocka_unit_test(test_voided_wins_leave_the_window_and_the_history),
        cmocka_unit_test(test_a_reversal_lowers_only_the_surge_that_had_the_win),
        cmocka_unit_test(test_a_huge_win_that_is_rolled_back_hides_nothing),
        cmocka_unit_test(test_a_corrected_jackpot_is_still_one_jackpot),
        cmocka_unit_test(test_five_holds_within_five_minutes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
