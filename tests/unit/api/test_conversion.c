/* Which rate a conversion takes, and how it rounds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "api/backend/conversion.h"
#include "api/codec/time.h"

#define RATE(day, base, currency, digits, places)                                                  \
    {                                                                                              \
        day, {base, sizeof(base) - 1}, {currency, sizeof(currency) - 1},                           \
        {                                                                                          \
            digits, places                                                                         \
        }                                                                                          \
    }

static const struct rate rates[] = {
    RATE(10, "EUR", "GBP", 8, 1),         RATE(10, "EUR", "SEK", 10, 0),
    RATE(10, "GBP", "EUR", 2, 0),         RATE(10, "USD", "GBP", 1, 0),
    RATE(10, "USD", "SEK", 1, 0),         RATE(12, "GBP", "EUR", 15, 1),
    RATE(30, "BTC", "EUR", 999999999, 0),
};

static struct conversion into(const char *currency)
{
    return (struct conversion){slice_of(currency), 2, rates,
                               .n_rates = sizeof rates / sizeof *rates};
}

static int64_t convert(int64_t minor, const char *from, const char *to, int64_t day)
{
    struct conversion c = into(to);
    wide_sum fine = conversion_apply(&c, (struct currency_amount){slice_of(from), 2, minor}, day);

    return c.failed ? INT64_MIN : (int64_t)conversion_round(fine);
}

static void the_latest_rate_counts_in_either_direction(void **state)
{
    (void)state;
    assert_int_equal(convert(100, "GBP", "EUR", 9), INT64_MIN);
    assert_int_equal(convert(0, "GBP", "EUR", 9), 0);
    assert_int_equal(convert(100, "GBP", "EUR", 11), 125); /* the base EUR wins on one day */
    assert_int_equal(convert(100, "EUR", "GBP", 11), 50);
    assert_int_equal(convert(100, "GBP", "EUR", 19), 150);
    assert_int_equal(convert(100, "GBP", "EUR", 20), INT64_MIN);
}

static void a_cross_rate_goes_through_the_first_currency(void **state)
{
    (void)state;
    assert_int_equal(convert(100, "GBP", "SEK", 12), 1500);
    assert_int_equal(convert(100, "GBP", "SEK", 18), INT64_MIN);
}

static void half_a_unit_rounds_away_from_zero(void **state)
{
    (void)state;
    assert_int_equal(convert(25, "SEK", "EUR", 10), 3);
    assert_int_equal(convert(-25, "SEK", "EUR", 10), -3);
    assert_int_equal(convert(-24, "SEK", "EUR", 10), -2);
}

static void an_overflow_is_an_error(void **state)
{
    struct conversion c = into("EUR");

    (void)state;
    conversion_apply(&c, (struct currency_amount){slice_of("BTC"), 0, INT64_MAX}, 30);
    assert_true(c.failed);
    assert_non_null(strstr(c.fault.text, "too large"));
}

static void dates_are_those_of_the_calendar(void **state)
{
    char date[RATE_DATE_LEN + 1], time[TIME_TEXT_MAX];

    (void)state;
    for (int64_t day = 0; day < 150000; day++) {
        time_render((uint64_t)day * 86400000, time);
        assert_memory_equal(rate_date(day, date).base, time, RATE_DATE_LEN);
    }
    assert_string_equal(rate_date(-9, date).base, "1970-01-01");
    assert_string_equal(rate_date(INT64_MAX, date).base, "9999-12-31");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_latest_rate_counts_in_either_direction),
        cmocka_unit_test(a_cross_rate_goes_through_the_first_currency),
        cmocka_unit_test(half_a_unit_rounds_away_from_zero),
        cmocka_unit_test(an_overflow_is_an_error),
        cmocka_unit_test(dates_are_those_of_the_calendar),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
