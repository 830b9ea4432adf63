/* Finds the column of each field of a table.
 *
 * A column that the user has mapped is read only as what it is mapped to. With `--map rate=amount`,
 * the column `amount` is not also the number of units, although that is one of that field's names.
 *
 * Call these before reading rows. One thread for each table. An int result is 0, or -1 with the
 * fault set. A cause that an option can settle is deferred (causes.h). */
#ifndef FLORIN_CSV_FIELDS_H
#define FLORIN_CSV_FIELDS_H

#include "statemachine/files/csv/table.h"

struct csv_field {
    /* Its own name, and then its other names, separated by '|'. NULL: there is no such field. */
    const char *names;
    const char *mapped; /* the user's name for its column, or NULL */
    bool is_required;
    bool needs_map;        /* its names find no column */
    const char *otherwise; /* NULL, or another remedy for a missing column, such as ", or ..." */
};

/* Sets `n` columns, each to a position or CSV_NO_COLUMN, and marks them as used. It does so even
 * after an error. */
[[nodiscard]] int csv_fields_find(struct csv_table *t, const struct csv_field *fields, int n,
                                  int *columns, struct fault *fault);

/* Refuses a required or mapped field without a column, and a field whose rivals differ. */
[[nodiscard]] int csv_fields_check(struct csv_table *t, const struct csv_field *fields, int n,
                                   const int *columns, struct fault *fault);

#endif
