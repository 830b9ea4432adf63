/* Finds the columns of a bulk job's file; bulk_table.h has the contract.
 *
 * A column that is not read might say that its row must not be paid, so it refuses the file. Two
 * files that Florin writes are known with all their columns: the exceptions report, and a job's
 * saved result. */
#include "statemachine/files/bulk_table.h"

#include <inttypes.h>

#include "statemachine/files/csv/causes.h"
#include "statemachine/files/csv/fields.h"
#include "statemachine/files/csv/units.h"
#include "statemachine/files/csv/unread.h"

#define REPORT_COLUMNS "at|shard|kind|provider|gateway|original|round|key|reason"
#define RESULT_COLUMNS "code|notices|seq|available|held|bonus|debt|written off"

static const char *const usual_headers[BULK_COLUMNS] = {
    [BULK_PLAYER] = "player|player id|user|user id",
    [BULK_CURRENCY] = "currency",
    [BULK_AMOUNT] = "amount",
    [BULK_ID] = "id|reference",
};

static const char *headers_of(const struct bulk_form *form, enum bulk_column column)
{
    return form->headers[column] != NULL ? form->headers[column] : usual_headers[column];
}

static bool is_column(const void *form, struct slice name)
{
    for (enum bulk_column column = 0; column < BULK_COLUMNS; column++) {
        if (csv_name_in(name, headers_of(form, column))) {
            return true;
        }
    }
    return false;
}

static bool is_needed(const struct bulk_form *form, enum bulk_column column)
{
    if (column == BULK_PLAYER) {
        return true;
    }
    return form->moves_money &&
           (column == BULK_AMOUNT || (column == BULK_CURRENCY && !form->has_currency) ||
            (column == BULK_ID && form->names_entries));
}

static void use_columns(struct csv_table *t, const char *names)
{
    for (int i = 0; i < t->header.n_cells; i++) {
        csv_table_use(t, csv_name_in(t->header.cells[i], names) ? i : CSV_NO_COLUMN);
    }
}

static int find_own_columns(struct bulk_table *b, struct fault *fault)
{
    struct csv_table *t = &b->table;
    int notices;

    if (csv_table_find_first(t, "notices", &notices, fault) != 0 ||
        (notices != CSV_NO_COLUMN && csv_table_find_first(t, "state", &b->state, fault) != 0) ||
        (b->state != CSV_NO_COLUMN && csv_table_find_first(t, "code", &b->code, fault) != 0)) {
        return -1;
    }
    if (!b->form->resolves) {
        use_columns(t, b->state != CSV_NO_COLUMN ? "state|" RESULT_COLUMNS : "");
        return 0;
    }
    use_columns(t, "seq|" REPORT_COLUMNS);
    if (csv_table_find_first(t, "seq", &b->seq, fault) != 0) {
        return -1;
    }
    return b->seq != CSV_NO_COLUMN && b->state == CSV_NO_COLUMN
               ? 0
               : fault_set(fault, "expected the report `exceptions`, with its column seq");
}

static int check_unread(struct bulk_table *b, struct fault *fault)
{
    struct csv_unread unread = {0};
    char label[CSV_LABEL_MAX + 1];
    int n = 0;

    if (csv_unread_scan(&unread, &b->table, b->columns[BULK_PLAYER], fault) != 0) {
        return -1;
    }
    for (int i = 0; i < CSV_COLUMNS_MAX; i++) {
        if (unread.lines[i] == 0) {
            continue;
        }
        const struct fault earlier = *fault;

        csv_column_label(&b->table, i, label);
        if (n++ > 0) {
            fault_set(fault, "%s%s '%s'", earlier.text, n == 2 ? ". Also unread:" : ",", label);
            continue;
        }
        fault_set(fault,
                  "line %" PRIu64 " has '%s' in the unread column '%s'; if no value there says "
                  "that its row must be left out, --ignore the column",
                  unread.lines[i], unread.examples[i], label);
    }
    return n > 0 ? -1 : 0;
}

static int read_header(struct bulk_table *b, struct fault *fault)
{
    struct csv_table *t = &b->table;
    struct csv_field fields[BULK_COLUMNS];

    for (enum bulk_column c = 0; c < BULK_COLUMNS; c++) {
        fields[c] = (struct csv_field){usual_headers[c], b->form->headers[c], is_needed(b->form, c),
                                       .otherwise = c == BULK_CURRENCY ? ", or --currency" : NULL};
    }
    if (csv_fields_find(t, fields, BULK_COLUMNS, b->columns, fault) != 0 ||
        csv_fields_check(t, fields, BULK_COLUMNS, b->columns, fault) != 0) {
        return -1;
    }
    if (b->columns[BULK_AMOUNT] != CSV_NO_COLUMN) {
        t->amounts.columns[b->columns[BULK_AMOUNT]] = true;
        b->names_minor_unit = csv_names_minor_unit(t->header.cells[b->columns[BULK_AMOUNT]]);
    }
    return find_own_columns(b, fault);
}

static int list_causes(struct bulk_table *b, struct fault *fault)
{
    if (csv_defer_unread(&b->table, b->columns[BULK_PLAYER], NULL, fault) < 0) {
        return -1;
    }
    if (csv_causes_count(b->table.options.causes) > 0) {
        csv_survey(&b->table, false);
    }
    return 0;
}

int bulk_table_open(struct bulk_table *b, FILE *file, const struct bulk_form *form,
                    struct csv_options options, struct fault *fault)
{
    *b = (struct bulk_table){form, .seq = CSV_NO_COLUMN, .state = CSV_NO_COLUMN,
                             .code = CSV_NO_COLUMN};
    options.is_column = is_column;
    options.context = form;
    options.one_cell_is_row = !form->moves_money;
    if (csv_table_open(&b->table, file, &options, fault) != 0 || read_header(b, fault) != 0) {
        return -1;
    }
    return options.causes != NULL ? list_causes(b, fault) : check_unread(b, fault);
}
