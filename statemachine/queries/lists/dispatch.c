/* Answers QUERY_LIST by running one step of the list that it names. */
#include "statemachine/queries/lists/step.h"

static const struct {
    list_fn *run;
    bool needs_index;
} lists[LIST_KINDS] = {
    [LIST_PLAYERS] = {list_players, false},
    [LIST_PROVIDERS] = {list_principals, false},
    [LIST_GATEWAYS] = {list_principals, false},
    [LIST_CURRENCIES] = {list_currencies, false},
    [LIST_RULE_SETS] = {list_rule_sets, false},
    [LIST_WEIGHTS] = {list_weights, false},
    [LIST_SESSIONS] = {list_sessions, true},
    [LIST_WITHDRAWALS] = {list_holds, true},
    [LIST_HELD_WINS] = {list_holds, false},
    [LIST_HISTORY] = {list_history, true},
    [LIST_HISTORY_AHEAD] = {list_history_ahead, true},
    [LIST_NOT_PLAY] = {list_not_play, true},
    [LIST_SENT_BACK] = {list_sent_back, false},
    [LIST_BALANCE_AT] = {list_balance_at, true},
    [LIST_ROUND] = {list_round, true},
    [LIST_RECORD] = {list_record, false},
    [LIST_REFERENCES] = {list_references, true},
    [LIST_BY_ID] = {list_by_id, false},
    [LIST_BY_SCOPED_ID] = {list_by_scoped_id, true},
    [LIST_ROUNDS] = {list_rounds, true},
    [LIST_HOUSE_ENTRIES] = {list_house_entries, false}, /* level 1 has none */
    [LIST_ACTIONS] = {list_activity, false},
    [LIST_ACTIVITY] = {list_activity, false},
};

int query_list(struct machine *m, const struct query *q, struct answer *a, struct fault *fault)
{
    struct step step = {
        .machine = m, .state = &m->state, .query = q, .filter = &q->list, .fault = fault};
    struct index_progress progress = {.sessions_left = false};
    struct list_step result;
    int rc = lists[q->list.kind].needs_index ? index_progress(&m->state, &progress, fault) : 0;

    bytes_init(&step.items);
    if (rc == 0 && index_is_complete(&progress)) {
        rc = lists[q->list.kind].run(&step);
    }
    result = (struct list_step){
        .unindexed = progress.records_left + progress.sessions_left,
        .cursor = {step.cursor, step.cursor_len},
        .items = cursor_of(step.items.base, step.items.len),
    };
    bytes_clear(&m->records);
    list_step_append(&result, &m->records);
    bytes_release(&step.items);
    a->verdict = step.verdict;
    a->payload = (struct slice){(const char *)m->records.base, m->records.len};
    return rc;
}
