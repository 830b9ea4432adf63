#include "cluster-config/ctl/files/last_row.h"

#include <inttypes.h>

enum { LINES_SHOWN = 10 };

void last_rows_add(struct last_rows *l, const struct player_file *f, const struct player_row *row)
{
    /* A footer, such as the date of printing, has no balance and must not hide the total. */
    if (row->currency == NULL || csv_text(&f->table, f->columns[IMPORT_BALANCE]).len == 0) {
        return;
    }
    struct last_row *last = &l->of[row->currency - f->currencies];
    bool has_details = csv_has_own_value(&f->table, f->columns[IMPORT_STATUS]) ||
                       row->status != PLAYER_ACTIVE || row->segment.len + row->rule_set.len > 0;
    bool adds_up = row->balance > 0 && row->balance == last->sum;
    uint64_t line = has_details || row->is_total ? 0 : f->table.row.line;

    last->grand_line = last->rows >= 3 && 2 * row->balance == last->sum ? line : 0;
    last->line = adds_up ? line : 0;
    last->sum += row->is_total ? 0 : row->balance;
    last->rows += !row->is_total;
}

int last_rows_check(const struct last_rows *l, const struct player_file *f, struct fault *fault)
{
    char lines[LINES_SHOWN * sizeof ", 18446744073709551615"] = "";
    const char *meaning = ctl_option(f->ctl, "last-row");
    bool suspect = false;
    int shown = 0;

    if (meaning != NULL && strcmp(meaning, "player") == 0) {
        return 0;
    }
    for (const struct last_row *last = l->of; last < l->of + f->n_currencies; last++) {
        if (last->grand_line != 0) {
            return fault_set(fault,
                             "line %" PRIu64 " looks like a total below subtotals; remove those "
                             "rows, or set --last-row to player to import them",
                             last->grand_line);
        }
        /* Two players with the same balance are no reason to stop. */
        suspect |= last->line != 0 && last->rows > 2;
        if (last->line != 0 && shown < LINES_SHOWN) {
            snprintf(lines + strlen(lines), sizeof lines - strlen(lines), "%s%" PRIu64,
                     shown++ > 0 ? ", " : "", last->line);
        }
    }
    if (!suspect || meaning != NULL) {
        return 0;
    }
    return fault_set(fault,
                     "line%s %s: the last balance of a currency is the sum of those above; set "
                     "--last-row to total to skip it, or to player to import it",
                     shown > 1 ? "s" : "", lines);
}

int last_rows_mark(struct player_file *f, struct fault *fault)
{
    const char *meaning = ctl_option(f->ctl, "last-row");
    struct last_rows l = {0};
    struct player_row row;
    uint64_t last_line = 0; /* 0 if the last row has a total's label */
    bool valid = true;
    int rc;

    if (meaning == NULL || strcmp(meaning, "total") != 0) {
        return 0;
    }
    while ((rc = csv_table_next(&f->table, fault)) == 1) {
        if (player_file_row(f, &row, fault) != 0) {
            valid = false; /* reported by the next pass */
            continue;
        }
        last_rows_add(&l, f, &row);
        last_line = row.is_total ? 0 : f->table.row.line;
    }
    for (size_t i = 0; i < f->n_currencies; i++) {
        f->currencies[i].total_line = l.of[i].line;
        last_line = last_line == l.of[i].line ? 0 : last_line;
    }
    f->empty_balances = 0;
    if (rc == 0 && valid && last_line != 0) {
        return fault_set(fault,
                         "line %" PRIu64 " is not the sum of the rows above, as --last-row total "
                         "expects; remove any footer, and check that no rows are missing",
                         last_line);
    }
    return csv_table_rewind(&f->table, fault);
}
