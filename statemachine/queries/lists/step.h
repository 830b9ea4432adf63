/* One step of a list (types/list.h) while it is being built. Functions that return int return 0, or
 * -1 with *fault set if the replica is broken, unless they say otherwise. Loop thread. */
#ifndef FLORIN_LISTS_STEP_H
#define FLORIN_LISTS_STEP_H

#include "statemachine/machine_private.h"
#include "statemachine/state/index.h"

struct step {
    struct machine *machine;
    struct state *state;
    const struct query *query;
    const struct list_filter *filter;
    struct fault *fault;
    struct record subject; /* a record that a list keeps from row to row */
    enum queue queue;      /* if set, step_scan may skip keys outside the queue's partial index */

    enum verdict verdict;
    struct bytes items;
    uint32_t n_items, n_rows;
    char cursor[LIST_CURSOR_MAX];
    size_t cursor_len;
};

/* An empty filter matches everything. */
static inline bool step_matches(struct slice filter, struct slice value)
{
    return filter.len == 0 || slice_equal(filter, value);
}

bool step_is_full(const struct step *step);
bool step_wants_state(const struct step *step, enum item_state state);
/* Whether the record passes the query's filters: player, principal, gateway, type and round. */
bool step_wants_record(const struct step *step, const struct record *r);

/* These two add an item. Its body is the record `seq`, or the encoded answer. */
int step_add_record(struct step *step, struct list_item item, uint64_t seq);
void step_add_answer(struct step *step, struct list_item item, enum query_type type,
                     const struct answer *a);

/* Calls `row` for each key with the prefix, from the query's cursor until the step is full. */
typedef int step_row_fn(struct step *step, struct slice key);
int step_scan(struct step *step, enum store_table table, struct slice prefix, step_row_fn *row);
/* The same over an index. An empty `second` matches every second name. */
int step_scan_index(struct step *step, enum index_kind kind, struct slice name, struct slice second,
                    step_row_fn *row);

/* One function for each kind of list: names.c, records.c, history.c, activity.c, sent_back.c. */
typedef int list_fn(struct step *step);
list_fn list_players, list_principals, list_currencies, list_rule_sets, list_weights, list_sessions;
list_fn list_holds, list_round, list_rounds, list_record, list_references, list_house_entries,
    list_by_id, list_by_scoped_id;
list_fn list_history, list_history_ahead, list_not_play, list_balance_at;
list_fn list_activity, list_sent_back;

#endif
