/* Finds a table's unread columns; unread.h has the contract. */
#include "statemachine/files/csv/unread.h"

#include "statemachine/base/utf8.h"

/* Whether the text can be shown, although the file's encoding may be unknown. */
static bool is_certain(const struct csv_table *t, struct slice text)
{
    for (size_t i = 0; t->lacks_encoding && i < text.len; i++) {
        if ((unsigned char)text.base[i] >= 0x80) {
            return false;
        }
    }
    return true;
}

void csv_unread_add_cell(struct csv_unread *u, const struct csv_table *t, int column)
{
    const struct slice cell = csv_text(t, column);
    const struct slice value = is_certain(t, cell) ? cell : slice_of("...");

    if (value.len > 0 && u->lines[column] == 0) {
        u->n_columns++;
        u->lines[column] = t->row.line;
        snprintf(u->examples[column], sizeof u->examples[column], "%.*s",
                 csv_excerpt(value, CSV_EXAMPLE_MAX), value.base);
    }
}

static bool is_open(const struct csv_unread *u, const struct csv_table *t, int column)
{
    return (!t->used[column] || t->in_doubt[column]) && !t->ignored[column] &&
           u->lines[column] == 0;
}

static void add_row(struct csv_unread *u, const struct csv_table *t, int except)
{
    for (int i = 0; i < t->row.n_cells && i < t->header.n_cells; i++) {
        if (i != except && is_open(u, t, i)) {
            csv_unread_add_cell(u, t, i);
        }
    }
}

void csv_unread_add_row(struct csv_unread *u, const struct csv_table *t)
{
    add_row(u, t, CSV_NO_COLUMN);
}

int csv_unread_scan(struct csv_unread *u, struct csv_table *t, int required, struct fault *fault)
{
    bool has_open = false;
    int rc;

    for (int i = 0; i < t->header.n_cells; i++) {
        has_open |= is_open(u, t, i);
    }
    if (!has_open) {
        return 0;
    }
    while ((rc = csv_table_next(t, fault)) == 1) {
        add_row(u, t, csv_has_own_value(t, required) ? CSV_NO_COLUMN : csv_total_label(t));
    }
    return rc == 0 ? csv_table_rewind(t, fault) : -1;
}

const char *csv_column_label(const struct csv_table *t, int column,
                             char label[static CSV_LABEL_MAX + 1])
{
    const struct slice name = t->header.cells[column];
    bool is_usable = name.len <= CSV_LABEL_MAX && utf8_printable(name) && is_certain(t, name) &&
                     strpbrk(name.base, "'|\"") == NULL && name.base[0] != '-' &&
                     csv_same_name(name, name);

    for (int i = 0; is_usable && i < t->header.n_cells; i++) {
        is_usable = i == column || !csv_same_name(name, t->header.cells[i]);
    }
    if (is_usable) {
        snprintf(label, CSV_LABEL_MAX + 1, "%s", name.base);
    } else {
        snprintf(label, CSV_LABEL_MAX + 1, "column %d", column + 1);
    }
    return label;
}
