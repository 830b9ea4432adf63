/* GET /v1/ledger/figures: what each ledger entry adds to the reports, for a warehouse that only
 * sums.
 *
 * The figures come from the indexer's own function, so the warehouse cannot disagree with a report.
 * A page comes from the last checkpoint if that has all of it, and otherwise from the main loop. */
#include "api/backend/figures.h"

#include "api/backend/reports.h"
#include "api/v1/analysis/handlers.h"
#include "api/v1/handlers.h"
#include "api/v1/render.h"
#include "api/v1/resume.h"

constexpr int FIGURES_MAX = 500; /* bets may wait while the main loop encodes these */

static const char *const names[MEASURES] = {
    [SUM_BETS] = "bets",
    [SUM_WINS] = "wins",
    [SUM_PROMO_WINS] = "promo_wins",
    [SUM_JACKPOT_WINS] = "jackpot_wins",
    [SUM_ADJUSTMENTS] = "adjustments",
    [SUM_SHORTFALLS] = "shortfalls",
    [SUM_BONUS_BETS] = "bonus_bets",
    [SUM_BONUS_WINS] = "bonus_wins",
    [SUM_CONVERTED] = "converted",
    [SUM_DEPOSITS] = "deposits",
    [SUM_WITHDRAWALS] = "withdrawals",
    [SUM_REFUNDS] = "refunds",
    [SUM_CHARGEBACKS] = "chargebacks",
    [SUM_UNALLOCATED] = "unallocated",
    [SUM_CORRECTIONS] = "corrections",
    [SUM_MIGRATIONS] = "migrations",
    [SUM_BET_COUNT] = "bet_count",
    [SUM_WIN_COUNT] = "win_count",
    [SUM_DEPOSIT_COUNT] = "deposit_count",
    [SUM_WITHDRAWAL_COUNT] = "withdrawal_count",
};

static bool put_figures(struct writer *w, const struct feed_entry *entry)
{
    const struct record *r = &entry->record;
    struct sums sums = {0};
    uint64_t changed = 0;

    if (r->verdict != VERDICT_APPLIED || r->imported) {
        return true;
    }
    const bool counted = figures_add(entry, &sums, &changed);
    const wide_sum *of = sums.of;
    const wide_sum cost =
        of[SUM_GRANTED] + of[SUM_COVERED] - of[SUM_EXPIRED] - of[SUM_FORFEITED] - of[SUM_CAPPED];

    if (changed == 0) {
        return counted;
    }
    writer_put_text(w, "currency", r->currency);
    writer_put_given(w, "player", r->player);
    writer_put_given(w, "segment", entry->context.segment);
    writer_put_given(w, "gateway", r->gateway);
    writer_put_given(w, "campaign", r->bonus.campaign);
    if (changed & PROVIDER_MEASURES) {
        writer_put_text(w, "provider", r->principal);
        writer_put_given(w, "game", entry->context.game);
    }
    for (int m = 0; m < MEASURES; m++) {
        if (names[m] != NULL && of[m] != 0) {
            render_put_money(w, names[m], of[m], MEASURE_BIT(m) & COUNT_MEASURES ? 0 : r->scale);
        }
    }
    if (cost != 0) {
        render_put_money(w, "bonus_cost", cost, r->scale);
    }
    return counted;
}

static int read_feed(struct exchange *x, const struct query *q, struct bytes *feed)
{
    const struct reports *reports = x->api->reports;
    struct ticket *held;
    struct answer a;

    if (reports != NULL && reports->read_feed(reports->impl, q->seq, q->limit, feed)) {
        return 0;
    }
    if (reads_ask(x, TICKET_STALE_QUERY, q, &held, &a) != 0) {
        return -1;
    }
    bytes_append(feed, a.payload.base, a.payload.len);
    ticket_release(held);
    return 0;
}

/* With `overlaps`, the feed begins with the entry before the page. A reset of the clock moves
 * entries back in time, and that entry's time lets a reader notice it. */
static int write_page(struct exchange *x, struct cursor feed, bool overlaps)
{
    struct feed_entry entry;
    struct fault fault;
    int more;

    writer_open_map(&x->w);
    if (overlaps && feed_next(&feed, &entry, &fault) == 1) {
        render_put_time(&x->w, "prev_at", entry.context.effective_ms);
    }
    writer_key(&x->w, "entries");
    writer_open_list(&x->w);
    while ((more = feed_next(&feed, &entry, &fault)) == 1) {
        writer_open_map(&x->w);
        writer_put_u64(&x->w, "seq", entry.record.seq);
        render_put_time(&x->w, "at", entry.context.effective_ms);
        render_put_hash(&x->w, "hash", entry.record.hash);
        if (!put_figures(&x->w, &entry)) {
            return problem_set(&x->problem, PROBLEM_INTERNAL,
                               "A ledger entry moves money that no report column counts.");
        }
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return more < 0 ? problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text) : 0;
}

int handle_ledger_figures(struct exchange *x)
{
    uint64_t from = 1;
    struct parameter_hash prev_hash = {0};
    const struct parameter parameters[] = {
        {"from", PARAMETER_NUMBER, &from},
        {"prev_hash", PARAMETER_HASH, &prev_hash},
    };

    if (parameters_read(x, parameters, sizeof parameters / sizeof *parameters) != 0 ||
        reads_catch_up(x, TICKET_QUERY) != 0 ||
        resume_check_from(x, QUERY_LEDGER, from, &prev_hash) != 0) {
        return -1;
    }
    const bool overlaps = from > 1;
    const struct query q = {QUERY_FEED, .seq = overlaps ? from - 1 : 1,
                            .limit = FIGURES_MAX + overlaps};
    struct bytes feed = {0};
    const int rc =
        read_feed(x, &q, &feed) != 0 ? -1 : write_page(x, cursor_of(feed.base, feed.len), overlaps);

    bytes_release(&feed);
    return rc;
}
