/* The condition of the report `thresholds`: a player's sum over a rolling window has risen to an
 * amount, such as deposits of 2,000 within 180 days.
 *
 * The player's series gives the change of the measure in each bucket, and the window slides over
 * those changes. The sum is taken at the end of each bucket. Its window is that bucket and the
 * whole days before it, so any two entries that are at most those days apart share a window.
 *
 * A player is listed only if the sum rose to the amount within the report's period. A player who
 * was at or above the amount before, and has stayed there, is not listed again. */
#include <stdlib.h>

#include "node/reporting/rows_players.h"

constexpr int DAY_BUCKETS = ZONE_DAY_MS / BUCKET_MS;

struct change {
    /* In a converted report, this and the sums below are in units of 1/FINE_PER_MINOR. */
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

/* Converts the threshold to minor units, rounding up: a threshold of 10.5 yen is reached by 11. */
static wide_sum minor_units(struct decimal amount, uint8_t scale)
{
    wide_sum unit = decimal_at_largest_scale((struct decimal){1, scale});

    return (decimal_at_largest_scale(amount) + unit - 1) / unit;
}

static wide_sum convert(const struct player_scan *scan, const struct series_key *series,
                        wide_sum minor, int64_t at_ms)
{
    return conversion_apply(scan->query->conversion,
                            (struct currency_amount){series->currency, series->scale, minor},
                            zone_day(scan->query->zone, at_ms));
}

/* Appends the changes from `first_bucket` on, newest first. */
static void read_changes(const struct player_scan *scan, struct series *series,
                         int64_t first_bucket, struct bytes *changes)
{
    enum threshold_measure measure = scan->query->threshold.measure;

    for (bool continues = false; series->bucket >= MAX(first_bucket, 0); continues = true) {
        struct change change = {measured(measure, &series->totals), series->bucket};

        series_step_back(scan->db, series, continues);
        change.minor -= measured(measure, &series->totals);
        if (scan->query->conversion != NULL) {
            change.minor = convert(scan, &series->key, change.minor, change.bucket * BUCKET_MS);
        }
        if (change.minor != 0) {
            bytes_append(changes, &change, sizeof change);
        }
    }
}

/* Slides the window over the changes, and returns whether the sum rose to the amount within the
 * period. It visits each bucket in which a change enters or leaves the window, because either can
 * raise the sum. A player who wins 3,000 and later loses 2,500 reaches a loss of 2,000 when the win
 * leaves the window. */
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
        if (!was_below || sum < amount_minor || bucket < range.first) {
            continue;
        }
        finding->hit_ms = bucket * BUCKET_MS;
        if (!reached) {
            reached = true;
            finding->at_ms = finding->hit_ms;
            finding->sum_minor = sum;
        }
    }
    finding->latest_minor = sum;
    return reached;
}

static struct range range_of(const struct player_scan *scan)
{
    const struct report_query *query = scan->query;
    uint64_t window_days = query->threshold.window_days;

    return (struct range){
        .first = zone_day_start_ms(query->zone, query->from_day) / BUCKET_MS,
        .last = (player_scan_end_ms(scan) - 1) / BUCKET_MS,
        .span = window_days == 0 ? INT32_MAX : (int64_t)window_days * DAY_BUCKETS + 1,
    };
}

/* A sum rises only when a change enters or leaves the window, so older changes alone list nobody.
 */
int64_t threshold_oldest_bucket(const struct player_scan *scan)
{
    const struct range range = range_of(scan);

    return range.first - (scan->query->threshold.window_days == 0 ? 0 : range.span);
}

/* The next series of series_scan_named that the filter keeps, at the end of the period. */
static bool next_currency(const struct player_scan *scan, struct series *series)
{
    struct slice only = scan->query->filters[BY_CURRENCY];

    while (series_next_named(scan->db, series)) {
        if (only.len == 0 || slice_equal(only, series->key.currency)) {
            series_rewind(scan->db, series, range_of(scan).last + 1);
            return true;
        }
    }
    return false;
}

static int compare_newest_first(const void *a, const void *b)
{
    int64_t left = ((const struct change *)a)->bucket, right = ((const struct change *)b)->bucket;

    return (left < right) - (left > right);
}

/* Leaves one change for each bucket, newest first. */
static void merge_changes(struct bytes *list)
{
    struct change *changes = (struct change *)list->base;
    size_t n = list->len / sizeof *changes, kept = 0;

    if (n > 0) {
        qsort(changes, n, sizeof *changes, compare_newest_first);
    }
    for (size_t i = 0; i < n; i++) {
        if (kept > 0 && changes[kept - 1].bucket == changes[i].bucket) {
            changes[kept - 1].minor += changes[i].minor;
        } else {
            changes[kept++] = changes[i];
        }
    }
    list->len = kept * sizeof *changes;
}

static wide_sum converted_balance(const struct player_scan *scan, struct slice player)
{
    struct series own;
    wide_sum fine = 0;

    for (series_scan_named(scan->db, SERIES_PLAYER, player); next_currency(scan, &own);) {
        fine += convert(scan, &own.key, own.totals.of[SUM_BALANCE], player_scan_end_ms(scan) - 1);
    }
    return fine;
}

/* threshold_find for a report that adds up a player's currencies. The caller passes each of the
 * player's series in turn. Only the first series with a recent change gives a finding, which covers
 * them all. The sum is compared as it is shown, rounded to minor units. */
static int find_converted(const struct player_scan *scan, struct series *first,
                          struct player_finding *finding)
{
    struct conversion *conversion = scan->query->conversion;
    const struct range range = range_of(scan);
    wide_sum amount_minor = minor_units(scan->query->threshold.amount, conversion->scale);
    struct bytes changes = {0};
    struct series own;

    series_scan_named(scan->db, SERIES_PLAYER, first->key.name);
    while (next_currency(scan, &own) && own.id != first->id) {
        if (own.bucket >= threshold_oldest_bucket(scan)) {
            return 0;
        }
    }
    finding->mark = "no";
    for (series_scan_named(scan->db, SERIES_PLAYER, first->key.name); next_currency(scan, &own);) {
        if (own.totals.of[SUM_MIGRATIONS] != 0) {
            finding->mark = "yes";
        }
        read_changes(scan, &own, range.first - range.span, &changes);
    }
    merge_changes(&changes);
    bool reached =
        slide(&changes, range, amount_minor * FINE_PER_MINOR - FINE_PER_MINOR / 2, finding);

    bytes_release(&changes);
    if (reached) {
        first->totals.of[SUM_BALANCE] = converted_balance(scan, first->key.name);
    }
    if (conversion->failed && !scan->query->partial) {
        return fault_set(scan->fault, "%s", conversion->fault.text);
    }
    finding->not_converted = conversion->failed ? conversion->fault.text : NULL;
    conversion->failed = false;
    first->key.currency = conversion->currency;
    first->key.scale = conversion->scale;
    return reached || finding->not_converted != NULL;
}

int threshold_find(const struct player_scan *scan, struct series *at_end,
                   struct player_finding *finding)
{
    const struct range range = range_of(scan);

    if (at_end->bucket < threshold_oldest_bucket(scan)) {
        return 0;
    }
    if (scan->query->conversion != NULL) {
        return find_converted(scan, at_end, finding);
    }
    const struct threshold *threshold = &scan->query->threshold;
    struct series series = *at_end;
    wide_sum amount_minor = minor_units(threshold->amount, series.key.scale);
    bool only_rises = threshold->measure == THRESHOLD_DEPOSITS;
    struct bytes changes = {0};

    if (only_rises && measured(threshold->measure, &series.totals) < amount_minor) {
        return 0;
    }
    finding->mark = series.totals.of[SUM_MIGRATIONS] != 0 ? "yes" : "no";
    read_changes(scan, &series, threshold_oldest_bucket(scan), &changes);
    if (threshold->window_days == 0) { /* all that came before the period, as one change */
        bytes_append(
            &changes,
            &(struct change){measured(threshold->measure, &series.totals), range.first - 1},
            sizeof(struct change));
    }
    bool reached = slide(&changes, range, amount_minor, finding);

    bytes_release(&changes);
    return reached;
}
