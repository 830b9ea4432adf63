#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <unistd.h>

#include "statemachine/store/lmdb/read_ahead.h"

constexpr int PAGES = 400;

/* How many of the walk's pages had not been requested when it reached them. */
static int pages_waited_for(size_t stride, size_t *beyond)
{
    size_t page = (size_t)getpagesize();
    char *file = aligned_alloc(page, (PAGES * stride + 64) * page);
    struct read_ahead r = {0};
    int waited = 0;

    assert_non_null(file);
    for (size_t i = 0; i < PAGES; i++) {
        const char *at = file + i * stride * page;

        waited += (uintptr_t)at >= r.end;
        read_ahead(&r, at + 900);
        read_ahead(&r, at + 100);
        *beyond = r.end - ((uintptr_t)at + page);
    }
    free(file);
    return waited;
}

static void a_contiguous_walk_waits_twice_and_reads_little_beyond_its_end(void **state)
{
    size_t beyond;

    (void)state;
    assert_int_equal(pages_waited_for(1, &beyond), 2);
    assert_in_range(beyond, 128 << 10, 256 << 10);
}

static void a_scattered_walk_requests_nothing(void **state)
{
    size_t beyond;

    (void)state;
    assert_int_equal(pages_waited_for(3, &beyond), PAGES);
    assert_int_equal(beyond, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_contiguous_walk_waits_twice_and_reads_little_beyond_its_end),
        cmocka_unit_test(a_scattered_walk_requests_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
