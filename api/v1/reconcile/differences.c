/* Sends a reconciliation's differences as CSV or as a workbook. The differences are always written
 * as CSV first, and a workbook is converted from that CSV, so both formats have the same rows. The
 * file is complete before the response begins, so a failure gives an error and not a short file. */
#include "api/v1/reconcile/differences.h"

#include "statemachine/files/csv/table.h"
#include "statemachine/files/csv_cell.h"
#include "statemachine/files/scratch.h"
#include "api/v1/xlsx.h"

constexpr int BLOCK_BYTES = 16 << 10;

int differences_format(struct exchange *x, const char *text, enum differences_format *out)
{
    *out = strcmp(text, "csv") == 0    ? DIFFERENCES_CSV
           : strcmp(text, "xlsx") == 0 ? DIFFERENCES_XLSX
                                       : DIFFERENCES_JSON;
    return *out != DIFFERENCES_JSON || text[0] == '\0' || strcmp(text, "json") == 0
               ? 0
               : problem_set(&x->problem, PROBLEM_MALFORMED, "format: expected json, csv or xlsx");
}

bool differences_is_number(const char *column)
{
    return csv_name_in(slice_of(column), "number|line|seq|effect|file_amount|file_bet|file_win|"
                                         "ledger_amount|ledger_bet|ledger_win");
}

static void close_file(void *file)
{
    if (file != NULL) {
        fclose(file);
    }
}

static void send_file(struct exchange *x, const struct sink *sink)
{
    char block[BLOCK_BYTES];
    size_t n;

    rewind(x->context);
    do {
        n = fread(block, 1, sizeof block, x->context);
    } while (n > 0 && sink->write(sink->context, block, n));
}

FILE *differences_open(struct exchange *x, bool bom)
{
    struct fault fault;
    FILE *csv = scratch_open(&fault);

    if (csv == NULL) {
        problem_set(&x->problem, PROBLEM_UNAVAILABLE, "%s", fault.text);
        return NULL;
    }
    x->context = csv;
    x->release = close_file;
    fputs(bom ? CSV_BOM : "", csv);
    return csv;
}

struct conversion {
    struct csv_reader *reader;
    struct xlsx_table table;
    uint64_t space_used;
    struct fault fault;
};

static int check_space(void *context, uint64_t bytes)
{
    struct conversion *c = context;

    return scratch_account(&c->space_used, bytes, &c->fault);
}

static int copy_rows(void *context, struct xlsx_output *out)
{
    struct conversion *c = context;
    const char *cells[XLSX_COLUMNS_MAX];
    struct csv_row row;
    int rc;

    while ((rc = csv_reader_next(c->reader, &row, &c->fault)) == 1) {
        for (int i = 0; i < (int)c->table.n_columns; i++) {
            cells[i] = i < row.n_cells ? row.cells[i].base : "";
            /* Removes the apostrophe that guards a CSV cell (csv_cell.h). A workbook's text cell is
             * never run as a formula. */
            cells[i] += cells[i][0] == '\'';
        }
        if (xlsx_write_row(out, cells) != 0) {
            return -1;
        }
    }
    return rc;
}

static int convert(struct conversion *c, FILE *book)
{
    char names[XLSX_COLUMNS_MAX][32];
    struct csv_row header;

    if (csv_reader_next(c->reader, &header, &c->fault) != 1) {
        return -1;
    }
    c->table = (struct xlsx_table){.name = "differences",
                                   .empty_note = "No differences.",
                                   .directory = scratch_directory(),
                                   .check_space = check_space,
                                   .write_rows = copy_rows,
                                   .context = c,
                                   .fault = &c->fault};
    for (int i = 0; i < header.n_cells && i < XLSX_COLUMNS_MAX; i++) {
        snprintf(names[i], sizeof names[i], "%s", header.cells[i].base);
        c->table.columns[c->table.n_columns++] =
            (struct xlsx_column){names[i], !differences_is_number(names[i])};
    }
    return xlsx_write(&c->table, book);
}

/* Converts the CSV to a workbook in a new file, and returns that file positioned at its end, or
 * NULL with the problem. Closes `csv`, which may be NULL. */
static FILE *make_workbook(struct exchange *x, FILE *csv)
{
    struct conversion c = {.fault = {"out of memory"}};
    FILE *book = csv != NULL ? scratch_open(&c.fault) : NULL;

    c.reader = book != NULL ? csv_reader_open(csv, "UTF-8", ',', &c.fault) : NULL;
    if (c.reader == NULL || convert(&c, book) != 0 || fseeko(book, 0, SEEK_END) != 0) {
        problem_set(&x->problem, PROBLEM_UNAVAILABLE, "%s", c.fault.text);
        close_file(book);
        book = NULL;
    }
    csv_reader_close(c.reader);
    close_file(csv);
    return book;
}

static void add_headers(struct exchange *x, enum differences_format format)
{
    bool csv = format == DIFFERENCES_CSV;

    x->content_type = csv ? "text/csv; charset=utf-8" : XLSX_CONTENT_TYPE;
    exchange_add_header(x, "Content-Disposition",
                        csv ? "attachment; filename=\"differences.csv\""
                            : "attachment; filename=\"differences.xlsx\"");
}

int differences_send(struct exchange *x, enum differences_format format)
{
    if (fflush(x->context) != 0) {
        return problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                           "cannot write a temporary file; free space or set TMPDIR");
    }
    if (format == DIFFERENCES_XLSX && (x->context = make_workbook(x, x->context)) == NULL) {
        return -1;
    }
    add_headers(x, format);
    x->stream_length = (uint64_t)ftello(x->context);
    x->stream = send_file;
    return 0;
}

int differences_send_buffer(struct exchange *x, enum differences_format format)
{
    if (format == DIFFERENCES_XLSX) {
        FILE *book = make_workbook(x, fmemopen(x->out->base, x->out->len, "r"));

        if (book == NULL) {
            return -1;
        }
        size_t size = (size_t)ftello(book);

        rewind(book);
        bytes_clear(x->out);
        x->out->len = fread(bytes_room(x->out, size), 1, size, book);
        fclose(book);
        if (x->out->len != size) {
            return problem_set(&x->problem, PROBLEM_UNAVAILABLE, "cannot read a temporary file");
        }
    }
    add_headers(x, format);
    return 0;
}
