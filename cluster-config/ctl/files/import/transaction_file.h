/* Reads the rows of `florinctl import transactions`, from a player_file that was opened with
 * transaction_form. One thread. */
#ifndef FLORIN_CTL_TRANSACTION_FILE_H
#define FLORIN_CTL_TRANSACTION_FILE_H

#include "api/codec/writer.h"
#include "cluster-config/ctl/files/import/player_file.h"

extern const struct import_form transaction_form;
extern const char *const transaction_types[IMPORT_TYPES];

/* The ids by which a row refers to other rows. `counterpart` is the provider or gateway. The texts
 * are valid until the next row, and may be empty. */
struct row_links {
    struct slice counterpart, player, id, reference;
    struct slice target; /* the bet or original */
    bool is_bet, undoes; /* undoes: a rollback or reversal */
    bool may_bar;        /* a rollback of 0, whose original need not exist */
};

/* Validates the row that csv_table_next has read, and writes its members as the API takes them.
 * Returns 0, or -1 with the fault set. For a total row, which the caller skips, *row is left
 * unchanged, so that row->total stays NULL. */
[[nodiscard]] int transaction_file_row(struct player_file *f, struct writer *w,
                                       struct spooled_row *row, struct row_links *links,
                                       struct fault *fault);

#endif
