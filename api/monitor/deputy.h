/* Lets a node serve reports while its own report database is behind or turned off.
 *
 * A deputy is another member of the node's cluster whose reports are current. The deputy answers
 * the node's requests for reports and searches, and gives a node that is behind a copy of its
 * database.
 *
 * The node asks the other members for offers over the peer connections. An offer has the member's
 * URLs, and a random secret of the member's process. The calls that follow (api/shard/rpc.h) carry
 * that secret, because the secret box key alone does not admit them. A deputy never passes a
 * request on.
 *
 * Any thread but the loop's, unless noted; calls block. */
#ifndef FLORIN_MONITOR_DEPUTY_H
#define FLORIN_MONITOR_DEPUTY_H

#include "api/monitor/roster.h"

struct api;
struct exchange;
struct sink;

/* The question that asks for an offer. The only other question between members is an encoded
 * refusal_filter, which is always longer, so the two cannot be confused. */
#define DEPUTY_QUESTION "R"

struct deputy {
    char urls[ROSTER_TEXT_MAX + 1];
    uint8_t secret[SHARD_SECRET_BYTES];
    uint64_t seq; /* the last ledger entry that the deputy has indexed */
    uint32_t schema;
    /* Set if no deputy was found, but one may appear: a member has reports but made no usable
     * offer, or a member did not answer. */
    bool expected;
};

/* Loop thread: appends the reply to DEPUTY_QUESTION. */
void deputy_offer(const struct api *api, struct bytes *out);

/* Finds a deputy. Returns false if this node's own reports are current, or if no member makes a
 * usable offer. */
bool deputy_find(const struct api *api, struct deputy *deputy);

/* Like deputy_find, for a request. If another shard has relayed the request and this node's reports
 * are merely behind, no deputy is sought, because that shard can try its next endpoint. A node
 * without reports does seek one, because all endpoints may be without reports. */
bool deputy_find_for(const struct exchange *x, struct deputy *deputy);

/* Has the deputy answer the request, like relay_send. Returns 0 or -1, and sets no problem. */
int deputy_relay(const struct exchange *x, const struct deputy *deputy, struct rpc_cancel cancel,
                 bool (*receive)(void *context, struct slice data), void *context);

/* Whether a deputy may answer this relayed request: only a GET of a report or a search. The limit
 * is needed because a former member may still know the secret. */
bool deputy_answers(const struct exchange *x);

/* Passes a copy of a deputy's database to rpc->receive. The caller sets only `receive`, `context`
 * and `cancel`. Returns 1 after a whole copy, 0 if no member offers a database that has this node's
 * schema and is ahead of this node's, or -1 with rpc->error. */
int deputy_fetch_copy(const struct api *api, struct rpc_call *rpc);
/* The deputy's side of deputy_fetch_copy. Returns true if the whole database was written. */
bool deputy_send_copy(const struct api *api, const struct sink *sink);

#endif
