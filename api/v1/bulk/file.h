/* Reads the rows of a bulk job from a table (statemachine/files/csv/table.h). It knows nothing of
 * requests or of the ledger. Any thread. */
#ifndef FLORIN_V1_BULK_FILE_H
#define FLORIN_V1_BULK_FILE_H

#include "statemachine/files/bulk_table.h"
#include "statemachine/types/staff/bulk.h"

/* Everything is borrowed. */
struct bulk_file {
    enum bulk_operation operation;
    struct slice bytes;
    struct csv_options options;
    const char *headers[BULK_COLUMNS]; /* as the user has mapped them; NULL: the usual names */
    struct slice currency;             /* of a file without that column; or empty */

    /* Returns 1 with the scale, 0 if there is no such currency, or -1. */
    int (*find_scale)(void *context, struct slice currency, uint8_t *scale);
    /* Gets each row, which satisfies bulk_row_fits, and lasts for the call. Returns 0 or -1. */
    int (*add_row)(void *context, const struct bulk_row *row, uint64_t line);
    void *context;
};

/* Returns 0, or -1 with the fault. The fault's text is empty if one of the functions has failed. */
[[nodiscard]] int bulk_file_read(const struct bulk_file *file, struct fault *fault);

#endif
