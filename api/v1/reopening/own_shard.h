/* Reads of this node's own shard. They need no other shard, and are exempt from admission control.
 *
 * The leader answers a linearizable read, so on a follower a later stale read may still return
 * older data. Worker threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_REOPENING_OWN_SHARD_H
#define FLORIN_REOPENING_OWN_SHARD_H

#include "api/request/exchange.h"

/* After 0, *a borrows from *held, which the caller releases. Its verdict may be a rejection. */
[[nodiscard]] int own_shard_ask(struct exchange *x, enum ticket_kind kind, const struct query *q,
                                struct ticket **held, struct answer *a);

/* Members that are empty match every audit event. */
struct event_filter {
    struct slice principal, subject;
    const char *call;
};

/* The event is valid during the call. */
typedef void event_visit_fn(void *context, const struct action *event);

/* Reads up to QUERY_RECORDS_MAX matching audit events by stale reads, newest first, and visits
 * those that were applied. The filter must have a principal or a subject. */
[[nodiscard]] int own_shard_each_event(struct exchange *x, struct event_filter filter,
                                       event_visit_fn *visit, void *context);

/* Whether the event's detail has the word NAME=VALUE. */
bool event_says(const struct action *event, const char *name, const char *value);

#endif
