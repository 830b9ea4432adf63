/* A forced cancellation of free rounds may skip the provider only if there is none to call. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "api/request/submit.h"
#include "api/v1/launch/callee.h"
#include "api/v1/launch/issuing.h"

/* The linker calls these in place of callee_find and commands_apply. */
int fail_to_find(struct exchange *x, struct slice name,
                 struct endpoint **endpoint) __asm__("__wrap_callee_find");
int expect_cancellation(struct exchange *x, struct command *c) __asm__("__wrap_commands_apply");

int fail_to_find(struct exchange *x, struct slice name, struct endpoint **endpoint)
{
    (void)name;
    (void)endpoint;
    x->problem = *mock_ptr_type(const struct problem *);
    return -1;
}

/* Fails, because the test has no ledger from which the rounds could be read again. */
int expect_cancellation(struct exchange *x, struct command *c)
{
    function_called();
    assert_int_equal(c->type, COMMAND_FREE_ROUNDS_CANCEL);
    return problem_set(&x->problem, PROBLEM_INTERNAL, "The test ends here.");
}

/* Returns the HTTP status of the request. */
static int cancel_by_force(const struct problem *why_no_provider)
{
    const struct api api = {0};
    struct exchange x = {.api = &api};
    struct issuing job = {&x, .rounds = {.id = slice_of("rounds-1"), .status = ROUNDS_ISSUED}};

    will_return(fail_to_find, why_no_provider);
    assert_int_equal(issuing_cancel(&job, true), -1);
    return x.problem.status;
}

static void test_provider_that_cannot_be_called_is_skipped(void **state)
{
    struct problem disabled = {0}, unknown = {0};

    (void)state;
    problem_set(&disabled, PROBLEM_LAUNCH_UNAVAILABLE, "The provider is disabled.");
    problem_of_verdict(&unknown, VERDICT_UNKNOWN_PROVIDER);
    expect_function_calls(expect_cancellation, 2);
    cancel_by_force(&disabled);
    cancel_by_force(&unknown);
}

static void test_failed_read_of_the_provider_cancels_nothing(void **state)
{
    struct problem no_leader = {0};

    (void)state;
    problem_set(&no_leader, PROBLEM_UNAVAILABLE, "There is no leader.");
    assert_int_equal(cancel_by_force(&no_leader), 503);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_provider_that_cannot_be_called_is_skipped),
        cmocka_unit_test(test_failed_read_of_the_provider_cancels_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
