/* Fitting the HTTP workers under a limit on address space. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "node/os/threads.h"

static int fit_two_workers(rlim_t free_mib, struct fault *fault)
{
    FILE *statm = fopen("/proc/self/statm", "r");
    uint32_t workers = 2;
    char line[128];
    struct rlimit before;

    assert_non_null(statm);
    assert_non_null(fgets(line, sizeof line, statm));
    fclose(statm);
    assert_int_equal(getrlimit(RLIMIT_AS, &before), 0);
    rlim_t used_bytes = strtoul(line, NULL, 10) * (rlim_t)getpagesize();
    const struct rlimit tight = {used_bytes + (free_mib << 20), before.rlim_max};

    assert_int_equal(setrlimit(RLIMIT_AS, &tight), 0);
    int rc = threads_fit_http(&workers, NULL, fault);

    assert_int_equal(setrlimit(RLIMIT_AS, &before), 0);
    return rc;
}

static void room_for_the_stacks_but_not_the_heap_fails_the_start(void **state)
{
    struct fault fault;

    (void)state;
    if (getenv("EMULATOR") != NULL) {
        skip(); /* qemu-user ignores a program's RLIMIT_AS */
    }
    assert_int_equal(fit_two_workers(320, &fault), -1);
    assert_non_null(strstr(fault.text, "too little address space"));
    assert_int_equal(fit_two_workers(16384, &fault), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(room_for_the_stacks_but_not_the_heap_fails_the_start),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
