/* Adds up the rows in which a gateway settles one transaction, such as three instalments of 20 for
 * a deposit of 60.
 *
 * The rows share the payment's id, player, order and merchant account and, for a refund, the
 * refund's own id. Their sum has the time of the earliest, because the ledger has booked the whole
 * amount by then.
 *
 * A row whose type does not call it an instalment may instead be a duplicate, which must stay a
 * difference. A spreadsheet rewrites the amounts and times of a copy. So two such rows of one
 * amount are parts only if their batches or the references of their captures differ. */
#include <sys/param.h>

#include "node/reconcile/run.h"
#include "statemachine/base/crc32c.h"

static uint32_t add_text(uint32_t hash, struct slice text)
{
    return crc32c(crc32c(hash, &text.len, sizeof text.len), text.base, text.len);
}

/* Adds an id without the zeros that a spreadsheet may drop or add, as in 007 and 7.0. Returns false
 * if the id is unreadable. */
static bool add_id(struct statement *s, int column, uint32_t *hash)
{
    struct fault rounded;
    struct slice id;
    nanos number;

    if (csv_id(&s->table, column, &id, &rounded) != 0) {
        return false;
    }
    if (csv_number_parse(id.base, (struct csv_number_style){.decimal_mark = '.'}, &number) == 0) {
        id = (struct slice){(const char *)&number, sizeof number};
    }
    *hash = add_text(*hash, id);
    return true;
}

void statement_note_part(struct statement *s, struct item *item)
{
    if (!statement_has_profile(s, "adyen")) {
        return;
    }
    item->is_instalment = csv_name_in(csv_text(&s->table, s->columns[COLUMN_TYPE]),
                                      "SettledInstallment|RefundedInstallment");
    item->owner_hash = add_text(
        add_text(add_text(0, slice_of(item->player)), csv_text(&s->table, s->order_column)),
        csv_text(&s->table, s->merchant_column));
    item->pair_hash = crc32c(item->owner_hash, &item->amounts.net, sizeof item->amounts.net);
    item->may_be_part = item->is_instalment || (item->type == ITEM_DEPOSIT &&
                                                add_id(s, s->capture_column, &item->pair_hash) &&
                                                add_id(s, s->batch_column, &item->pair_hash));
}

static bool are_of_one(const struct item *a, const struct item *b)
{
    return a->type == b->type && a->owner_hash == b->owner_hash &&
           strcmp(a->currency, b->currency) == 0 &&
           (a->type == ITEM_DEPOSIT || strcmp(a->own_id, b->own_id) == 0);
}

/* A row is no part if it has the ledger's whole amount, or is a copy of an earlier row, as when a
 * batch was joined twice. But instalments can be alike in every cell. */
static bool is_part(const struct side *rows, size_t i, const struct side *ledger, size_t n_ledger)
{
    const struct item *row = &rows[i].item;
    bool is_alone = !row->may_be_part;

    for (size_t k = 0; !is_alone && k < n_ledger; k++) {
        is_alone =
            ledger[k].item.type == row->type && ledger[k].item.amounts.net == row->amounts.net;
    }
    for (size_t k = 0; !is_alone && k < i; k++) {
        is_alone = rows[k].item.may_be_part && rows[k].item.pair_hash == row->pair_hash;
    }
    return !rows[i].paired && (row->is_instalment || !is_alone);
}

size_t parts_add_up(const struct run *run, struct side *rows, size_t n_rows,
                    const struct side *ledger, size_t n_ledger)
{
    size_t n_left = 0;

    for (size_t first = 0; first + 1 < n_rows; first++) {
        struct item *sum = &rows[first].item;

        if (!is_part(rows, first, ledger, n_ledger)) {
            continue;
        }
        for (size_t i = first + 1; i < n_rows; i++) {
            if (are_of_one(sum, &rows[i].item) && is_part(rows, i, ledger, n_ledger)) {
                sum->amounts.net += rows[i].item.amounts.net;
                sum->time_ms = MIN(sum->time_ms, rows[i].item.time_ms);
                rows[i].paired = true;
            }
        }
        rows[first] = side_of(run, sum);
    }
    /* If a part stayed, its sum would be taken for a duplicate of that part. */
    for (size_t i = 0; i < n_rows; i++) {
        if (!rows[i].paired) {
            rows[n_left++] = rows[i];
        }
    }
    return n_left;
}
