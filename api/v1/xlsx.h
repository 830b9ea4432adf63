/* Writes a table as an Excel workbook, row by row. A table with more rows than a sheet can hold
 * continues on further sheets. One thread.
 *
 * Spreadsheets keep numbers as doubles, which preserve 15 significant digits. A figure with more
 * digits is written as text, so no cell is ever rounded. Functions return 0, or -1 with the table's
 * fault set. */
#ifndef FLORIN_V1_XLSX_H
#define FLORIN_V1_XLSX_H

#include <stdint.h>
#include <stdio.h>

#include "statemachine/base/report.h"

#define XLSX_CONTENT_TYPE "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

constexpr int XLSX_COLUMNS_MAX = 32;

struct xlsx_output;

/* All pointers are borrowed. */
struct xlsx_table {
    const char *name;       /* of the sheet; further sheets add a number */
    const char *empty_note; /* stands in for the rows if there are none */
    struct xlsx_column {
        const char *name;
        bool is_text; /* else a decimal number */
    } columns[XLSX_COLUMNS_MAX];
    size_t n_columns;
    const struct xlsx_parameter {
        const char *name, *value;
    } *parameters; /* for a last sheet, if there are any */
    size_t n_parameters;

    const char *directory; /* for temporary files */
    /* Is called before about `bytes` more are written to disk, and fails if they do not fit. */
    int (*check_space)(void *context, uint64_t bytes);
    int (*write_rows)(void *context, struct xlsx_output *out); /* calls xlsx_write_row */
    void *context;
    struct fault *fault;
};

/* Writes the workbook into `file`, which must be empty. */
int xlsx_write(const struct xlsx_table *table, FILE *file);

/* `cells` has one NUL-terminated text for each column. An empty text leaves its cell blank. */
int xlsx_write_row(struct xlsx_output *out, const char *const *cells);

#endif
