/* The rows of a file of restrictions. One thread. */
#ifndef FLORIN_CTL_RESTRICTION_FILE_H
#define FLORIN_CTL_RESTRICTION_FILE_H

#include "cluster-config/ctl/files/import/player_file.h"

enum restriction { RESTRICTION_FROZEN, RESTRICTION_LOCKED, RESTRICTION_CLOSED, RESTRICTIONS };

extern const struct import_form restriction_form;
extern const char *const restriction_names[RESTRICTIONS]; /* as a file spells them */

struct restriction_row {
    bool is_total; /* a total row, of which nothing else is read */
    enum restriction restriction;
    struct slice player, segment; /* valid until the next row */
};

/* Interprets the row that csv_table_next has read, and asks the cluster nothing. Returns 0, or -1
 * with the fault set. */
[[nodiscard]] int restriction_file_row(struct player_file *f, struct restriction_row *row,
                                       struct fault *fault);

#endif
