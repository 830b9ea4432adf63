/* Converts a report's amounts into one currency, in integer arithmetic.
 *
 * A day's rate may be missing, as on a weekend, so a rate stays in use for up to seven days. If no
 * usable rate is that recent, the conversion fails, and its fault names the currencies and the day.
 * No amount is converted at a guessed rate or silently left out.
 *
 * Each shard converts its own rows, so the choice among several rates is fixed. A direct rate comes
 * before a path through a third currency, even if that path has newer rates. Of two direct rates on
 * one day, the one whose base is the target counts. Of several third currencies, the alphabetically
 * first counts. */
#include "api/backend/conversion.h"

#include <stdckdint.h>
#include <sys/param.h>

typedef unsigned __int128 wide_bits;

/* The largest converted amount is about twice this, which leaves room to add a million of them. */
#define FINE_MAX ((wide_bits)1 << 106)

/* The factor times / over. Both are below 2^120, because each is the product of at most two rates
 * in units of 10^-9. */
struct ratio {
    wide_bits times, over;
};

/* The rates that count on one day. */
struct window {
    const struct rate *first, *end;
};

static const struct rate *first_from(const struct conversion *c, int64_t day)
{
    size_t low = 0, high = c->n_rates;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (c->rates[middle].day < day) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return c->rates + low;
}

/* Finds the latest rate between two currencies. Of two rates on the same day, the rate whose base
 * is `to` counts. */
static bool find_direct(struct window w, struct slice from, struct slice to, struct ratio *ratio)
{
    const wide_bits one = (wide_bits)decimal_at_largest_scale((struct decimal){1, 0});
    int64_t found_day = -1;

    for (const struct rate *r = w.first; r < w.end; r++) {
        if (slice_equal(r->currency, from) && slice_equal(r->base, to)) {
            *ratio = (struct ratio){one, (wide_bits)decimal_at_largest_scale(r->value)};
            found_day = r->day;
        } else if (r->day > found_day && slice_equal(r->base, from) &&
                   slice_equal(r->currency, to)) {
            *ratio = (struct ratio){(wide_bits)decimal_at_largest_scale(r->value), one};
            found_day = r->day;
        }
    }
    return found_day >= 0;
}

static bool sorts_before(struct slice a, struct slice b)
{
    int order = memcmp(a.base, b.base, MIN(a.len, b.len));

    return order != 0 ? order < 0 : a.len < b.len;
}

/* Goes through the alphabetically first currency that has a rate with both. */
static bool find_cross(struct window w, struct slice from, struct slice to, struct ratio *ratio)
{
    struct slice chosen = {0};

    for (const struct rate *r = w.first; r < w.end; r++) {
        struct slice third = slice_equal(r->base, from) ? r->currency : r->base;
        bool has_from = slice_equal(r->base, from) || slice_equal(r->currency, from);
        struct ratio first = {0}, second = {0};

        if (has_from && (chosen.len == 0 || sorts_before(third, chosen)) &&
            find_direct(w, third, to, &second) && find_direct(w, from, third, &first)) {
            *ratio = (struct ratio){first.times * second.times, first.over * second.over};
            chosen = third;
        }
    }
    return chosen.len > 0;
}

static bool find_ratio(const struct conversion *c, struct slice from, int64_t day,
                       struct ratio *ratio)
{
    if (slice_equal(from, c->currency)) {
        *ratio = (struct ratio){1, 1};
        return true;
    }
    if (c->n_rates == 0) {
        return false;
    }
    const struct window w = {first_from(c, day - RATE_AGE_DAYS_MAX), first_from(c, day + 1)};

    return find_direct(w, from, c->currency, ratio) || find_cross(w, from, c->currency, ratio);
}

/* Sets *result to value * times / over, rounded down. If the product exceeds 128 bits, this does a
 * long division, bit by bit. Returns false if the result exceeds 4 * FINE_MAX. */
static bool multiply(wide_bits value, struct ratio ratio, wide_bits *result)
{
    wide_bits remainder = 0;

    if (!ckd_mul(result, value, ratio.times)) {
        *result /= ratio.over;
        return *result <= 4 * FINE_MAX;
    }
    *result = 0;
    for (int bit = 127; bit >= 0 && *result <= 4 * FINE_MAX; bit--) {
        remainder = 2 * remainder + (value >> bit & 1 ? ratio.times : 0);
        *result = 2 * *result + remainder / ratio.over;
        remainder %= ratio.over;
    }
    return *result <= 4 * FINE_MAX;
}

wide_sum conversion_apply(struct conversion *c, struct currency_amount amount, int64_t day)
{
    wide_bits value = amount.minor < 0 ? -(wide_bits)amount.minor : (wide_bits)amount.minor;
    /* The factor 2 keeps one more bit, with which the result is rounded to the nearest fine
     * unit. */
    wide_bits factor = 2 * (wide_bits)FINE_PER_MINOR, doubled = 0;
    char date[RATE_DATE_LEN + 1];
    struct ratio ratio = {1, 1};

    if (value == 0 || c->failed) {
        return 0;
    }
    for (unsigned scale = 0; scale < c->scale; scale++) {
        factor *= 10;
    }
    for (unsigned scale = 0; scale < amount.scale; scale++) {
        factor /= 10;
    }
    bool found = find_ratio(c, amount.currency, day, &ratio);

    if (found && !ckd_mul(&value, value, factor) && multiply(value, ratio, &doubled)) {
        return (amount.minor < 0 ? -1 : 1) * (wide_sum)((doubled + 1) / 2);
    }
    c->failed = true;
    fault_set(&c->fault, "%s %.*s to %.*s for %s%s",
              found ? "An amount is too large at the rate from" : "There is no rate from",
              (int)amount.currency.len, amount.currency.base, (int)c->currency.len,
              c->currency.base, rate_date(day, date).base,
              found ? ". Check that rate." : " or the 7 days before it.");
    return 0;
}
