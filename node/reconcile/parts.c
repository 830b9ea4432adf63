/* Adds up the rows in which a gateway settles one transaction, such as three instalments of 20 for
 * a deposit of 60.
 *
 * The rows share the payment's id and, for a refund, the refund's own id. Their sum has the time of
 * the earliest, because the ledger has booked the whole amount by then. A row whose type does not
 * call it an instalment may instead be a duplicate, and a duplicate must stay a difference. */
#include <sys/param.h>

#include "node/reconcile/run.h"

static bool are_of_one(const struct item *a, const struct item *b)
{
    return a->type == b->type && strcmp(a->currency, b->currency) == 0 &&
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
