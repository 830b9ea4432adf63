/* Finds the columns in the file of a bulk job. The node reads the rows (api/v1/bulk/file.c), and
 * florinctl looks for every cause of a refusal before it sends a file. One thread for each table.
 */
#ifndef FLORIN_FILES_BULK_TABLE_H
#define FLORIN_FILES_BULK_TABLE_H

#include "statemachine/files/csv/table.h"

enum bulk_column { BULK_PLAYER, BULK_CURRENCY, BULK_AMOUNT, BULK_ID, BULK_COLUMNS };

/* What a job needs of its file. The first three describe its operation. */
struct bulk_form {
    bool moves_money, names_entries, resolves;
    bool has_currency;          /* the user has given one for all rows */
    const char *const *headers; /* for each column, as the user has mapped it, or NULL */
};

struct bulk_table {
    const struct bulk_form *form;
    struct csv_table table;
    int columns[BULK_COLUMNS];
    int seq, state, code;  /* the columns of the report and of a saved result, or CSV_NO_COLUMN */
    bool names_minor_unit; /* the header of the amounts is one such as cashback_cents */
};

/* Borrows the file and the form. Returns 0, or -1 with the fault. Close b->table in either case.
 * With options.causes, the caller must refuse the file if that list is not empty. */
[[nodiscard]] int bulk_table_open(struct bulk_table *b, FILE *file, const struct bulk_form *form,
                                  struct csv_options options, struct fault *fault);

#endif
