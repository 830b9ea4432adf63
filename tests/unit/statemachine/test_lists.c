/* QUERY_LIST at its bounds, the backfill of many sessions, and compiled time zones. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "statemachine/types/zone_rules.h"
#include "tests/unit/support/ledger_fixture.h"

constexpr int MANY = 4500;

struct totals {
    unsigned steps, items;
    uint64_t unindexed;
};

static void apply(struct fixture *f, const struct command *c)
{
    assert_int_equal(fixture_apply(f, c), 0);
    assert_int_equal(f->outcome.verdict, VERDICT_APPLIED);
}

/* MANY players with a session each, written at level 1: half in the store, half in memory. */
static int set_up(void **state)
{
    struct fixture *f = test_malloc(sizeof *f);

    fixture_open(f, 1);
    assert_int_equal(fixture_world(f, (const char *const[]){"ann"}, 1), 0);
    for (unsigned i = 0; i < MANY; i++) {
        uint8_t token[SECRET_HASH_BYTES] = {0};
        char name[16];
        struct command c;

        snprintf(name, sizeof name, "p%u", i);
        c = create(COMMAND_PLAYER_CREATE, name);
        apply(f, &c);
        store_le32(token, i);
        c = create(COMMAND_SESSION_OPEN, name);
        c.player = c.name;
        c.principal = slice_of("demo");
        c.token_hash = token;
        c.ttl_s = 3600;
        apply(f, &c);
        if (i == MANY / 2) {
            assert_int_equal(fixture_checkpoint(f), 0);
        }
    }
    assert_int_equal(fixture_upgrade(f, FEATURE_LEVEL_2), 0);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    fixture_close(*state);
    test_free(*state);
    return 0;
}

/* Follows the cursor to the end of the list. A query that does not decode takes no step. */
static struct totals read_all(struct fixture *f, struct query q)
{
    struct totals totals = {0};
    struct bytes in = {0}, out = {0};
    bool broken = false;

    q.type = QUERY_LIST;
    q.limit = QUERY_RECORDS_MAX;
    do {
        struct list_step step;
        struct list_item item;
        struct answer a;

        bytes_clear(&in);
        query_encode(&q, &in);
        bytes_clear(&out);
        if (machine_query(f->machine, in.base, in.len, &out, &broken, &f->fault) != 0) {
            break;
        }
        assert_int_equal(answer_decode(out.base, out.len, &a, &f->fault), 0);
        for (step = list_step_of(a.payload); list_step_next(&step, &item) == 1;) {
            totals.items++;
        }
        assert_false(step.items.failed);
        totals.steps++;
        totals.unindexed = step.unindexed;
        q.list.cursor = step.cursor;
    } while (q.list.cursor.len > 0);
    assert_false(broken);
    bytes_release(&in);
    bytes_release(&out);
    return totals;
}

static void test_a_step_is_bounded(void **state)
{
    struct totals none =
        read_all(*state, (struct query){.list = {.kind = LIST_PLAYERS, .state = ITEM_BLOCKED}});

    assert_int_equal(none.items, 0);
    assert_int_equal(none.steps, 5); /* of 1,000 rows */
    struct totals all = read_all(*state, (struct query){.list = {.prefix = slice_of("p")}});

    assert_int_equal(all.items, MANY);
    assert_int_equal(all.steps, 9); /* of 500 items */
}

static void test_the_backfill_resumes_from_a_checkpoint(void **state)
{
    const struct query sessions = {.list = {.kind = LIST_SESSIONS}};
    const struct command reindex = {.type = COMMAND_REINDEX};
    struct fixture *f = *state;

    for (int i = 0; i < 2; i++) {
        assert_int_equal(fixture_checkpoint(f), 0);
        assert_int_equal(fixture_reopen(f), 0);
        assert_int_not_equal(read_all(f, sessions).unindexed, 0);
        apply(f, &reindex);
    }
    assert_int_equal(read_all(f, sessions).items, MANY);
}

static void test_no_query_breaks_the_replica(void **state)
{
    static const char *const names[] = {"", "ann", "d-ann", "demo", "EUR", "p7"};
    static const uint64_t numbers[] = {0, 1, 2, UINT64_MAX};
    unsigned seed = 1, answered = 0;

    for (unsigned i = 0; i < 1500; i++) {
        struct query q = {.list = {.kind = i % (LIST_KINDS + 1)}};
        struct slice *texts[] = {&q.principal, &q.id,         &q.player,
                                 &q.name,      &q.list.round, &q.list.prefix};
        char cursor[LIST_CURSOR_MAX + 1];

        for (size_t t = 0; t < sizeof texts / sizeof texts[0]; t++) {
            *texts[t] = slice_of(names[rand_r(&seed) % 6]);
        }
        q.seq = numbers[rand_r(&seed) % 4];
        q.list.from_ms = numbers[rand_r(&seed) % 4];
        q.list.to_ms = numbers[rand_r(&seed) % 4];
        memset(cursor, rand_r(&seed) % 21 - 1, sizeof cursor);
        q.list.cursor = (struct slice){cursor, (size_t)rand_r(&seed) % (sizeof cursor + 1)};
        answered += read_all(*state, q).steps > 0;
    }
    assert_in_range(answered, 1000, 1499);
}

static void test_compiled_zones_change_day_at_local_midnight(void **state)
{
    static const char *const names[] = {"UTC",
                                        "Asia/Kathmandu",
                                        "Europe/Dublin",
                                        "America/Santiago",
                                        "America/Havana",
                                        "Australia/Lord_Howe",
                                        "Africa/Casablanca",
                                        "Pacific/Kiritimati"};

    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        struct zone *zone = zone_open(slice_of(names[i]));
        struct compiled_zone compiled;

        assert_int_equal(zone_rules_compile(slice_of(names[i]), &compiled), 0);
        for (int64_t day = 20000; day < 40000; day++) { /* 2024 to 2079 */
            struct slice rules = {compiled.rules, compiled.rules_len};
            uint64_t start_ms = (uint64_t)zone_day_start_ms(zone, day);

            assert_int_equal(zone_rules_day(rules, start_ms), day);
            assert_int_equal(zone_rules_day(rules, start_ms - 1), day - 1);
        }
        zone_close(zone);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_step_is_bounded),
        cmocka_unit_test(test_the_backfill_resumes_from_a_checkpoint),
        cmocka_unit_test(test_no_query_breaks_the_replica),
        cmocka_unit_test(test_compiled_zones_change_day_at_local_midnight),
    };

    return cmocka_run_group_tests(tests, set_up, tear_down);
}
