/* Lists how a player's unallocated payments have gone back to the payer (LIST_SENT_BACK).
 *
 * Those records have no player, so they are in nobody's history. The list reads all that has left
 * house:unallocated since from_ms, and looks each payment up. Its cursor is the u64 seq of the last
 * record that was read. */
#include "statemachine/queries/lists/step.h"
#include "statemachine/state/state_handover.h"

static int visit(struct step *step, const struct record *r)
{
    const uint64_t seq = r->seq;
    struct unallocated p;
    int rc = state_unallocated(step->state, r->gateway, r->original, &p, step->fault);

    if (rc < 1 || p.remaining_minor > 0 || p.player.len > 0 ||
        !slice_equal(p.named_player, step->query->id)) {
        return rc < 0 ? -1 : 0;
    }
    rc = state_handover(step->state, p.gateway, p.id, &(struct handover){0}, step->fault);
    if (rc != HANDOVER_NONE && rc != HANDOVER_RECEIVED) { /* it has left for another shard */
        return rc < 0 ? -1 : 0;
    }
    return step_add_record(step, (struct list_item){.state = ITEM_NONE}, seq);
}

/* 1 if the index has all that has left since from_ms, 0 if it begins later, or -1. */
static int covers_range(const struct step *step)
{
    const uint64_t first = step->state->level_10_seq;
    struct record last_unindexed;

    if (first <= 1) {
        return first == 1;
    }
    return state_record(step->state, first - 1, &last_unindexed, step->fault) != 0
               ? -1
               : last_unindexed.at_ms < step->filter->from_ms;
}

int list_sent_back(struct step *step)
{
    struct cursor in = cursor_of(step->filter->cursor.base, step->filter->cursor.len);
    const uint64_t before = cursor_u64(&in);
    const struct index_key start = index_key(INDEX_UNALLOCATED_OUT, slice_of(NULL), slice_of(NULL),
                                             before != 0 ? before : UINT64_MAX);
    struct slice key, value;
    struct scan scan;
    struct record r;
    int rc = covers_range(step);

    if (rc < 1) {
        step->verdict = VERDICT_UPGRADE_REQUIRED;
        return rc;
    }
    scan_open_part(&scan, &step->state->layers, TABLE_INDEX,
                   (struct slice){start.bytes, INDEX_NAMES_BYTES},
                   (struct slice){start.bytes, INDEX_KEY_BYTES}, LIST_STEP_ROWS + 1);
    while (!step_is_full(step) && (rc = scan_next(&scan, &key, &value, step->fault)) == 1) {
        rc = state_record(step->state, index_position(key), &r, step->fault);
        if (rc != 0 || r.at_ms < step->filter->from_ms) {
            break;
        }
        step->n_rows++;
        store_le64((uint8_t *)step->cursor, r.seq);
        if ((rc = visit(step, &r)) != 0) {
            break;
        }
    }
    scan_close(&scan);
    step->cursor_len = step_is_full(step) ? sizeof(uint64_t) : 0;
    return rc < 0 ? -1 : 0;
}
