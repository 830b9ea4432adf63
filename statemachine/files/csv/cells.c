/* Reads text and ids from the cells of a table's current row, and recognizes the labels of totals.
 *
 * Ids are compared as bytes, so an id that an export has altered would silently match nothing.
 * csv_id therefore refuses an id that a spreadsheet has rounded to 1.23E+17,
 * and a failed formula such as #N/A. It removes the guards that keep an id as text in
 * a spreadsheet, as in '007 and ="007". The texts NULL, \N and - count as an empty cell.
 *
 * With the option literal_ids, an id is taken as it stands. */
#include "statemachine/files/csv/table.h"

#include <ctype.h>
#include <inttypes.h>
#include <strings.h>

constexpr int EXCERPT_MAX = 40;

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
    const struct slice name = cell_at(&t->header, column), value = cell_at(&t->row, column);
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

/* Whether the text is a number in scientific notation, such as 1.23E+17, 1,23E+17, 1E+17 or
 * 1.23E17. 1e17 does not count, because it may be a hexadecimal id. */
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

int csv_check_formula(const struct csv_table *t, int column, struct fault *fault)
{
    return is_formula_error(cell_at(&t->row, column))
               ? csv_cell_error(t, column, fault,
                                "is a formula without a result; correct or recalculate it in a "
                                "spreadsheet, and save the file")
               : 0;
}

int csv_id(struct csv_table *t, int column, struct slice *out, struct fault *fault)
{
    struct slice s = t->options.literal_ids ? cell_at(&t->row, column) : csv_text(t, column);

    *out = s;
    if (s.len > 0 && t->wrapped[column] && csv_total_label(t) != column) {
        return csv_cell_error(t, column, fault, "has a line break, which no id can have");
    }
    if (s.len == 0 || t->options.literal_ids) {
        return 0;
    }
    if (csv_check_formula(t, column, fault) != 0) {
        return -1;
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

static const char *const labels[] = {
    "total",  "totals",  "subtotal", "sub-total", "gesamtergebnis", "grand total", "sum",  "summe",
    "gesamt", "totale",  "totaal",   "итого",     "Итого",          "Общий итог",  "합계", "합 계",
    "총합계", "총 합계", "총계",     "소계",      "合計",           "総合計",      "総計", "小計",
    "合计",   "总计",    "小计",     "總計",      "요약",           "集計",        "汇总"};

/* Excel labels its subtotals "EUR Total", with these words. */
#define SUBTOTAL_WORDS "total|요약|합계|集計|汇总|合計"

static int first_label(const struct csv_table *t, bool with_dropped)
{
    int column = 0;

    if (t->options.literal_ids || t->options.no_totals) {
        return CSV_NO_COLUMN;
    }
    while (column < t->row.n_cells - 1 && (t->row.cells[column].len == 0 || t->merged[column] ||
                                           (!with_dropped && csv_is_dropped(t, column)))) {
        column++;
    }
    const char *text = t->row.cells[column].base;
    for (size_t i = 0; i < sizeof labels / sizeof labels[0]; i++) {
        size_t len = strlen(labels[i]);

        if (strncasecmp(text, labels[i], len) == 0 &&
            (text[len] == '\0' || text[len] == ' ' || strcmp(text + len, ":") == 0)) {
            return column;
        }
    }
    const char *last_word = strrchr(text, ' ');
    bool subtotal = last_word != NULL && csv_name_in(slice_of(last_word), SUBTOTAL_WORDS);

    return subtotal ? column : CSV_NO_COLUMN;
}

bool csv_is_total_word(struct slice text)
{
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++) {
        if (csv_same_name(text, slice_of(labels[i]))) {
            return true;
        }
    }
    return false;
}

/* The length of the space or punctuation mark at the start of valid UTF-8, or 0. */
static size_t gap_length(const unsigned char *at)
{
    if (at[0] < 0x80) {
        return !isalnum(at[0]);
    }
    const bool is_full_width =
        at[0] == 0xef && at[1] == 0xbc && (at[2] < 0x90 || (at[2] >= 0x9a && at[2] <= 0xa0));

    /* U+0080 to U+00BF; U+2000 to U+203F and U+3000 to U+303F. */
    return at[0] == 0xc2                                                          ? 2
           : is_full_width || ((at[0] == 0xe2 || at[0] == 0xe3) && at[1] == 0x80) ? 3
                                                                                  : 0;
}

bool csv_has_total_word(struct slice text)
{
    size_t start = 0;

    for (size_t at = 0; at <= text.len;) {
        const size_t gap = at < text.len ? gap_length((const unsigned char *)text.base + at) : 1;

        if (gap > 0 && csv_is_total_word((struct slice){text.base + start, at - start})) {
            return true;
        }
        at += gap > 0 ? gap : 1;
        start = gap > 0 ? at : start;
    }
    return csv_is_total_word(text);
}

int csv_total_label(const struct csv_table *t)
{
    const int column = first_label(t, false);

    return column == CSV_NO_COLUMN ? first_label(t, true) : column;
}
