/* Names a statement's unread columns, which make its result incomplete. */
#include "node/reconcile/statement.h"

static void append(struct bytes *note, const char *text)
{
    bytes_append(note, text, strlen(text));
}

static void append_labels(const struct statement *s, const char *separator, struct bytes *note)
{
    char label[CSV_LABEL_MAX + 1];

    for (int i = 0, n = 0; i < s->table.header.n_cells; i++) {
        if (s->unread.lines[i] != 0) {
            append(note, n++ > 0 ? separator : "");
            append(note, csv_column_label(&s->table, i, label));
        }
    }
}

void statement_describe_unread(const struct statement *s, struct bytes *note)
{
    bytes_clear(note);
    if (s->unread.n_columns == 0) {
        return;
    }
    append(note, "These columns have values, but were not compared: ");
    append_labels(s, ", ", note);
    append(note, ". Read a column with FIELD_column (--map FIELD=COLUMN). If none says that a row "
                 "failed or has another amount, leave them out with ignore (--ignore '");
    append_labels(s, "|", note);
    append(note, "').");
    bytes_append_u8(note, '\0');
}

static void write_columns(const struct statement *s, const char *key, const bool *is_listed,
                          struct writer *w)
{
    char label[CSV_LABEL_MAX + 1];
    int n = 0;

    for (int i = 0; i < s->table.header.n_cells; i++) {
        if (is_listed[i] && n++ == 0) {
            writer_key(w, key);
            writer_open_list(w);
        }
        if (is_listed[i]) {
            writer_text(w, slice_of(csv_column_label(&s->table, i, label)));
        }
    }
    if (n > 0) {
        writer_close_list(w);
    }
}

void statement_write_unread(const struct statement *s, struct writer *w)
{
    bool is_unread[CSV_COLUMNS_MAX];

    for (int i = 0; i < CSV_COLUMNS_MAX; i++) {
        is_unread[i] = s->unread.lines[i] != 0;
    }
    write_columns(s, "unread_columns", is_unread, w);
    write_columns(s, "ignored_columns", s->table.ignored, w);
}
