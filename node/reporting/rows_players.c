/* Computes the reports `thresholds` and `dormant`; rows_players.h has the contract.
 *
 * Staff use these lists to find the players who need a check, such as those who have deposited
 * 2,000, or who have long been idle. A player's series is the player's running totals in one
 * currency (database/database.h). Each series is rewound to the end of the period, so a row has the
 * balance of that time. Without a conversion, a player has a row for each currency that meets the
 * condition.
 *
 * Series come in the order of the rows, so a page begins at its cursor's player and stops one row
 * after its limit. A page can still read every player if few are listed.
 *
 * A check by staff counts only if it came after the last time in the period that the player reached
 * the threshold, or after the player became dormant (checks.c). A missing exchange rate fails the
 * report, unless the query has `partial`. The player may then have reached the threshold at any
 * time, or not at all, and so is listed as not converted and unchecked. */
#include "node/reporting/rows_players.h"

#include "api/codec/time.h"

static bool matches(const struct report_query *query, enum report_key key, struct slice value)
{
    return query->filters[key].len == 0 || slice_equal(query->filters[key], value);
}

/* Returns false if the row belongs to an earlier page. */
static bool add_row(struct report_table *table, const struct series *series,
                    const struct player_finding *finding)
{
    char at[TIME_TEXT_MAX] = "", checked_at[TIME_TEXT_MAX] = "";

    if (finding->checked_at_ms != 0) {
        time_render(finding->checked_at_ms, checked_at);
    }
    if (finding->not_converted == NULL) {
        time_render((uint64_t)finding->at_ms, at);
    }
    const struct slice keys[REPORT_KEYS] = {
        [BY_PLAYER] = series->key.name,
        [BY_CURRENCY] = series->key.currency,
        [BY_SEGMENT] = series->key.segment,
        [DETAIL_TIME] = slice_of(at),
        [DETAIL_MARK] = slice_of(finding->mark),
        [DETAIL_CHECK] = slice_of(checked_at),
        [DETAIL_NOT_CONVERTED] = slice_of(finding->not_converted),
    };
    const struct sums sums = {
        .of[SUM_AMOUNT] = finding->sum_minor,
        .of[SUM_LATEST] = finding->latest_minor,
        .of[SUM_BALANCE] = series->totals.of[SUM_BALANCE],
        .of[SUM_NOT_CONVERTED] = finding->not_converted != NULL,
    };

    return report_table_add(table, keys, series->key.scale, &sums);
}

/* Rows sort as their series do. One row beyond the limit tells the table of another page. */
int rows_of_players(const struct player_scan *scan)
{
    const struct report_query *query = scan->query;
    struct report_table *table = scan->table;
    struct slice only = query->filters[BY_PLAYER];
    int64_t last_bucket = (player_scan_end_ms(scan) - 1) / BUCKET_MS;
    struct series series;
    size_t n_rows = 0;

    if (checks_await(scan) != 0) {
        return -1;
    }
    series_scan(scan->db, SERIES_PLAYER,
                only.len > 0 ? only : report_cursor_key(table->after, BY_PLAYER),
                query->type == REPORT_THRESHOLDS ? threshold_oldest_bucket(scan) : last_bucket);
    while (n_rows <= table->limit && !table->stopped && series_next(scan->db, &series) &&
           matches(query, BY_PLAYER, series.key.name)) {
        struct player_finding finding = {0};

        if (*scan->stopping) {
            return fault_set(scan->fault, "the node is stopping");
        }
        if (!matches(query, BY_CURRENCY, series.key.currency) ||
            !report_query_has_segment(query, series.key.segment)) {
            continue;
        }
        series_rewind(scan->db, &series, last_bucket + 1);
        int rc = query->type == REPORT_THRESHOLDS ? threshold_find(scan, &series, &finding)
                                                  : dormancy_find(scan, series, &finding);

        /* If a rate is missing, the time at which the threshold was reached is unknown, so no check
         * can be known to follow it. */
        if (rc == 1 && finding.not_converted == NULL) {
            rc = check_find(scan, series.key.name, &finding);
        }
        if (rc < 0) {
            return -1;
        }
        n_rows += rc == 1 && add_row(table, &series, &finding);
    }
    return 0;
}
