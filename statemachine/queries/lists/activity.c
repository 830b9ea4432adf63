/* LIST_ACTIONS and LIST_ACTIVITY: the audit log with filters, either alone or merged with the
 * ledger records that one principal caused.
 *
 * Actions and records each have a walk from the newest position down, and the list takes whichever
 * is newer. A walk follows an index as far as that reaches. What was written below level 3 is not
 * indexed, so from there on the walk examines every position. */
#include "statemachine/queries/lists/step.h"
#include "statemachine/store/scan.h"

struct walk {
    uint64_t at;        /* the seq or action number to examine next; 0: the walk has ended */
    uint64_t unindexed; /* the highest position that the index does not cover */
    struct index_key start;
    struct scan scan;
    bool scanning;
};

/* Moves to the highest candidate at or below `limit`. */
static int descend(const struct step *step, struct walk *w, uint64_t limit)
{
    struct slice key, value;
    int rc = limit > w->unindexed ? scan_next(&w->scan, &key, &value, step->fault) : 0;

    w->at = rc == 1 ? index_position(key) : limit > w->unindexed ? w->unindexed : limit;
    return rc < 0 ? -1 : 0;
}

/* Starts at or below w->at. Without a name, every position is a candidate. */
static int start(const struct step *step, struct walk *w, enum index_kind kind, struct slice name)
{
    if (name.len == 0) {
        w->unindexed = UINT64_MAX;
    }
    w->scanning = w->at > w->unindexed;
    if (w->scanning) {
        w->start = index_key(kind, name, slice_of(NULL), w->at + 1);
        scan_open_part(&w->scan, &step->state->layers, TABLE_INDEX,
                       (struct slice){w->start.bytes, INDEX_NAMES_BYTES},
                       (struct slice){w->start.bytes, INDEX_KEY_BYTES}, LIST_STEP_ROWS + 1);
    }
    return descend(step, w, w->at);
}

static uint64_t time_of(const struct state *s, const struct action *a)
{
    return state_effective_ms(s, a->seq, a->at_ms);
}

static bool is_unindexed(const struct step *step, const struct action *a)
{
    return !state_is_level_3(step->state, a->seq);
}

static bool is_not_too_late(const struct step *step, const struct action *a)
{
    return step->filter->to_ms == 0 || time_of(step->state, a) <= step->filter->to_ms;
}

/* Lowers *number to the last action for which `holds` is true, or to 0. This is a binary search, so
 * `holds` must also be true for every earlier action. */
static int find_last(const struct step *step, uint64_t *number,
                     bool (*holds)(const struct step *step, const struct action *a))
{
    for (uint64_t low = 0; low < *number;) {
        uint64_t middle = *number - (*number - low) / 2;
        struct action a;

        if (state_action(step->state, middle, &a, step->fault) != 0) {
            return -1;
        }
        if (holds(step, &a)) {
            low = middle;
        } else {
            *number = middle - 1;
        }
    }
    return 0;
}

static uint64_t resume(struct cursor *in, uint64_t newest)
{
    uint64_t at = cursor_u64(in);

    return in->failed || at > newest ? newest : at;
}

static int begin(const struct step *step, struct walk *records, struct walk *actions)
{
    const struct state *s = step->state;
    const struct query *q = step->query;
    struct cursor in = cursor_of(q->list.cursor.base, q->list.cursor.len);

    records->at = resume(&in, q->list.kind == LIST_ACTIVITY ? s->seq : 0);
    records->unindexed = s->level_3_seq - 1;
    actions->at = resume(&in, s->actions.number);
    actions->unindexed = s->actions.number;
    if ((q->list.to_ms != 0 && state_seq_at(s, q->list.to_ms, &records->at, step->fault) != 0) ||
        find_last(step, &actions->at, is_not_too_late) != 0 ||
        find_last(step, &actions->unindexed, is_unindexed) != 0 ||
        start(step, records, INDEX_PERSON, q->principal) != 0) {
        return -1;
    }
    return q->id.len > 0 ? start(step, actions, INDEX_ACTION_ON, q->id)
                         : start(step, actions, INDEX_ACTION_BY, q->principal);
}

static bool wants_action(const struct query *q, const struct action *a)
{
    struct slice prefix = q->list.prefix;

    return step_matches(q->principal, a->by.principal) &&
           (step_matches(q->id, a->subject) || step_matches(q->id, action_owner(a))) &&
           a->call.len >= prefix.len &&
           step_matches(prefix, (struct slice){a->call.base, prefix.len});
}

static int visit_action(struct step *step, struct walk *w, const struct action *a)
{
    struct list_item item = {.name = a->call};

    if (time_of(step->state, a) < step->filter->from_ms) {
        w->at = 0;
        return 0;
    }
    if (wants_action(step->query, a)) {
        if (state_sealed_action(step->state, w->at, &item.body, step->fault) != 0) {
            return -1;
        }
        list_item_append(&item, &step->items);
        step->n_items++;
    }
    return descend(step, w, w->at - 1);
}

/* Whether the query's principal caused the record: 1, 0 or -1. Below level 3, the record that
 * resolves an unallocated payment names only the key that was used, so the key's principal is
 * looked up. */
static int wants_record(const struct step *step, const struct record *r)
{
    struct key key = {.principal = record_person(r)};

    if (r->key.len > 0 && r->actor.len == 0 && slice_equal(r->principal, r->gateway) &&
        state_key(step->state, r->key, &key, step->fault) < 0) {
        return -1;
    }
    return slice_equal(key.principal, step->query->principal);
}

static int visit_record(struct step *step, struct walk *w)
{
    struct record r;

    if (state_record(step->state, w->at, &r, step->fault) != 0) {
        return -1;
    }
    if (state_effective_ms(step->state, r.seq, r.at_ms) < step->filter->from_ms) {
        w->at = 0;
        return 0;
    }
    int rc = wants_record(step, &r);

    if (rc < 0 || (rc == 1 && step_add_record(step, (struct list_item){0}, r.seq) != 0)) {
        return -1;
    }
    return descend(step, w, w->at - 1);
}

/* Visits the newer of the next action and the next record. An action comes after the record whose
 * seq it holds. */
static int visit_newer(struct step *step, struct walk *records, struct walk *actions)
{
    struct action a;

    if (actions->at == 0) {
        return visit_record(step, records);
    }
    if (state_action(step->state, actions->at, &a, step->fault) != 0) {
        return -1;
    }
    return a.seq >= records->at ? visit_action(step, actions, &a) : visit_record(step, records);
}

int list_activity(struct step *step)
{
    struct walk records = {0}, actions = {0};
    int rc = begin(step, &records, &actions);

    for (; rc == 0 && (records.at | actions.at) != 0 && !step_is_full(step); step->n_rows++) {
        rc = visit_newer(step, &records, &actions);
    }
    store_le64((uint8_t *)step->cursor, records.at);
    store_le64((uint8_t *)step->cursor + 8, actions.at);
    step->cursor_len = (records.at | actions.at) != 0 ? 16 : 0;
    if (records.scanning) {
        scan_close(&records.scan);
    }
    if (actions.scanning) {
        scan_close(&actions.scan);
    }
    return rc;
}
