/* Amounts: int64 minor units inside, decimal strings outside, no floats anywhere.
 *
 * A decimal is what a client wrote: digits and how many of them stood after the point. Only the
 * state machine knows the currency's scale, so only it turns a decimal into minor units; that
 * way no node judges an amount by a currency that it may not have heard of yet. */
#ifndef FLORIN_MONEY_H
#define FLORIN_MONEY_H

#include <stdckdint.h>
#include <stdint.h>

#include "statemachine/base/bytes.h"

enum { SCALE_MAX = 9, SCALE_DEFAULT = 5 };

/* Longest rendering: sign, 39 digits, point, NUL; also room for SCALE_MAX leading zeros. */
enum { AMOUNT_TEXT_MAX = 48 };

/* Totals, and the balances of provider, gateway and house accounts. These cannot overflow: a ledger
 * has fewer than 2^62 records, and each posting moves less than 2^63. */
typedef __int128 wide_sum;

static inline bool wide_fits_64(wide_sum sum)
{
    return sum == (int64_t)sum;
}

/* 16 bytes, little-endian two's complement. */
static inline void store_wide(uint8_t *at, wide_sum sum)
{
    store_le64(at, (uint64_t)sum);
    store_le64(at + 8, (uint64_t)((unsigned __int128)sum >> 64));
}

static inline wide_sum cursor_wide(struct cursor *in)
{
    uint64_t low = cursor_u64(in);

    return (wide_sum)((unsigned __int128)cursor_u64(in) << 64 | low);
}

struct decimal {
    int64_t digits;      /* "12.50" is 1250; never negative */
    uint8_t after_point; /* ... and 2; at most SCALE_MAX */
};

/* An optional amount is absent as {0, 0}. */
static inline bool decimal_is_given(struct decimal amount)
{
    return amount.digits != 0 || amount.after_point != 0;
}

/* For comparing and adding amounts whose currency's scale is not known. */
static inline wide_sum decimal_at_largest_scale(struct decimal amount)
{
    wide_sum digits = amount.digits;

    for (unsigned scale = amount.after_point; scale < SCALE_MAX; scale++) {
        digits *= 10;
    }
    return digits;
}

/* Parses `12`, `12.5`, `0.00001`: digits, at most one point with digits on both sides; no sign, no
 * exponent, no space, no leading zero before another digit, at most SCALE_MAX digits after the
 * point, and the digits fit an int64. Returns 0, or -1 and leaves *out alone. Pure; any thread. */
int decimal_parse(struct slice text, struct decimal *out);

/* Minor units at `scale`: 0, or -1 when the amount has more digits after the point than the scale
 * (even zeros: "1.000" at scale 2 is refused) or does not fit an int64. Pure; any thread. */
int decimal_to_minor(struct decimal d, uint8_t scale, int64_t *minor);

/* Writes `minor` with exactly `scale` digits after the point ("12.50000"; "12" at scale 0; a minus
 * sign when negative: house accounts go below zero). Ends in NUL; returns the length. */
int money_format(wide_sum minor, uint8_t scale, char text[static AMOUNT_TEXT_MAX]);

/* The inverse of money_format: the scale is the number of digits after the point. Returns 0, or -1
 * for any text that money_format does not write. */
int money_parse(struct slice text, wide_sum *minor, uint8_t *scale);

/* Checked sums: true when the result fits and was written. */
static inline bool money_add(int64_t a, int64_t b, int64_t *sum)
{
    return !ckd_add(sum, a, b);
}

static inline bool money_sub(int64_t a, int64_t b, int64_t *difference)
{
    return !ckd_sub(difference, a, b);
}

#endif
