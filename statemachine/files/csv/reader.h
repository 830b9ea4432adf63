/* Splits a CSV file into rows with libcsv, in constant memory. Most callers want table.h.
 *
 * A reader belongs to one thread. It keeps its own offset, so that thread may have several readers
 * on one file. */
#ifndef FLORIN_CSV_READER_H
#define FLORIN_CSV_READER_H

#include <stdio.h>

#include "statemachine/base/bytes.h"
#include "statemachine/base/report.h"

enum { CSV_COLUMNS_MAX = 256, CSV_ROW_BYTES_MAX = 64 << 10 };

struct csv_row {
    uint64_t line; /* where the row starts, from 1 */
    int n_cells;   /* without trailing empty cells; at least 1 */
    int n_fields;  /* including trailing empty cells */
    bool lacks_line_end;
    /* Trimmed, valid UTF-8, each followed by a NUL. Valid until the next row is read. */
    struct slice cells[CSV_COLUMNS_MAX];
    bool padded_dash; /* a cell ends in a dash and spaces, as an accounting format writes zero */
};

struct csv_reader;

/* Borrows a seekable file and `encoding`, an iconv name, or NULL for UTF-8. A byte order mark
 * overrides `encoding`. Returns NULL on error. */
struct csv_reader *csv_reader_open(FILE *file, const char *encoding, char separator,
                                   struct fault *fault);
void csv_reader_close(struct csv_reader *r); /* accepts NULL */

/* Reads the whole file, and fails if it is not in `encoding`, which is as above:
 * - With another encoding than UTF-8, a file that is valid UTF-8 and not all ASCII is refused.
 * - Without one, a file that is not valid UTF-8 is refused.
 * *provisional is then an encoding in which every byte can be read, or NULL if no option helps. The
 * last character may be cut off, because a preview gets only the start of a file. */
[[nodiscard]] int csv_check_encoding(FILE *file, const char *encoding, const char **provisional,
                                     struct fault *fault);

/* Skips empty rows. Returns 1, 0 at the end, or -1, after which the reader can only be closed. */
[[nodiscard]] int csv_reader_next(struct csv_reader *r, struct csv_row *row, struct fault *fault);

/* Whether the reader has failed at a row of more than CSV_COLUMNS_MAX cells. */
bool csv_reader_is_too_wide(const struct csv_reader *r);

/* Whether the reader has failed at bytes that are not valid in its encoding. */
bool csv_reader_is_undecodable(const struct csv_reader *r);

const char *csv_reader_encoding(const struct csv_reader *r);

#endif
