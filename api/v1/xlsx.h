/* Writes a table as an Excel workbook, row by row. One thread.
 *
 * Spreadsheets keep numbers as doubles, which preserve 15 significant digits. A figure with more
 * is written as text, so no cell is ever rounded. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_V1_XLSX_H
#define FLORIN_V1_XLSX_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "statemachine/base/report.h"

#define XLSX_CONTENT_TYPE "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

enum { XLSX_COLUMNS_MAX = 32 };

struct xlsx_output;

/* All pointers are borrowed. */
struct xlsx_table {
    const char *name;       /* of the sheet; further ones are numbered */
    const char *empty_note; /* stands in for the rows if there are none */
    struct xlsx_column {
        const char *name;
        bool is_text; /* else a decimal number */
    } columns[XLSX_COLUMNS_MAX];
    size_t n_columns;
    const struct xlsx_parameter {
        const char *name, *value;
    } * parameters; /* for a last sheet, if there are any */
    size_t n_parameters;

    const char *directory; /* for temporary files */
    int (*check_space)(void *context, uint64_t bytes);
    int (*write_rows)(void *context, struct xlsx_output *out); /* calls xlsx_write_row */
    void *context;
    struct fault *fault;
};

/* Into an empty file. */
int xlsx_write(const struct xlsx_table *table, FILE *file);

/* One text for each column. */
int xlsx_write_row(struct xlsx_output *out, const char *const *cells);

#endif
