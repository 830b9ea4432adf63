/* Exchange rates (feature level 5). Only reports use them; the ledger never converts.
 *
 * Only the home shard stores rates. They are not in the catalogue, because every repair of the
 * shards would then copy years of rates again.
 *   COMMAND_RATES_SET  `name` is the base; the payload is 1 to RATES_PER_COMMAND rates of that base
 *   QUERY_RATES        answers with up to `limit` rates in the order of their keys: those after the
 *                      key in `id`, or from the date in `id`, up to and including the date in
 *                      `name`. Both are optional.
 *
 * All functions are pure. Slices borrow. */
#ifndef FLORIN_TYPES_RATE_H
#define FLORIN_TYPES_RATE_H

#include "statemachine/types/command.h"

enum {
    RATE_DATE_LEN = sizeof "YYYY-MM-DD" - 1,
    RATE_KEY_BYTES = RATE_DATE_LEN + 2 * CURRENCY_CODE_MAX + sizeof ":::0",
    RATES_PER_COMMAND = 80, /* so that one audit event lists them all */
    RATES_PER_REQUEST = 1000,
    RATE_DAYS_AHEAD_MAX = 31, /* a later date is taken for a mistake */
};

#define RATE_RULE "a decimal above 0 and below 1000000000, with at most 9 places"

/* On `day`, one unit of `base` costs `value` units of `currency`. */
struct rate {
    uint32_t day; /* since 1970-01-01 */
    struct slice base, currency;
    struct decimal value;
};

bool rate_value_valid(struct decimal value);

static inline bool rate_values_equal(struct decimal a, struct decimal b)
{
    return decimal_at_largest_scale(a) == decimal_at_largest_scale(b);
}

void rate_append(struct bytes *out, const struct rate *rate);
/* Sets in->failed unless the rate is valid. */
struct rate rate_take(struct cursor *in);

/* YYYY-MM-DD. Days outside the years 1970 to 9999 give the nearest date within them. */
struct slice rate_date(int64_t day, char out[static RATE_DATE_LEN + 1]);

/* The rate's key in the store. It is a valid id and starts with the date, so rates sort by date. */
struct slice rate_key(const struct rate *rate, char out[static RATE_KEY_BYTES]);

bool rates_command_valid(const struct command *c);

#endif
