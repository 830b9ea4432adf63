/* Sends a whole list as a CSV attachment; download.h has the contract.
 *
 * Staff take these files as complete, so a list that exceeds a limit is refused instead of being
 * cut. The limits bound the memory and the time that one request takes from a worker. They are
 * checked between pages, so a file can exceed them by one page.
 *
 * The pages are separate reads, so the file is no snapshot. Every cell is guarded against being run
 * as a formula (statemachine/files/csv_cell.h), because it may hold a player's text. That also
 * gives a negative number a leading apostrophe. */
#include "api/v1/staff/download.h"

#include <stdio.h>

#include "consensus/os/system_clock.h"
#include "statemachine/files/csv_cell.h"

int download_is_wanted(struct exchange *x, const char *format, bool *wanted)
{
    *wanted = strcmp(format, "csv") == 0;
    return *wanted || format[0] == '\0' || strcmp(format, "json") == 0
               ? 0
               : problem_set(&x->problem, PROBLEM_MALFORMED, "format: expected json or csv");
}

static void append_cell(struct bytes *out, struct slice text, bool last)
{
    csv_cell_append(out, text);
    bytes_append(out, last ? "\r\n" : ",", last ? 2 : 1);
}

void download_row(struct exchange *x, const struct slice *cells, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        append_cell(x->out, cells[i], i + 1 == n);
    }
}

int download_list(struct listing *l, const char *file_name, bool bom, const char *const *columns,
                  size_t n_columns, listing_visit_fn *write_row)
{
    uint64_t deadline_us = time_steady_us() + DOWNLOAD_SECONDS_MAX * UINT64_C(1000000);
    struct exchange *x = l->x;
    char disposition[64];

    bytes_append(x->out, CSV_BOM, bom ? strlen(CSV_BOM) : 0);
    for (size_t i = 0; i < n_columns; i++) {
        append_cell(x->out, slice_of(columns[i]), i + 1 == n_columns);
    }
    l->query.limit = QUERY_RECORDS_MAX;
    do {
        if (x->out->len > DOWNLOAD_BYTES_MAX || time_steady_us() > deadline_us) {
            return problem_set(&x->problem, PROBLEM_TOO_LARGE,
                               "A download is limited to %d MiB and %d seconds. Choose a shorter "
                               "period, or page through the JSON.",
                               DOWNLOAD_BYTES_MAX >> 20, DOWNLOAD_SECONDS_MAX);
        }
        if (listing_run(l, write_row) != 0) {
            return -1;
        }
    } while (l->cursor_len > 0);
    snprintf(disposition, sizeof disposition, "attachment; filename=\"%s\"", file_name);
    exchange_add_header(x, "Content-Disposition", disposition);
    x->content_type = "text/csv; charset=utf-8";
    return 0;
}
