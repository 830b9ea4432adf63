#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <time.h>

#include "statemachine/base/zone.h"

static int64_t utc_ms(int year, int month, int day, int hour, int minute)
{
    struct tm tm = {.tm_year = year - 1900,
                    .tm_mon = month - 1,
                    .tm_mday = day,
                    .tm_hour = hour,
                    .tm_min = minute};

    return timegm(&tm) * INT64_C(1000);
}

static void opens_only_iana_names(void **state)
{
    static const char *const rejected[] = {
        "",          "Europe",   "Europe/",       "Mars/Base", "+02:00",   "ABC3",
        "localtime", "zone.tab", "Europe/../UTC", "/UTC",      "right/UTC"};
    struct zone *zone = zone_open(slice_of("america/new_york"));

    (void)state;
    assert_string_equal(zone_name(zone), "America/New_York");
    zone_close(zone);
    for (size_t i = 0; i < sizeof rejected / sizeof *rejected; i++) {
        assert_null(zone_open(slice_of(rejected[i])));
    }
}

static void opens_former_names(void **state)
{
    static const char *const names[] = {"Asia/Calcutta", "America/Indianapolis", "US/Eastern"};

    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct zone *zone = zone_open(slice_of(names[i]));

        assert_non_null(zone);
        assert_string_equal(zone_name(zone), names[i]);
        zone_close(zone);
    }
}

static void resolves_gaps_and_repeats(void **state)
{
    struct zone *malta = zone_open(slice_of("Europe/Malta"));
    struct zone *tokyo = zone_open(slice_of("Asia/Tokyo"));
    int64_t spring = utc_ms(2024, 3, 31, 1, 0);

    (void)state;
    assert_int_equal(zone_next_transition_ms(malta, spring - 1), spring);
    assert_int_equal(zone_next_transition_ms(malta, spring), utc_ms(2024, 10, 27, 1, 0));
    assert_int_equal(zone_next_transition_ms(tokyo, spring), INT64_MAX);
    assert_int_equal(zone_local_to_unix_ms(malta, utc_ms(2024, 3, 31, 2, 30)), spring);
    assert_int_equal(zone_local_to_unix_ms(malta, utc_ms(2024, 10, 27, 2, 30)),
                     utc_ms(2024, 10, 27, 0, 30));
    assert_int_equal(zone_local_to_unix_ms(malta, utc_ms(2024, 10, 27, 3, 0)),
                     utc_ms(2024, 10, 27, 2, 0));
    zone_close(malta);
    zone_close(tokyo);
}

static int64_t libc_day(int64_t unix_ms)
{
    time_t seconds = unix_ms / 1000;
    struct tm tm;

    return timegm(localtime_r(&seconds, &tm)) / 86400;
}

static void days_agree_with_libc(void **state)
{
    static const char *const names[] = {"UTC",
                                        "Europe/Dublin",
                                        "America/Santiago",
                                        "America/Havana",
                                        "Asia/Kathmandu",
                                        "Australia/Lord_Howe",
                                        "Africa/Cairo",
                                        "Pacific/Kiritimati"};

    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct zone *zone = zone_open(slice_of(names[i]));

        setenv("TZ", names[i], 1);
        tzset();
        for (int64_t day = 19000; day < 24000; day++) {
            int64_t start = zone_day_start_ms(zone, day);

            assert_int_equal(libc_day(start), day);
            assert_int_equal(libc_day(start - 1), day - 1);
            assert_int_equal(zone_day(zone, start), day);
            assert_int_equal(zone_day(zone, start - 1), day - 1);
        }
        zone_close(zone);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(opens_only_iana_names),
        cmocka_unit_test(opens_former_names),
        cmocka_unit_test(resolves_gaps_and_repeats),
        cmocka_unit_test(days_agree_with_libc),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
