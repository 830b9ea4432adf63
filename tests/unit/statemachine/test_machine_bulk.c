/* What tests/e2e/bulk cannot afford or reach: the bound on stored rows, and malformed commands. */
#include "statemachine/types/staff/bulk.h"
#include "tests/unit/support/machine_fixture.h"

constexpr int RECENT_PARTS = 2000; /* as the manual says */

static struct bulk_order order_number(uint32_t number)
{
    struct bulk_order order = {.operation = BULK_LOCK, .n_rows = 1};

    store_le32(order.digest, number);
    return order;
}

static void store_part(struct fixture *f, uint32_t number)
{
    const struct bulk_order order = order_number(number);
    char key[BULK_PART_KEY_BYTES];
    struct bytes payload = {0};

    bytes_append(&payload, bulk_part_key(&order, 0, key).base, sizeof key);
    bulk_row_append(&payload, &(struct bulk_row){.player = slice_of("alice")});
    apply(f, (struct command){COMMAND_BULK_PART, UINT32_MAX + f->index,
                              .payload = slice_of_bytes(&payload)});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    bytes_release(&payload);
}

static bool is_stored(struct fixture *f, uint32_t number)
{
    const struct bulk_order order = order_number(number);
    char key[BULK_PART_KEY_BYTES];
    struct bytes out = {0};
    const struct query q = {QUERY_BULK_PART, .payload = bulk_part_key(&order, 0, key)};
    const bool has_rows = ask(f, q, &out).payload.len > 0;

    bytes_release(&out);
    return has_rows;
}

static void start_job(struct fixture *f, uint32_t number)
{
    const struct slice any = slice_of("any");
    struct bytes payload = {0};

    bulk_start_append(&payload, &(struct bulk_start){order_number(number), .attempt = 1});
    apply(f, (struct command){COMMAND_BULK_START, UINT32_MAX + f->index, .id = any, .reason = any,
                              .payload = slice_of_bytes(&payload), .until_ms = f->time_ms,
                              .n_by = 1, .by = {{any, any, any, any, ROLE_PLATFORM, 1}}});
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
    bytes_release(&payload);
}

static void newer_parts_displace_only_those_of_jobs_that_never_started(void **state)
{
    enum { STARTED, REJECTED, WAITING };
    struct fixture *f = *state;

    fixture_upgrade(f, FEATURE_LEVEL_11);
    for (uint32_t number = 0; number < RECENT_PARTS; number++) {
        store_part(f, number);
    }
    start_job(f, STARTED);
    store_part(f, WAITING); /* a repeat takes no room */
    store_part(f, RECENT_PARTS);
    assert_true(is_stored(f, STARTED) && is_stored(f, REJECTED));
    store_part(f, RECENT_PARTS + 1);
    assert_false(is_stored(f, REJECTED));
    assert_true(is_stored(f, STARTED) && is_stored(f, WAITING));

    store_part(f, REJECTED); /* its requester asks again */
    assert_true(is_stored(f, REJECTED));
    assert_false(is_stored(f, WAITING));
}

static bool rows_valid(enum bulk_operation operation, struct bulk_row row, unsigned n_rows)
{
    const struct slice any = slice_of("any");
    const struct bulk_job job = {any,
                                 {operation, .n_rows = 1, .provider = any},
                                 .requester = any,
                                 .key = any,
                                 .reason = any};
    struct bytes payload = {0};

    bulk_job_append(&payload, &job);
    for (unsigned i = 0; i < n_rows; i++) {
        bulk_row_append(&payload, &row);
    }
    const bool is_valid = bulk_command_valid(
        &(struct command){COMMAND_BULK_ROWS, .player = slice_of("alice"),
                          .currency = slice_of("EUR"), .payload = slice_of_bytes(&payload)});

    bytes_release(&payload);
    return is_valid;
}

static void a_command_has_only_a_step_of_its_own_wallets_rows(void **)
{
    const struct bulk_row win = {slice_of("alice"), slice_of("EUR"), slice_of("w"),
                                 .amount_minor = 5};
    struct bulk_row wrong[] = {win, win, win, win, win};

    assert_true(rows_valid(BULK_VOID, win, BULK_STEP_ROWS));
    assert_false(rows_valid(BULK_VOID, win, BULK_STEP_ROWS + 1));
    assert_false(rows_valid(BULK_LOCK, win, 1));
    wrong[0].player = slice_of("bob");
    wrong[1].currency = slice_of("USD");
    wrong[2].id = slice_of("");
    wrong[3].amount_minor = -5;
    wrong[4].seq = 7;
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        assert_false(rows_valid(BULK_VOID, wrong[i], 1));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(newer_parts_displace_only_those_of_jobs_that_never_started,
                                        setup, teardown),
        cmocka_unit_test(a_command_has_only_a_step_of_its_own_wallets_rows),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
