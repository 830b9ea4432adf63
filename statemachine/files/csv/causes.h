/* The causes for which a table is refused, so that one refusal can name them all.
 *
 * A reader that is given a list in csv_options.causes goes on after a cause that leaves the rest of
 * the file readable, such as a title or two columns of ids. It then reads the file provisionally,
 * so its caller must refuse the file if the list is not empty. One thread for each list. */
#ifndef FLORIN_CSV_CAUSES_H
#define FLORIN_CSV_CAUSES_H

#include "statemachine/files/csv/table.h"

struct csv_cause {
    struct fault fault;
    /* florinctl's option that settles it, quoted for a shell; or empty. Capitals stand for what the
     * user must choose, as in "--decimal MARK". */
    char option[96];
};

/* Starts zeroed. The owner releases `list`. */
struct csv_causes {
    struct bytes list;
    size_t n_unshown; /* the first so many were deferred, and nobody has shown them to the user */
};

/* Both accept NULL for an empty list. */
static inline size_t csv_causes_count(const struct csv_causes *causes)
{
    return causes != NULL ? causes->list.len / sizeof(struct csv_cause) : 0;
}

static inline const struct csv_cause *csv_cause_at(const struct csv_causes *causes, size_t i)
{
    return i < csv_causes_count(causes) ? (const struct csv_cause *)causes->list.base + i : NULL;
}

/* Adds the fault to the table's causes, unless they have its option or text already. Returns -1. */
int csv_ask(const struct csv_table *t, const struct fault *fault, const char *option);

/* Likewise, but returns 0 if the table has a list of causes: the caller then goes on. */
int csv_defer(const struct csv_table *t, const struct fault *fault, const char *option);

/* Defers a cause for each unread column (unread.h), and rewinds the table. `required` is as in
 * csv_unread_scan. `fields` is NULL, or has for each column the field to advise, or NULL. Returns
 * the number of such columns, or -1 with the fault set. */
[[nodiscard]] int csv_defer_unread(struct csv_table *t, int required, const char *const *fields,
                                   struct fault *fault);

/* Reads all amounts and dates, so that the causes have each option that those need. With
 * `lacks_unit`, a header such as amount_cents is a cause too. Leaves the table at its end. */
void csv_survey(struct csv_table *t, bool lacks_unit);

#endif
