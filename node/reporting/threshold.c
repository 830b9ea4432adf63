/* Whether a player's sum over a rolling window has risen to an amount.
 *
 * The sum is taken at the end of each bucket. Its window is that bucket and the whole days before
 * it, so any two entries that are at most those days apart share a window. */
#include "node/reporting/rows_players.h"

enum { DAY_BUCKETS = ZONE_DAY_MS / BUCKET_MS };

struct change {
    wide_sum minor;
    int64_t bucket;
};

/* In buckets. */
struct range {
    int64_t first, last; /* of the report's period */
    int64_t span;        /* of a window */
};

static wide_sum measured(enum threshold_measure measure, const struct sums *totals)
{
    const wide_sum *of = totals->of;

    if (measure == THRESHOLD_DEPOSITS) {
        return of[SUM_DEPOSITS];
    }
    if (measure == THRESHOLD_WITHDRAWALS) {
        return of[SUM_WITHDRAWALS];
    }
    if (measure == THRESHOLD_NET_DEPOSITS) {
        return of[SUM_DEPOSITS] - of[SUM_WITHDRAWALS] - of[SUM_REFUNDS] - of[SUM_CHARGEBACKS];
    }
    wide_sum staked = of[SUM_BETS] - of[SUM_BONUS_BETS];
    wide_sum won = of[SUM_WINS] + of[SUM_PROMO_WINS] - of[SUM_BONUS_WINS] + of[SUM_CONVERTED];

    return staked - won - of[SUM_ADJUSTMENTS] - of[SUM_SHORTFALLS];
}

/* Rounds up: 10.5 yen are reached by 11. */
static wide_sum minor_units(struct decimal amount, uint8_t scale)
{
    wide_sum unit = decimal_at_largest_scale((struct decimal){1, scale});

    return (decimal_at_largest_scale(amount) + unit - 1) / unit;
}

/* Appends the changes from `first_bucket` on, newest first. */
static void read_changes(const struct player_scan *scan, struct series *series,
                         int64_t first_bucket, struct bytes *changes)
{
    enum threshold_measure measure = scan->query->threshold.measure;

    while (series->bucket >= MAX(first_bucket, 0)) {
        struct change change = {measured(measure, &series->totals), series->bucket};

        series_rewind(scan->db, series, series->bucket);
        change.minor -= measured(measure, &series->totals);
        if (change.minor != 0) {
            bytes_append(changes, &change, sizeof change);
        }
    }
}

/* Visits each bucket in which a change enters or leaves the window. A loss can reach the amount
 * without a bet, when an old win leaves. */
static bool slide(const struct bytes *newest_first, struct range range, wide_sum amount_minor,
                  struct player_finding *finding)
{
    const struct change *changes = (const struct change *)newest_first->base;
    size_t to_enter = newest_first->len / sizeof *changes, to_leave = to_enter;
    wide_sum sum = 0;
    bool reached = false;

    while (to_leave > 0) {
        int64_t enters = to_enter > 0 ? changes[to_enter - 1].bucket : INT64_MAX;
        int64_t leaves = changes[to_leave - 1].bucket + range.span;
        int64_t bucket = MIN(enters, leaves);
        bool was_below = sum < amount_minor;

        if (bucket > range.last) {
            break;
        }
        sum += bucket == enters ? changes[--to_enter].minor : 0;
        sum -= bucket == leaves ? changes[--to_leave].minor : 0;
        if (!reached && was_below && sum >= amount_minor && bucket >= range.first) {
            reached = true;
            finding->at_ms = bucket * BUCKET_MS;
            finding->sum_minor = sum;
        }
    }
    finding->latest_minor = sum;
    return reached;
}

int threshold_find(const struct player_scan *scan, struct series series,
                   struct player_finding *finding)
{
    const struct report_query *query = scan->query;
    const struct threshold *threshold = &query->threshold;
    const struct range range = {
        .first = zone_day_start_ms(query->zone, query->from_day) / BUCKET_MS,
        .last = (player_scan_end_ms(scan) - 1) / BUCKET_MS,
        .span = threshold->window_days == 0 ? INT32_MAX
                                            : (int64_t)threshold->window_days * DAY_BUCKETS + 1,
    };
    wide_sum amount_minor = minor_units(threshold->amount, series.key.scale);
    bool only_rises =
        threshold->measure == THRESHOLD_DEPOSITS || threshold->measure == THRESHOLD_WITHDRAWALS;
    struct bytes changes = {0};

    if (only_rises && measured(threshold->measure, &series.totals) < amount_minor) {
        return 0;
    }
    finding->mark = series.totals.of[SUM_MIGRATIONS] != 0 ? "yes" : "no";
    read_changes(scan, &series, range.first - range.span, &changes);
    bool reached = slide(&changes, range, amount_minor, finding);

    bytes_release(&changes);
    return reached;
}
