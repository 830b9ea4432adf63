/* What tests/scenarios/reconciliations.txt cannot reach: the limits and the verifier. */
#include <sodium.h>

#include "statemachine/machine_private.h"
#include "statemachine/features/reconciliation/reconciliation.h"
#include "tests/unit/support/audit_threads.h"

static const struct slice one_difference = {"\1\0\0\0x", 5};

static enum verdict send_step(struct fixture *f, enum command_type type, const char *id)
{
    const struct slice any = slice_of("any");
    bool saves = type == COMMAND_RECONCILIATION_SAVE;
    struct save_step step = {.staged = saves, .data = one_difference};
    struct bytes payload = {0};

    crypto_generichash(step.content, HASH_BYTES, (const uint8_t *)one_difference.base,
                       one_difference.len, NULL, 0);
    save_step_append(&payload, &step);
    apply(f,
          (struct command){type, UINT32_MAX + f->index, .name = slice_of(id),
                           .payload = slice_of_bytes(&payload), .note = slice_of(saves ? "n" : ""),
                           .n_by = saves, .by = {{any, any, any, any, ROLE_PLATFORM, 1}}});
    bytes_release(&payload);
    return f->outcome.verdict;
}

static void the_quota_stops_new_saves_until_the_next_day(void **state)
{
    struct fixture *f = *state;

    fixture_upgrade(f, FEATURE_LEVEL_3);
    state_put_reconciliation_totals(
        &f->machine->state,
        &(struct reconciliation_totals){.bytes_today = SAVED_BYTES_PER_DAY - 1});
    assert_int_equal(send_step(f, COMMAND_RECONCILIATION_PART, "a"), VERDICT_APPLIED);
    assert_int_equal(send_step(f, COMMAND_RECONCILIATION_PART, "b"), VERDICT_SAVE_QUOTA);
    assert_int_equal(send_step(f, COMMAND_RECONCILIATION_SAVE, "a"), VERDICT_APPLIED);
    f->time_ms += MS_PER_DAY;
    assert_int_equal(send_step(f, COMMAND_RECONCILIATION_PART, "b"), VERDICT_APPLIED);
}

static void the_verifier_finds_an_altered_difference(void **state)
{
    const struct saved_difference altered[] = {
        {.fields = slice_of("y")},
        {.fields = slice_of("x"), .resolved_by = slice_of("nobody")},
    };
    struct fixture *f = *state;

    fixture_upgrade(f, FEATURE_LEVEL_3);
    send_step(f, COMMAND_RECONCILIATION_PART, "a");
    send_step(f, COMMAND_RECONCILIATION_SAVE, "a");
    for (size_t i = 0; i < sizeof altered / sizeof *altered; i++) {
        state_put_difference(&f->machine->state, slice_of("a"), 1, &altered[i]);
        assert_int_equal(audit_also_on_threads(f->machine, &f->fault), -1);
        assert_non_null(strstr(f->fault.text, "reconciliation a"));
    }
    state_put_difference(&f->machine->state, slice_of("a"), 1,
                         &(struct saved_difference){.fields = slice_of("x")});
    assert_int_equal(machine_audit(f->machine, &f->fault), 0);
}

static bool part_valid(uint16_t staged, size_t len)
{
    struct bytes payload = {0};

    save_step_append(&payload,
                     &(struct save_step){.staged = staged, .data = {one_difference.base, len}});
    bool valid = reconciliation_command_valid(&(struct command){
        COMMAND_RECONCILIATION_PART, .name = slice_of("a"), .payload = slice_of_bytes(&payload)});

    bytes_release(&payload);
    return valid;
}

static void a_part_is_whole_and_within_the_limit(void **state)
{
    (void)state;
    assert_true(part_valid(SAVED_DIFFERENCES_MAX - 1, one_difference.len));
    assert_false(part_valid(SAVED_DIFFERENCES_MAX, one_difference.len));
    for (size_t len = 0; len < one_difference.len; len++) {
        assert_false(part_valid(0, len));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_quota_stops_new_saves_until_the_next_day, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(the_verifier_finds_an_altered_difference, setup, teardown),
        cmocka_unit_test(a_part_is_whole_and_within_the_limit),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
