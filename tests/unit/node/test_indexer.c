/* The indexer leaves flushing to its caller, because it runs while the main loop may wait. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "node/reporting/indexer.h"
#include "node/reporting/movement.h"
#include "statemachine/types/command_spec.h"
#include "tests/unit/support/ledger_fixture.h"

static wide_sum stored_stakes(struct database *db)
{
    struct series series;
    wide_sum sum = 0;

    series_scan(db, SERIES_PLAYER, slice_of(""));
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
                    .in_round = {slice_of("r"), .opened_ms = 1, .bet_seq = seq,
                                 .change = STAKE_ADDED}},
    };
}

static void expect_one_flush(unsigned bets, unsigned players, uint64_t ms_between)
{
    char directory[256], player[16];
    unsigned flushes = 0;

    fixture_folder(directory);
    struct database *db = database_open(directory, DATABASE_WRITE);
    struct rollup *rollup = rollup_new(db);

    for (unsigned seq = 1; seq <= bets; seq++) {
        snprintf(player, sizeof player, "p%u", seq % players);
        const struct feed_entry entry = bet_of_one(seq, player, seq * ms_between);

        if (!indexer_add(db, rollup, &entry)) {
            assert_true(stored_stakes(db) == 0);
            assert_int_equal(database_position(db)->seq, seq - 1);
            rollup_flush(rollup);
            flushes++;
            assert_true(indexer_add(db, rollup, &entry));
        }
    }
    rollup_flush(rollup);
    assert_int_equal(flushes, 1);
    assert_true(stored_stakes(db) == bets);
    rollup_free(rollup);
    database_close(db);
    database_remove(directory);
    fixture_remove(directory);
}

static void test_asks_for_a_flush_and_loses_nothing(void **state)
{
    (void)state;
    expect_one_flush(2, 1, BUCKET_MS); /* a new bucket */
    expect_one_flush(33000, 33000, 0); /* too many series */
    expect_one_flush(33000, 1, 0);     /* too many round events */
}

static void test_every_recorded_type_has_a_movement(void **state)
{
    (void)state;
    for (unsigned type = 0; type <= UINT8_MAX; type++) {
        const struct command_spec *spec = command_spec(type);
        bool recorded = spec != NULL && spec->flow != FLOW_UNRECORDED;

        if (recorded != (movement_of(type) != NULL)) {
            fail_msg("node/reporting/movement.c and command_spec.c disagree on type %u", type);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_asks_for_a_flush_and_loses_nothing),
        cmocka_unit_test(test_every_recorded_type_has_a_movement),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
