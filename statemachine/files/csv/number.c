/* Parses and formats amounts with integers only, so that each amount is exact.
 *
 * The caller chooses the decimal mark, and a text that does not fit that choice is refused. With a
 * decimal point, 1,234 is 1234, but 1,23 is an error and never 123, because the last group must
 * have three digits. A currency sign must fit the expected currency: $5 is refused as an amount in
 * EUR.
 *
 * Digits are dropped in only two cases. A fraction that was printed from a binary float, such as
 * 0.30000000000000004, is rounded to 15 significant digits. Without the style `binary`, a number is
 * taken for such a float only if it has 16 or 17 significant digits and too many decimal places.
 * The style `fine` cuts off the places after the eighteenth. */
#include "statemachine/files/csv/number.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "statemachine/files/csv/narrow.h"

enum { DIGITS_MAX = 36, WHOLE_DIGITS_MAX = 19, BINARY_DIGITS = 15 };

struct number {
    nanos digits;
    int n_digits; /* significant ones */
    int exponent; /* the value is digits * 10^exponent */
    int signs, parentheses;
    bool negative, has_currency;
};

static nanos power_of_ten(int n)
{
    nanos power = 1;

    while (n-- > 0) {
        power *= 10;
    }
    return power;
}

nanos nanos_unit(unsigned scale)
{
    return power_of_ten(NANOS_SCALE - (int)scale);
}

static bool is_digit(const char *at)
{
    return *at >= '0' && *at <= '9';
}

static bool skip_any(const char **at, const char *const *words)
{
    for (; *words != NULL; words++) {
        if (**at == **words && strncmp(*at, *words, strlen(*words)) == 0) {
            *at += strlen(*words);
            return true;
        }
    }
    return false;
}

/* clang-format off */
/* The first match counts, so a sign comes before any shorter sign that it starts with: "Rp." before
 * "Rp" before "R". The backslash is the won or yen of cp949 and cp932. */
static const struct {
    const char *sign, *codes;
} currency_signs[] = {
    {"$", "USD CAD AUD NZD HKD SGD TWD MXN ARS CLP COP UYU DOP BRL CUP CVE NIO MOP BBD BMD BND BSD "
          "BZD FJD GYD JMD KYD LRD NAD SBD SRD TTD XCD BUSD TUSD DAI"},
    {"€", "EUR"}, {"£", "GBP GIP FKP SHP EGP"}, {"¥", "JPY CNY CNH RMB"}, {"￥", "JPY CNY CNH RMB"},
    {"円", "JPY"}, {"元", "CNY CNH RMB TWD HKD MOP"}, {"₩", "KRW"}, {"￦", "KRW"}, {"원", "KRW"},
    {"\\", "KRW JPY"}, {"US$", "USD"}, {"CA$", "CAD"}, {"C$", "CAD NIO"}, {"AU$", "AUD"},
    {"A$", "AUD"}, {"NZ$", "NZD"}, {"HK$", "HKD"}, {"S$", "SGD"}, {"NT$", "TWD"}, {"MX$", "MXN"},
    {"R$", "BRL"}, {"Rp.", "IDR"}, {"Rp", "IDR"}, {"RM", "MYR"}, {"Rs.", "INR PKR LKR NPR"},
    {"Rs", "INR PKR LKR NPR"}, {"R", "ZAR"}, {"₹", "INR"}, {"₫", "VND"}, {"đ", "VND"}, {"฿", "THB BTC"},
    {"₱", "PHP"}, {"₺", "TRY"}, {"TL", "TRY"}, {"₽", "RUB"}, {"руб.", "RUB BYN"}, {"₴", "UAH"},
    {"грн.", "UAH"}, {"грн", "UAH"}, {"лв.", "BGN"}, {"лв", "BGN"}, {"zł", "PLN"}, {"Kč", "CZK"},
    {"Ft", "HUF"}, {"lei", "RON MDL"}, {"kr.", "SEK NOK DKK ISK"}, {"kr", "SEK NOK DKK ISK"},
    {"Fr.", "CHF"}, {"S/.", "PEN"}, {"S/", "PEN"}, {"₦", "NGN"}, {"KSh", "KES"}, {"₪", "ILS"},
    {"₸", "KZT"}, {"₾", "GEL"},
};
/* clang-format on */

/* Whether the currency is among `codes`. A listed code also stands for the codes that start with
 * it, as USD does for USDT. */
static bool is_listed(struct slice currency, const char *codes)
{
    for (size_t len; (len = strcspn(codes, " ")) > 0; codes += len + (codes[len] == ' ')) {
        if (currency.len >= len && strncasecmp(currency.base, codes, len) == 0) {
            return true;
        }
    }
    return false;
}

static bool skip_sign(const char **at, struct slice currency)
{
    for (size_t i = 0; i < sizeof currency_signs / sizeof *currency_signs; i++) {
        const char *sign = currency_signs[i].sign;

        if ((**at | 0x20) == (*sign | 0x20) && strncasecmp(*at, sign, strlen(sign)) == 0 &&
            (currency.len == 0 || is_listed(currency, currency_signs[i].codes))) {
            *at += strlen(sign);
            return true;
        }
    }
    return false;
}

/* Skips the signs, spaces and currency marks on one side of the digits. */
static void read_affixes(const char **at, char parenthesis, struct slice currency, struct number *n)
{
    static const char *const minus[] = {"-", "\u2212", "\u2013", NULL};
    static const char *const spaces[] = {" ", "\u00a0", "\u202f", NULL};

    while (**at != '\0' && !is_digit(*at)) {
        if (skip_any(at, minus)) {
            n->negative = true;
            n->signs++;
        } else if (**at == parenthesis || **at == '+') {
            n->negative |= **at == '(';
            n->signs += **at != ')';
            n->parentheses += (**at == '(') - (**at == ')');
            ++*at;
        } else if (currency.len > 0 && strncasecmp(*at, currency.base, currency.len) == 0) {
            *at += currency.len;
            n->has_currency = true;
        } else if ((**at != '\\' || parenthesis == '(') && skip_sign(at, currency)) {
            n->has_currency = true;
        } else if (!skip_any(at, spaces)) {
            return;
        }
    }
}

/* Returns the number of digits read. Stops early at DIGITS_MAX, which makes the parse fail. */
static int read_digits(const char **at, struct number *n)
{
    int count = 0;

    for (; is_digit(*at) && n->n_digits < DIGITS_MAX; ++*at, count++) {
        n->digits = n->digits * 10 + (**at - '0');
        n->n_digits += n->digits != 0;
    }
    return count;
}

/* Groups have three digits; inner ones may have two, as in India. */
static bool read_whole_part(const char **at, char decimal_mark, struct number *n)
{
    const char *const marks[] = {
        decimal_mark == '.' ? "," : ".", " ", "'", "\u2019", "\u00a0", "\u202f", "\u2009", NULL};
    int first = read_digits(at, n), last = 3;

    for (const char *next = *at; skip_any(&next, marks) && is_digit(next); *at = next) {
        if (first > 3 || n->digits == 0 || last < 2 || last > 3) {
            return false;
        }
        last = read_digits(&next, n);
    }
    return last == 3 && (first > 0 || (**at == decimal_mark && is_digit(*at + 1)));
}

static void read_exponent(const char **at, struct number *n)
{
    char *end;

    if (tolower((unsigned char)**at) != 'e') {
        return;
    }
    long exponent = strtol(*at + 1, &end, 10);
    if (end > *at + 1 && exponent >= -DIGITS_MAX && exponent <= DIGITS_MAX) {
        n->exponent += (int)exponent;
        *at = end;
    }
}

static int to_nanos(struct number n, struct csv_number_style style, nanos *out)
{
    int shift = n.exponent + (style.fine ? 2 : 1) * NANOS_SCALE;
    /* Even a CSV file can hold a printed binary float, such as 0.30000000000000004. A number of
     * that length with too many decimal places is therefore rounded as a workbook's number is. */
    bool has_noise =
        n.exponent < 0 &&
        (style.binary || (shift < 0 && n.n_digits <= BINARY_DIGITS + 2 && n.digits % 10 != 0));

    if (has_noise && n.n_digits > BINARY_DIGITS) {
        nanos step = power_of_ten(n.n_digits - BINARY_DIGITS);

        n.digits = (n.digits + step / 2) / step * step;
    }
    for (; shift < 0 && (style.fine || n.digits % 10 == 0); shift++) {
        n.digits /= 10;
    }
    if (shift < 0 || n.n_digits + n.exponent + style.fine * NANOS_SCALE > WHOLE_DIGITS_MAX) {
        return -1;
    }
    *out = (n.negative ? -n.digits : n.digits) * power_of_ten(shift);
    return 0;
}

int csv_number_parse(const char *text, struct csv_number_style style, nanos *out)
{
    struct number n = {0};
    char narrow[CSV_NARROW_MAX];

    text = csv_narrow(text, narrow);
    read_affixes(&text, '(', style.currency, &n);
    if (*text == '\0' && n.has_currency && n.negative && n.signs == 1 && n.parentheses == 0) {
        *out = 0;
        return 0;
    }
    if (!read_whole_part(&text, style.decimal_mark, &n)) {
        return -1;
    }
    if (*text == style.decimal_mark) {
        text++;
        n.exponent = -read_digits(&text, &n);
        text += style.fine ? strspn(text, "0123456789") : 0; /* beyond DIGITS_MAX */
        if (n.exponent == 0 && *text == '-') { /* "12,-" is a whole amount, not a negative one */
            text++;
        }
    }
    read_exponent(&text, &n);
    read_affixes(&text, ')', style.currency, &n);
    if (*text != '\0' || n.signs > 1 || n.parentheses != 0) {
        return -1;
    }
    return to_nanos(n, style, out);
}

char *nanos_format(nanos value, unsigned scale, char text[static NANOS_TEXT_MAX])
{
    nanos rest = value < 0 ? -value : value;
    char *end = text + NANOS_TEXT_MAX, *at = end;
    unsigned places = NANOS_SCALE;

    for (; places > scale && rest % 10 == 0; places--) {
        rest /= 10;
    }
    *--at = '\0';
    for (unsigned i = 0; rest > 0 || i <= places; i++, rest /= 10) {
        if (i == places && places > 0) {
            *--at = '.';
        }
        *--at = (char)('0' + rest % 10);
    }
    if (value < 0) {
        *--at = '-';
    }
    return memmove(text, at, (size_t)(end - at));
}
