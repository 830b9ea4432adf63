/* The entries of a player's statement. The state machine indexes a player's history, so the
 * database has no row for them. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "api/codec/time.h"
#include "node/reporting/rows.h"

enum { BATCH_MAX = 64 }; /* bets wait while the main loop reads these */

struct statement {
    struct report_table *table;
    size_t n_read;
};

static wide_sum credit_to(const struct record *r, enum account_kind kind)
{
    wide_sum minor = 0;

    for (const struct posting *p = r->postings; p < r->postings + r->n_postings; p++) {
        minor += (wide_sum)p->amount_minor * ((p->credit.kind == kind) - (p->debit.kind == kind));
    }
    return minor;
}

/* Zero unless the entry changes the bonus funds. */
static int64_t bonus_funds_after(const struct record *r)
{
    return credit_to(r, ACCOUNT_BONUS) == 0 ? 0 : bonus_funds(r->bonus.state, r->bonus.value_minor);
}

/* The player may be given the statement, so it lacks the reasons and keys of staff. */
static bool add_entry(void *context, const struct feed_entry *entry)
{
    struct statement *statement = context;
    const struct record *r = &entry->record;
    char at[TIME_TEXT_MAX], seq[24];

    statement->n_read++;
    if (r->verdict != VERDICT_APPLIED || r->type == COMMAND_ROUND_CLOSE ||
        r->type == COMMAND_ROUND_VOID || (r->type == COMMAND_SETTLE_FINAL && r->n_postings == 0)) {
        return true;
    }
    time_render(entry->context.effective_ms, at);
    snprintf(seq, sizeof seq, "%020" PRIu64, r->seq);
    const struct slice keys[REPORT_KEYS] = {
        [BY_AT] = slice_of(at),
        [BY_SEQ] = slice_of(seq),
        [BY_KIND] = slice_of(r->adopted ? "adopted" : command_type_name(r->type)),
        [BY_PLAYER] = r->player,
        [BY_PROVIDER] = rows_provider_of(entry),
        [BY_GATEWAY] = r->gateway,
        [BY_GAME] = entry->context.game,
        [BY_CURRENCY] = r->currency,
        [DETAIL_ID] = r->id,
        [DETAIL_ORIGINAL] = r->original,
        [DETAIL_ROUND] = entry->context.round,
    };
    const struct sums sums = {
        .of[SUM_AMOUNT] = credit_to(r, ACCOUNT_PLAYER) + credit_to(r, ACCOUNT_DEBT),
        .of[SUM_DEBT_CHANGE] = -credit_to(r, ACCOUNT_DEBT),
        .of[SUM_BALANCE] = r->balance_minor,
        .of[SUM_DEBT] = r->debt_minor,
        .of[SUM_BONUS_CHANGE] = credit_to(r, ACCOUNT_BONUS),
        .of[SUM_BONUS_BALANCE] = bonus_funds_after(r),
        .of[SUM_CONVERTED] = r->bonus.converted_minor,
    };

    report_table_add(statement->table, keys, r->scale, &sums);
    return true;
}

/* Returns false if no entry can be on the page. */
static bool choose_range(const struct report_query *query, struct slice after,
                         struct feed_history *history)
{
    int64_t from_ms = MAX(zone_day_start_ms(query->zone, query->from_day), 0);
    int64_t end_ms = zone_day_start_ms(query->zone, query->to_day + 1);
    uint64_t after_ms = 0;

    if (time_parse(report_cursor_key(after, BY_AT), &after_ms) != 0) {
        after_ms = 0;
    }
    history->from_ms = MAX((uint64_t)from_ms, after_ms);
    history->to_ms = (uint64_t)end_ms - 1;
    return history->from_ms <= history->to_ms;
}

int rows_of_statement(struct database *db, struct feed_source *source,
                      const struct report_query *query, struct report_table *table,
                      struct fault *fault)
{
    struct feed_history history = {query->filters[BY_PLAYER], query->filters[BY_CURRENCY],
                                   .before = database_position(db)->seq + 1};
    struct bytes seqs = {0};
    int rc = 0;

    if (!choose_range(query, table->after, &history)) {
        return 0;
    }
    while (rc >= 0 && history.before != 0 && !table->stopped) {
        struct statement statement = {.table = table};
        const struct feed_scan scan = {0, BATCH_MAX, add_entry, .context = &statement};

        bytes_clear(&seqs);
        rc = feed_source_history(source, &history, BATCH_MAX, &seqs, fault);
        if (rc == 0 && seqs.len > 0) {
            rc = feed_source_scan_current(source, &scan, slice_of_bytes(&seqs), fault);
        }
        if (rc >= 0 && statement.n_read < seqs.len / sizeof(uint64_t)) {
            rc = fault_set(fault, "the player's entries were not read in time");
        }
    }
    bytes_release(&seqs);
    return rc < 0 ? -1 : 0;
}
