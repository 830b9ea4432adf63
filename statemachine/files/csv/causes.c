/* Collects the causes of a refusal; causes.h has the contract.
 *
 * The next attempt can still be refused for an invalid row, or for an ambiguous amount or date in a
 * column that was not mapped before. For a statement, the API's preview lists the same `causes`.
 * For a bulk job, the API and the console name one kind of cause at a time. */
#include "statemachine/files/csv/causes.h"

#include <inttypes.h>

#include "statemachine/files/csv/units.h"
#include "statemachine/files/csv/unread.h"

int csv_ask(const struct csv_table *t, const struct fault *fault, const char *option)
{
    struct csv_causes *causes = t->options.causes;

    for (size_t i = 0; i < csv_causes_count(causes); i++) {
        const struct csv_cause *known = (const struct csv_cause *)causes->list.base + i;

        if (option[0] != '\0' ? strcmp(known->option, option) == 0
                              : strcmp(known->fault.text, fault->text) == 0) {
            return -1;
        }
    }
    if (causes != NULL) {
        struct csv_cause cause = {.fault = *fault};

        snprintf(cause.option, sizeof cause.option, "%s", option);
        bytes_append(&causes->list, &cause, sizeof cause);
    }
    return -1;
}

int csv_defer(const struct csv_table *t, const struct fault *fault, const char *option)
{
    struct csv_causes *causes = t->options.causes;

    if (causes == NULL) {
        return -1;
    }
    csv_ask(t, fault, option);
    causes->n_unshown = csv_causes_count(causes);
    return 0;
}

int csv_defer_unread(struct csv_table *t, int required, const char *const *fields,
                     struct fault *fault)
{
    struct csv_unread unread = {0};
    char label[CSV_LABEL_MAX + 1], option[sizeof(struct csv_cause){}.option];

    if (csv_unread_scan(&unread, t, required, fault) != 0) {
        return -1;
    }
    for (int i = 0; i < t->header.n_cells; i++) {
        if (unread.lines[i] == 0) {
            continue;
        }
        const char *field = fields != NULL && fields[i] != NULL ? fields[i] : "FIELD";

        csv_column_label(t, i, label);
        fault_set(fault,
                  "line %" PRIu64 " has '%s' in an unread column; give --map '%s=%s' or --ignore "
                  "'%s'",
                  unread.lines[i], unread.examples[i], field, label, label);
        snprintf(option, sizeof option, "--map 'FIELD=%s'", label);
        if (csv_defer(t, fault, option) != 0) {
            return -1;
        }
    }
    return unread.n_columns;
}

void csv_survey(struct csv_table *t, bool lacks_unit)
{
    const struct csv_unit unit = {CSV_NO_COLUMN, lacks_unit ? CSV_NO_UNIT : 0};
    struct fault invalid; /* an invalid row is left to the next attempt */

    while (csv_table_next(t, &invalid) == 1) {
        for (int i = 0; i < t->row.n_cells; i++) {
            if (t->amounts.columns[i]) {
                (void)csv_amount_in_unit(t, i, unit, slice_of(""), NANOS_SCALE, &(nanos){0},
                                         &invalid);
            } else if (t->dates.columns[i]) {
                (void)csv_date(t, i, &(struct csv_date){0}, &invalid);
            }
        }
    }
}
