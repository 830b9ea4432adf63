#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <string.h>

#include "statemachine/files/scratch.h"

static void a_full_disk_is_reported_with_a_remedy(void **)
{
    FILE *full = fopen("/dev/full", "w");
    struct fault fault = {};
    uint64_t used = 0;

    assert_non_null(full);
    assert_int_equal(setvbuf(full, nullptr, _IONBF, 0), 0);
    assert_int_equal(scratch_write(full, &used, slice_of("a row"), &fault), -1);
    assert_non_null(strstr(fault.text, scratch_directory()));
    assert_non_null(strstr(fault.text, "No space left on device; free space or set TMPDIR"));
    assert_int_equal(fclose(full), 0);
}

int main()
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_full_disk_is_reported_with_a_remedy)};

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
