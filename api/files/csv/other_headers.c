/* Finds a second header, or data above the header; other_headers.h has the contract.
 *
 * Two exports that were joined may have different columns or separators. The rows of one would then
 * be skipped as a title, or be read in the wrong columns. So a row is taken for a second header if
 * it has no number, shares a name with the header, and consists mostly of column names.
 *
 * A header above may share no name, as when it is in another language. So three or more words are
 * a header too, under any separator, if the next row has as many cells and a number among them.
 *
 * Sorting a sheet together with its header leaves data above that header. A row there is taken for
 * data if it has numbers, dates and words in the same columns as the first row below the header.
 *
 * These tests go by appearance. If one errs above the header, the option `header_line` decides. */
#include "api/files/csv/other_headers.h"

#include <inttypes.h>

#define JOINED                                                                                     \
    "lines %" PRIu64 " and %" PRIu64 " are different headers, as when files are joined; use each " \
    "file by itself, or give all the same columns and separator"

enum shape { EMPTY, WORD, NUMBER, DATE };

bool csv_starts_with_number(const char *text)
{
    text += *text == '-';
    size_t digits = strspn(text, "0123456789");

    return digits > 0 && strchr(".,-/:", text[digits]) != NULL;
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

static bool is_in_header(const struct csv_table *t, struct slice name)
{
    for (int i = 0; i < t->header.n_cells; i++) {
        if (csv_same_name(name, t->header.cells[i])) {
            return true;
        }
    }
    return false;
}

/* The cells must be NUL-terminated. */
static bool are_names(const struct csv_table *t, const struct slice *cells, int n)
{
    int filled = 0, shared = 0, known = 0;

    if (has_number(cells, n)) {
        return false;
    }
    for (int i = 0; i < n; i++) {
        filled += cells[i].len > 0;
        shared += is_in_header(t, cells[i]);
    }
    for (int i = 0; shared > 0 && i < n; i++) {
        known += is_in_header(t, cells[i]) || t->options.is_column(t->options.context, cells[i]);
    }
    /* A lone name may be an id, as that of the player "player". */
    return filled == 1 ? known == 1 && !t->options.literal_ids : 2 * known > filled || shared >= 3;
}

/* Whether a row of one cell is a header that was written with another separator. */
static bool splits_into_names(const struct csv_table *t, struct slice line)
{
    enum { LINE_BYTES_MAX = 4096 };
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
    return are_names(t, cells, n);
}

static bool is_header(const struct csv_table *t, const struct csv_row *row)
{
    return are_names(t, row->cells, row->n_cells) ||
           (row->n_cells == 1 && splits_into_names(t, row->cells[0]));
}

static enum shape shape_at(const struct csv_row *row, int column)
{
    struct csv_date date;

    if (column >= row->n_cells || row->cells[column].len == 0) {
        return EMPTY;
    }
    const char *text = row->cells[column].base;

    if (!csv_starts_with_number(text)) {
        return WORD;
    }
    const bool is_date =
        strspn(text, "0123456789.,") < strlen(text) || strchr(text, '.') != strrchr(text, '.');

    return is_date && (csv_date_parse(text, CSV_DMY, &date) == 0 ||
                       csv_date_parse(text, CSV_MDY, &date) == 0)
               ? DATE
               : NUMBER;
}

static bool is_data(const struct csv_table *t, const struct csv_row *row,
                    const struct csv_row *sample)
{
    const struct slice first = row->cells[0];
    int filled = 0, alike = 0, unlike = 0, numbers = 0;

    if (row->n_cells > t->header.n_cells || csv_ends_in_total(first) ||
        (first.len > 0 && first.base[first.len - 1] == ':')) {
        return false;
    }
    for (int i = 0; i < sample->n_cells; i++) {
        const enum shape own = shape_at(row, i), usual = shape_at(sample, i);

        filled += usual != EMPTY;
        alike += usual != EMPTY && own == usual;
        unlike += usual != EMPTY && own != EMPTY && own != usual;
        numbers += usual >= NUMBER && own == usual;
    }
    /* One column may differ, because some ids are numbers and others are words. */
    return alike >= 2 && (numbers > 0 ? 2 * alike > filled && unlike <= 1 : alike == filled);
}

static int refuse_above(uint64_t other, uint64_t header, struct fault *fault)
{
    return fault_set(fault,
                     JOINED ". If all above the second is a title, set header_line "
                            "(--header-line) to %" PRIu64,
                     other, header, header);
}

/* Fails if the rows above the header have the shape of a table under this separator. */
static int check_unknown_table(const struct csv_table *t, char separator, struct fault *fault)
{
    enum { NAMES_MIN = 3 }; /* a title often has two columns, as in "Created,2026-03-31" */
    struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, separator, fault);
    struct fault unreadable; /* the separator is then not that of a table */
    struct csv_row row;
    uint64_t other = 0;
    int width = 0, rc = r != NULL ? 0 : -1;

    while (rc == 0 && csv_reader_next(r, &row, &unreadable) == 1 && row.line < t->header.line) {
        if (!has_number(row.cells, row.n_cells)) {
            other = row.n_cells >= NAMES_MIN ? row.line : 0;
            width = row.n_cells;
        } else if (other != 0 && row.n_cells >= NAMES_MIN && row.n_fields >= width) {
            rc = refuse_above(other, t->header.line, fault);
        } else {
            other = 0;
        }
    }
    csv_reader_close(r);
    return rc;
}

int csv_check_above(struct csv_table *t, const struct csv_row *sample, struct fault *fault)
{
    struct csv_reader *r = csv_reader_open(t->file, t->options.encoding, t->separator, fault);
    const uint64_t header = t->header.line;
    uint64_t other = 0;
    struct csv_row row;
    int rc = r != NULL ? 0 : -1;

    while (rc == 0 && csv_reader_next(r, &row, fault) == 1 && row.line < header) {
        if (other != 0) {
            rc = refuse_above(other, header, fault);
        } else if (t->options.begins_section != NULL &&
                   t->options.begins_section(t->options.context, &row)) {
            t->header.line = row.line;
            break;
        } else if (is_header(t, &row)) {
            other = row.line;
        } else if (sample != NULL && is_data(t, &row, sample)) {
            rc = fault_set(fault,
                           "line %" PRIu64 " looks like data, but is above the header in line "
                           "%" PRIu64 "; move the header to the top. If all above the header is a "
                           "title, set header_line (--header-line) to %" PRIu64,
                           row.line, header, header);
        }
        t->has_title = true;
    }
    csv_reader_close(r);
    for (const char *each = CSV_SEPARATORS; rc == 0 && *each != '\0'; each++) {
        rc = check_unknown_table(t, *each, fault);
    }
    return rc;
}

int csv_check_below(const struct csv_table *t, struct fault *fault)
{
    return is_header(t, &t->row) ? fault_set(fault, JOINED, t->header.line, t->row.line) : 0;
}
