/* Reads of this node's own shard, which need no other shard and are not refused under load.
 *
 * The leader answers a linearizable read, so a follower's next stale read may be older. Worker
 * threads. Functions that return int return 0, or -1 with the problem set. */
#ifndef FLORIN_REOPENING_OWN_SHARD_H
#define FLORIN_REOPENING_OWN_SHARD_H

#include "api/request/exchange.h"

/* After 0, *a borrows from *held, which the caller releases. Its verdict may be a rejection. */
int own_shard_ask(struct exchange *x, enum ticket_kind kind, const struct query *q,
                  struct ticket **held, struct answer *a);

/* Members that are empty match every audit event. */
struct event_filter {
    struct slice principal, subject;
    const char *call;
};

/* The event is valid during the call. */
typedef void event_visit_fn(void *context, const struct action *event);

/* Visits up to QUERY_RECORDS_MAX matching audit events that were not rejected, newest first, by a
 * stale read. The filter needs a principal or a subject, and the cluster feature level 3. */
int own_shard_each_event(struct exchange *x, struct event_filter filter, event_visit_fn *visit,
                         void *context);

/* Whether the event's detail has the word NAME=VALUE. */
bool event_says(const struct action *event, const char *name, const char *value);

#endif
