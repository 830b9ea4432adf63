/* Converts a report's amounts into one currency, in integer arithmetic.
 *
 * Converted amounts are in fine units, of which a minor unit has 10^9. A sum is rounded to minor
 * units only once, after the rows of all shards have been added. So three amounts that each convert
 * to 0.004 EUR make 0.01 EUR, and not 0.00. A figure such as GGR is then derived from the rounded
 * sums. One thread at a time. */
#ifndef FLORIN_CONVERSION_H
#define FLORIN_CONVERSION_H

#include "statemachine/base/report.h"
#include "statemachine/types/rate.h"

enum { FINE_PER_MINOR = 1000000000, RATE_AGE_DAYS_MAX = 7 };

struct conversion {
    struct slice currency; /* the target; borrowed */
    uint8_t scale;
    const struct rate *rates; /* borrowed, in the order of their days */
    size_t n_rates;
    bool failed; /* sticky; results are then zero */
    struct fault fault;
};

struct currency_amount {
    struct slice currency;
    uint8_t scale;
    wide_sum minor;
};

/* Returns the amount in fine units of the target currency, at the rate of `day`, which counts days
 * since 1970-01-01. Zero needs no rate. A missing rate or an overflow sets c->failed.
 *
 * The rate between two currencies is the latest one that is at most RATE_AGE_DAYS_MAX days old,
 * with either currency as its base. If there is no such rate, the amount is converted through a
 * third currency. */
wide_sum conversion_apply(struct conversion *c, struct currency_amount amount, int64_t day);

/* Rounds fine units to minor units. Half a unit rounds away from zero. */
static inline wide_sum conversion_round(wide_sum fine)
{
    return (fine + (fine < 0 ? -FINE_PER_MINOR : FINE_PER_MINOR) / 2) / FINE_PER_MINOR;
}

#endif
