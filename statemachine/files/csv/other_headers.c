/* Finds a second header, or data above the header; other_headers.h has the contract.
 *
 * Rows of data stand above the header if a sheet was sorted together with its header, or if two
 * exports were joined. Such rows may have any columns, language and separator, so their appearance
 * proves nothing. A row there is therefore an error, unless it is one piece of text, or the caller
 * knows it as a part of its format. The option `header_line` skips and counts what is above its
 * line. No error advises that option for a second header, whose rows it would skip too.
 *
 * A row is taken for a second header if it has no number, shares a name with the header, and
 * consists mostly of column names. Without any digit, one shared name in a column that is not
 * ignored is enough. Any other header is left to the caller, as an invalid row.
 *
 * A title is one cell of text that has no separator, and no number such as 9.50. In a file of
 * players or restrictions, such a cell could be a player, and is an error. The callers also know
 * PayPal's rows RH, FH and SH, and in a file of rates, lines without a number or date. Below the
 * header, a statement skips a count such as `SF,12` below 12 rows, and a line of text in a column
 * that is not compared; its result counts those in `skipped_categories`. */
#include "statemachine/files/csv/other_headers.h"

#include <inttypes.h>

#include "statemachine/files/csv/causes.h"

static const char digits[] = "0123456789";

bool csv_starts_with_number(const char *text)
{
    text += *text == '-';
    const size_t len = strspn(text, digits);

    return len > 0 && strchr(".,-/:", text[len]) != NULL;
}

static bool has_number(const struct slice *cells, int n)
{
    for (int i = 0; i < n; i++) {
        if (csv_starts_with_number(cells[i].base)) {
            return true;
        }
    }
    return false;
}

/* The header's first column of that name, or CSV_NO_COLUMN. */
static int column_named(const struct csv_table *t, struct slice name)
{
    for (int i = 0; i < t->header.n_cells; i++) {
        if (csv_same_name(name, t->header.cells[i])) {
            return i;
        }
    }
    return CSV_NO_COLUMN;
}

/* The cells must be NUL-terminated. With `literal_ids`, one name does not make a header. */
static bool are_names(const struct csv_table *t, const struct slice *cells, int n, bool literal_ids)
{
    int filled = 0, shared = 0, known = 0;
    bool has_digit = false, has_read_name = false;

    if (has_number(cells, n)) {
        return false;
    }
    for (int i = 0; i < n; i++) {
        const int column = column_named(t, cells[i]);
        const bool is_shared = column != CSV_NO_COLUMN;

        filled += cells[i].len > 0;
        shared += is_shared;
        has_read_name |= is_shared && !t->ignored[i] && !t->ignored[column];
        has_digit |= !is_shared && strpbrk(cells[i].base, digits) != NULL;
    }
    for (int i = 0; shared > 0 && i < n; i++) {
        known += column_named(t, cells[i]) != CSV_NO_COLUMN ||
                 t->options.is_column(t->options.context, cells[i]);
    }
    /* One name may be an id, as that of the player "player". */
    return (has_read_name && !has_digit && !literal_ids) || (filled > 1 && 2 * known > filled) ||
           shared >= 3;
}

/* Whether a row of one cell is a header that was written with another separator. */
static bool splits_into_names(const struct csv_table *t, struct slice line)
{
    constexpr int LINE_BYTES_MAX = 4096;
    struct slice cells[CSV_COLUMNS_MAX];
    char copy[LINE_BYTES_MAX], *rest = copy;
    int n = 0;

    if (strpbrk(line.base, CSV_SEPARATORS) == NULL) {
        return false;
    }
    snprintf(copy, sizeof copy, "%s", line.base);
    while (rest != NULL && n < CSV_COLUMNS_MAX) {
        cells[n++] = slice_of(strsep(&rest, CSV_SEPARATORS));
    }
    return are_names(t, cells, n, t->options.literal_ids);
}

static bool is_header(const struct csv_table *t, const struct csv_row *row)
{
    return are_names(t, row->cells, row->n_cells, t->options.literal_ids) ||
           (row->n_cells == 1 && splits_into_names(t, row->cells[0]));
}

/* True for "USD 9.50", but not for the date 31.03.2026. */
static bool has_decimal_point(const char *text)
{
    while ((text = strpbrk(text, digits)) != NULL) {
        int parts = 1;

        for (text += strspn(text, digits); *text == '.' && strspn(text + 1, digits) > 0; parts++) {
            text += 1 + strspn(text + 1, digits);
        }
        if (parts == 2) {
            return true;
        }
    }
    return false;
}

bool csv_is_text_line(const struct csv_row *row)
{
    const char *text = row->cells[row->n_cells - 1].base;

    for (int i = 0; i < row->n_cells - 1; i++) {
        if (row->cells[i].len > 0) {
            return false;
        }
    }
    return strpbrk(text, CSV_SEPARATORS) == NULL && !has_decimal_point(text);
}

static bool is_figure(struct slice piece)
{
    char text[CSV_NARROW_MAX];
    struct csv_date date;
    nanos number;

    snprintf(text, sizeof text, "%.*s", (int)piece.len, piece.base);
    return csv_number_parse(text, (struct csv_number_style){.decimal_mark = '.'}, &number) == 0 ||
           csv_date_parse(text, CSV_DMY, &date) == 0 || csv_date_parse(text, CSV_MDY, &date) == 0;
}

bool csv_has_figure(const struct csv_row *row)
{
    for (int i = 0; i < row->n_cells; i++) {
        const char *text = row->cells[i].base;

        if (has_decimal_point(text)) {
            return true;
        }
        for (size_t len; *text != '\0'; text += len + (text[len] != '\0')) {
            len = strcspn(text, CSV_SEPARATORS "\"");
            if (is_figure(slice_trimmed((struct slice){text, len}))) {
                return true;
            }
        }
    }
    return false;
}

bool csv_is_rule(const struct csv_row *row)
{
    bool has_dashes = false;

    for (int i = 0; i < row->n_cells; i++) {
        const struct slice cell = row->cells[i];

        if (strspn(cell.base, "-+=: ") < cell.len) {
            return false;
        }
        has_dashes |= strstr(cell.base, "---") != NULL;
    }
    return has_dashes;
}

/* What a row above the header is. The error names the first row of the latest kind that occurs. */
enum above {
    MARKUP,   /* added by the program that wrote the file */
    TITLE,    /* certainly no data */
    PREAMBLE, /* likewise, but a header if data follows it */
    LONE,     /* a line of text, where that could be a row */
    DATA,
    HEADER,
};

static int refuse_joined(uint64_t first, uint64_t second, struct fault *fault)
{
    return fault_set(fault,
                     "lines %" PRIu64 " and %" PRIu64 " are different headers, as when files are "
                     "joined; use each table by itself, or give all the same columns and separator",
                     first, second);
}

static enum above kind_of(const struct csv_table *t, const struct csv_row *row)
{
    const struct slice first = row->cells[0];

    if (csv_is_rule(row) || (row->n_cells == 1 && (strncmp(first.base, "```", 3) == 0 ||
                                                   strncmp(first.base, "sep=", 4) == 0))) {
        return MARKUP;
    }
    const bool is_text = csv_is_text_line(row);

    if (!is_text && t->options.is_preamble != NULL && t->options.is_preamble(&t->header, row)) {
        return PREAMBLE;
    }
    if (is_header(t, row)) {
        return HEADER;
    }
    if (!is_text) {
        return DATA;
    }
    return t->header.n_cells == 1 || t->options.one_cell_is_row || csv_has_figure(row) ? LONE
                                                                                       : TITLE;
}

int csv_check_above(struct csv_table *t, struct fault *fault)
{
    struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, t->separator, fault);
    const bool is_chosen = t->options.header_line != NULL;
    enum above worst = is_chosen ? HEADER : PREAMBLE;
    uint64_t line = 0, preamble_line = 0;
    struct csv_row row;
    int rc = r != NULL ? 1 : -1;

    while (rc == 1 && (rc = csv_reader_next(r, &row, fault)) == 1 && row.line < t->header.line) {
        if (!is_chosen && csv_begins_section(t, &row)) {
            t->header.line = row.line;
            break;
        }
        const enum above kind = kind_of(t, &row);

        if (kind > worst) {
            worst = kind;
            line = kind == DATA && preamble_line != 0 ? preamble_line : row.line;
        }
        preamble_line = kind == PREAMBLE ? row.line : 0;
        t->n_titles += kind != MARKUP;
    }
    csv_reader_close(r);
    if (rc < 0 || line == 0) {
        return rc < 0 ? -1 : 0;
    }
    if (worst == HEADER) {
        return refuse_joined(line, t->header.line, fault);
    }
    fault_set(fault,
              "line %" PRIu64 " is above the header in line %" PRIu64 ", and %s; give the "
              "file one header, in its first line. To skip the %" PRIu64 " row%s above the "
              "header as a title, set header_line (--header-line) to %" PRIu64,
              line, t->header.line,
              worst == DATA ? "could be data, or the header of a joined file" : "could be data",
              t->n_titles, t->n_titles == 1 ? "" : "s", t->header.line);
    return csv_defer(t, fault, "--header-line LINE"); /* a pasted command must skip no data */
}

int csv_check_below(const struct csv_table *t, struct fault *fault)
{
    const struct csv_row *row = &t->row;

    if (!is_header(t, row)) {
        return 0;
    }
    const bool may_be_data =
        !t->options.has_no_ids && !are_names(t, row->cells, row->n_cells, true);

    for (int i = 0; may_be_data && i < row->n_cells; i++) {
        if (column_named(t, row->cells[i]) != CSV_NO_COLUMN) {
            return csv_cell_error(t, i, fault,
                                  "is also a column's name. If the row is data, set literal_ids "
                                  "(--literal-ids). Otherwise lines %" PRIu64 " and %" PRIu64
                                  " are different headers; use each table by itself",
                                  t->header.line, row->line);
        }
    }
    return refuse_joined(t->header.line, row->line, fault);
}
