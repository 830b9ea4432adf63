/* The indexer leaves flushing to its caller, because it runs while the main loop may wait. */
#define _GNU_SOURCE /* RTLD_NEXT */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <dlfcn.h>
#include <locale.h>

#include "node/reporting/database/sql.h"
#include "node/reporting/indexer.h"
#include "api/backend/movement.h"
#include "statemachine/types/command_spec.h"
#include "tests/unit/support/ledger_fixture.h"

static wide_sum stored_stakes(struct database *db)
{
    struct series series;
    wide_sum sum = 0;

    series_scan(db, SERIES_PLAYER, slice_of(""), 0);
    while (series_next(db, &series)) {
        sum += series.totals.of[SUM_BETS];
    }
    return sum;
}

static struct feed_entry bet_of_one(uint64_t seq, const char *player, uint64_t at_ms)
{
    const struct account from = {ACCOUNT_PLAYER, slice_of(player)},
                         to = {ACCOUNT_PROVIDER, slice_of("demo")};

    return (struct feed_entry){
        .record = {.seq = seq,
                   .type = COMMAND_BET,
                   .verdict = VERDICT_APPLIED,
                   .principal = to.name,
                   .player = from.name,
                   .currency = slice_of("EUR"),
                   .n_postings = 1,
                   .postings = {{from, to, .amount_minor = 1}}},
        .context = {.effective_ms = at_ms,
                    .subject_seq = seq,
                    .subject_type = COMMAND_BET,
                    .round = slice_of("r"),
                    .in_round = {slice_of("r"), .opened_ms = 1, .bet_seq = seq, .stake_minor = 1,
                                 .change = STAKE_ADDED}},
    };
}

static bool add_amount(void *sum, const struct exception *round)
{
    *(wide_sum *)sum += round->amount_minor;
    return true;
}

static bool wants_all(void *context, enum exception_kind kind, struct slice provider,
                      struct slice segment)
{
    (void)context, (void)kind, (void)provider, (void)segment;
    return true;
}

static void expect_flushes(unsigned bets, unsigned players, uint64_t ms_between, unsigned expected)
{
    char directory[256], player[16];
    unsigned flushes = 0;
    wide_sum open_minor = 0;

    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (unsigned seq = 1; seq <= bets; seq++) {
        snprintf(player, sizeof player, "p%u", seq % players);
        const struct feed_entry entry = bet_of_one(seq, player, seq * ms_between);

        if (!indexer_add(db, rollup, &entry)) {
            assert_true(stored_stakes(db) == 0);
            assert_int_equal(database_position(db)->seq, seq - 1);
            rollup_make_room(rollup);
            flushes++;
            assert_true(stored_stakes(db) == 0);
            assert_true(indexer_add(db, rollup, &entry));
        }
    }
    rollup_flush(rollup);
    assert_int_equal(flushes, expected);
    assert_true(stored_stakes(db) == bets);
    exception_scan(db, (struct exception_range){.end_ms = 2, .stuck_end_ms = 2, .wants = wants_all},
                   add_amount, &open_minor);
    assert_true(open_minor == bets);
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

static void test_asks_for_a_flush_and_loses_nothing(void **state)
{
    (void)state;
    expect_flushes(9, 2, BUCKET_MS, 0); /* new buckets need none */
    expect_flushes(113000, 1, 0, 1);    /* too many round events */
}

/* rollup_make_room keeps up to 16,384 open bets in the buffer. */
static void test_a_whole_page_fits_beside_the_kept_bets(void **state)
{
    constexpr int KEPT = 16384;
    char directory[256];

    (void)state;
    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (unsigned seq = 1; seq <= KEPT + ROLLUP_ENTRIES; seq++) {
        const struct feed_entry entry = bet_of_one(seq, "alice", 0);

        assert_true(indexer_add(db, rollup, &entry));
        if (seq == KEPT) {
            rollup_make_room(rollup);
        }
    }
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

/* Long names fill the memory first. Each player also gets more measures than it has room for. */
static void test_a_full_rollup_loses_nothing(void **state)
{
    char directory[256], name[ID_MAX + 1];
    struct series_key key = {SERIES_PLAYER, .currency = slice_of("EUR")};
    struct sums ones;
    struct series series;
    unsigned n = 0;

    (void)state;
    for (int m = 0; m < MEASURES; m++) {
        ones.of[m] = 1;
    }
    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (; rollup_reserve(rollup, 0, 1); n++) {
        snprintf(name, sizeof name, "%0*u", ID_MAX, n);
        key.name = key.detail = key.segment = slice_of(name);
        rollup_add(rollup, &key, &ones, MEASURE_BIT(SUM_BETS));
        rollup_add(rollup, &key, &ones, n < 10 ? MEASURE_BIT(SUM_OPENING) - 1 : 0);
    }
    rollup_make_room(rollup);
    assert_true(rollup_reserve(rollup, 0, 1));
    assert_true(stored_stakes(db) == n + 10);
    series_scan(db, SERIES_PLAYER, slice_of(""), 0);
    assert_true(series_next(db, &series));
    for (int m = SUM_BETS + 1; m < SUM_OPENING; m++) {
        assert_true(series.totals.of[m] == 1);
    }
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

/* The buckets are spread over many eras of the history, and they fill the rollup. */
static void test_totals_are_kept_for_each_bucket(void **state)
{
    enum { PLAYERS = 700, CHANGES = 700, GAP = 37, FIRST = 100000 };
    char directory[256], name[16];
    struct series_key key = {SERIES_PLAYER, .currency = slice_of("EUR")};
    const uint64_t seven = (UINT64_C(1) << 7) - 1;
    struct sums ones;
    unsigned flushes = 0;

    (void)state;
    for (int m = 0; m < MEASURES; m++) {
        ones.of[m] = 1;
    }
    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (int i = 0; i < CHANGES * PLAYERS; i++) {
        snprintf(name, sizeof name, "p%d", i % PLAYERS);
        key.name = slice_of(name);
        for (; !rollup_reserve(rollup, FIRST + i / PLAYERS * GAP, 1); flushes++) {
            rollup_make_room(rollup);
        }
        rollup_add(rollup, &key, &ones, seven);
    }
    rollup_add(rollup, &key, &ones, 0);
    assert_true(rollup_reserve(rollup, 9 * FIRST, 1));
    rollup_add(rollup, &key, &ones, seven);
    rollup_flush(rollup);
    database_commit(db);
    assert_int_equal(flushes, 1);
    for (int64_t bucket = FIRST - 1; bucket < 2 * FIRST; bucket += 11) {
        struct series series = series_find(db, &key);
        const int64_t earlier = (bucket - FIRST + GAP - 1) / GAP;

        series_rewind(db, &series, bucket);
        assert_true(series.totals.of[SUM_BETS] == (earlier < CHANGES ? earlier : CHANGES));
    }
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

/* A change above 64 bits is added at once, and so overtakes the small changes that are deferred. */
static void test_large_and_deferred_changes_keep_their_buckets(void **state)
{
    constexpr int BUCKETS = 5;
    const struct series_key key = {SERIES_PLAYER, slice_of("alice"), .currency = slice_of("EUR")};
    const struct sums small = {.of[SUM_BETS] = 1}, large = {.of[SUM_BETS] = (wide_sum)1 << 64};
    char directory[256];

    (void)state;
    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (int64_t bucket = 0; bucket < BUCKETS; bucket++) {
        assert_true(rollup_reserve(rollup, bucket, 3));
        rollup_add(rollup, &key, &small, MEASURE_BIT(SUM_BETS));
        rollup_add(rollup, &key, &large, MEASURE_BIT(SUM_BETS));
        rollup_add(rollup, &key, &small, MEASURE_BIT(SUM_BETS));
    }
    rollup_flush(rollup);
    database_commit(db);
    for (int64_t bucket = 0; bucket <= BUCKETS; bucket++) {
        struct series series = series_find(db, &key);

        series_rewind(db, &series, bucket);
        assert_true(series.totals.of[SUM_BETS] == bucket * (large.of[SUM_BETS] + 2));
    }
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

static void test_every_recorded_type_has_a_movement(void **state)
{
    (void)state;
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);
        bool recorded = spec != NULL && spec->flow != FLOW_UNRECORDED;

        if (recorded != (movement_of(type) != NULL)) {
            fail_msg("api/backend/movement.c and command_spec.c disagree on type %u", type);
        }
    }
}

static struct database_position reopened(struct database **db, const char *directory)
{
    struct fault fault;

    database_close(*db);
    *db = database_open(directory, DATABASE_WRITE);
    assert_int_equal(database_check(*db, &fault), 0);
    return *database_position(*db);
}

static void test_text_of_another_release_is_indexed_again_alone(void **state)
{
    static const char *const changes[] = {"UPDATE text_position SET version = 99",
                                          "UPDATE position SET action_number = 9"};
    char directory[256];

    (void)state;
    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);

    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        *database_position(db) = (struct database_position){.seq = 5, .action = 7};
        database_commit(db);
        assert_int_equal(reopened(&db, directory).action, 7);
        database_commit(db);
        SQL_RUN(db, changes[i], "");
        SQL_RUN(db, "COMMIT", "");
        assert_int_equal(reopened(&db, directory).action, 0);
        assert_int_equal(database_position(db)->seq, 5);
    }
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

static bool locale_is_missing;

/* Takes the place of the C library's. */
locale_t newlocale(int mask, const char *name, locale_t base)
{
    typeof(newlocale) *real = (typeof(real))dlsym(RTLD_NEXT, "newlocale");

    return locale_is_missing ? (locale_t)0 : real(mask, name, base);
}

static void test_text_is_indexed_again_when_the_locale_returns(void **state)
{
    char directory[256];

    (void)state;
    fixture_folder(directory);
    locale_is_missing = true;
    struct database *db = database_open(directory, DATABASE_WRITE);

    database_position(db)->action = 7;
    database_commit(db);
    assert_int_equal(reopened(&db, directory).action, 7);
    locale_is_missing = false;
    assert_int_equal(reopened(&db, directory).action, 0);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_asks_for_a_flush_and_loses_nothing),
        cmocka_unit_test(test_a_whole_page_fits_beside_the_kept_bets),
        cmocka_unit_test(test_a_full_rollup_loses_nothing),
        cmocka_unit_test(test_totals_are_kept_for_each_bucket),
        cmocka_unit_test(test_large_and_deferred_changes_keep_their_buckets),
        cmocka_unit_test(test_every_recorded_type_has_a_movement),
        cmocka_unit_test(test_text_of_another_release_is_indexed_again_alone),
        cmocka_unit_test(test_text_is_indexed_again_when_the_locale_returns),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
