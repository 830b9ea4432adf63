/* Tables of cache lines are aligned and zeroed, and a size that cannot be had gives NULL. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <string.h>

#include "statemachine/base/alloc.h"

static void test_lines_are_aligned_and_zeroed(void **state)
{
    (void)state;
    for (size_t n = 1; n < 20000; n += n / 2 + 1) {
        char *lines = calloc_cache_lines(n);
        const size_t bytes = n * CACHE_LINE_BYTES;

        assert_int_equal((uintptr_t)lines % CACHE_LINE_BYTES, 0);
        assert_true(lines[0] == 0 && memcmp(lines, lines + 1, bytes - 1) == 0);
        memset(lines, 0xff, bytes);
        free_cache_lines(lines);
    }
}

static void test_a_size_that_overflows_is_refused(void **state)
{
    char *lines = calloc_cache_lines(SIZE_MAX);

    (void)state;
    assert_null(lines);
    free_cache_lines(lines);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_lines_are_aligned_and_zeroed),
        cmocka_unit_test(test_a_size_that_overflows_is_refused),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
