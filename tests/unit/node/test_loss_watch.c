/* Which entries the watch counts, what it reads from the reports, and what it stores. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "node/reporting/indexer.h"
#include "node/reporting/watch.h"
#include "statemachine/base/alloc.h"
#include "tests/unit/support/ledger_fixture.h"

enum : int64_t { MINUTE = 60'000, DAY = MINUTE * 60 * 24 };
static constexpr int64_t NOON = 20'000 * DAY + DAY / 2;

/* A report database with its watch, and the fields of the next entries. */
struct casino {
    char directory[256];
    struct database *db;
    struct rollup *rollup;
    struct loss_watch *watch; /* NULL: a release without one indexes */
    int64_t now_ms;
    const char *provider, *currency, *game, *segment;
    struct losing_list losing;
};

static void start(struct casino *c)
{
    c->db = database_open(c->directory, DATABASE_WRITE);
    c->rollup = rollup_new(c->db);
}

static void stop(struct casino *c)
{
    loss_watch_free(c->watch);
    rollup_free(c->rollup);
    database_close(c->db);
}

static void restart(struct casino *c)
{
    stop(c);
    start(c);
    c->watch = loss_watch_open(c->db);
}

static struct feed_entry entry_of(const struct casino *c, enum command_type type, int64_t euros)
{
    const struct account player = {ACCOUNT_PLAYER, slice_of("alice")},
                         provider = {ACCOUNT_PROVIDER, slice_of(c->provider)};
    const struct account from = type == COMMAND_WIN ? provider : player,
                         to = type == COMMAND_WIN ? player : provider;
    const uint64_t seq = database_position(c->db)->seq + 1;

    return (struct feed_entry){
        .record = {seq, .type = type, .verdict = VERDICT_APPLIED, .scale = 2,
                   .requested_minor = 100 * euros, .principal = provider.name,
                   .player = player.name, .currency = slice_of(c->currency), .debit = from,
                   .credit = to, .n_postings = 1, .postings = {{from, to, 100 * euros}}},
        .context = {(uint64_t)c->now_ms, seq, type, .game = slice_of(c->game),
                    .segment = slice_of(c->segment)},
    };
}

static void add(struct casino *c, const struct feed_entry *entry)
{
    assert_true(indexer_add(c->db, c->rollup, entry));
    if (c->watch != NULL) {
        loss_watch_add(c->watch, entry);
    }
}

static void book(struct casino *c, enum command_type type, int n, int64_t euros)
{
    for (int i = 0; i < n; i++) {
        const struct feed_entry entry = entry_of(c, type, euros);

        add(c, &entry);
    }
}

/* Commits, as the follower does, and returns the number of losing providers. */
static size_t judge(struct casino *c)
{
    struct fault fault;

    rollup_flush(c->rollup);
    loss_watch_save(c->watch);
    database_commit(c->db);
    loss_watch_judge(c->watch, c->now_ms, &c->losing);
    assert_int_equal(database_check(c->db, &fault), 0);
    return c->losing.n;
}

/* Forty days that no watch has seen. The last 28 have stakes of 500,000 each, from two providers,
 * so a surge pages above 5,000. */
static int setup_casino(void **state)
{
    struct casino *c = *state = xcalloc(1, sizeof *c);

    *c = (struct casino){.currency = "EUR", .game = "book", .segment = ""};
    fixture_folder(c->directory);
    start(c);
    for (int day = -40; day < 0; day++) {
        c->now_ms = NOON + day * DAY;
        c->provider = "zenith";
        book(c, COMMAND_BET, 1, day < -28 ? 9'000'000 : 400'000);
        c->provider = "acme";
        book(c, COMMAND_BET, 1, 100'000);
    }
    c->now_ms = NOON;
    c->watch = loss_watch_open(c->db);
    return (int)judge(c);
}

static int teardown_casino(void **state)
{
    struct casino *c = *state;

    stop(c);
    database_remove(c->directory);
    fixture_remove(c->directory);
    free(c);
    return 0;
}

static void expect_metric(struct casino *c, const char *line)
{
    struct bytes text = {0};

    losing_write_metrics(&c->losing, &text);
    bytes_append_u8(&text, 0);
    assert_string_equal(strstr((const char *)text.base, "\nflorin_provider_losing{") + 1, line);
    bytes_release(&text);
}

static void test_an_old_ledger_is_judged_at_once_by_its_stakes(void **state)
{
    struct casino *c = *state;

    book(c, COMMAND_WIN, 11, 500);
    assert_int_equal(judge(c), 0);
    book(c, COMMAND_WIN, 1, 1);
    assert_int_equal(judge(c), 1);
    expect_metric(
        c, "florin_provider_losing{provider=\"acme\",currency=\"EUR\",game=\"book\"} 5501.00\n");
    c->now_ms += 30 * MINUTE;
    assert_int_equal(judge(c), 0);
}

static void test_a_currency_without_recent_stakes_is_not_judged(void **state)
{
    struct casino *c = *state;

    c->now_ms += 28 * DAY;
    book(c, COMMAND_WIN, 3, 5);
    assert_int_equal(judge(c), 0);
}

static void test_names_the_game_that_has_lost_most_in_all_segments(void **state)
{
    struct casino *c = *state;
    char name[16];

    c->game = "earlier";
    book(c, COMMAND_WIN, 1, 900'000);
    c->now_ms += 30 * MINUTE;
    book(c, COMMAND_BET, 1, 1);
    c->game = name;
    for (int i = 0; i < 50; i++) {
        snprintf(name, sizeof name, "honest-%d", i);
        book(c, COMMAND_BET, 1, i % 2 ? 1 : 10'000);
        book(c, COMMAND_WIN, 1, i % 2 ? 5000 : 5001);
    }
    c->game = "Joe's \"Gold\" \\ 2";
    book(c, COMMAND_WIN, 20, 200);
    c->now_ms += 15 * MINUTE;
    for (int i = 0; i < 2; i++) {
        c->segment = i == 0 ? "de" : "se";
        book(c, COMMAND_WIN, 20, 200);
    }
    assert_int_equal(judge(c), 1);
    expect_metric(c, "florin_provider_losing{provider=\"acme\",currency=\"EUR\","
                     "game=\"Joe's \\\"Gold\\\" \\\\ 2\"} 11999.00\n");
}

static void test_a_restart_keeps_the_window_and_the_history(void **state)
{
    struct casino *c = *state;

    book(c, COMMAND_WIN, 10, 1000);
    assert_int_equal(judge(c), 1);
    c->now_ms += DAY;
    book(c, COMMAND_WIN, 19, 1000);
    assert_int_equal(judge(c), 0);
    book(c, COMMAND_WIN, 5, 1000); /* uncommitted, so the follower would index these again */
    restart(c);
    assert_int_equal(judge(c), 0);
    book(c, COMMAND_WIN, 1, 1);
    assert_int_equal(judge(c), 1);
    restart(c);
    assert_int_equal(judge(c), 1);
    assert_true(c->losing.items[0].loss_minor == 19'001'00);
}

static void test_staff_void_a_leaked_keys_night_and_the_next_one_pages(void **state)
{
    struct casino *c = *state;
    const uint64_t first_seq = database_position(c->db)->seq + 1;

    book(c, COMMAND_WIN, 40, 49'999);
    assert_int_equal(judge(c), 1);
    c->now_ms += DAY;
    for (uint64_t i = 0; i < 40; i++) {
        struct feed_entry entry = entry_of(c, COMMAND_ROLLBACK, 49'999);

        entry.record.actor = slice_of("anna");
        entry.context.subject_seq = first_seq + i;
        entry.context.subject_type = COMMAND_WIN;
        add(c, &entry);
    }
    assert_int_equal(judge(c), 0);
    restart(c);
    book(c, COMMAND_WIN, 2, 49'999);
    assert_int_equal(judge(c), 1);
}

static void test_one_win_pages_in_a_currency_that_the_provider_does_not_play_in(void **state)
{
    struct casino *c = *state;

    book(c, COMMAND_WIN, 1, 3'000'000);
    c->currency = "BTC";
    c->game = "";
    book(c, COMMAND_WIN, 1, 1000);
    assert_int_equal(judge(c), 1);
    expect_metric(c,
                  "florin_provider_losing{provider=\"acme\",currency=\"BTC\",game=\"\"} 1000.00\n");
    book(c, COMMAND_BET, 1, 1); /* the currency's first day is not judged */
    book(c, COMMAND_WIN, 3, 1000);
    assert_int_equal(judge(c), 0);
}

static void test_five_holds_page_in_a_new_currency_and_across_a_restart(void **state)
{
    struct casino *c = *state;

    c->currency = "USD";
    book(c, COMMAND_BET, 1, 100);
    for (int i = 1; i <= 5; i++) {
        struct feed_entry entry = entry_of(c, COMMAND_WIN, 30);

        entry.context.held_for_max_loss = true;
        add(c, &entry);
        assert_int_equal(judge(c), i == 5);
        restart(c);
    }
}

static void test_staffs_credits_and_imported_or_rejected_wins_do_not_count(void **state)
{
    struct casino *c = *state;

    for (int i = 0; i < 9; i++) {
        struct feed_entry entry = entry_of(c, COMMAND_WIN, 100'000);

        entry.record.actor = slice_of(i % 3 == 0 ? "anna" : "");
        entry.record.imported = i % 3 == 1;
        entry.record.verdict = i % 3 == 2 ? VERDICT_ROLLED_BACK : VERDICT_APPLIED;
        add(c, &entry);
    }
    assert_int_equal(judge(c), 0);
}

static void test_the_list_is_bounded_and_survives_the_wire(void **state)
{
    struct casino *c = *state;
    struct bytes wire = {0};
    struct losing taken;
    char name[16];
    size_t n = 0;

    c->provider = name;
    for (int i = 2 * LOSING_MAX; i > 0; i--) {
        snprintf(name, sizeof name, "p%d", i);
        book(c, COMMAND_WIN, 2, 10'000 + i);
    }
    assert_int_equal(judge(c), LOSING_MAX);
    losing_append(&c->losing, &wire);
    for (struct cursor in = cursor_of(wire.base, wire.len); losing_take(&in, &taken); n++) {
        assert_string_equal(taken.game, "book");
        assert_true(taken.loss_minor == 200 * (10'000 + strtol(taken.provider + 1, NULL, 10)));
    }
    assert_int_equal(n, LOSING_MAX);
    bytes_release(&wire);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup_casino, teardown_casino)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_an_old_ledger_is_judged_at_once_by_its_stakes),
        TEST(test_a_currency_without_recent_stakes_is_not_judged),
        TEST(test_names_the_game_that_has_lost_most_in_all_segments),
        TEST(test_a_restart_keeps_the_window_and_the_history),
        TEST(test_staff_void_a_leaked_keys_night_and_the_next_one_pages),
        TEST(test_one_win_pages_in_a_currency_that_the_provider_does_not_play_in),
        TEST(test_five_holds_page_in_a_new_currency_and_across_a_restart),
        TEST(test_staffs_credits_and_imported_or_rejected_wins_do_not_count),
        TEST(test_the_list_is_bounded_and_survives_the_wire),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
