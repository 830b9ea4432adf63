/* Reads from this node's own shard; own_shard.h has the contract.
 *
 * Each shard is reopened by itself, and the others may still be down or restored at that time.
 * These reads therefore bypass the routing between shards. A caller that needs current data from
 * stale reads must first wait until this node has caught up, as locks.c does.
 *
 * own_shard_each_event reads one page, and does not report that older events were left out. It
 * suits only questions about the latest events, such as a player's last lock. */
#include "api/v1/reopening/own_shard.h"

#include <assert.h>

#include "api/v1/staff/timeline.h"

int own_shard_ask(struct exchange *x, enum ticket_kind kind, const struct query *q,
                  struct ticket **held, struct answer *a)
{
    const struct asker asker = {x->request_id, x->timeout_ms, .exempt = true};

    return ask_query(x->api->gate, kind, q, &asker, held, a, &x->problem);
}

/* Visits one step, and moves the query's cursor, which then borrows `cursor`. */
static int visit_step(struct exchange *x, struct query *q, char cursor[static LIST_CURSOR_MAX],
                      event_visit_fn *visit, void *context)
{
    struct fault fault = {"The list is malformed."};
    struct list_item item;
    struct action event;
    struct ticket *held;
    struct answer a;
    int more;

    if (own_shard_ask(x, TICKET_STALE_QUERY, q, &held, &a) != 0) {
        return -1;
    }
    struct list_step step = list_step_of(a.payload);

    while ((more = list_step_next(&step, &item)) == 1 &&
           action_unseal(item.body.base, item.body.len, &event, &fault) == 0) {
        if (event.verdict == VERDICT_APPLIED) {
            visit(context, &event);
        }
    }
    q->list.cursor = (struct slice){cursor, more == 0 ? step.cursor.len : 0};
    if (q->list.cursor.len > 0) {
        memcpy(cursor, step.cursor.base, step.cursor.len);
    }
    ticket_release(held);
    return more == 0 ? 0 : problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
}

int own_shard_each_event(struct exchange *x, struct event_filter filter, event_visit_fn *visit,
                         void *context)
{
    struct query q = {QUERY_LIST, .principal = filter.principal, .id = filter.subject,
                      .limit = LIST_STEP_ITEMS,
                      .list = {LIST_ACTIONS, .prefix = slice_of(filter.call)}};
    char cursor[LIST_CURSOR_MAX];
    int rc, steps = 0;

    assert(filter.principal.len > 0 || filter.subject.len > 0);
    do {
        rc = visit_step(x, &q, cursor, visit, context);
    } while (rc == 0 && q.list.cursor.len > 0 && ++steps < QUERY_RECORDS_MAX / LIST_STEP_ITEMS);
    return rc;
}

bool event_says(const struct action *event, const char *name, const char *value)
{
    struct slice detail = event->detail, key, text;

    while (timeline_next_word(&detail, &key, &text)) {
        if (slice_is(key, name)) {
            return slice_is(text, value);
        }
    }
    return false;
}
