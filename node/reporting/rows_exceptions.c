/* The exceptions report. The database selects the entries, and the ledger supplies their details.
 */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "api/codec/time.h"
#include "node/reporting/rows.h"

enum { BATCH_MAX = 64 }; /* bets wait while the main loop reads these */

struct listing {
    struct feed_source *source;
    const struct report_query *query;
    struct exception batch[BATCH_MAX];
    uint32_t n_batched, n_read;
    struct report_table *table;
    size_t n_rows; /* added by the current scan */
    struct fault *fault;
    bool failed;
};

static bool add_row(struct report_table *table, const struct exception *exception,
                    const struct feed_entry *entry)
{
    const struct record *r = &entry->record;
    char at[TIME_TEXT_MAX], seq[24];

    time_render((uint64_t)exception->at_ms, at);
    snprintf(seq, sizeof seq, "%020" PRIu64, r->seq);
    const struct slice keys[REPORT_KEYS] = {
        [BY_AT] = slice_of(at),
        [BY_SEQ] = slice_of(seq),
        [BY_KIND] = slice_of(exception_kind_name(exception->kind)),
        [BY_PLAYER] = r->player,
        [BY_PROVIDER] = rows_provider_of(entry),
        [BY_GATEWAY] = r->gateway,
        [BY_CURRENCY] = r->currency,
        [DETAIL_ID] = r->id,
        [DETAIL_ORIGINAL] = r->original,
        [DETAIL_ROUND] = entry->context.round,
        [DETAIL_KEY] = r->key,
        [DETAIL_REASON] = r->reason,
    };

    return report_table_add(table, keys, r->scale,
                            &(struct sums){.of[SUM_AMOUNT] = exception->amount_minor});
}

static bool is_double_payment(enum exception_kind kind)
{
    return kind == EXCEPTION_WIN_AFTER_FINAL || kind == EXCEPTION_WIN_WITH_SETTLE ||
           kind == EXCEPTION_WITHDRAWAL_IN_DOUBT;
}

/* A round can be closed and a hold kept without an entry, so the current state has the last word.
 */
static bool visit_entry(void *context, const struct feed_entry *entry)
{
    struct listing *listing = context;
    const struct exception *exception = &listing->batch[listing->n_read++];
    const struct feed_round *round = &entry->context.in_round;
    struct slice player = listing->query->filters[BY_PLAYER];

    if (!report_query_has_segment(listing->query, entry->context.segment) ||
        !report_query_has_provider(listing->query, rows_provider_of(entry)) ||
        (player.len > 0 && !slice_equal(player, entry->record.player)) ||
        (exception->kind == EXCEPTION_EXPIRED_HOLD && rows_hold_is_kept(entry)) ||
        (is_double_payment(exception->kind) && !entry->context.is_paid_twice)) {
        return true;
    }
    if (exception->kind != EXCEPTION_STUCK_ROUND ||
        !(round->closed || round->change == STAKES_SETTLED)) {
        listing->n_rows += add_row(listing->table, exception, entry);
    }
    return true;
}

static void read_batch(struct listing *listing)
{
    const struct feed_scan scan = {0, listing->n_batched, visit_entry, .context = listing};
    struct bytes seqs = {0};

    if (listing->n_batched == 0) {
        return;
    }
    for (uint32_t i = 0; i < listing->n_batched; i++) {
        bytes_append_u64(&seqs, listing->batch[i].seq);
    }
    int rc =
        feed_source_scan_current(listing->source, &scan, slice_of_bytes(&seqs), listing->fault);

    if (rc >= 0 && listing->n_read < listing->n_batched) {
        rc = fault_set(listing->fault, "ledger entry %" PRIu64 " was not read in time",
                       listing->batch[listing->n_read].seq);
    }
    listing->failed = rc < 0;
    listing->n_batched = listing->n_read = 0;
    bytes_release(&seqs);
}

/* One row beyond the limit tells the table that there is another page. */
static bool visit(void *context, const struct exception *exception)
{
    struct listing *listing = context;

    listing->batch[listing->n_batched++] = *exception;
    if (listing->n_batched == BATCH_MAX) {
        read_batch(listing);
    }
    return !listing->failed && !listing->table->stopped && listing->n_rows <= listing->table->limit;
}

static struct exception_range range_of(const struct report_query *query, struct slice after)
{
    int64_t end_ms = zone_day_start_ms(query->zone, query->to_day + 1);
    struct exception_range range = {
        .from_ms = zone_day_start_ms(query->zone, query->from_day),
        .end_ms = MIN(end_ms, query->now_ms + 1),
        .player = query->filters[BY_PLAYER],
    };
    uint64_t at_ms, seq;

    if (time_parse(report_cursor_key(after, BY_AT), &at_ms) == 0 &&
        slice_number(report_cursor_key(after, BY_SEQ), &seq) == 0 &&
        (int64_t)at_ms >= range.from_ms) {
        range.from_ms = (int64_t)at_ms;
        range.from_seq = seq;
    }
    return range;
}

int rows_of_exceptions(struct database *db, struct feed_source *source,
                       const struct report_query *query, struct report_table *table,
                       struct fault *fault)
{
    struct listing listing = {.source = source, .query = query, .table = table, .fault = fault};
    struct exception_range range = range_of(query, table->after);
    const unsigned kinds = exception_kinds_parse(query->filters[BY_KIND]);

    if (kinds != REPORT_BIT(EXCEPTION_STUCK_ROUND)) {
        exception_scan(db, range, kinds, visit, &listing);
        read_batch(&listing);
    }
    if (!listing.failed && (kinds & REPORT_BIT(EXCEPTION_STUCK_ROUND))) {
        listing.n_rows = 0;
        range.end_ms = MIN(range.end_ms, query->now_ms - query->stuck_after_ms + 1);
        open_round_scan(db, range, visit, &listing);
        read_batch(&listing);
    }
    return listing.failed ? -1 : 0;
}
