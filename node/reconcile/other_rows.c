/* Recognizes the rows of a statement that are no transactions: totals, counts and notes.
 *
 * A transaction that was skipped could let the statement agree. So a row that has an id of its own
 * is never skipped, whatever its other cells say. A row that may be either is an error. */
#define _GNU_SOURCE /* strcasestr */
#include <inttypes.h>

#include "statemachine/files/csv/other_headers.h"
#include "node/reconcile/statement.h"

static const char digits[] = "0123456789";

/* The columns that say which transaction a row is. */
struct details {
    int mapped, filled; /* a label does not fill its column */
};

static struct details details_of(const struct statement *s, int label)
{
    static const enum column all[] = {COLUMN_ID, COLUMN_ROUND, COLUMN_TYPE, COLUMN_PLAYER,
                                      COLUMN_TIME};
    struct details d = {0};

    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        const int column = s->columns[all[i]];

        d.mapped += column != CSV_NO_COLUMN;
        d.filled += column != label && csv_has_own_value(&s->table, column);
    }
    return d;
}

/* Returns 1 for a total that has a label, 0 for another row, or -1. A label such as "Total North"
 * may be a name, so it needs a row that could be no transaction. */
static int check_labelled(const struct statement *s, struct fault *fault)
{
    const struct csv_table *t = &s->table;
    const int label = csv_total_label(t), id = s->columns[s->by_round ? COLUMN_ROUND : COLUMN_ID];

    if (label == CSV_NO_COLUMN || (label != id && csv_has_own_value(t, id))) {
        return 0;
    }
    const struct details d = details_of(s, label);

    if (csv_is_total_word(t->row.cells[label])) {
        return d.filled == 0 || d.filled < d.mapped - 1;
    }
    const bool has_currency =
        s->settings.currency != NULL || csv_text(t, s->columns[COLUMN_CURRENCY]).len > 0;

    if (d.filled == 0 && label == id && has_currency && s->columns[COLUMN_TYPE] == CSV_NO_COLUMN) {
        return csv_cell_error(t, label, fault,
                              "could be a total; remove the row, or set literal_ids "
                              "(--literal-ids) if it is a transaction");
    }
    return d.filled == 0;
}

/* Whether the row has nothing to compare, and is a line of text or continues a workbook's row. */
static bool is_note(const struct statement *s)
{
    const struct csv_table *t = &s->table;
    bool continues = false;

    for (enum column c = 0; c < COLUMNS; c++) {
        const int column = s->columns[c];

        if (csv_has_own_value(t, column)) {
            return false;
        }
        continues |= column != CSV_NO_COLUMN && column < t->row.n_cells && t->merged[column];
    }
    return continues || csv_is_text_line(&t->row);
}

/* A footer such as "(12 rows)". */
static bool is_count_line(const struct csv_row *row)
{
    const char *text = row->cells[0].base;

    return csv_is_text_line(row) && strpbrk(text, digits) != NULL &&
           (strcasestr(text, " row") != NULL || strcasestr(text, " record") != NULL ||
            strncasecmp(text, "row", 3) == 0 || strncasecmp(text, "record", 6) == 0) &&
           strchr(text, ' ') != NULL;
}

/* A trailer such as "SF,12". A row that was cut off can look the same, so the number must be that
 * of the rows above, and must not stand where an amount does. */
static bool is_trailer(const struct statement *s)
{
    const struct csv_table *t = &s->table;
    uint64_t count;

    return t->row.n_cells == 2 && t->header.n_cells > 2 && !t->amounts.columns[1] &&
           !statement_has_tags(s) && strpbrk(t->row.cells[0].base, digits) == NULL &&
           item_type_parse(t->row.cells[0], s->settings.counterparty) == ITEM_UNTYPED &&
           slice_number(t->row.cells[1], &count) == 0 && count == s->n_rows;
}

/* Whether the row's amounts are the sums of all rows above, as they are written. */
static bool is_sum(struct statement *s)
{
    struct amounts own;

    return s->n_rows > 0 && statement_peek_amounts(s, &own) && own.net == s->sum.net &&
           own.bet == s->sum.bet;
}

static int skip(struct statement *s, const char *category)
{
    s->skipped_as = slice_of(category);
    return 1;
}

int statement_skip_other_row(struct statement *s, struct fault *fault)
{
    const struct csv_table *t = &s->table;

    /* PayPal's footers have sums as well as counts. */
    if ((statement_has_tags(s) && csv_name_in(t->row.cells[0], "RH|FH|SH|SF|SC|RF|RC|FF")) ||
        is_count_line(&t->row) || is_trailer(s)) {
        return skip(s, "(count)");
    }
    const int rc = check_labelled(s, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : skip(s, "(total)");
    }
    if (is_note(s)) {
        csv_unread_add_row(&s->unread, t);
        return skip(s, "(note)");
    }
    const struct details d = details_of(s, CSV_NO_COLUMN);

    if (d.filled > 0 || d.mapped == 1) {
        return 0;
    }
    return is_sum(s) ? skip(s, "(total)")
                     : fault_set(fault,
                                 "line %" PRIu64 " has no %s, and is not the sum of the rows "
                                 "above; complete the row, or remove it if it is a total or a note",
                                 t->row.line, s->by_round ? "round" : "id");
}

bool statement_is_preamble(const struct csv_row *header, const struct csv_row *row)
{
    return slice_is(header->cells[0], "CH") && csv_name_in(row->cells[0], "RH|FH|SH");
}
