/* One page of a report as typed rows, before rendering.
 *
 * A row has text keys and 128-bit sums. Rows with equal keys are added together, so a table can
 * combine any number of sources. Figures that cannot be added, such as RTP, are derived when
 * rendering. A table keeps only the first `limit` rows after its cursor, which bounds its memory
 * however many rows are offered. A spilling table passes all rows on instead. One thread at a time.
 */
#ifndef FLORIN_REPORT_TABLE_H
#define FLORIN_REPORT_TABLE_H

#include "statemachine/types/money.h"

/* In sort order. Keys compare bytewise. */
enum report_key {
    BY_AT,
    BY_SEQ, /* zero-padded */
    BY_KIND,
    BY_PLAYER,
    BY_MONTH,
    BY_DAY,
    BY_PROVIDER,
    BY_GATEWAY,
    BY_GAME,
    BY_CURRENCY,
    BY_ACCOUNT,
    BY_NAME,
    BY_SEGMENT,
    BY_CAMPAIGN,
    /* These describe a row and take no part in ordering or merging. */
    DETAIL_ID,
    DETAIL_ORIGINAL,
    DETAIL_ROUND,
    DETAIL_KEY,
    DETAIL_REASON,
    REPORT_KEYS,
};

/* Shards of different releases exchange rows, so the set of keys cannot grow. The lists of players
 * therefore reuse some keys and a measure under other names. */
#define DETAIL_TIME          DETAIL_ID
#define DETAIL_MARK          DETAIL_ORIGINAL
#define DETAIL_CHECK         DETAIL_ROUND
#define DETAIL_NOT_CONVERTED DETAIL_REASON
#define SUM_NOT_CONVERTED    SUM_WIN_COUNT /* 1 in a row with DETAIL_NOT_CONVERTED */

/* For the same reason, a statement reuses keys and measures that it has no other use for. */
#define BY_LINE_ORDER      BY_MONTH
#define DETAIL_LINE        DETAIL_KEY
#define DETAIL_DESCRIPTION DETAIL_REASON
#define SUM_HELD_CHANGE    SUM_PENDING_WITHDRAWALS
#define SUM_HAS_DETAILS    SUM_BET_COUNT

/* The GGR report reuses two measures as well. */
#define SUM_JACKPOT_WINS     SUM_DEBITS
#define SUM_CLASSIFIED_COUNT SUM_DEPOSIT_COUNT /* the entries that were examined for jackpots */

#define REPORT_BIT(index)    (1U << (index))
#define MEASURE_BIT(measure) (UINT64_C(1) << (measure))

/* A measure is a count or an amount. Amounts are in minor units, or in fine units if they have been
 * converted and not yet rounded (conversion.h). The read model stores the values of this enum: see
 * its SCHEMA_VERSION. */
enum measure {
    SUM_BETS,
    SUM_WINS,
    SUM_PROMO_WINS,
    SUM_ADJUSTMENTS,
    SUM_SHORTFALLS,
    SUM_DEPOSITS,
    SUM_WITHDRAWALS,
    SUM_REFUNDS,
    SUM_CHARGEBACKS,
    SUM_CORRECTIONS,
    SUM_MIGRATIONS,
    SUM_DEBT_CHANGE,
    SUM_BALANCE,
    SUM_HELD,
    SUM_UNALLOCATED,
    SUM_BET_COUNT,
    SUM_WIN_COUNT,
    SUM_ROLLBACK_COUNT,
    SUM_DEPOSIT_COUNT,
    SUM_WITHDRAWAL_COUNT,
    SUM_PENDING_WITHDRAWALS,
    SUM_OPEN_STAKES,
    SUM_OLD_ROUND_BETS, /* bets that SUM_OPEN_STAKES leaves out */
    SUM_DEBITS,
    SUM_BONUS_CHANGE, /* this and the next eight are the members of struct bonus_flows */
    SUM_GRANTED,
    SUM_BONUS_BETS,
    SUM_BONUS_WINS,
    SUM_CONVERTED,
    SUM_EXPIRED,
    SUM_FORFEITED,
    SUM_CAPPED,
    SUM_COVERED,
    /* Computed for a report, never stored. */
    SUM_OPENING,
    SUM_DEBT,
    SUM_AMOUNT,
    SUM_BONUS_BALANCE,
    SUM_LATEST,
    SUM_ROWS_OF_0_2, /* from a shard of that release, which lacks the later measures */
    MEASURES,
};

/* The measures that are no amounts. */
#define COUNT_MEASURES                                                                             \
    (MEASURE_BIT(SUM_BET_COUNT) | MEASURE_BIT(SUM_WIN_COUNT) | MEASURE_BIT(SUM_ROLLBACK_COUNT) |   \
     MEASURE_BIT(SUM_DEPOSIT_COUNT) | MEASURE_BIT(SUM_WITHDRAWAL_COUNT) |                          \
     MEASURE_BIT(SUM_OLD_ROUND_BETS) | MEASURE_BIT(SUM_ROWS_OF_0_2))

struct sums {
    wide_sum of[MEASURES];
};

struct report_row {
    struct sums sums;
    uint8_t scale;
    size_t cursor_len; /* bytes of `keys` before DETAIL_ID */
    char keys[];       /* REPORT_KEYS strings, each NUL-terminated */
};

struct report_table {
    struct slice after; /* borrowed; empty for the first page */
    size_t limit;
    struct report_row **rows; /* owned; valid after report_table_finish */
    size_t n_rows;
    size_t capacity;
    bool more; /* rows were dropped beyond the limit */
    int (*spill)(void *context, const struct report_row *row);
    void *context;
    bool stopped; /* `spill` has failed; further rows are dropped */
};

void report_table_init(struct report_table *table, struct slice after, size_t limit);
/* Starts a table without a limit. Whenever the table is full or finished, it passes its rows to
 * `spill`, which returns 0 or -1. Rows with equal keys may thus be spilled more than once, and the
 * receiver has to add them up. */
void report_table_init_spilling(struct report_table *table,
                                int (*spill)(void *context, const struct report_row *row),
                                void *context);
void report_table_release(struct report_table *table);

/* Copies a row into the table. Returns false, and adds nothing, if the row belongs to an earlier
 * page. */
bool report_table_add(struct report_table *table, const struct slice keys[REPORT_KEYS],
                      uint8_t scale, const struct sums *sums);

void report_table_add_row(struct report_table *table, const struct report_row *row);

/* Sorts, merges and truncates the rows. More may be added afterwards. */
void report_table_finish(struct report_table *table);

/* The caller frees the row. */
struct report_row *report_row_new(const struct slice keys[REPORT_KEYS], uint8_t scale,
                                  const struct sums *sums);
int report_row_compare(const struct report_row *a, const struct report_row *b);
/* Adds the sums of `other`, and frees it. */
void report_row_absorb(struct report_row *row, struct report_row *other);

/* The results borrow from the argument. A key that a malformed cursor lacks is empty. */
struct slice report_row_key(const struct report_row *row, enum report_key key);
struct slice report_row_cursor(const struct report_row *row);
struct slice report_cursor_key(struct slice cursor, enum report_key key);

#endif
