/* The columns of a file of restrictions, and the validation of one row.
 *
 * Every row counts as a restriction that is in force. An export may also list those that have been
 * lifted, so the error about an unread column warns of that. A column named `id` is not taken for
 * the player, because it may number the restrictions: row 7 would then close the account of
 * player 7.
 *
 * A row with a valid restriction is never a total. */
#include "cluster-config/ctl/files/import/restriction_file.h"

#include <ctype.h>

const char *const restriction_names[RESTRICTIONS] = {"frozen", "withdrawals_locked", "closed"};

const struct import_form restriction_form = {
    .names = {"player|player_id|user_id", [IMPORT_SEGMENT] = "segment",
              [IMPORT_TYPE] = "restriction"},
    .unread_advice = "FIELD is player, restriction or segment. Every row counts as in force. If a "
                     "column says that a restriction is over, leave out such rows before you "
                     "ignore it",
    .id = IMPORT_PLAYER,
};

/* Skipping a player's row would leave that player unrestricted. So a cell that only begins like a
 * label, such as "Total Fan" or "Total ban", is none. And if the row of a player "Total" has a word
 * as its restriction, that word is misspelt. */
static bool is_total_row(const struct player_file *f)
{
    const int label = csv_total_label(&f->table);
    const struct slice restriction = player_file_text(f, IMPORT_TYPE);

    if (label == CSV_NO_COLUMN || !csv_is_total_word(f->table.row.cells[label])) {
        return false;
    }
    return label == f->columns[IMPORT_TYPE] || restriction.len == 0 ||
           isdigit((unsigned char)restriction.base[0]);
}

int restriction_file_row(struct player_file *f, struct restriction_row *row, struct fault *fault)
{
    const struct csv_table *t = &f->table;

    *row = (struct restriction_row){.segment = player_file_text(f, IMPORT_SEGMENT)};
    while (row->restriction < RESTRICTIONS &&
           !csv_name_in(player_file_text(f, IMPORT_TYPE), restriction_names[row->restriction])) {
        row->restriction++;
    }
    if (row->restriction == RESTRICTIONS) {
        row->is_total = is_total_row(f);
        return row->is_total ? 0
                             : csv_cell_error(t, f->columns[IMPORT_TYPE], fault,
                                              "is not a restriction; expected frozen, "
                                              "withdrawals_locked or closed");
    }
    if (csv_check_complete(t, fault) != 0 ||
        player_file_id(f, IMPORT_PLAYER, &row->player, fault) != 0) {
        return -1;
    }
    if (!long_id_valid(row->player)) {
        return csv_cell_error(t, f->columns[IMPORT_PLAYER], fault,
                              "is not a player id; expected " LONG_ID_RULE);
    }
    if (row->segment.len > 0 && !id_valid(row->segment)) {
        return csv_cell_error(t, f->columns[IMPORT_SEGMENT], fault,
                              "is not a segment; expected " SHORT_ID_RULE);
    }
    return 0;
}
