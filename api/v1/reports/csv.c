/* A whole report as CSV (RFC 4180). */
#include <errno.h>

#include "api/v1/reports/output.h"
#include "statemachine/files/csv_cell.h"

struct csv_output {
    struct report_run *run;
    FILE *file;
    struct bytes line;
};

static int write_failed(struct report_run *run)
{
    return fault_set(&run->fault, "cannot write the CSV file: %s", strerror(errno));
}

/* A NULL row writes the header. */
static int write_line(void *context, const struct report_row *row)
{
    struct csv_output *csv = context;
    const struct report_layout *layout = &csv->run->request->layout;

    bytes_clear(&csv->line);
    for (size_t i = 0; i < layout->n_columns; i++) {
        const struct report_column *column = &layout->columns[i];
        char buffer[AMOUNT_TEXT_MAX];
        struct slice text = row == NULL ? slice_of(column->name) : report_cell(column, row, buffer);

        if (i > 0) {
            bytes_append_u8(&csv->line, ',');
        }
        if (column->type == REPORT_COLUMN_TEXT) {
            csv_cell_append(&csv->line, text);
        } else {
            bytes_append(&csv->line, text.base, text.len);
        }
    }
    bytes_append(&csv->line, "\r\n", 2);
    return fwrite(csv->line.base, csv->line.len, 1, csv->file) == 1 ? 0 : write_failed(csv->run);
}

int report_write_csv(struct report_run *run, FILE *file)
{
    struct csv_output csv = {.run = run, .file = file};
    int rc = write_line(&csv, NULL);

    if (rc == 0) {
        rc = report_each_row(run, write_line, &csv);
    }
    bytes_release(&csv.line);
    return rc == 0 && fflush(file) != 0 ? write_failed(run) : rc;
}
