#include "statemachine/types/money.h"

#include <assert.h>
#include <stdckdint.h>
#include <string.h>

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

int decimal_parse(struct slice text, struct decimal *out)
{
    int64_t digits = 0;
    size_t after_point = 0;
    bool point = false;
    size_t i;

    if (text.len == 0 || !is_digit(text.base[0]) || !is_digit(text.base[text.len - 1])) {
        return -1;
    }
    if (text.base[0] == '0' && text.len > 1 && text.base[1] != '.') {
        return -1;
    }
    for (i = 0; i < text.len; i++) {
        char c = text.base[i];

        if (c == '.' && !point) {
            point = true;
            continue;
        }
        if (!is_digit(c) || ckd_mul(&digits, digits, 10) || ckd_add(&digits, digits, c - '0')) {
            return -1;
        }
        after_point += point ? 1 : 0;
    }
    if (after_point > SCALE_MAX) {
        return -1;
    }
    *out = (struct decimal){digits, (uint8_t)after_point};
    return 0;
}

int decimal_to_minor(struct decimal d, uint8_t scale, int64_t *minor)
{
    int64_t v = d.digits;
    uint8_t i;

    if (v < 0 || d.after_point > scale) {
        return -1;
    }
    for (i = d.after_point; i < scale; i++) {
        if (ckd_mul(&v, v, 10)) {
            return -1;
        }
    }
    *minor = v;
    return 0;
}

int money_format(wide_sum minor, uint8_t scale, char text[static AMOUNT_TEXT_MAX])
{
    /* The magnitude is unsigned: the lowest value has no positive twin. */
    unsigned __int128 magnitude =
        minor < 0 ? 0 - (unsigned __int128)minor : (unsigned __int128)minor;
    char reversed[AMOUNT_TEXT_MAX];
    int n = 0, len = 0;

    assert(scale <= SCALE_MAX);
    for (; magnitude > UINT64_MAX; magnitude /= 10) { /* rare, and much slower than 64 bits */
        reversed[n++] = (char)('0' + magnitude % 10);
    }
    for (uint64_t rest = (uint64_t)magnitude; rest > 0 || n <= scale; rest /= 10) {
        reversed[n++] = (char)('0' + rest % 10);
    }
    if (minor < 0) {
        text[len++] = '-';
    }
    for (; n > 0; n--) {
        if (n == scale) {
            text[len++] = '.';
        }
        text[len++] = reversed[n - 1];
    }
    text[len] = '\0';
    return len;
}

int money_parse(struct slice text, wide_sum *minor, uint8_t *scale)
{
    int sign = text.len > 0 && text.base[0] == '-' ? -1 : 1;
    char again[AMOUNT_TEXT_MAX];

    *minor = 0;
    *scale = 0;
    for (size_t i = sign < 0; i < text.len; i++) {
        char c = text.base[i];

        if (c == '.' && text.len - i - 1 <= SCALE_MAX) {
            *scale = (uint8_t)(text.len - i - 1);
        } else if (!is_digit(c) || ckd_mul(minor, *minor, 10) ||
                   ckd_add(minor, *minor, sign * (c - '0'))) {
            return -1;
        }
    }
    money_format(*minor, *scale, again);
    return slice_is(text, again) ? 0 : -1;
}
