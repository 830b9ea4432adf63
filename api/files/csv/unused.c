#define _GNU_SOURCE /* strcasestr */
#include "api/files/csv/unused.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

enum { SAMPLE_MAX = 1000, WALLETS_MAX = 3, PLACES_MAX = 18, EXCERPT_MAX = 32, NO_UNIT = -1 };

/* What a value is to a role. */
enum fit { NO_FIT, AGREES, DIFFERS, NO_EVIDENCE };

/* One column in one role. Its first SAMPLE_MAX values decide whether it could have the role. */
struct suspect {
    enum csv_role role;
    int column;
    bool named;   /* its header suggests the role, so that any value fits */
    bool certain; /* its header states the role, so that one differing value is enough */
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

/* Some programs write every whole number as 2.0. */
static struct slice without_point_zero(struct slice text)
{
    text.len -= text.len > 2 && strcmp(text.base + text.len - 2, ".0") == 0 ? 2 : 0;
    return text;
}

/* The decimal places that 2, 100, 0.01 or "cents" imply; or NO_UNIT. 1 is a factor. */
static int implied_places(struct slice text)
{
    const char *s = text.base;
    uint64_t n;

    if (csv_name_in(text, "cent|cents")) {
        return 2;
    }
    if (text.len > 3 && text.len <= PLACES_MAX + 2 && s[0] == '0' && (s[1] == '.' || s[1] == ',')) {
        return strcmp(s + 2 + strspn(s + 2, "0"), "1") == 0 ? (int)text.len - 2 : NO_UNIT;
    }
    text = without_point_zero(text);
    if (slice_number(text, &n) != 0 || text.len > PLACES_MAX + 1) {
        return NO_UNIT;
    }
    if (s[0] == '1' && strspn(s + 1, "0") == text.len - 1) {
        return (int)text.len - 1;
    }
    return n <= NANOS_SCALE || n == PLACES_MAX ? (int)n : NO_UNIT;
}

int csv_amount_in_unit(struct csv_table *t, int column, int unit_column, struct slice currency,
                       int scale, nanos *out, struct fault *fault)
{
    int places = unit_column == CSV_NO_COLUMN ? 0 : implied_places(csv_text(t, unit_column));

    if (places == NO_UNIT) {
        return csv_cell_error(t, unit_column, fault,
                              "is not a unit; expected decimal places such as 2, or a divisor "
                              "such as 100");
    }
    if (csv_amount(t, column, currency, scale, out, fault) != 0) {
        return -1;
    }
    if (places > 0 && *out % nanos_unit(0) != 0) {
        return csv_cell_error(t, column, fault, "has a fraction, so it is not in minor units");
    }
    for (; places > 0; places--, *out /= 10) {
        if (*out % 10 != 0) {
            return csv_cell_error(t, column, fault, "has more than 9 decimal places in its unit");
        }
    }
    return 0;
}

/* 501, u-77 or alice; but not Alice, ann@example.com, 12.50 or 2026-03-31. */
static bool is_id(struct slice text)
{
    bool has_digit = strpbrk(text.base, "0123456789") != NULL;
    struct csv_date date;

    if (strspn(text.base, "0123456789") == without_point_zero(text).len) {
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
    if (!s->named && (slice_is(value, "0") || slice_is(value, "1"))) {
        return NO_EVIDENCE; /* a flag */
    }
    return value.len > 0 && (s->named || is_id(value)) ? DIFFERS : NO_FIT;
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
    return s->named || csv_is_currency_code(code) || is_sign(value, "") ||
                   (a->codes != NULL && csv_name_in(value, a->codes))
               ? DIFFERS
               : NO_FIT;
}

static enum fit fit_unit(const struct csv_assumptions *a, struct slice value)
{
    int places = implied_places(value);

    if (places == NO_UNIT) {
        return csv_name_in(value, "minor|minor unit|minor units") && a->places == 0 ? DIFFERS
                                                                                    : NO_FIT;
    }
    return places == a->places || places == 0 ? AGREES : DIFFERS;
}

static bool name_has(struct slice name, const char *const *words)
{
    while (*words != NULL && strcasestr(name.base, *words) == NULL) {
        words++;
    }
    return *words != NULL;
}

/* A header decides only what values cannot: 10115 may be a postcode, and 2 the id of a brand. */
static struct suspect suspect_of(enum csv_role role, int column, struct slice name, bool of_rates)
{
    static const char *const personal[] = {"phone",   "mobile", "zip",   "post",  "date",
                                           "time",    "_at",    "birth", "first", "last",
                                           "surname", "level",  NULL};
    static const char personal_names[] =
        "tel|telefon|msisdn|dob|age|created|registered|plz|house no|house number|ip|iban";
    static const char *const currency[] = {"currency", "ccy", NULL};
    static const char *const precision[] = {"decimals", "places", "precision", NULL};
    bool of_ids = name.len > 1 && strcasecmp(name.base + name.len - 2, "id") == 0;
    bool is_personal = name_has(name, personal) || csv_name_in(name, personal_names);
    struct suspect s = {role, .column = column};

    if (role == CSV_PLAYER) {
        s.named = of_ids || csv_name_in(name, "user");
        s.certain =
            csv_name_in(name, "user|customer_id|member_id|client_id|account_id|owner_id|holder_id");
        s.cleared = name.len == 0 || (!of_ids && is_personal);
    } else if (role == CSV_CURRENCY) {
        s.named = !of_rates && name_has(name, currency);
    } else {
        s.certain = csv_name_in(name, "unit|units|scale|decimals|decimal places|exponent|divisor");
        s.cleared = of_ids || is_personal || (of_rates && name_has(name, precision));
    }
    return s;
}

/* FNV-1a. */
static uint32_t hash(uint32_t h, struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        h = (h ^ (uint8_t)text.base[i]) * 16777619U;
    }
    return h * 16777619U;
}

/* Counts distinct players, and clears a unit that varies within a currency. */
static void sample(struct suspect *s, struct slice currency, struct slice value)
{
    uint32_t key = hash(hash(2166136261U, currency), s->role == CSV_PLAYER ? value : slice_of(""));
    int places = implied_places(value);
    unsigned i = 0;

    while (i < s->n_keys && s->keys[i] != key) {
        i++;
    }
    if (i == s->n_keys) {
        s->keys[s->n_keys++] = key;
        s->places[i] = (int8_t)places;
    }
    s->cleared |= s->role == CSV_UNIT && !s->certain && s->places[i] != places;
    s->has_digit |= strpbrk(value.base, "0123456789") != NULL;
    s->n_fitting++;
}

/* A player has few wallets in one currency. Words that repeat are a category, such as a tier. */
static bool could_have_role(const struct suspect *s)
{
    unsigned repeats_max = s->has_digit || s->named ? WALLETS_MAX : 1;

    bool fits = 2 * s->n_fitting > s->n_values &&
                (s->role != CSV_PLAYER || s->n_keys * repeats_max >= s->n_fitting);

    return !s->cleared && (s->certain || fits);
}

/* 35.50, but not 3550.0. Three digits may be a group of thousands, unless the unit has three. */
static bool has_fraction(const struct csv_table *t, int column, struct slice unit)
{
    struct slice text = csv_text(t, column);
    const char *mark = strpbrk(text.base, ".,");

    for (; mark != NULL && without_point_zero(text).len == text.len;
         mark = strpbrk(mark + 1, ".,")) {
        if (strspn(mark + 1, "0123456789") != 3 || implied_places(unit) == 3) {
            return true;
        }
    }
    return false;
}

static bool is_row_number(const struct csv_table *t, const struct suspect *s, struct slice value)
{
    struct slice name = t->header.cells[s->column];
    uint64_t n;

    return slice_number(value, &n) == 0 && n == s->n_values + 1 &&
           (slice_is(name, "#") ||
            csv_name_in(name, "no|nr|row|row no|row number|rownum|line|index"));
}

static void examine(const struct csv_table *t, const struct csv_assumptions *a, struct suspect *s)
{
    struct slice value = csv_text(t, s->column);
    enum fit fit = is_row_number(t, s, value) ? NO_FIT
                   : s->role == CSV_PLAYER    ? fit_player(t, a, s, value)
                   : s->role == CSV_CURRENCY  ? fit_currency(t, a, s, value)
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
    s->cleared |= s->role == CSV_UNIT && !a->of_rates && implied_places(value) > 0 &&
                  (has_fraction(t, a->amount_columns[0], value) ||
                   has_fraction(t, a->amount_columns[1], value));
}

static int refuse(const struct csv_table *t, const struct csv_assumptions *a,
                  const struct suspect *s, struct fault *fault)
{
    struct slice name = t->header.cells[s->column];
    bool is_exponent = a->of_rates && s->role == CSV_UNIT && strlen(s->value) == 1;
    const char *field = is_exponent ? "exponent" : a->fields[s->role];

    return fault_set(
        fault,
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
                *end++ = suspect_of(role, i, t->header.cells[i], a->of_rates);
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
        rc = s->line != 0 && could_have_role(s) ? refuse(t, a, s, fault) : 0;
    }
    free(suspects);
    return csv_table_rewind(t, fault) != 0 ? -1 : rc;
}
