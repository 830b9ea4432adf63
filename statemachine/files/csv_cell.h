/* Writes CSV cells (RFC 4180) that a spreadsheet can open safely. Any thread. */
#ifndef FLORIN_CSV_CELL_H
#define FLORIN_CSV_CELL_H

#include "statemachine/base/bytes.h"

/* Without a byte order mark, Excel reads a CSV file in the system's code page. */
#define CSV_BOM "\xef\xbb\xbf"

/* Appends one cell of user text, without a separator, quoted where necessary. Text that could run
 * as a formula gets a leading apostrophe. So does text that starts with an apostrophe, so removing
 * one leading apostrophe always restores the text. Append numbers directly instead. */
void csv_cell_append(struct bytes *out, struct slice text);

#endif
