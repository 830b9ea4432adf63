/* Lets a node serve reports while its own report database is behind or turned off.
 *
 * A report peer is another member of the node's cluster whose reports are current. The report peer
 * answers the node's requests for reports and searches, and gives a node that is behind a copy of
 * its database.
 *
 * The node asks the other members for offers over the peer connections. An offer has the member's
 * URLs, and a random secret of the member's process. The calls that follow (api/shard/rpc.h) carry
 * that secret, because the secret box key alone does not admit them. A report peer never passes a
 * request on.
 *
 * Any thread but the loop's, unless noted; calls block. */
#ifndef FLORIN_MONITOR_REPORT_PEER_H
#define FLORIN_MONITOR_REPORT_PEER_H

#include "api/monitor/roster.h"

struct api;
struct exchange;
struct sink;

/* The question that asks for an offer. The only other question between members is an encoded
 * refusal_filter, which is always longer, so the two cannot be confused. */
#define REPORT_PEER_QUESTION "R"

struct report_peer {
    char urls[ROSTER_TEXT_MAX + 1];
    uint8_t secret[SHARD_SECRET_BYTES];
    uint64_t seq; /* the last ledger entry that the report peer has indexed */
    uint32_t schema;
    /* Set if no report peer was found, but one may appear: a member has reports but made no usable
     * offer, or a member did not answer. */
    bool expected;
};

/* Loop thread: appends the reply to REPORT_PEER_QUESTION. */
void report_peer_offer(const struct api *api, struct bytes *out);

/* Finds a report peer. Returns false if this node's own reports are current, or if no member makes
 * a usable offer. */
bool report_peer_find(const struct api *api, struct report_peer *report_peer);

/* Like report_peer_find, for a request. If another shard has relayed the request and this node's
 * reports are merely behind, no report peer is sought, because that shard can try its next
 * endpoint. A node without reports does seek one, because all endpoints may be without reports. */
bool report_peer_find_for(const struct exchange *x, struct report_peer *report_peer);

/* Has the report peer answer the request, like relay_send. Returns 0 or -1, and sets no problem. */
int report_peer_relay(const struct exchange *x, const struct report_peer *report_peer,
                      struct rpc_cancel cancel, bool (*receive)(void *context, struct slice data),
                      void *context);

/* Whether a report peer may answer this relayed request: only a GET of a report or a search. The
 * limit is needed because a former member may still know the secret. */
bool report_peer_answers(const struct exchange *x);

/* Passes a copy of a report peer's database to rpc->receive. The caller sets only `receive`,
 * `context` and `cancel`. Returns 1 after a whole copy, 0 if no member offers a database that has
 * this node's schema and is ahead of this node's, or -1 with rpc->error. */
int report_peer_fetch_copy(const struct api *api, struct rpc_call *rpc);
/* The report peer's side of report_peer_fetch_copy. Returns true if the whole database was written.
 */
bool report_peer_send_copy(const struct api *api, const struct sink *sink);

#endif
