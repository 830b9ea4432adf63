/* Finds a table's unread columns: those that have a value, but are neither used nor ignored.
 *
 * No name or value shows that a column is harmless. `gesperrt_bis` may bar a player, and `result`
 * may say that a payment was declined. So the user must map or ignore each unread column. One
 * thread for each table. */
#ifndef FLORIN_CSV_UNREAD_H
#define FLORIN_CSV_UNREAD_H

#include "statemachine/files/csv/table.h"

enum { CSV_LABEL_MAX = 64, CSV_EXAMPLE_MAX = 40 };

/* For each column, its first value that was not read. Starts zeroed. */
struct csv_unread {
    int n_columns;
    uint64_t lines[CSV_COLUMNS_MAX]; /* 0: the column has no such value */
    char examples[CSV_COLUMNS_MAX][CSV_EXAMPLE_MAX + 1];
};

/* Adds the current row's values in columns that are neither used nor ignored. */
void csv_unread_add_row(struct csv_unread *u, const struct csv_table *t);

/* Adds one cell of the current row, whose value the caller cannot interpret. */
void csv_unread_add_cell(struct csv_unread *u, const struct csv_table *t, int column);

/* Adds all rows, and rewinds the table. Reads nothing if every column is used or ignored. Each row
 * of data fills the column `required`, so in any other row the label of a total is no value.
 * Returns 0, or -1 with the fault set. */
[[nodiscard]] int csv_unread_scan(struct csv_unread *u, struct csv_table *t, int required,
                                  struct fault *fault);

/* Writes the name by which an option finds the column: its header, or else a position such as
 * "column 3". The name is printable, and can stand between a shell's single quotes. Returns
 * `label`. */
const char *csv_column_label(const struct csv_table *t, int column,
                             char label[static CSV_LABEL_MAX + 1]);

#endif
