/* Reads the amounts and dates in the cells of a table's current row.
 *
 * Each value is parsed in two ways: an amount with a decimal point and with a decimal comma, and a
 * date with the day first and with the month first. If both readings are valid and differ, as for
 * 1,234 or 03/04/2026, the first of these that applies decides:
 * 1. The user's option, `decimal` or `date_order`.
 * 2. The file's values that have only one reading, such as 12,50 or 31/03/2026. If those contradict
 *    each other, the value is an error.
 * 3. The custom that a date with dots, such as 03.04.2026, starts with the day.
 *
 * A date with a two-digit year may also start with that year. Only the option or a date of the file
 * that cannot, such as 31/03/2026, rules that out.
 *
 * Otherwise the value is an error that names the option. A wrong guess could change an amount a
 * thousandfold, or end a self-exclusion early.
 *
 * Amounts in some currencies rarely have a fraction, so Florin needs stronger evidence before it
 * reads one. That applies to any currency at scale 0, and to IDR, VND, KRW, JPY, CLP, COP, PYG, ISK
 * and HUF at any scale. In those currencies, `50.000` is read as 50 only if the file also has a
 * value such as `1250.000` or `0.500`, whose point cannot separate thousands. */
#include "statemachine/files/csv/causes.h"

enum { FIRST = 1, SECOND = 2, BOTH = FIRST | SECOND }; /* sets of readings */

static const char digits[] = "0123456789";

static unsigned amount_readings(const struct csv_table *t, const char *text, struct slice currency,
                                nanos out[static 2])
{
    struct csv_number_style point = {'.', t->options.spreadsheet, currency, t->options.fine},
                            comma = {',', false, currency, t->options.fine};

    return (csv_number_parse(text, point, &out[0]) == 0 ? FIRST : 0U) |
           (csv_number_parse(text, comma, &out[1]) == 0 ? SECOND : 0U);
}

static unsigned date_readings(const struct csv_table *t, const char *text,
                              struct csv_date out[static 2])
{
    return (csv_date_parse(text, t->year_first ? CSV_YMD : CSV_DMY, &out[0]) == 0 ? FIRST : 0U) |
           (csv_date_parse(text, CSV_MDY, &out[1]) == 0 ? SECOND : 0U);
}

/* Whether the text is also another date than `date`, with its year first. */
static bool has_rival_year(const char *text, struct csv_date date)
{
    struct csv_date rival;

    return csv_date_parse(text, CSV_YMD, &rival) == 0 && rival.ms != date.ms;
}

static void scan_date(const struct csv_table *t, struct csv_convention *c, const char *text)
{
    struct csv_date dates[2];
    unsigned valid = date_readings(t, text, dates);

    c->readings |= valid == BOTH ? 0 : valid;
    c->year_last |= valid != 0 && csv_date_parse(text, CSV_YMD, dates) != 0;
}

static void scan_amount(const struct csv_table *t, struct csv_convention *c, const char *text)
{
    nanos amounts[2];
    unsigned valid = amount_readings(t, text, slice_of(""), amounts);

    if (valid == FIRST || valid == SECOND) {
        const char *mark = strchr(text, valid == FIRST ? '.' : ',');

        c->readings |= valid;
        c->thousandths |= mark != NULL && strspn(mark + 1, digits) == 3 ? valid : 0;
    }
}

/* Collects the readings of all values that have only one. Errors are left to the main pass. */
static void scan(struct csv_table *t, struct csv_convention *c)
{
    char narrow[CSV_NARROW_MAX];
    struct fault ignored;
    struct csv_row row;

    if (c->scanned) {
        return;
    }
    struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, t->separator, &ignored);

    c->scanned = true;
    while (r != NULL && c->readings != BOTH && csv_reader_next(r, &row, &ignored) == 1) {
        for (int i = 0; i < row.n_cells && row.line > t->header.line; i++) {
            if (c->columns[i] && c == &t->dates) {
                scan_date(t, c, row.cells[i].base);
            } else if (c->columns[i]) {
                scan_amount(t, c, csv_narrow(row.cells[i].base, narrow));
            }
        }
    }
    csv_reader_close(r);
}

/* Narrows a value's valid readings to one, or returns 0 (invalid) or BOTH (ambiguous). `usual`
 * applies if the file gives no evidence. */
static unsigned choose(struct csv_table *t, struct csv_convention *c, unsigned valid, bool equal,
                       unsigned usual)
{
    if (c->forced) {
        return valid & c->readings;
    }
    if (valid != BOTH) {
        return valid;
    }
    if (equal) {
        return FIRST;
    }
    scan(t, c);
    return c->readings != 0 ? c->readings : usual;
}

/* People write these without a fraction, whatever scale the ledger gives them. */
static bool is_whole_currency(struct slice currency, int scale)
{
    return scale == 0 || csv_name_in(currency, "IDR|VND|KRW|JPY|CLP|COP|PYG|ISK|HUF");
}

/* For a cell whose two readings are valid and differ. */
static unsigned choose_amount(struct csv_table *t, struct slice currency, int scale,
                              const nanos values[static 2])
{
    struct csv_convention *c = &t->amounts;

    if (c->forced) {
        return c->readings;
    }
    scan(t, c);
    unsigned reading = c->readings != 0 ? c->readings : BOTH;
    unsigned as_fraction = (values[0] < values[1]) == (values[0] > 0) ? FIRST : SECOND;

    /* An amount of 12.50 euros in another row does not prove that 50.000 rupiah are fifty. Only a
     * value with three certain decimal places does, such as 1250.000 or 0.500. */
    if (reading == as_fraction && is_whole_currency(currency, scale)) {
        return (c->thousandths & reading) != 0 ? reading : BOTH;
    }
    return reading;
}

static int read_number(struct csv_table *t, int column, struct slice text, struct slice currency,
                       int scale, nanos *out, struct fault *fault)
{
    nanos values[2] = {0, 0};
    unsigned valid =
        strlen(text.base) == text.len ? amount_readings(t, text.base, currency, values) : 0;
    bool stored = t->options.spreadsheet && t->separator == ',' && !t->typed[column] &&
                  strchr(text.base, ',') == NULL && (valid & FIRST) != 0;
    unsigned reading = FIRST;

    if (!stored) {
        reading = valid == BOTH && values[0] != values[1]
                      ? choose_amount(t, currency, scale, values)
                      : choose(t, &t->amounts, valid, true, BOTH);
    }
    if (reading == BOTH) {
        csv_cell_error(t, column, fault,
                       "is ambiguous; set decimal (--decimal) to point or comma, whichever "
                       "starts the fraction");
        return csv_ask(t, fault, "--decimal MARK");
    }
    if (reading == 0 && csv_check_formula(t, column, fault) != 0) {
        return -1;
    }
    if (valid == 0 && amount_readings(t, text.base, slice_of(""), values) != 0 &&
        strlen(text.base) == text.len) {
        return csv_cell_error(t, column, fault,
                              "has a sign that is not that of %.*s; correct the currency, or "
                              "remove the sign",
                              (int)currency.len, currency.base);
    }
    if (reading == 0) {
        return csv_cell_error(t, column, fault, "%s",
                              valid != 0
                                  ? "contradicts the option decimal (--decimal)"
                                  : "is not an amount; expected a number such as 1234.50, with at "
                                    "most 19 digits before the point and 9 after it");
    }
    *out = values[reading == SECOND];
    return 0;
}

int csv_number(struct csv_table *t, int column, struct slice text, nanos *out, struct fault *fault)
{
    return read_number(t, column, text, slice_of(""), NANOS_SCALE, out, fault);
}

int csv_amount(struct csv_table *t, int column, struct slice currency, int scale, nanos *out,
               struct fault *fault)
{
    nanos value = 0;

    if (read_number(t, column, csv_text(t, column), currency, scale, &value, fault) != 0) {
        return -1;
    }
    if (t->merged[column] && value != 0) {
        return csv_cell_error(
            t, column, fault,
            "is merged over several rows; unmerge it, and give each row its own amount");
    }
    *out = value;
    return 0;
}

static bool may_start_with_year(struct csv_table *t, const char *text, struct csv_date date)
{
    if (t->dates.forced || !has_rival_year(text, date)) {
        return false;
    }
    scan(t, &t->dates);
    /* The form 28. 1. 15. is usually Korean, and then means 2028. So it stays ambiguous whatever
     * the other dates say: one mistyped date elsewhere must not make it 2015. */
    return !t->dates.year_last || strstr(text, ". ") != NULL || text[strlen(text) - 1] == '.';
}

/* Whether the year is 2543 to 2598, which is how Thailand writes the years 2000 to 2055. */
static bool is_buddhist_year(struct csv_date date)
{
    return date.ms >= INT64_C(18082137600000) && date.ms < INT64_C(19849363200000);
}

static int invalid_date(const struct csv_table *t, int column, unsigned valid, struct fault *fault)
{
    struct csv_date date;
    const char *text = csv_text(t, column).base;
    bool year_first = csv_date_parse(text, CSV_YMD, &date) == 0;
    const bool is_time_of_day =
        strchr(text, ':') != NULL && text[strspn(text, "0123456789:")] == '\0';

    if (csv_check_formula(t, column, fault) != 0) {
        return -1;
    }
    if (t->dates.forced &&
        (valid != 0 || year_first || csv_date_parse(text, CSV_DMY, &date) == 0)) {
        return csv_cell_error(t, column, fault, "contradicts the option date_order (--date-order)");
    }
    return csv_cell_error(
        t, column, fault,
        "is not a date; expected a form such as 2026-03-31 or 2026-03-31 14:30:00+02:00%s",
        year_first ? ". If it starts with the year, set date_order (--date-order) to ymd"
        : is_time_of_day
            ? ". If a statement has its dates in another column, name that column 'date'"
            : "");
}

int csv_date(struct csv_table *t, int column, struct csv_date *out, struct fault *fault)
{
    char narrow[CSV_NARROW_MAX];
    struct slice cell = csv_text(t, column);
    const char *text = csv_narrow(cell.base, narrow);
    struct csv_date values[2] = {{0}};
    unsigned valid = strlen(cell.base) == cell.len ? date_readings(t, text, values) : 0;
    bool dotted = strcspn(text, ".") <= 2; /* 03.04.2026 starts with the day */
    unsigned reading =
        choose(t, &t->dates, valid, values[0].ms == values[1].ms, dotted ? FIRST : BOTH);

    if (reading == 0) {
        return invalid_date(t, column, valid, fault);
    }
    *out = values[reading == SECOND];
    if (reading == BOTH || may_start_with_year(t, text, *out)) {
        csv_cell_error(t, column, fault,
                       "is ambiguous; set date_order (--date-order) to dmy, mdy or ymd");
        return csv_ask(t, fault, "--date-order ORDER");
    }
    return is_buddhist_year(*out)
               ? csv_cell_error(t, column, fault,
                                "has a year of the Buddhist era; subtract 543 from it")
               : 0;
}
