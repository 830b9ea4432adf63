#define _GNU_SOURCE /* strcasestr */
#include "api/files/csv/unused.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#include "api/files/csv/units.h"
#include "statemachine/base/crc32c.h"

enum { SAMPLE_MAX = 1000, WALLETS_MAX = 3, EXCERPT_MAX = 32 };

/* What a value is to a role. */
enum fit { NO_FIT, AGREES, DIFFERS, NO_EVIDENCE };

/* One column in one role. Its first SAMPLE_MAX values decide whether it could have the role. */
struct suspect {
    enum csv_role role;
    int column;
    struct csv_hint header;
    bool cleared; /* it cannot have the role */
    bool has_digit;
    unsigned n_values, n_fitting, n_keys;
    uint32_t keys[SAMPLE_MAX]; /* distinct hashes: of a player and currency, or of a currency */
    int8_t places[SAMPLE_MAX]; /* the unit of each currency in `keys` */
    uint64_t line;             /* of the first value that would change the result, or 0 */
    char value[EXCERPT_MAX + 1];
};

bool csv_is_currency_code(struct slice text)
{
    static const char codes[] =
        " AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BHD BIF BMD BND BOB BRL BSD BTN"
        " BWP BYN BZD CAD CDF CHF CLP CNH CNY COP CRC CUP CVE CZK DJF DKK DOP DZD EGP ERN ETB EUR"
        " FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HRK HTG HUF IDR ILS INR IQD IRR ISK JMD"
        " JOD JPY KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA MKD MMK"
        " MNT MOP MRU MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR PLN"
        " PYG QAR RON RSD RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SYP SZL THB TJS"
        " TMT TND TOP TRY TTD TWD TZS UAH UGX USD UYU UZS VES VND VUV WST XAF XAG XAU XCD XCG XDR"
        " XOF XPF YER ZAR ZMW ZWG SDR BTC BCH ETH LTC XRP TRX BNB DOGE USDT USDC ";
    char word[8];

    if (text.len < 3 || text.len > 4 || !isalpha((unsigned char)text.base[0]) ||
        !isupper((unsigned char)text.base[0]) != !isupper((unsigned char)text.base[1])) {
        return false; /* Bob and Ron are names */
    }
    snprintf(word, sizeof word, " %.*s ", (int)text.len, text.base);
    return strcasestr(codes, word) != NULL;
}

/* 501, u-77 or alice; but not Alice, ann@example.com, 12.50 or 2026-03-31. */
static bool is_id(struct slice text)
{
    bool has_digit = strpbrk(text.base, "0123456789") != NULL;
    struct csv_date date;

    if (strspn(text.base, "0123456789") == csv_without_point_zero(text).len) {
        return true;
    }
    return strpbrk(text.base, " @+,/") == NULL && strspn(text.base, "0123456789.-") < text.len &&
           (has_digit || (text.len > 2 && islower((unsigned char)text.base[0]))) &&
           csv_date_parse(text.base, CSV_DMY, &date) != 0;
}

static enum fit fit_player(const struct csv_table *t, const struct csv_assumptions *a,
                           const struct suspect *s, struct slice value)
{
    if (slice_equal(value, csv_text(t, a->player_column))) {
        return AGREES;
    }
    if (!s->header.allows_any_value && (slice_is(value, "0") || slice_is(value, "1"))) {
        return NO_EVIDENCE; /* a flag */
    }
    return value.len > 0 && (s->header.allows_any_value || is_id(value)) ? DIFFERS : NO_FIT;
}

/* Whether the text is a sign, such as kr, of `currency`; or of any, if that is empty. */
static bool is_sign(struct slice text, const char *currency)
{
    const struct csv_number_style style = {'.', .currency = slice_of(currency)};
    char amount[16];
    nanos value;

    return text.len < 12 && snprintf(amount, sizeof amount, "7%s", text.base) > 0 &&
           strpbrk(text.base, "0123456789+.") != text.base &&
           csv_number_parse(amount, style, &value) == 0 && value == 7 * nanos_unit(0);
}

static enum fit fit_currency(const struct csv_table *t, const struct csv_assumptions *a,
                             const struct suspect *s, struct slice value)
{
    struct slice own = csv_text(t, a->currency_column), code = value;

    if (value.len == 0 || (own.len > 0 && (!a->of_rates || csv_name_in(value, own.base)))) {
        return NO_EVIDENCE;
    }
    /* A pair, such as USDSEK or USD/SEK, starts with its base. */
    if ((value.len == 6 || value.len == 7) &&
        csv_is_currency_code((struct slice){value.base + value.len - 3, 3})) {
        code.len = 3;
    }
    if (csv_name_in(code, a->currency) || is_sign(value, a->currency)) {
        return AGREES;
    }
    return s->header.allows_any_value || csv_is_currency_code(code) || is_sign(value, "") ||
                   (a->codes != NULL && csv_name_in(value, a->codes))
               ? DIFFERS
               : NO_FIT;
}

static enum fit fit_unit(const struct csv_assumptions *a, struct slice value)
{
    int places = csv_implied_places(value);

    if (places == CSV_NO_UNIT) {
        return csv_name_in(value, "minor|minor unit|minor units") && a->places == 0 ? DIFFERS
                                                                                    : NO_FIT;
    }
    return places == a->places || places == 0 ? AGREES : DIFFERS;
}

/* Counts distinct players, and clears a unit that varies within a currency. */
static void sample(struct suspect *s, struct slice currency, struct slice value)
{
    uint32_t key = crc32c(crc32c(0, currency.base, currency.len), value.base,
                          s->role == CSV_PLAYER ? value.len : 0);
    int places = csv_implied_places(value);
    unsigned i = 0;

    while (i < s->n_keys && s->keys[i] != key) {
        i++;
    }
    if (i == s->n_keys) {
        s->keys[s->n_keys++] = key;
        s->places[i] = (int8_t)places;
    }
    s->cleared |= s->role == CSV_UNIT && !s->header.states && s->places[i] != places;
    s->has_digit |= strpbrk(value.base, "0123456789") != NULL;
    s->n_fitting++;
}

/* A player has few wallets in one currency. Words that repeat are a category, such as a tier. */
static bool could_have_role(const struct suspect *s)
{
    unsigned repeats_max = s->has_digit || s->header.allows_any_value ? WALLETS_MAX : 1;

    bool fits = 2 * s->n_fitting > s->n_values &&
                (s->role != CSV_PLAYER || s->n_keys * repeats_max >= s->n_fitting);

    return !s->cleared && (s->header.states || fits);
}

/* 35.50, but not 3550.0. Three digits may be a group of thousands, unless the unit has three. */
static bool has_fraction(const struct csv_table *t, int column, struct slice unit)
{
    struct slice text = csv_text(t, column);
    const char *mark = strpbrk(text.base, ".,");

    for (; mark != NULL && csv_without_point_zero(text).len == text.len;
         mark = strpbrk(mark + 1, ".,")) {
        if (strspn(mark + 1, "0123456789") != 3 || csv_implied_places(unit) == 3) {
            return true;
        }
    }
    return false;
}

static void examine(const struct csv_table *t, const struct csv_assumptions *a, struct suspect *s)
{
    struct slice value = csv_text(t, s->column);
    uint64_t n;
    enum fit fit = s->header.numbers_rows && slice_number(value, &n) == 0 && n == s->n_values + 1
                       ? NO_FIT
                   : s->role == CSV_PLAYER   ? fit_player(t, a, s, value)
                   : s->role == CSV_CURRENCY ? fit_currency(t, a, s, value)
                                             : fit_unit(a, value);

    if (fit == DIFFERS && s->line == 0) {
        s->line = t->row.line;
        snprintf(s->value, sizeof s->value, "%.*s", csv_excerpt(value, EXCERPT_MAX), value.base);
    }
    if (fit != NO_EVIDENCE && s->n_values < SAMPLE_MAX) {
        if (fit != NO_FIT) {
            sample(s, csv_text(t, a->currency_column), value);
        }
        s->cleared |= ++s->n_values == SAMPLE_MAX && !could_have_role(s);
    }
    s->cleared |= s->role == CSV_UNIT && !a->of_rates && csv_implied_places(value) > 0 &&
                  (has_fraction(t, a->amount_columns[0], value) ||
                   has_fraction(t, a->amount_columns[1], value));
}

static void describe(const struct csv_table *t, const struct csv_assumptions *a,
                     const struct suspect *s, struct fault *out)
{
    struct slice name = t->header.cells[s->column];
    bool is_exponent = a->of_rates && s->role == CSV_UNIT && strlen(s->value) == 1;
    const char *field = is_exponent ? "exponent" : a->fields[s->role];

    fault_set(
        out,
        a->has_parameters
            ? "line %" PRIu64 ", column %.*s: '%s' could be the %s, but the column is not read; "
              "set %s_column (--map %s=COLUMN) or ignore (--ignore COLUMN)"
            : "line %" PRIu64 ", column %.*s: '%s' could be the %s, but the column is not read; "
              "use --map %s=COLUMN if it is the %s, or else --ignore COLUMN",
        s->line, csv_excerpt(name, EXCERPT_MAX), name.base, s->value, field, field, field);
}

int csv_check_unused(struct csv_table *t, const struct csv_assumptions *a, struct fault *fault)
{
    struct suspect *suspects = calloc((size_t)t->header.n_cells * CSV_ROLES, sizeof *suspects);
    struct suspect *end = suspects;
    struct fault unreadable; /* left to the main pass */
    int rc = 0;

    if (suspects == NULL) {
        return fault_set(fault, "out of memory");
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        for (enum csv_role role = 0; role < CSV_ROLES && !t->ignored[i]; role++) {
            if (a->fields[role] != NULL) {
                struct csv_hint hint = csv_header_hint(t->header.cells[i], role, a->of_rates);

                *end++ = (struct suspect){role, i, hint, .cleared = hint.rules_out};
            }
        }
    }
    for (bool open = end > suspects; open && csv_table_next(t, &unreadable) == 1;) {
        open = csv_total_label(t) != CSV_NO_COLUMN;
        for (struct suspect *s = open ? end : suspects; s < end; s++) {
            if (!s->cleared) {
                examine(t, a, s);
                open = true;
            }
        }
    }
    for (const struct suspect *s = suspects; s < end && rc == 0; s++) {
        if (s->line != 0 && could_have_role(s)) {
            rc = s->header.points || s->role == CSV_CURRENCY || a->values_suffice ? -1 : 0;
            describe(t, a, s, rc != 0 ? fault : &t->doubt);
        }
    }
    free(suspects);
    return csv_table_rewind(t, fault) != 0 ? -1 : rc;
}
