/* A whole report as an Excel workbook. */
#include "api/v1/xlsx.h"

#include <inttypes.h>

#include "api/codec/time.h"
#include "consensus/os/system_clock.h"
#include "statemachine/files/scratch.h"
#include "api/v1/reports/output.h"

static_assert((int)REPORT_COLUMNS_MAX <= XLSX_COLUMNS_MAX, "a workbook takes every column");

struct rows {
    struct report_run *run;
    struct xlsx_output *out;
};

static int write_row(void *context, const struct report_row *row)
{
    const struct rows *rows = context;
    const struct report_layout *layout = &rows->run->request->layout;
    char buffers[REPORT_COLUMNS_MAX][AMOUNT_TEXT_MAX];
    const char *cells[REPORT_COLUMNS_MAX];

    for (size_t i = 0; i < layout->n_columns; i++) {
        struct slice text = report_cell(&layout->columns[i], row, buffers[i]);

        cells[i] = text.len > 0 ? text.base : "";
    }
    return xlsx_write_row(rows->out, cells);
}

static int write_rows(void *run, struct xlsx_output *out)
{
    return report_each_row(run, write_row, &(struct rows){run, out});
}

static int check_space(void *context, uint64_t bytes)
{
    struct report_run *run = context;

    return run->backend == NULL ? scratch_account(&run->scratch_bytes, bytes, &run->fault)
                                : reports_check_space(run->backend, bytes, &run->fault);
}

/* A last sheet records the parameters, so that the file can be reproduced. The casino and the time
 * of creation follow them, because users' formulas refer to the parameters by position. */
int report_write_xlsx(struct report_run *run, FILE *file)
{
    enum { FIXED = 12, ORIGIN = FIXED + REPORT_KEYS + 1 + REPORT_CRITERIA };
    const struct report_request *request = run->request;
    const char *casino = run->x != NULL ? run->x->api->operator_name : NULL;
    const char *rank_order = request->lowest_first ? "lowest" : "highest";
    const bool is_ranked = request->sort != NULL;
    char seq[24], top[24], now[TIME_TEXT_MAX];
    struct xlsx_parameter parameters[] = {
        {"report", request->definition->name},
        {"from", request->from},
        {"to", request->to},
        {"tz", zone_name(request->zone)},
        {"as_of_seq", seq},
        {"in", request->in},
        {"unchecked", request->query.unchecked ? "true" : ""},
        {"partial", request->query.partial ? "true" : ""},
        {"sort", is_ranked ? request->sort->name : ""},
        {"order", is_ranked                     ? rank_order
                  : request->query.newest_first ? "newest"
                                                : ""},
        {"top", is_ranked ? top : ""},
        {"exclude_provider",
         request->query.excluded_providers.len > 0 ? request->excluded_providers : ""},
        [FIXED + REPORT_KEYS] = {"exclude_segment", request->excluded_segments},
        [ORIGIN] = {"operator", casino != NULL ? casino : ""},
        {"created_at", now}};
    struct xlsx_table table = {.name = request->definition->name,
                               .empty_note = REPORT_EMPTY_NOTE,
                               .n_columns = request->layout.n_columns,
                               .parameters = parameters,
                               .n_parameters = sizeof parameters / sizeof *parameters,
                               .directory = run->backend == NULL ? scratch_directory()
                                                                 : run->backend->directory,
                               .check_space = check_space,
                               .write_rows = write_rows,
                               .context = run,
                               .fault = &run->fault};

    time_render(time_now_ms(), now);
    snprintf(seq, sizeof seq, "%" PRIu64, run->as_of_seq);
    snprintf(top, sizeof top, "%" PRIu64, (uint64_t)request->limit);
    for (unsigned key = 0; key < REPORT_KEYS; key++) {
        const struct slice filter = request->query.filters[key]; /* NUL-terminated */

        parameters[FIXED + key] =
            (struct xlsx_parameter){report_key_name(key), filter.len > 0 ? filter.base : ""};
    }
    for (unsigned i = 0; i < REPORT_CRITERIA; i++) {
        parameters[FIXED + REPORT_KEYS + 1 + i] =
            (struct xlsx_parameter){report_criterion_name(i), request->criteria[i]};
    }
    for (size_t i = 0; i < table.n_columns; i++) {
        const struct report_column *column = &request->layout.columns[i];

        table.columns[i] = (struct xlsx_column){column->name, column->type == REPORT_COLUMN_TEXT};
    }
    return xlsx_write(&table, file);
}
