/* Finds total rows by their sums, so that their labels may be in any language. One thread. */
#ifndef FLORIN_CTL_LAST_ROW_H
#define FLORIN_CTL_LAST_ROW_H

#include "cluster-config/ctl/files/player_file.h"

/* For each of a file's currencies, by position. Starts zeroed. */
struct last_rows {
    struct last_row {
        nanos sum;
        uint64_t rows;
        uint64_t line; /* of the latest row, if it could be the total of those above; else 0 */
        uint64_t grand_line; /* likewise, if subtotals above it count each balance again */
    } of[IMPORT_CURRENCIES_MAX];
};

/* Takes each valid row in turn. */
void last_rows_add(struct last_rows *l, const struct player_file *f, const struct player_row *row);

/* After the last row: fails, naming the lines, if one could be a total and no option decides. */
int last_rows_check(const struct last_rows *l, const struct player_file *f, struct fault *fault);

/* Under --last-row total, reads the file to set each currency's total_line, then rewinds it.
 * Returns 0, or -1 with the fault set. */
int last_rows_mark(struct player_file *f, struct fault *fault);

#endif
