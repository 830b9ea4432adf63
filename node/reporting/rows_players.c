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
 * Only the state machine has the players' notes and last activity. The series give candidates for
 * rows, and the main loop is asked about a batch of those at a time.
 *
 * A check by staff counts only if it came after the last time in the period that the player reached
 * the threshold, or after the player became dormant (checks.c). A missing exchange rate fails the
 * report, unless the query has `partial`. The player may then have reached the threshold at any
 * time, or not at all, and so is listed as not converted and unchecked. */
#include "node/reporting/rows_players.h"

#include <stdlib.h>

#include "api/codec/time.h"
#include "statemachine/base/alloc.h"
#include "statemachine/types/texts.h"

struct candidate {
    wide_sum balance_minor;
    uint8_t scale;
    struct player_finding finding;
};

struct batch {
    size_t n;
    struct candidate candidates[ACTIVITY_PLAYERS_MAX];
    struct activity activities[ACTIVITY_PLAYERS_MAX];
    struct bytes players;     /* a text for each candidate */
    struct bytes labels;      /* two texts for each: the currency and the segment */
    size_t n_rows, n_dropped; /* what has become of the earlier batches' candidates */
};

static bool matches(const struct report_query *query, enum report_key key, struct slice value)
{
    return query->filters[key].len == 0 || slice_equal(query->filters[key], value);
}

/* Returns false if the row belongs to an earlier page. */
static bool add_row(struct report_table *table, const struct series_key *key,
                    const struct candidate *candidate)
{
    const struct player_finding *finding = &candidate->finding;
    char at[TIME_TEXT_MAX] = "", checked_at[TIME_TEXT_MAX] = "";

    if (finding->checked_at_ms != 0) {
        time_render(finding->checked_at_ms, checked_at);
    }
    if (finding->not_converted == NULL) {
        time_render((uint64_t)finding->at_ms, at);
    }
    const struct slice keys[REPORT_KEYS] = {
        [BY_PLAYER] = key->name,
        [BY_CURRENCY] = key->currency,
        [BY_SEGMENT] = key->segment,
        [DETAIL_TIME] = slice_of(at),
        [DETAIL_MARK] = slice_of(finding->mark),
        [DETAIL_CHECK] = slice_of(checked_at),
        [DETAIL_NOT_CONVERTED] = slice_of(finding->not_converted),
    };
    const struct sums sums = {
        .of[SUM_AMOUNT] = finding->sum_minor,
        .of[SUM_LATEST] = finding->latest_minor,
        .of[SUM_BALANCE] = candidate->balance_minor,
        .of[SUM_NOT_CONVERTED] = finding->not_converted != NULL,
    };

    return report_table_add(table, keys, candidate->scale, &sums);
}

/* One row beyond the limit tells the table of another page. */
static bool wants_rows(const struct player_scan *scan, const struct batch *b)
{
    return b->n_rows <= scan->table->limit && !scan->table->stopped;
}

/* Returns 1 if the candidate gets a row, 0 if not, or -1. */
static int judge(const struct player_scan *scan, struct slice player,
                 const struct activity *activity, struct player_finding *finding)
{
    if (scan->query->type == REPORT_DORMANT && !dormancy_find(scan, activity, finding)) {
        return 0;
    }
    /* If a rate is missing, the time at which the threshold was reached is unknown, so no check can
     * be known to follow it. */
    return finding->not_converted != NULL ? 1
                                          : check_find(scan, player, &activity->notebook, finding);
}

/* Turns the candidates into rows, and empties the batch. Returns 0 or -1. */
static int end_batch(const struct player_scan *scan, struct batch *b)
{
    struct activity_request request = {.players = slice_of_bytes(&b->players)};
    struct cursor players = cursor_of(b->players.base, b->players.len);
    struct cursor labels = cursor_of(b->labels.base, b->labels.len);

    if (scan->query->type == REPORT_DORMANT) {
        request.end_ms = (uint64_t)player_scan_end_ms(scan);
        request.cutoff_ms = (uint64_t)dormancy_cutoff_ms(scan);
    }
    int rc = feed_source_activity(scan->source, request, b->n, b->activities, scan->fault);

    for (size_t i = 0; rc >= 0 && i < b->n && wants_rows(scan, b); i++) {
        struct series_key key = {.name = text_take(&players)};

        key.currency = text_take(&labels);
        key.segment = text_take(&labels);
        rc = judge(scan, key.name, &b->activities[i], &b->candidates[i].finding);
        b->n_rows += rc == 1 && add_row(scan->table, &key, &b->candidates[i]);
        b->n_dropped += rc == 0;
    }
    b->n = 0;
    bytes_clear(&b->players);
    bytes_clear(&b->labels);
    return MIN(rc, 0);
}

/* A batch has no more candidates than the page has room for, unless many have been dropped. So a
 * small page reads few series. Returns 0 or -1. */
static int add_candidate(const struct player_scan *scan, struct batch *b,
                         const struct series *series, const struct player_finding *finding)
{
    text_append(&b->players, series->key.name);
    text_append(&b->labels, series->key.currency);
    text_append(&b->labels, series->key.segment);
    b->candidates[b->n++] =
        (struct candidate){series->totals.of[SUM_BALANCE], series->key.scale, *finding};
    const bool is_full =
        b->n == ACTIVITY_PLAYERS_MAX || b->n > MAX(scan->table->limit - b->n_rows, b->n_dropped);

    /* The next player would overwrite the text of not_converted. */
    return is_full || finding->not_converted != NULL ? end_batch(scan, b) : 0;
}

/* Rows sort as their series do. */
static int add_rows(const struct player_scan *scan, struct batch *b)
{
    const struct report_query *query = scan->query;
    struct slice only = query->filters[BY_PLAYER];
    int64_t last_bucket = (player_scan_end_ms(scan) - 1) / BUCKET_MS;
    struct series series;

    series_scan(scan->db, SERIES_PLAYER,
                only.len > 0 ? only : report_cursor_key(scan->table->after, BY_PLAYER),
                query->type == REPORT_THRESHOLDS ? threshold_oldest_bucket(scan) : last_bucket);
    while (wants_rows(scan, b) && series_next(scan->db, &series) &&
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
        const int rc = query->type == REPORT_THRESHOLDS ? threshold_find(scan, &series, &finding)
                                                        : dormancy_is_possible(scan, &series);

        if (rc < 0 || (rc == 1 && add_candidate(scan, b, &series, &finding) != 0)) {
            return -1;
        }
    }
    return end_batch(scan, b);
}

int rows_of_players(const struct player_scan *scan)
{
    if (checks_await(scan) != 0) {
        return -1;
    }
    struct batch *b = xcalloc(1, sizeof *b);
    const int rc = add_rows(scan, b);

    bytes_release(&b->players);
    bytes_release(&b->labels);
    free(b);
    return rc;
}
