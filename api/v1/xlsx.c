/* Writes a table as an Excel workbook, row by row; xlsx.h has the contract.
 *
 * A text cell is stored as a string, so a player's text is never run as a formula, and an id such
 * as 007 keeps its zeros. A character that XML cannot hold is escaped. In a text that is not valid
 * UTF-8, bytes outside ASCII become "?".
 *
 * A figure that is written as text is exact, but a spreadsheet's SUM leaves it out.
 *
 * Rows go to temporary files, so memory does not grow with the table. libxlsxwriter does not check
 * its writes to those files, so this file looks for a write error at the end of each of the table's
 * sheets. The library copies the rows once more when it closes the workbook. For that copy, this
 * file only checks beforehand that there is room. After a failure, the caller must discard the
 * file. */
#include "api/v1/xlsx.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <xlsxwriter.h>

#include "statemachine/base/utf8.h"
#include "statemachine/types/money.h"

enum { EXACT_DIGITS_MAX = 15, COLUMN_WIDTH_MAX = 60, COLUMN_PADDING = 4 };
enum { CHECK_EVERY_ROWS = 4096, ROW_BYTES = 1024 }; /* for the disk space check; an estimate */

struct xlsx_output {
    const struct xlsx_table *table;
    lxw_workbook *book;
    lxw_worksheet *sheet;
    unsigned n_sheets;
    lxw_row_t n_rows; /* on the current sheet, with its header */
    size_t widths[XLSX_COLUMNS_MAX];
    struct bytes escaped; /* the text of the current cell */
    lxw_format *bold, *text, *long_number, *number[SCALE_MAX + 1];
};

static int check(struct xlsx_output *out, lxw_error error)
{
    return error == LXW_NO_ERROR
               ? 0
               : fault_set(out->table->fault, "cannot write the workbook: %s", lxw_strerror(error));
}

static lxw_format *add_format(lxw_workbook *book, const char *pattern)
{
    lxw_format *format = workbook_add_format(book);

    format_set_num_format(format, pattern);
    return format;
}

static void add_formats(struct xlsx_output *out)
{
    out->text = add_format(out->book, "@");
    out->bold = add_format(out->book, "@");
    format_set_bold(out->bold);
    out->long_number = add_format(out->book, "@");
    format_set_align(out->long_number, LXW_ALIGN_RIGHT);
    for (int scale = 0; scale <= SCALE_MAX; scale++) {
        char pattern[32];

        snprintf(pattern, sizeof pattern, "#,##0%.*s", scale == 0 ? 0 : scale + 1, ".000000000");
        out->number[scale] = add_format(out->book, pattern);
    }
}

/* The character at the start of UTF-8 text if XML cannot hold it, else 0. */
static unsigned forbidden_in_xml(const char *text)
{
    const unsigned char *at = (const unsigned char *)text;

    if (at[0] == 0xef && at[1] == 0xbf && at[2] >= 0xbe) {
        return at[2] == 0xbe ? 0xfffe : 0xffff;
    }
    return at[0] < ' ' && at[0] != '\t' && at[0] != '\n' ? at[0] : 0;
}

/* Whether a spreadsheet would read the start of the text, once written, as an escape. */
static bool looks_escaped(const char *text)
{
    return text[0] == '_' && text[1] == 'x' && strspn(text + 2, "0123456789abcdefABCDEF") == 4 &&
           (text[6] == '_' || forbidden_in_xml(text + 6) != 0);
}

/* A workbook escapes a character as _xHHHH_ (ECMA-376, ST_Xstring). libxlsxwriter does that only
 * for control characters, so this function also escapes U+FFFE, U+FFFF and text that looks like an
 * escape. */
static lxw_error write_text(struct xlsx_output *out, lxw_row_t row, lxw_col_t column,
                            const char *text, lxw_format *format)
{
    bool valid = utf8_valid(slice_of(text));

    bytes_clear(&out->escaped);
    for (const char *at = text; *at != '\0'; at++) {
        unsigned code = looks_escaped(at) ? '_' : forbidden_in_xml(at);
        char escape[16];

        if (code == 0) {
            bytes_append_u8(&out->escaped, valid || (*at & 0x80) == 0 ? (uint8_t)*at : '?');
            continue;
        }
        bytes_append(&out->escaped, escape,
                     (size_t)snprintf(escape, sizeof escape, "_x%04X_", code));
        at += code > 0xff ? 2 : 0;
    }
    bytes_append_u8(&out->escaped, 0);
    return worksheet_write_string(out->sheet, row, column, (const char *)out->escaped.base, format);
}

static int add_sheet(struct xlsx_output *out, const char *name)
{
    out->sheet = workbook_add_worksheet(out->book, name);
    return check(out, out->sheet == NULL ? LXW_ERROR_CREATING_TMPFILE : LXW_NO_ERROR);
}

static int begin_sheet(struct xlsx_output *out)
{
    char name[32];

    out->n_sheets++;
    snprintf(name, sizeof name, out->n_sheets == 1 ? "%s" : "%s %u", out->table->name,
             out->n_sheets);
    if (add_sheet(out, name) != 0) {
        return -1;
    }
    for (size_t i = 0; i < out->table->n_columns; i++) {
        const char *title = out->table->columns[i].name;

        write_text(out, 0, (lxw_col_t)i, title, out->bold);
        out->widths[i] = strlen(title);
    }
    worksheet_freeze_panes(out->sheet, 1, 0);
    out->n_rows = 1;
    return 0;
}

/* libxlsxwriter does not check its writes to the sheet's temporary file, so this function does. */
static int end_sheet(struct xlsx_output *out)
{
    lxw_col_t n_columns = (lxw_col_t)out->table->n_columns;
    FILE *rows = out->sheet->optimize_tmpfile;

    for (lxw_col_t i = 0; i < n_columns; i++) {
        size_t width = MIN(out->widths[i] + COLUMN_PADDING, COLUMN_WIDTH_MAX);

        worksheet_set_column(out->sheet, i, i, (double)width, NULL);
    }
    if (out->n_rows == 1) {
        write_text(out, 1, 0, out->table->empty_note, NULL);
    } else {
        worksheet_autofilter(out->sheet, 0, 0, out->n_rows - 1, n_columns - 1);
    }
    long size = ftell(rows);

    if (size < 0 || fflush(rows) != 0 || ferror(rows)) {
        return check(out, LXW_ERROR_CREATING_TMPFILE);
    }
    /* Closing the workbook copies the rows once, then compresses them. */
    return out->table->check_space(out->table->context, (uint64_t)(size + size / 4));
}

/* Counts the digits from the first non-zero one, without trailing zeros after the point. */
static size_t significant_digits(const char *decimal)
{
    const char *first = decimal + strspn(decimal, "-0.");
    const char *point = strchr(first, '.');
    size_t len = strlen(first);

    while (point != NULL && first[len - 1] == '0') {
        len--;
    }
    return len - (point != NULL);
}

static lxw_error write_cell(struct xlsx_output *out, lxw_col_t column, const char *text)
{
    if (out->table->columns[column].is_text) {
        return write_text(out, out->n_rows, column, text, out->text);
    }
    if (significant_digits(text) > EXACT_DIGITS_MAX) {
        return write_text(out, out->n_rows, column, text, out->long_number);
    }
    const char *point = strchr(text, '.');

    return worksheet_write_number(out->sheet, out->n_rows, column, strtod(text, NULL),
                                  out->number[point == NULL ? 0 : strlen(point + 1)]);
}

int xlsx_write_row(struct xlsx_output *out, const char *const *cells)
{
    if (out->n_rows == LXW_ROW_MAX && (end_sheet(out) != 0 || begin_sheet(out) != 0)) {
        return -1;
    }
    if (out->n_rows % CHECK_EVERY_ROWS == 1 &&
        out->table->check_space(out->table->context, CHECK_EVERY_ROWS * ROW_BYTES) != 0) {
        return -1;
    }
    for (size_t i = 0; i < out->table->n_columns; i++) {
        struct slice text = slice_of(cells[i]);

        if (text.len > 0 && check(out, write_cell(out, (lxw_col_t)i, text.base)) != 0) {
            return -1;
        }
        out->widths[i] = MAX(out->widths[i], text.len);
    }
    out->n_rows++;
    return 0;
}

static void write_fact(struct xlsx_output *out, const char *name, const char *value)
{
    if (value[0] != '\0') {
        write_text(out, out->n_rows, 0, name, out->bold);
        write_text(out, out->n_rows++, 1, value, out->text);
    }
}

static int write_parameters(struct xlsx_output *out)
{
    if (out->table->n_parameters == 0) {
        return 0;
    }
    if (add_sheet(out, "parameters") != 0) {
        return -1;
    }
    out->n_rows = 0;
    for (size_t i = 0; i < out->table->n_parameters; i++) {
        write_fact(out, out->table->parameters[i].name, out->table->parameters[i].value);
    }
    return check(out, worksheet_set_column(out->sheet, 0, 1, 24, NULL));
}

int xlsx_write(const struct xlsx_table *table, FILE *file)
{
    lxw_workbook_options options = {.constant_memory = LXW_TRUE,
                                    .tmpdir = (char *)table->directory};
    struct xlsx_output out = {.table = table};
    char path[32];

    snprintf(path, sizeof path, "/proc/self/fd/%d", fileno(file));
    out.book = workbook_new_opt(path, &options);
    if (out.book == NULL) {
        return check(&out, LXW_ERROR_MEMORY_MALLOC_FAILED);
    }
    add_formats(&out);
    bool written = begin_sheet(&out) == 0 && table->write_rows(table->context, &out) == 0 &&
                   end_sheet(&out) == 0 && write_parameters(&out) == 0;

    bytes_release(&out.escaped);
    if (written) {
        return check(&out, workbook_close(out.book));
    }
    /* Freeing an unfinished workbook leaves its temporary files open. */
    for (lxw_worksheet *sheet = STAILQ_FIRST(out.book->worksheets); sheet != NULL;
         sheet = STAILQ_NEXT(sheet, list_pointers)) {
        fclose(sheet->optimize_tmpfile);
    }
    lxw_workbook_free(out.book);
    return -1;
}
