/* Checks a file of transactions as a whole: no row is repeated, and each row comes after the row
 * that it names.
 *
 * The ledger cannot check this. It takes a repeated row for a replay, and accepts a win or rollback
 * without its bet. A bet that has lost the link to its win would look open for ever, and a void
 * would return its stake.
 *
 * Each row adds a sort key for its own id, and a key for the id that it names. Sorting brings all
 * uses of one id together, in the order of their lines, however large the file is. */
#include <inttypes.h>

#include "cluster-config/ctl/files/import/import.h"
#include "cluster-config/ctl/files/import/transaction_file.h"

/* What a row does with an id. Within one row, the uses sort in this order:
 *    NEEDS   the row names the id, so an earlier row must have that id
 *    BARS    the row is a rollback of 0: the id need not exist, but must not first appear later
 *    HAS     the id is the row's own */
enum use { NEEDS, BARS, HAS };

/* The rows so far of one id. A line is 0 if there is no such row. */
struct id_uses {
    struct bytes id, undone; /* undone: the original of the row in undo_line */
    uint64_t line, undo_line, bar_line;
};

static void append_text(struct bytes *key, struct slice text)
{
    bytes_append_u16(key, (uint16_t)text.len);
    bytes_append(key, text.base, text.len);
}

/* Adds a sort key, unless `id` is empty. The key begins with the provider or gateway, the player
 * and the id, followed by the line. References are kept apart from ids, so that equal texts do not
 * meet. */
static int add_use(struct import *im, struct sorter *keys, const struct row_links *row,
                   bool of_reference, struct slice id, enum use use)
{
    struct bytes *key = &im->json;

    bytes_clear(key);
    bytes_append_u8(key, of_reference);
    append_text(key, row->counterpart);
    append_text(key, row->player);
    append_text(key, id);
    sorter_append_number(key, im->file.table.row.line);
    bytes_append_u8(key, use);
    append_text(key, use == HAS && row->undoes ? row->target : slice_of(""));
    return id.len > 0 ? sorter_add(keys, key, &im->fault) : 0;
}

static int add_uses(struct import *im, struct sorter *keys, const struct row_links *row)
{
    const bool by_reference = row->reference.len > 0 && !row->undoes;

    if (by_reference && add_use(im, keys, row, true, row->reference, row->is_bet ? HAS : NEEDS)) {
        return -1;
    }
    if (!by_reference && add_use(im, keys, row, false, row->target, row->may_bar ? BARS : NEEDS)) {
        return -1;
    }
    return add_use(im, keys, row, false, row->id.len > 0 ? row->id : row->target, HAS);
}

static struct slice take_text(struct cursor *key)
{
    size_t len = cursor_u16(key);
    const char *text = (const char *)cursor_take(key, len);

    return text != NULL ? (struct slice){text, len} : slice_of("");
}

/* Takes the uses of one id in the order of their lines. */
static int check_use(struct id_uses *u, struct slice id, struct cursor rest, struct fault *fault)
{
    const uint64_t line = sorter_take_number(&rest);
    const enum use use = cursor_u8(&rest);
    const struct slice undone = take_text(&rest);
    const bool is_known = u->line != 0 || u->undo_line != 0;
    const int shown = csv_excerpt(id, 64);
    uint64_t same_line = u->line;

    if (use == NEEDS && !is_known) {
        return fault_set(fault,
                         "line %" PRIu64 ": no earlier row of this player has '%.*s'; put the "
                         "oldest row first, and use the counterpart's ids in every column. A "
                         "rollback of something that was never booked needs the amount 0",
                         line, shown, id.base);
    }
    if (use != HAS) {
        if (!is_known) {
            u->bar_line = line;
        }
        return 0;
    }
    if (undone.len > 0) { /* an undoing row may share an id with its original or its list */
        same_line = slice_equal(undone, slice_of_bytes(&u->undone)) ? u->undo_line : 0;
        u->undo_line = line;
        bytes_clear(&u->undone);
        bytes_append(&u->undone, undone.base, undone.len);
    } else {
        u->line = line;
    }
    if (same_line != 0) {
        return fault_set(fault,
                         "line %" PRIu64 ": '%.*s' is also in line %" PRIu64 "; keep one row, or "
                         "see \"Ids\" in docs/reference/imports.md if these are two transactions",
                         line, shown, id.base, same_line);
    }
    if (undone.len == 0 && u->bar_line != 0) {
        return fault_set(fault,
                         "line %" PRIu64 ": '%.*s' follows its rollback in line %" PRIu64
                         "; put the oldest row first",
                         line, shown, id.base, u->bar_line);
    }
    return 0;
}

static int check_uses(struct import *im, struct sorter *keys)
{
    struct id_uses uses = {0};
    struct cursor key;
    int rc;

    while ((rc = sorter_next(keys, &key, &im->fault)) == 1) {
        const uint8_t *start = key.at;

        cursor_u8(&key);
        take_text(&key);
        take_text(&key);
        const struct slice id = take_text(&key);
        const struct slice owned = {(const char *)start, (size_t)(key.at - start)};

        if (!slice_equal(owned, slice_of_bytes(&uses.id))) {
            uses.line = uses.undo_line = uses.bar_line = 0;
            bytes_clear(&uses.id);
            bytes_append(&uses.id, owned.base, owned.len);
        }
        if (check_use(&uses, id, key, &im->fault) != 0) {
            import_report_error(im);
        }
    }
    bytes_release(&uses.id);
    bytes_release(&uses.undone);
    return rc;
}

int import_check_transactions(struct import *im, struct sorter *keys)
{
    int rc = csv_table_rewind(&im->file.table, &im->fault);

    while (rc >= 0 && (rc = csv_table_next(&im->file.table, &im->fault)) == 1 &&
           im->file.request_error == CTL_OK) {
        struct spooled_row row = {0};
        struct row_links links;
        struct writer w;

        import_begin_row(im, &w);
        if (transaction_file_row(&im->file, &w, &row, &links, &im->fault) != 0) {
            import_report_error(im);
        } else if (row.total == NULL) {
            ctl_fail(CTL_OK, "line %" PRIu64 " is skipped as a total row", im->file.table.row.line);
        } else {
            rc = import_spool_row(im, &w, row) != 0 ? -1 : add_uses(im, keys, &links);
        }
    }
    /* After an error the links are not checked, because the rows that name the faulty row would
     * report it as missing. */
    return rc != 0 || im->errors > 0 ? rc : check_uses(im, keys);
}
