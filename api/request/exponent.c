#include "api/request/exponent.h"

#include "statemachine/base/split.h"

static bool parse_exponent(struct slice text, int *exponent)
{
    bool negative = text.len > 0 && text.base[0] == '-';
    size_t sign = negative || (text.len > 0 && text.base[0] == '+');
    uint64_t magnitude;

    if (slice_number((struct slice){text.base + sign, text.len - sign}, &magnitude) != 0 ||
        magnitude > PLAY_AMOUNT_TEXT_MAX) {
        return false;
    }
    *exponent = negative ? -(int)magnitude : (int)magnitude;
    return true;
}

/* Writes a valid amount times 10^exponent by moving its point. Empty if that is too long. */
static struct slice shift_point(struct slice amount, int exponent,
                                char out[static PLAY_AMOUNT_TEXT_MAX])
{
    struct slice fraction = amount;
    int n_whole = (int)slice_cut(&fraction, '.').len;
    int n_digits = n_whole + (int)fraction.len;
    int point = n_whole + exponent;
    int first = point > 0 ? 0 : point - 1;
    int end = point > n_digits ? point : n_digits;
    size_t len = 0;

    if (end - first + (point < end) > PLAY_AMOUNT_TEXT_MAX) {
        return slice_of("");
    }
    for (int i = first; i < end; i++) {
        if (i == point) {
            out[len++] = '.';
        }
        out[len++] = (char)(i < 0 || i >= n_digits ? '0' : amount.base[i + (i >= n_whole)]);
    }
    return (struct slice){out, len};
}

struct slice exponent_expand(struct slice text, char out[static PLAY_AMOUNT_TEXT_MAX])
{
    struct slice rest = text;
    struct slice mantissa = slice_cut(&rest, memchr(text.base, 'E', text.len) != NULL ? 'E' : 'e');
    int exponent = 0;

    return play_amount_valid(mantissa) &&
                   (mantissa.len == text.len || parse_exponent(rest, &exponent))
               ? shift_point(mantissa, exponent, out)
               : slice_of("");
}
