/* QUERY_ACTIVITY at its bounds. tests/e2e/reports/due-diligence.test.js checks the reports. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "statemachine/types/activity.h"
#include "statemachine/types/texts.h"
#include "tests/unit/support/ledger_fixture.h"

constexpr int WINS = 2 * LIST_STEP_ROWS + 100;

static void apply(struct fixture *f, struct command c)
{
    assert_int_equal(fixture_apply(f, &c), 0);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

/* Each player has a deposit. Ann then bets, and has a long run of wins, which are no activity. */
static int set_up(void **state)
{
    struct fixture *f = test_malloc(sizeof *f);

    fixture_open(f, 1);
    assert_int_equal(fixture_world(f, (const char *const[]){"ann", "bob"}, 2), 0);
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_2), 0);
    apply(f, money(COMMAND_BET, "demo", "b", "ann", "EUR", 1));
    for (unsigned i = 0; i < WINS; i++) {
        char id[16];

        snprintf(id, sizeof id, "w%u", i);
        apply(f, money(COMMAND_WIN, "demo", id, "ann", "EUR", 1));
        if (i == WINS / 2) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    fixture_close(*state);
    test_free(*state);
    return 0;
}

/* Asks until every player has an answer, and returns the number of queries. */
static unsigned ask_all(struct fixture *f, const char *const *names, size_t n,
                        struct activity *found)
{
    struct activity_request request = {.end_ms = UINT64_MAX, .cutoff_ms = UINT64_MAX};
    struct bytes payload = {0}, in = {0}, out = {0};
    unsigned n_queries = 0;
    bool broken;

    for (size_t done = 0; done < n; n_queries++) {
        struct answer a;

        bytes_clear(&payload);
        activity_request_append(&payload, &request);
        for (size_t i = done; i < n; i++) {
            text_append(&payload, slice_of(names[i]));
        }
        bytes_clear(&in);
        query_encode(&(struct query){QUERY_ACTIVITY, .payload = slice_of_bytes(&payload)}, &in);
        bytes_clear(&out);
        assert_int_equal(machine_query(f->machine, in.base, in.len, &out, &broken, &f->fault), 0);
        assert_int_equal(answer_decode(out.base, out.len, &a, &f->fault), 0);
        struct activity_step step = activity_step_of(a.payload);

        assert_false(step.is_unindexed);
        while (step.items.left > 0) {
            found[done++] = activity_take(&step.items);
        }
        request.resume_seq = step.resume_seq;
    }
    bytes_release(&payload);
    bytes_release(&in);
    bytes_release(&out);
    return n_queries;
}

static void a_long_search_goes_on_in_the_next_query(void **state)
{
    static const char *const names[] = {"bob", "ann", "nobody", "", "bob"};
    static const enum command_type types[] = {COMMAND_DEPOSIT, COMMAND_BET, 0, 0, COMMAND_DEPOSIT};
    struct activity found[5];

    assert_int_equal(ask_all(*state, names, 5, found), 3);
    for (size_t i = 0; i < 5; i++) {
        assert_int_equal(found[i].entry_type, types[i]);
        assert_int_equal(found[i].entry_ms != 0, types[i] != 0);
    }
}

static void one_query_answers_for_a_whole_batch(void **state)
{
    const char *names[ACTIVITY_PLAYERS_MAX + 1];
    struct activity found[ACTIVITY_PLAYERS_MAX + 1];

    for (size_t i = 0; i <= ACTIVITY_PLAYERS_MAX; i++) {
        names[i] = "bob";
    }
    assert_int_equal(ask_all(*state, names, ACTIVITY_PLAYERS_MAX, found), 1);
    assert_int_equal(ask_all(*state, names, ACTIVITY_PLAYERS_MAX + 1, found), 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_long_search_goes_on_in_the_next_query),
        cmocka_unit_test(one_query_answers_for_a_whole_batch),
    };

    return cmocka_run_group_tests(tests, set_up, tear_down);
}
