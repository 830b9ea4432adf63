/* Finds a table's layout and iterates over its rows.
 *
 * Exports often begin with a title or a preamble, so the header need not be the first line. Each
 * separator is tried on the first 50 rows, and the row that looks most like the expected column
 * names wins. The options `separator` and `header_line` override that guess.
 *
 * A row above the header is an error, unless it cannot be data (other_headers.h). Below it,
 * only empty rows and rows that a program seems to have added are skipped: repeated headers,
 * Markdown fences, rules of dashes and counts such as "(2 rows)". A row of totals is left to the
 * caller. A row with more cells than the header is an error, because an unquoted separator has
 * probably moved its values into the wrong columns. A row with fewer cells is accepted, and its
 * missing cells are empty. So a file that was cut off can pass unnoticed (see csv_check_complete).
 *
 * Excel's `sep=;` is skipped too. */
#include "statemachine/files/csv/table.h"

#include <ctype.h>
#include <inttypes.h>
#include <strings.h>

#include "statemachine/files/csv/causes.h"
#include "statemachine/files/csv/other_headers.h"

/* Takes the next character that matters in a name; 0 at the end. */
static int next_letter(struct slice *s)
{
    while (s->len > 0) {
        unsigned char c = (unsigned char)*s->base++;

        s->len--;
        if (c >= 0x80 || isalnum(c)) {
            return tolower(c);
        }
    }
    return 0;
}

bool csv_same_name(struct slice a, struct slice b)
{
    for (bool first = true;; first = false) {
        int c = next_letter(&a);

        if (c != next_letter(&b)) {
            return false;
        }
        if (c == 0) {
            return !first;
        }
    }
}

static struct slice next_name(const char **names)
{
    struct slice name = {*names, strcspn(*names, "|")};

    *names += name.len + (name.base[name.len] == '|');
    return name;
}

bool csv_name_in(struct slice name, const char *names)
{
    while (*names != '\0') {
        if (csv_same_name(name, next_name(&names))) {
            return true;
        }
    }
    return false;
}

/* Whether `name` is the column's header or its position, such as "column 3". A header takes
 * precedence over a position, because Excel names an untitled column Column3. */
static bool names_column(const struct csv_table *t, struct slice name, int column)
{
    char position[24];

    snprintf(position, sizeof position, "column %d", column + 1);
    bool is_position = csv_same_name(name, slice_of(position));

    for (int i = 0; is_position && i < t->header.n_cells; i++) {
        is_position = !csv_same_name(name, t->header.cells[i]);
    }
    return is_position || csv_same_name(name, t->header.cells[column]);
}

/* Passes over the columns that are set in either array. */
static int find_named(const struct csv_table *t, const char *names, const bool *passed,
                      const bool *also_passed, int *column, struct fault *fault)
{
    *column = CSV_NO_COLUMN;
    while (*names != '\0' && *column == CSV_NO_COLUMN) {
        struct slice name = next_name(&names);

        for (int i = 0; i < t->header.n_cells; i++) {
            if (!names_column(t, name, i) || passed[i] || also_passed[i]) {
                continue;
            }
            if (*column != CSV_NO_COLUMN) {
                return fault_set(
                    fault, "line %" PRIu64 ": columns %d and %d are both named '%.*s'; rename one",
                    t->header.line, *column + 1, i + 1, csv_excerpt(name, 64), name.base);
            }
            *column = i;
        }
    }
    return 0;
}

int csv_table_find_first(const struct csv_table *t, const char *names, int *column,
                         struct fault *fault)
{
    return find_named(t, names, t->ignored, t->mapped, column, fault);
}

int csv_table_find_any(const struct csv_table *t, const char *names, int *column,
                       struct fault *fault)
{
    return find_named(t, names, t->ignored, t->ignored, column, fault);
}

int csv_table_map(struct csv_table *t, const char *names, int *column, struct fault *fault)
{
    const int rc = csv_table_find_any(t, names, column, fault);

    if (*column != CSV_NO_COLUMN) {
        t->mapped[*column] = true;
    }
    return rc;
}

int csv_table_find_dropped(const struct csv_table *t, const char *names)
{
    struct fault twice;
    int column;

    find_named(t, names, t->mapped, t->mapped, &column, &twice);
    return csv_is_dropped(t, column) ? column : CSV_NO_COLUMN;
}

int csv_check_dropped(const struct csv_table *t, int dropped, struct slice taken,
                      struct fault *fault)
{
    const struct slice value = csv_text(t, dropped);

    return value.len == 0 || csv_same_name(value, taken)
               ? 0
               : csv_cell_error(t, dropped, fault,
                                "would be lost, because the column is ignored; do not ignore "
                                "it, or remove it from the file");
}

int csv_check_complete(const struct csv_table *t, struct fault *fault)
{
    if (t->has_short_line || t->row.n_fields >= t->width) {
        return 0;
    }
    return fault_set(fault,
                     "line %" PRIu64 " has %d of %d cells and no line end, so the file may be cut "
                     "off; copy or export it again, or end the line if it is whole",
                     t->row.line, t->row.n_fields, t->width);
}

/* Compares `column` with its rival in the current row. The rival contradicts nothing if its cell is
 * empty, or holds the label of a total. */
static int check_rival(const struct csv_table *t, int column, int rival, const char *option,
                       struct fault *fault)
{
    struct slice name = t->header.cells[column], value = csv_text(t, column);
    struct slice other = csv_text(t, rival);

    if (other.len == 0 || slice_equal(other, value) ||
        (value.len == 0 && csv_total_label(t) == rival)) {
        return 0;
    }
    return csv_cell_error(t, rival, fault,
                          "differs from '%.*s' in column %.*s, and either could be meant; "
                          "remove one, or choose with %s",
                          csv_excerpt(value, 32), value.base, csv_excerpt(name, 32), name.base,
                          option);
}

int csv_table_check_rivals(struct csv_table *t, int column, const char *names, const char *option,
                           struct fault *fault)
{
    int rivals[CSV_COLUMNS_MAX], n = 0, rc = 0;
    struct fault unreadable; /* the main pass reports errors */

    for (int i = 0; column != CSV_NO_COLUMN && i < t->header.n_cells; i++) {
        if (i != column && !t->ignored[i] && !t->used[i] && !t->mapped[i] &&
            csv_name_in(t->header.cells[i], names)) {
            rivals[n++] = i;
        }
    }
    while (n > 0 && rc == 0 && csv_table_next(t, &unreadable) == 1) {
        for (int i = 0; i < n && rc == 0; i++) {
            rc = check_rival(t, column, rivals[i], option, fault);
        }
    }
    for (int i = 0; i < n; i++) {
        csv_table_use(t, rivals[i]);
        t->in_doubt[column] = t->in_doubt[rivals[i]] = rc != 0;
    }
    if (rc != 0 && csv_defer(t, fault, "") != 0) {
        return -1;
    }
    return n > 0 ? csv_table_rewind(t, fault) : 0;
}

/* Rates how likely a row is to be the header. The column names that the caller expects count most.
 * A row of data can have such names too, as in "25.00,payout,Payout", so each number cancels two
 * names. Where fewer than two names remain, the row with the most words wins. */
static int header_score(const struct csv_options *o, const struct csv_row *row)
{
    int known = 0, words = 0;

    for (int i = 0; i < row->n_cells; i++) {
        unsigned char first = (unsigned char)row->cells[i].base[0];

        known += o->is_column(o->context, row->cells[i]);
        known -= 2 * (row->n_cells > 1 && csv_starts_with_number(row->cells[i].base));
        words += first >= 0x80 || isalpha(first);
    }
    if (row->n_cells == 1) {
        return 1 + known;
    }
    return 1 + 2 * words + (known >= 2 ? 2 * known * CSV_COLUMNS_MAX : 0);
}

/* Reads a row. A workbook's line breaks become spaces, because they usually only fit a date or a
 * name into its column. */
static int read_row(struct csv_table *t, struct csv_reader *r, struct csv_row *row,
                    struct fault *fault)
{
    const int rc = csv_reader_next(r, row, fault);

    for (int i = 0; rc == 1 && t->options.spreadsheet && i < row->n_cells; i++) {
        /* The cell lies in the reader's buffer, which is writable. */
        char *at = (char *)strchr(row->cells[i].base, CSV_LINE_BREAK);

        t->wrapped[i] = at != NULL;
        for (; at != NULL; at = strchr(at, CSV_LINE_BREAK)) {
            *at = ' ';
        }
    }
    return rc;
}

/* Tries each separator on the first rows. Sets t->separator and t->header.line. */
static int find_header(struct csv_table *t, const char *separators, uint64_t line,
                       struct fault *fault)
{
    struct fault too_wide = {""};
    bool is_one_cell = false;
    int best = 0;

    fault_set(fault, "%s",
              line == 0 ? "the file is empty"
                        : "header_line (--header-line) names an empty or missing line");
    for (; *separators != '\0'; separators++) {
        struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, *separators, fault);

        if (r == NULL) {
            return -1;
        }
        for (uint64_t i = 0;
             i < line + CSV_HEADER_SEARCH_ROWS && read_row(t, r, &t->row, fault) == 1; i++) {
            int score = line == 0 || t->row.line == line ? header_score(&t->options, &t->row) : 0;

            if (score > best) {
                best = score;
                t->separator = *separators;
                t->header.line = t->row.line;
                is_one_cell = t->row.n_cells == 1;
            }
        }
        if (csv_reader_is_too_wide(r)) {
            too_wide = *fault;
        }
        const bool undecodable = csv_reader_is_undecodable(r);

        csv_reader_close(r);
        if (undecodable) { /* the header may be at or below that line */
            return -1;
        }
    }
    /* A header with too many columns fails under its real separator, and looks like one long cell
     * under the others. Report the real cause. */
    if (too_wide.text[0] != '\0' && (best == 0 || is_one_cell)) {
        *fault = too_wide;
        return -1;
    }
    return best > 0 ? 0 : -1;
}

/* Opens a reader and reads up to the header, which it leaves in *row. */
static int open_at_header(struct csv_table *t, struct csv_reader **r, struct csv_row *row,
                          struct fault *fault)
{
    uint64_t line = t->header.line;

    *r = csv_reader_open(t->file, t->options.encoding, t->separator, fault);
    if (*r == NULL) {
        return -1;
    }
    while (read_row(t, *r, row, fault) == 1) {
        if (row->line == line) {
            return 0;
        }
    }
    return fault_set(fault, "the file changed while it was being read");
}

static int load_header(struct csv_table *t, struct fault *fault)
{
    csv_reader_close(t->header_reader);
    return open_at_header(t, &t->header_reader, &t->header, fault);
}

static bool force(struct csv_convention *c, const char *choice, const char *first,
                  const char *second)
{
    if (choice == NULL) {
        return true;
    }
    c->forced = true;
    c->readings = strcasecmp(choice, first) == 0 ? 1 : 2;
    return c->readings == 1 || strcasecmp(choice, second) == 0;
}

static bool is_ignored(const struct csv_table *t, int column)
{
    for (const char *names = t->options.ignore; *names != '\0';) {
        if (names_column(t, next_name(&names), column)) {
            return true;
        }
    }
    return false;
}

/* With a list of causes, the table is read on in an encoding that suits every byte of the file. */
static int check_encoding(struct csv_table *t, struct fault *fault)
{
    const char *encoding = t->options.encoding, *provisional;

    if ((encoding == NULL && t->options.causes == NULL) ||
        csv_check_encoding(t->file, encoding, &provisional, fault) == 0) {
        return 0;
    }
    t->options.encoding = provisional;
    t->lacks_encoding = encoding == NULL;
    return provisional != NULL ? csv_defer(t, fault, "--encoding NAME") : -1;
}

int csv_table_open(struct csv_table *t, FILE *file, const struct csv_options *options,
                   struct fault *fault)
{
    const char *separators = options->separator, *decimal = options->decimal;
    uint64_t line = 0;

    *t = (struct csv_table){.file = file, .options = *options};
    if (!force(&t->amounts, decimal, "point", "comma") && !force(&t->amounts, decimal, ".", ",")) {
        return fault_set(fault, "decimal is '%s'; expected point or comma", decimal);
    }
    t->year_first = options->date_order != NULL && strcasecmp(options->date_order, "ymd") == 0;
    if (!force(&t->dates, options->date_order, t->year_first ? "ymd" : "dmy", "mdy")) {
        return fault_set(fault, "date_order is '%s'; expected dmy, mdy or ymd",
                         options->date_order);
    }
    if (options->header_line != NULL && slice_number(slice_of(options->header_line), &line) != 0) {
        return fault_set(fault, "header_line is '%s'; expected a line number",
                         options->header_line);
    }
    if (separators == NULL) {
        separators = CSV_SEPARATORS;
    } else if (strcasecmp(separators, "tab") == 0 || strcmp(separators, "\\t") == 0) {
        separators = "\t";
    } else if (strlen(separators) != 1 || separators[0] == '"' ||
               !ispunct((unsigned char)separators[0])) {
        return fault_set(fault, "separator is '%s'; expected one punctuation character or tab",
                         separators);
    }
    if (check_encoding(t, fault) != 0 || find_header(t, separators, line, fault) != 0 ||
        (t->header.line > 1 && (load_header(t, fault) != 0 || csv_check_above(t, fault) != 0)) ||
        load_header(t, fault) != 0) {
        return -1;
    }
    for (int i = 0; options->ignore != NULL && i < t->header.n_cells; i++) {
        t->ignored[i] = is_ignored(t, i);
    }
    return csv_table_rewind(t, fault);
}

void csv_table_close(struct csv_table *t)
{
    csv_reader_close(t->header_reader);
    csv_reader_close(t->reader);
    t->header_reader = t->reader = NULL;
}

int csv_table_rewind(struct csv_table *t, struct fault *fault)
{
    csv_reader_close(t->reader);
    t->width = t->header.n_cells;
    t->repeat_line = 0;
    return open_at_header(t, &t->reader, &t->row, fault);
}

static bool repeats_header(const struct csv_table *t)
{
    bool same = t->row.n_cells == t->header.n_cells && t->header.n_cells > 1;

    for (int i = 0; same && i < t->header.n_cells; i++) {
        same = slice_equal(t->row.cells[i], t->header.cells[i]) ||
               csv_same_name(t->row.cells[i], t->header.cells[i]);
    }
    return same;
}

static bool take_mark(struct slice *cell, const char *mark)
{
    size_t len = strncmp(cell->base, mark, strlen(mark)) == 0 ? strlen(mark) : 0;

    *cell = (struct slice){cell->base + len, cell->len - len};
    return len > 0;
}

/* Moves the marks of a converted workbook from the row's cells to t->merged and t->typed. A
 * header's cell that is merged down into this row is not a value of the row, so it is emptied. */
static void take_marks(struct csv_table *t)
{
    for (int i = 0; i < t->row.n_cells; i++) {
        struct slice *cell = &t->row.cells[i];

        t->merged[i] = take_mark(cell, CSV_MERGED);
        t->typed[i] = take_mark(cell, CSV_TEXT);
        if (t->merged[i] && i < t->header.n_cells && slice_equal(*cell, t->header.cells[i])) {
            *cell = slice_of("");
        }
    }
}

/* A line of dashes under a header, or a line of a box around the table. */
static bool is_rule(const struct csv_table *t)
{
    return csv_is_rule(&t->row) &&
           (t->row.line == t->header.line + 1 || t->row.line == t->repeat_line + 1 ||
            t->row.cells[0].base[0] == '+');
}

/* How psql, sqlcmd, SQL*Plus and mysql end a result, such as "(2 rows)". */
static bool is_row_count(const struct csv_table *t)
{
    static const char *const forms[] = {"(%*[0-9] row%n", "%*[0-9] row%n"};
    static const char *const endings[] = {")",          "s)",          " affected)", "s affected)",
                                          " selected.", "s selected.", " in set (",  "s in set ("};
    const char *text = t->row.cells[0].base;

    for (size_t form = 0; t->row.n_cells == 1 && form < sizeof forms / sizeof *forms; form++) {
        int len = 0;

        (void)sscanf(text, forms[form], &len);
        for (size_t i = 0; len > 0 && i < sizeof endings / sizeof *endings; i++) {
            if (strncmp(text + len, endings[i], strlen(endings[i])) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the row is no data, but was added by the program that printed the table. */
static bool is_decoration(const struct csv_table *t)
{
    return (t->row.n_cells == 1 && slice_is(t->row.cells[0], "```")) ||
           (!t->options.literal_ids &&
            (is_rule(t) || (is_row_count(t) && !t->options.own_footers)));
}

int csv_table_next(struct csv_table *t, struct fault *fault)
{
    int rc;

    while ((rc = read_row(t, t->reader, &t->row, fault)) == 1) {
        if (csv_begins_section(t, &t->row)) {
            t->width = t->row.n_cells;
            return 1;
        }
        if (repeats_header(t)) {
            t->repeat_line = t->row.line;
        } else if (!is_decoration(t)) {
            break;
        }
    }
    if (rc != 1) {
        return rc;
    }
    t->has_short_line |= !t->row.lacks_line_end && t->row.n_fields < t->width;
    if (t->options.spreadsheet) {
        take_marks(t);
    }
    if (csv_check_below(t, fault) != 0) {
        return -1;
    }
    if (t->row.n_cells > t->width && !(t->options.has_notes && !csv_has_figure(&t->row))) {
        return fault_set(fault,
                         "line %" PRIu64 " has %d cells, but the header in line %" PRIu64
                         " has %d; quote values that contain the separator, or give each column "
                         "a name",
                         t->row.line, t->row.n_cells, t->header.line, t->width);
    }
    return 1;
}
