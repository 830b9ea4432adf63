/* Finds the signs that a file has more than its one table: a second header, or data above the
 * header. For table.c. One thread for each table. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_CSV_OTHER_HEADERS_H
#define FLORIN_CSV_OTHER_HEADERS_H

#include "api/files/csv/table.h"

#define CSV_SEPARATORS ",;\t|" /* those that are detected */

/* Whether the text starts as an amount or a date does. A name such as "3DS" does not. */
bool csv_starts_with_number(const char *text);

/* Fails if the rows above the header have another header with rows of its own, or a row of data.
 * `sample` is the first row below the header, or NULL. If a section begins above the header, this
 * instead sets t->header.line to that section's, and the caller must read the header again. */
int csv_check_above(struct csv_table *t, const struct csv_row *sample, struct fault *fault);

/* Fails if the current row, which does not repeat the header, is a header too. */
int csv_check_below(const struct csv_table *t, struct fault *fault);

#endif
