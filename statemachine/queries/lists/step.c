/* Builds one step of a list; step.h has the contract.
 *
 * A list runs on the main loop, where bets wait for it. So step_scan ends a step when the step has
 * the query's limit of items or LIST_STEP_ITEMS, has examined LIST_STEP_ROWS rows, or has
 * LIST_STEP_BYTES of items. Rows that a filter rejects count too, so a step may end without any
 * item.
 *
 * The cursor of step_scan is the last key that was examined, and is empty only at the end of the
 * list. The node keeps nothing between steps, so any node can continue a list, and no key is
 * visited twice. The steps are not a snapshot: a row that is added before the cursor is not
 * listed. */
#include "statemachine/queries/lists/step.h"

#include <assert.h>
#include <sys/param.h>

#include "statemachine/store/scan.h"

bool step_is_full(const struct step *step)
{
    return step->n_items >= MIN(step->query->limit, LIST_STEP_ITEMS) ||
           step->n_rows >= LIST_STEP_ROWS || step->items.len >= LIST_STEP_BYTES;
}

bool step_wants_state(const struct step *step, enum item_state state)
{
    return step->filter->state == ITEM_NONE || step->filter->state == state;
}

bool step_wants_record(const struct step *step, const struct record *r)
{
    const struct list_filter *f = step->filter;

    return step_matches(step->query->player, r->player) &&
           step_matches(step->query->principal, record_provider(r)) &&
           step_matches(f->gateway, r->gateway) && step_matches(f->round, r->round) &&
           (f->type == 0 || f->type == r->type);
}

int step_add_record(struct step *step, struct list_item item, uint64_t seq)
{
    if (state_sealed(step->state, seq, &item.body, step->fault) != 1) {
        return -1;
    }
    list_item_append(&item, &step->items);
    step->n_items++;
    return 0;
}

void step_add_answer(struct step *step, struct list_item item, enum query_type type,
                     const struct answer *a)
{
    struct bytes *body = &step->machine->records;

    bytes_clear(body);
    answer_encode(a, type, body);
    item.body = (struct slice){(const char *)body->base, body->len};
    list_item_append(&item, &step->items);
    step->n_items++;
}

int step_scan(struct step *step, enum store_table table, struct slice prefix, step_row_fn *row)
{
    struct slice after = step->filter->cursor, key, value;
    struct scan scan;
    int rc;

    if (after.len > 0 && prefix.len > 0 && key_compare(after, prefix) < 0) {
        after.len = 0;
    }
    scan_open_part(&scan, &step->state->layers, table, prefix, after, LIST_STEP_ROWS + 1);
    scan_restrict(&scan, &step->state->partial_indexes[step->queue]);
    while ((rc = scan_next(&scan, &key, &value, step->fault)) == 1 && !step_is_full(step)) {
        assert(key.len <= sizeof step->cursor);
        memcpy(step->cursor, key.base, key.len);
        step->cursor_len = key.len;
        step->n_rows++;
        const uint32_t n_items = step->n_items;

        /* An indexed key that gave no item may have ended, so queue_check gets to remove it. */
        if (row(step, key) != 0 || (scan.only != NULL && step->n_items == n_items &&
                                    queue_check(step->state, step->queue, key,
                                                step->machine->ledger_ms, step->fault) != 0)) {
            rc = -1;
            break;
        }
    }
    scan_close(&scan);
    if (rc == 0) {
        step->cursor_len = 0;
    }
    return rc < 0 ? -1 : 0;
}

int step_scan_index(struct step *step, enum index_kind kind, struct slice name, struct slice second,
                    step_row_fn *row)
{
    struct index_key key = index_key(kind, name, second, 0);
    struct slice prefix = {key.bytes, second.len > 0 ? INDEX_NAMES_BYTES : INDEX_NAME_BYTES};

    return step_scan(step, TABLE_INDEX, prefix, row);
}
