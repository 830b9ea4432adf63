/* Finds the signs that a file has more than its one table: a second header, or data above the
 * header. One thread for each table. An int result is 0, or -1 with the fault set. */
#ifndef FLORIN_CSV_OTHER_HEADERS_H
#define FLORIN_CSV_OTHER_HEADERS_H

#include "statemachine/files/csv/table.h"

#define CSV_SEPARATORS ",;\t|" /* those that are detected */

/* Whether the text starts as an amount or a date does. A name such as "3DS" does not. */
bool csv_starts_with_number(const char *text);

/* Whether the row is one piece of text, and so no row of a table with several columns. It has one
 * filled cell, without a separator. A number such as 9.50 rules that out too, because spaces may
 * separate the columns. */
bool csv_is_text_line(const struct csv_row *row);

/* Whether the row has a number or a date, under any separator. */
bool csv_has_figure(const struct csv_row *row);

/* Whether the row has only dashes and the corners of a box. */
bool csv_is_rule(const struct csv_row *row);

/* Fails unless each row above the header is certainly no data, or the option header_line skips
 * it. That cause is deferred (causes.h). Sets t->n_titles. If a section
 * begins above the header, this also sets t->header.line to that section's, and the caller must
 * read the header again. */
[[nodiscard]] int csv_check_above(struct csv_table *t, struct fault *fault);

/* Fails if the current row, which does not repeat the header, is a header too. */
[[nodiscard]] int csv_check_below(const struct csv_table *t, struct fault *fault);

#endif
