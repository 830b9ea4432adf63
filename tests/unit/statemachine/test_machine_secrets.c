/* The roster and re-encryption both replace only what their sender has read. */
#include "statemachine/types/dialect/secret.h"
#include "statemachine/types/shard/roster.h"
#include "tests/unit/support/machine_fixture.h"

static enum verdict decide(struct fixture *f, struct command c, struct bytes *payload)
{
    c.origin = UINT32_MAX + machine_applied_index(f->machine);
    c.payload = slice_of_bytes(payload);
    apply(f, c);
    bytes_release(payload);
    return f->outcome.verdict;
}

static enum verdict send_roster(struct fixture *f, uint32_t revision, const char *keys)
{
    const struct roster roster = {revision, .count = 1, .nodes = {{1, .keys = slice_of(keys)}}};
    struct bytes payload = {0};

    roster_encode(&roster, &payload);
    return decide(f, (struct command){.type = COMMAND_ROSTER}, &payload);
}

static enum verdict reencrypt(struct fixture *f, const char *from, const char *to)
{
    const struct slice any = slice_of("any");
    struct bytes payload = {0};

    reencryption_encode(&(struct reencryption){SECRET_OF_KEY, slice_of(from), slice_of(to)},
                        &payload);
    return decide(f,
                  (struct command){COMMAND_REENCRYPT, .name = slice_of("signer"), .n_by = 1,
                                   .by = {{any, any, any, any, ROLE_OPERATOR, 1}}},
                  &payload);
}

static void a_roster_must_succeed_the_stored_one(void **state)
{
    struct fixture *f = *state;
    struct bytes buffer = {0};
    struct roster stored;

    fixture_upgrade(f, FEATURE_LEVEL_2);
    assert_int_equal(send_roster(f, 1, "a"), VERDICT_UPGRADE_REQUIRED);
    fixture_upgrade(f, FEATURE_LEVEL_3);
    assert_int_equal(send_roster(f, 1, "a"), VERDICT_APPLIED);
    assert_int_equal(send_roster(f, 1, "b"), VERDICT_SHARD_MAP_CHANGED);
    assert_int_equal(
        roster_decode(ask(f, (struct query){.type = QUERY_ROSTER}, &buffer).payload, &stored), 0);
    assert_true(slice_is(stored.nodes[0].keys, "a"));
    bytes_release(&buffer);
}

static void a_reencryption_of_an_outdated_ciphertext_changes_nothing(void **state)
{
    const struct query key = {QUERY_KEY, .name = slice_of("signer")};
    struct fixture *f = *state;
    struct bytes buffer = {0};

    fixture_upgrade(f, FEATURE_LEVEL_2);
    decide(f,
           (struct command){COMMAND_KEY_CREATE, .name = key.name, .principal = slice_of("signers"),
                            .role = ROLE_AUDITOR, .key_kind = KEY_HMAC, .sealed = slice_of("one")},
           &buffer);
    assert_int_equal(reencrypt(f, "one", "two"), VERDICT_UPGRADE_REQUIRED);
    fixture_upgrade(f, FEATURE_LEVEL_3);
    assert_int_equal(reencrypt(f, "one", "two"), VERDICT_APPLIED);
    assert_int_equal(reencrypt(f, "one", "six"), VERDICT_APPLIED);
    assert_true(slice_is(ask(f, key, &buffer).key_sealed, "two"));
    bytes_release(&buffer);
}
int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_roster_must_succeed_the_stored_one, setup, teardown),
        cmocka_unit_test_setup_teardown(a_reencryption_of_an_outdated_ciphertext_changes_nothing,
                                        setup, teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
