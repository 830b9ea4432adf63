/* When a slice of a query ends, by a clock that the test moves. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/tasks/query_slice.h"

constexpr int READS = 10000;

static uint64_t clock_us = 1000000;

static uint64_t now_us(void)
{
    return clock_us;
}

/* How many of READS reads a slice allows, after it has computed for a while. */
static unsigned reads_allowed(uint64_t computed_us, uint64_t read_us)
{
    struct query_slice slice;
    const struct read_meter meter = query_slice_begin(&slice, now_us);
    unsigned n = 0;

    for (clock_us += computed_us; n < READS && meter.may_read(meter.context); n++) {
        clock_us += read_us;
        assert_int_equal(meter.has_waited(meter.context), read_us >= QUERY_SLOW_READ_US);
    }
    return n;
}

static void a_warm_query_never_pauses(void **state)
{
    (void)state;
    assert_int_equal(reads_allowed(0, 5), READS);
}

static void a_cold_query_pauses_but_always_gets_further(void **state)
{
    (void)state;
    assert_int_equal(reads_allowed(0, 100), 20);
    assert_int_equal(reads_allowed(0, 1000), 2);
    assert_int_equal(reads_allowed(0, 50000), 1);
}

static void a_slice_waits_as_long_as_it_has_computed(void **state)
{
    (void)state;
    assert_int_equal(reads_allowed(6000, 1000), 6);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_warm_query_never_pauses),
        cmocka_unit_test(a_cold_query_pauses_but_always_gets_further),
        cmocka_unit_test(a_slice_waits_as_long_as_it_has_computed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
