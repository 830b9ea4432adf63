/* A whole report as CSV (RFC 4180). */
#include "statemachine/files/csv_cell.h"
#include "statemachine/files/scratch.h"
#include "api/v1/reports/output.h"

constexpr int PIECE_BYTES = 64 << 10;

struct csv_output {
    struct report_run *run;
    struct bytes piece;
    int (*flush)(struct csv_output *csv); /* passes on a piece that is not empty */
    const struct sink *sink;
    FILE *file;
    uint64_t file_size;
};

/* A NULL row writes the header. */
static int write_line(void *context, const struct report_row *row)
{
    struct csv_output *csv = context;
    const struct report_layout *layout = &csv->run->request->layout;

    if (csv->piece.len >= PIECE_BYTES) {
        if (csv->flush(csv) != 0) {
            return -1;
        }
        bytes_clear(&csv->piece);
    }
    for (size_t i = 0; i < layout->n_columns; i++) {
        const struct report_column *column = &layout->columns[i];
        char buffer[AMOUNT_TEXT_MAX];
        struct slice text = row == NULL ? slice_of(column->name) : report_cell(column, row, buffer);

        if (i > 0) {
            bytes_append_u8(&csv->piece, ',');
        }
        if (column->type == REPORT_COLUMN_TEXT) {
            csv_cell_append(&csv->piece, text);
        } else {
            bytes_append(&csv->piece, text.base, text.len);
        }
    }
    bytes_append(&csv->piece, "\r\n", 2);
    return 0;
}

static int write_all(struct csv_output *csv)
{
    bytes_append(&csv->piece, CSV_BOM, csv->run->request->bom ? strlen(CSV_BOM) : 0);
    int rc = write_line(csv, NULL) != 0 || report_each_row(csv->run, write_line, csv) != 0
                 ? -1
                 : csv->flush(csv);

    bytes_release(&csv->piece);
    return rc;
}

static int flush_to_file(struct csv_output *csv)
{
    return scratch_write(csv->file, &csv->file_size, slice_of_bytes(&csv->piece), &csv->run->fault);
}

int report_write_csv(struct report_run *run, FILE *file)
{
    return write_all(&(struct csv_output){run, .flush = flush_to_file, .file = file});
}

/* Sends the piece as one HTTP chunk. An empty piece gives the last chunk, which ends the body. */
static int send_chunk(struct csv_output *csv)
{
    const struct sink *sink = csv->sink;
    char size[24];
    int len = snprintf(size, sizeof size, "%zx\r\n", csv->piece.len);

    bytes_append(&csv->piece, "\r\n", 2);
    return sink->write(sink->context, size, (size_t)len) &&
                   sink->write(sink->context, csv->piece.base, csv->piece.len)
               ? 0
               : fault_set(&csv->run->fault, "the client has stopped reading");
}

int report_stream_csv(struct report_run *run, const struct sink *sink)
{
    struct csv_output csv = {run, .flush = send_chunk, .sink = sink};
    int rc = write_all(&csv) != 0 ? -1 : send_chunk(&csv);

    bytes_release(&csv.piece);
    return rc;
}
