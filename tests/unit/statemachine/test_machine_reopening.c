/* The bound of the list of rejections. tests/scenarios/reopening.txt has the rules. */
#include "statemachine/types/level.h"
#include "statemachine/types/reopening/rejection.h"
#include "tests/model/reopening/commands.h"
#include "tests/unit/support/machine_fixture.h"

static enum verdict run(struct fixture *f, struct command *c)
{
    c->origin = f->index + 1;
    assert_int_equal(fixture_apply(f, c), 0);
    return f->outcome.verdict;
}

static enum verdict open_as(struct fixture *f, enum opening opening)
{
    struct command c = {0};
    struct bytes payload = {0};

    write_open(&c, &payload, opening);
    enum verdict verdict = run(f, &c);

    bytes_release(&payload);
    return verdict;
}

static void a_full_list_keeps_the_cluster_from_opening(void **state)
{
    struct command c;
    struct fixture f;
    char id[16];

    (void)state;
    fixture_open(&f, 1);
    command_upgrade(&c, FEATURE_LEVEL_3);
    run(&f, &c);
    assert_int_equal(open_as(&f, OPENING_RESEND), VERDICT_APPLIED);
    const struct reopening *reopening = machine_reopening(f.machine);

    c = (struct command){COMMAND_BET, .amount.digits = 1};
    c.principal = c.player = c.currency = slice_of("lost");
    for (unsigned i = 0; i <= REJECTIONS_MAX; i++) {
        assert_false(reopening->overflowed);
        snprintf(id, sizeof id, "b%u", i);
        c.id = slice_of(id);
        assert_int_equal(run(&f, &c), VERDICT_DEFERRED);
    }
    assert_int_equal(reopening->unresolved, REJECTIONS_MAX);
    assert_true(reopening->overflowed);
    assert_int_equal(open_as(&f, OPENING_PLAIN), VERDICT_UNRESOLVED);
    assert_int_equal(open_as(&f, OPENING_FORCED), VERDICT_APPLIED);
    fixture_close(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_full_list_keeps_the_cluster_from_opening),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
