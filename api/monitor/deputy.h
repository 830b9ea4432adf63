/* A deputy is a member of this node's cluster whose reports are current. It answers for a node
 * whose own are behind or turned off, and gives the former a copy of its database.
 *
 * Members offer themselves over the peer links. An offer has a secret of that process, which
 * admits these calls (api/shard/rpc.h), so the secret box key alone does not. A deputy passes no
 * request on. Any thread but the loop's, unless noted; calls block. */
#ifndef FLORIN_MONITOR_DEPUTY_H
#define FLORIN_MONITOR_DEPUTY_H

#include "api/monitor/roster.h"

struct api;
struct exchange;
struct sink;

/* Shorter than any filter of refusals, which is the other question between members. */
#define DEPUTY_QUESTION "R"

struct deputy {
    char urls[ROSTER_TEXT_MAX + 1];
    uint8_t secret[SHARD_SECRET_BYTES];
    uint64_t seq; /* the last entry that it has indexed */
    uint32_t schema;
    bool expected; /* if none was found: a member is not current yet, or did not answer */
};

/* Loop thread: appends the reply to DEPUTY_QUESTION. */
void deputy_offer(const struct api *api, struct bytes *out);

/* False if this node's own reports are current, or if no member offers. */
bool deputy_find(const struct api *api, struct deputy *deputy);

/* As deputy_find, for a request. A node that is only behind leaves another shard to ask its next
 * endpoint. One without reports cannot, because the endpoints may all be like it. */
bool deputy_find_for(const struct exchange *x, struct deputy *deputy);

/* As relay_send, but sets no problem. */
int deputy_relay(const struct exchange *x, const struct deputy *deputy, struct rpc_cancel cancel,
                 bool (*receive)(void *context, struct slice data), void *context);

/* Whether a deputy takes this relayed request. A former member may still know the secret. */
bool deputy_answers(const struct exchange *x);

/* Passes a deputy's database to rpc->receive. The caller sets only that, `context` and `cancel`.
 * Returns 1, 0 if no member with this node's schema offers, or -1 with rpc->error. */
int deputy_fetch_copy(const struct api *api, struct rpc_call *rpc);
/* The deputy's side. True if all of it was written. */
bool deputy_send_copy(const struct api *api, const struct sink *sink);

#endif
