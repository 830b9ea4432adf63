/* Typed access to the cells of a table's current row. */
#include "statemachine/files/csv/table.h"

#include <inttypes.h>
#include <strings.h>

enum { FIRST = 1, SECOND = 2, BOTH = FIRST | SECOND }; /* sets of readings */
enum { EXCERPT_MAX = 40 };

int csv_excerpt(struct slice text, size_t max)
{
    if (text.len <= max) {
        return (int)text.len;
    }
    while (max > 0 && (text.base[max] & 0xc0) == 0x80) {
        max--;
    }
    return (int)max;
}

static struct slice cell_at(const struct csv_row *row, int column)
{
    return column >= 0 && column < row->n_cells ? row->cells[column] : slice_of("");
}

int csv_cell_error(const struct csv_table *t, int column, struct fault *fault, const char *format,
                   ...)
{
    struct slice name = cell_at(&t->header, column), value = cell_at(&t->row, column);
    char message[sizeof fault->text];
    va_list args;

    va_start(args, format);
    vsnprintf(message, sizeof message, format, args);
    va_end(args);
    return fault_set(fault, "line %" PRIu64 ", column %.*s: '%.*s' %s", t->row.line,
                     csv_excerpt(name, EXCERPT_MAX), name.base, csv_excerpt(value, EXCERPT_MAX),
                     value.base, message);
}

struct slice csv_text(const struct csv_table *t, int column)
{
    struct slice s = cell_at(&t->row, column);
    bool absent =
        (s.len == 4 && strcasecmp(s.base, "null") == 0) || slice_is(s, "\\N") || slice_is(s, "-");

    return absent ? slice_of("") : s;
}

bool csv_has_own_value(const struct csv_table *t, int column)
{
    return csv_text(t, column).len > 0 && !t->merged[column];
}

/* 1.23E+17, 1,23E+17, 1E+17 or 1.23E17; but 1e17 may be a hexadecimal id. */
static bool is_scientific(const char *text)
{
    static const char digits[] = "0123456789";

    if (strspn(text++, digits) != 1) {
        return false;
    }
    bool has_fraction = *text == '.' || *text == ',';
    text += has_fraction ? 1 + strspn(text + 1, digits) : 0;
    if ((*text != 'E' && *text != 'e') || (!has_fraction && text[1] != '+')) {
        return false;
    }
    text += text[1] == '+' ? 2 : 1;
    return *text != '\0' && text[strspn(text, digits)] == '\0';
}

/* What a spreadsheet shows for a formula that has failed or has no result. */
static bool is_formula_error(struct slice s)
{
    static const char *const errors[] = {"#N/A",  "#REF!",  "#VALUE!", "#NAME?", "#DIV/0!",
                                         "#NUM!", "#NULL!", "#SPILL!", "#CALC!", CSV_UNCALCULATED};

    for (size_t i = 0; s.base[0] == '#' && i < sizeof errors / sizeof *errors; i++) {
        if (slice_is(s, errors[i])) {
            return true;
        }
    }
    return false;
}

static int formula_error(const struct csv_table *t, int column, struct fault *fault)
{
    return csv_cell_error(t, column, fault,
                          "is a formula without a result; correct or recalculate it in a "
                          "spreadsheet, and save the file");
}

int csv_id(const struct csv_table *t, int column, struct slice *out, struct fault *fault)
{
    struct slice s = t->options.literal_ids ? cell_at(&t->row, column) : csv_text(t, column);

    *out = s;
    if (s.len > 0 && t->row.undecodable[column]) {
        return csv_cell_error(
            t, column, fault,
            "is in an unknown encoding; set encoding (--encoding), for example to windows-1251");
    }
    if (s.len == 0 || t->options.literal_ids) {
        return 0;
    }
    if (is_formula_error(s)) {
        return formula_error(t, column, fault);
    }
    if (is_scientific(s.base)) {
        return csv_cell_error(t, column, fault,
                              "is an id that a spreadsheet has rounded; export the column as text, "
                              "or set literal_ids (--literal-ids) if it is correct");
    }
    if (s.base[0] == '\'') {
        *out = (struct slice){s.base + 1, s.len - 1};
    } else if (s.len > 3 && memcmp(s.base, "=\"", 2) == 0 && s.base[s.len - 1] == '"') {
        *out = (struct slice){s.base + 2, s.len - 3};
    }
    return 0;
}

int csv_total_label(const struct csv_table *t)
{
    static const char *const labels[] = {"total",          "totals",      "subtotal", "sub-total",
                                         "gesamtergebnis", "grand total", "sum",      "summe",
                                         "gesamt",         "totale",      "totaal",   "итого",
                                         "Итого",          "合计",        "合計",     "합계"};
    int column = 0;

    while (column < t->row.n_cells - 1 && (t->row.cells[column].len == 0 || t->merged[column])) {
        column++;
    }
    const char *text = t->row.cells[column].base;
    for (size_t i = 0; i < sizeof labels / sizeof labels[0] && !t->options.literal_ids; i++) {
        size_t len = strlen(labels[i]);

        if (strncasecmp(text, labels[i], len) == 0 &&
            (text[len] == '\0' || text[len] == ' ' || strcmp(text + len, ":") == 0)) {
            return column;
        }
    }
    /* Excel labels its subtotals "EUR Total". */
    const char *last_word = strrchr(text, ' ');
    bool subtotal = last_word != NULL && strcasecmp(last_word, " total") == 0;

    return subtotal && !t->options.literal_ids ? column : CSV_NO_COLUMN;
}

static unsigned amount_readings(const struct csv_table *t, const char *text, struct slice currency,
                                nanos out[static 2])
{
    struct csv_number_style point = {'.', t->options.spreadsheet, currency},
                            comma = {',', false, currency};

    return (csv_number_parse(text, point, &out[0]) == 0 ? FIRST : 0U) |
           (csv_number_parse(text, comma, &out[1]) == 0 ? SECOND : 0U);
}

static unsigned date_readings(const char *text, struct csv_date out[static 2])
{
    return (csv_date_parse(text, false, &out[0]) == 0 ? FIRST : 0U) |
           (csv_date_parse(text, true, &out[1]) == 0 ? SECOND : 0U);
}

/* Collects the readings of all values that have only one. Errors are left to the main pass. */
static void scan(struct csv_table *t, struct csv_convention *c)
{
    struct fault ignored;
    struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, t->separator, &ignored);
    struct csv_date dates[2];
    nanos amounts[2];
    struct csv_row row;

    c->scanned = true;
    while (r != NULL && c->readings != BOTH && csv_reader_next(r, &row, &ignored) == 1) {
        for (int i = 0; i < row.n_cells && row.line > t->header.line; i++) {
            if (c->columns[i]) {
                const char *text = row.cells[i].base;
                unsigned valid = c == &t->dates ? date_readings(text, dates)
                                                : amount_readings(t, text, slice_of(""), amounts);

                c->readings |= valid == BOTH ? 0 : valid;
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
    if (!c->scanned) {
        scan(t, c);
    }
    return c->readings != 0 ? c->readings : usual;
}

int csv_amount(struct csv_table *t, int column, struct slice currency, nanos *out,
               struct fault *fault)
{
    struct slice text = csv_text(t, column);
    nanos values[2] = {0, 0};
    unsigned valid =
        strlen(text.base) == text.len ? amount_readings(t, text.base, currency, values) : 0;
    /* Locales that write 1.234 for a thousand do not separate fields with commas. */
    bool plain = t->separator == ',' && strchr(text.base, ',') == NULL && (valid & FIRST) != 0;
    unsigned reading =
        plain && t->options.spreadsheet && !t->typed[column]
            ? FIRST
            : choose(t, &t->amounts, valid, values[0] == values[1], plain ? FIRST : BOTH);

    if (reading == BOTH) {
        return csv_cell_error(t, column, fault,
                              "is ambiguous; set decimal (--decimal) to point or comma, whichever "
                              "starts the fraction");
    }
    if (reading == 0 && is_formula_error(text)) {
        return formula_error(t, column, fault);
    }
    if (reading == 0) {
        return csv_cell_error(t, column, fault, "%s",
                              valid != 0
                                  ? "contradicts the option decimal (--decimal)"
                                  : "is not an amount; expected a number such as 1234.50, with at "
                                    "most 19 digits before the point and 9 after it");
    }
    if (t->merged[column] && values[reading == SECOND] != 0) {
        return csv_cell_error(
            t, column, fault,
            "is merged over several rows; unmerge it, and give each row its own amount");
    }
    *out = values[reading == SECOND];
    return 0;
}

int csv_date(struct csv_table *t, int column, struct csv_date *out, struct fault *fault)
{
    struct slice text = csv_text(t, column);
    struct csv_date values[2] = {{0}};
    unsigned valid = strlen(text.base) == text.len ? date_readings(text.base, values) : 0;
    bool dotted = strcspn(text.base, ".") <= 2; /* 03.04.2026 starts with the day */
    unsigned reading =
        choose(t, &t->dates, valid, values[0].ms == values[1].ms, dotted ? FIRST : BOTH);

    if (reading == BOTH) {
        return csv_cell_error(t, column, fault,
                              "is ambiguous; set date_order (--date-order) to dmy or mdy");
    }
    if (reading == 0 && is_formula_error(text)) {
        return formula_error(t, column, fault);
    }
    if (reading == 0) {
        return csv_cell_error(
            t, column, fault, "%s",
            valid != 0
                ? "contradicts the option date_order (--date-order)"
                : "is not a date; expected a form such as 2026-03-31 or 2026-03-31 14:30:00+02:00");
    }
    *out = values[reading == SECOND];
    return 0;
}
