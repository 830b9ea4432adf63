/* Reads the rows of `florinctl import transactions`, from a player_file that was opened with
 * transaction_form. One thread. */
#ifndef FLORIN_CTL_TRANSACTION_FILE_H
#define FLORIN_CTL_TRANSACTION_FILE_H

#include "api/codec/writer.h"
#include "cluster-config/ctl/files/import/player_file.h"

extern const struct import_form transaction_form;
extern const char *const transaction_types[IMPORT_TYPES];

/* Validates the row that csv_table_next has read, and writes its members as the API takes them.
 * 0, or -1 with the fault set. A total row gets no `total`. */
int transaction_file_row(struct player_file *f, struct writer *w, struct spooled_row *row,
                         struct fault *fault);

#endif
