/* A whole list as a CSV attachment. It is built in memory, so a failure is an error response and
 * never a short file. Worker threads. Functions that return int return 0, or -1 with the problem.
 */
#ifndef FLORIN_V1_DOWNLOAD_H
#define FLORIN_V1_DOWNLOAD_H

#include "api/v1/listing.h"

enum { DOWNLOAD_BYTES_MAX = 32 << 20, DOWNLOAD_SECONDS_MAX = 20 };

/* Checks the parameter `format`, which may be empty. */
[[nodiscard]] int download_is_wanted(struct exchange *x, const char *format, bool *wanted);

/* Runs the listing to its end; `write_row` calls download_row. 413 beyond the limits above. */
int download_list(struct listing *l, const char *file_name, bool bom, const char *const *columns,
                  size_t n_columns, listing_visit_fn *write_row);

void download_row(struct exchange *x, const struct slice *cells, size_t n);

#endif
