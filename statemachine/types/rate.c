/* The data types of exchange rates; rate.h has the contract.
 *
 * A pair has one rate for each day. A later command may replace the rate of any day, which changes
 * converted reports but no balance. From level 6, setting a rate also removes the same day's rate
 * in the other direction (features/rates/rates.c).
 *
 * A rate is checked only for its form, so an inverted or misscaled value is valid here.
 * RATE_DAYS_AHEAD_MAX and RATES_PER_REQUEST are limits of the API, and not of the command. */
#include "statemachine/types/rate.h"

#include <stdio.h>
#include <sys/param.h>

#include "statemachine/types/texts.h"

constexpr int LAST_DAY = 2932896; /* 9999-12-31 */

bool rate_value_valid(struct decimal value)
{
    return value.digits > 0 && value.after_point <= SCALE_MAX &&
           decimal_at_largest_scale(value) <
               decimal_at_largest_scale((struct decimal){1000000000, 0});
}

void rate_append(struct bytes *out, const struct rate *rate)
{
    bytes_append_u32(out, rate->day);
    text_append(out, rate->base);
    text_append(out, rate->currency);
    bytes_append_u64(out, (uint64_t)rate->value.digits);
    bytes_append_u8(out, rate->value.after_point);
}

static struct slice take_code(struct cursor *in)
{
    struct slice code = text_take_id(in);

    in->failed |= code.len == 0 || code.len > CURRENCY_CODE_MAX;
    return code;
}

struct rate rate_take(struct cursor *in)
{
    struct rate rate;

    rate.day = cursor_u32(in);
    rate.base = take_code(in);
    rate.currency = take_code(in);
    rate.value.digits = (int64_t)cursor_u64(in);
    rate.value.after_point = cursor_u8(in);
    in->failed = in->failed || rate.day > LAST_DAY || slice_equal(rate.base, rate.currency) ||
                 !rate_value_valid(rate.value);
    return rate;
}

struct slice rate_date(int64_t day, char out[static RATE_DATE_LEN + 1])
{
    /* Years start in March here, so that a leap day is the last of its year. */
    const unsigned days = (unsigned)MIN(MAX(day, 0), LAST_DAY) + 719468, of_era = days % 146097;
    const unsigned years = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
    const unsigned of_year = of_era - (365 * years + years / 4 - years / 100);
    const unsigned months = (5 * of_year + 2) / 153;

    snprintf(out, RATE_DATE_LEN + 1, "%04u-%02u-%02u",
             (days / 146097 * 400 + years + (months >= 10)) % 10000, (months + 2) % 12 + 1,
             (of_year - (153 * months + 2) / 5 + 1) % 100);
    return (struct slice){out, RATE_DATE_LEN};
}

/* A currency code may contain a colon, so "BASE:CURRENCY" alone could be ambiguous. The key
 * therefore ends with the length of the base. */
struct slice rate_key(const struct rate *rate, char out[static RATE_KEY_BYTES])
{
    size_t len = rate_date(rate->day, out).len;

    snprintf(out + len, RATE_KEY_BYTES - len, ":%.*s:%.*s:%zx", (int)rate->base.len,
             rate->base.base, (int)rate->currency.len, rate->currency.base, rate->base.len);
    return slice_of(out);
}

bool rates_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    for (unsigned n = 0; in.left > 0; n++) {
        const struct rate rate = rate_take(&in);

        if (in.failed || n == RATES_PER_COMMAND || !slice_equal(rate.base, c->name)) {
            return false;
        }
    }
    return true;
}
