/* Finds the columns of a table's fields; fields.h has the contract. */
#include "statemachine/files/csv/fields.h"

#include <inttypes.h>

#include "statemachine/files/csv/causes.h"

int csv_fields_find(struct csv_table *t, const struct csv_field *fields, int n, int *columns,
                    struct fault *fault)
{
    int rc = 0;

    for (int i = 0; i < n; i++) {
        columns[i] = CSV_NO_COLUMN;
        if (fields[i].mapped != NULL) {
            rc |= csv_table_map(t, fields[i].mapped, &columns[i], fault);
        }
    }
    for (int i = 0; i < n; i++) {
        if (fields[i].mapped == NULL && fields[i].names != NULL && !fields[i].needs_map) {
            rc |= csv_table_find_first(t, fields[i].names, &columns[i], fault);
        }
        csv_table_use(t, columns[i]);
    }
    return rc;
}

static int check_field(struct csv_table *t, const struct csv_field *f, int column,
                       struct fault *fault)
{
    const char *names = f->mapped != NULL ? f->mapped : f->names;
    char option[64];

    snprintf(option, sizeof option, "--map %.*s=COLUMN", (int)strcspn(f->names, "|"), f->names);
    if (column != CSV_NO_COLUMN) {
        return csv_table_check_rivals(t, column, names, option, fault);
    }
    if (!f->is_required && f->mapped == NULL) {
        return 0;
    }
    fault_set(fault, "the header in line %" PRIu64 " has no column '%.*s'%s; give %s%s",
              t->header.line, csv_excerpt((struct slice){names, strcspn(names, "|")}, 64), names,
              csv_table_find_dropped(t, names) != CSV_NO_COLUMN ? " that is not ignored" : "",
              option, f->otherwise != NULL ? f->otherwise : "");
    return csv_defer(t, fault, "");
}

int csv_fields_check(struct csv_table *t, const struct csv_field *fields, int n, const int *columns,
                     struct fault *fault)
{
    for (int i = 0; i < n; i++) {
        if (fields[i].names != NULL && check_field(t, &fields[i], columns[i], fault) != 0) {
            return -1;
        }
    }
    return 0;
}
