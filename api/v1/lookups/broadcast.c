/* Asks every node a question; broadcast.h has the contract.
 *
 * The node that got the request asks its own cluster over the peer connections, and one node of
 * each other shard, which asks its cluster in turn. That needs no leader. A member whose release is
 * too old to be asked is listed as unanswered. */
#include "api/v1/lookups/broadcast.h"

#include <sys/param.h>

#include "api/backend/reports.h"
#include "api/metrics/principals.h"
#include "api/metrics/refusal_log.h"
#include "api/metrics/transactions.h"
#include "api/monitor/roster.h"
#include "api/request/submit.h"
#include "api/v1/render.h"
#include "consensus/os/system_clock.h"
#include "statemachine/types/level.h"
#include "statemachine/types/texts.h"

/* The waits are short, because a node that hangs delays every search by that long. */
enum { MEMBER_WAIT_MS = 1000, SHARD_WAIT_MS = 2000 };

void broadcast_reply_of_node(const struct api *api, struct slice question, struct bytes *out)
{
    bytes_append_u64(out, api->started_ms);
    if (slice_is(question, TOTALS_QUESTION)) {
        text_append(out, question);
        transaction_counts_recent(principal_metrics_transactions(api->principal_metrics),
                                  time_now_ms(), out);
    } else if (slice_is(question, LOSING_QUESTION)) {
        text_append(out, question);
        if (api->reports != NULL) {
            const struct reports_status status = api->reports->status(api->reports->impl);

            losing_append(&status.losing, out);
        }
    } else {
        refusal_log_select(api->refusals, question, out);
    }
}

static struct shard_call short_call(const struct exchange *x, struct problem *problem)
{
    uint64_t deadline_us = time_steady_us() + UINT64_C(1000) * MIN(x->timeout_ms, SHARD_WAIT_MS);

    return (struct shard_call){x->api->shards, x->topology, x->request_id, deadline_us,
                               .problem = problem};
}

void broadcast_replies_of_cluster(const struct exchange *x, struct slice question,
                                  struct bytes *out)
{
    struct member_reply replies[STATUS_MEMBERS_MAX + 1] = {0};
    struct shard_call call = short_call(x, &(struct problem){0});
    const struct peer_rpc *peer_rpc = &x->api->peer_rpc;
    struct cluster_status status;
    size_t n = 0;

    if (call.shards == NULL || members_read(&call, &status) != 0) {
        return;
    }
    for (uint32_t i = 0; i < status.n_members; i++) {
        if (status.members[i].id == status.node_id) {
            continue;
        }
        if (status.members[i].max_feature_level != 0) {
            replies[n++].id = status.members[i].id;
        } else { /* not heard from */
            bytes_append_u64(out, status.members[i].id);
            frame_append(out, "", 0);
        }
    }
    if (n > 0 && peer_rpc->ask != NULL) {
        peer_rpc->ask(peer_rpc->impl, question, replies, n,
                      MIN(shard_call_left_ms(&call), MEMBER_WAIT_MS));
    }
    replies[n].id = status.node_id;
    broadcast_reply_of_node(x->api, question, &replies[n].body);
    for (size_t i = 0; i <= n; i++) {
        bytes_append_u64(out, replies[i].id);
        frame_append(out, replies[i].body.base, replies[i].body.len);
        bytes_release(&replies[i].body);
    }
}

struct asking {
    const struct exchange *x;
    struct broadcast *broadcast;
};

static bool receive(void *context, struct slice data)
{
    bytes_append(context, data.base, data.len);
    return true;
}

/* The call is marked as long-running, so that its failure does not steer bets or new players away
 * from the shard. */
static int ask_shard(struct shard_call *call, unsigned shard, void *context)
{
    const struct asking *a = context;
    struct rpc_call rpc = {.header.method = RPC_REFUSALS,
                           .body = a->broadcast->question,
                           .long_running = true,
                           .receive = receive,
                           .context = &a->broadcast->replies[shard]};

    if (call->topology == NULL || shard == call->topology->self) {
        broadcast_replies_of_cluster(a->x, rpc.body, &a->broadcast->replies[shard]);
        return 0;
    }
    return shard_rpc(call, shard, &rpc, false);
}

void broadcast_write_place(struct exchange *x, unsigned shard, uint64_t node)
{
    writer_put_given(&x->w, "shard", routing_shard_name(x, shard));
    if (node != 0) {
        writer_put_u64(&x->w, "node", node);
    }
}

static void write_unanswered(struct exchange *x, unsigned shard, uint64_t node)
{
    writer_open_map(&x->w);
    broadcast_write_place(x, shard, node);
    writer_close_map(&x->w);
}

/* Passes on the answers of the shard's nodes, and writes an element for each that is missing. */
static void read_shard(struct exchange *x, struct broadcast *broadcast, unsigned shard)
{
    struct cursor nodes = cursor_of(broadcast->replies[shard].base, broadcast->replies[shard].len);
    struct slice reply;
    uint64_t node;

    if (nodes.left == 0) {
        write_unanswered(x, shard, 0);
    }
    while ((node = cursor_u64(&nodes)) != 0 && frame_next(&nodes, &reply)) {
        struct cursor in = cursor_of(reply.base, reply.len);
        uint64_t started_ms = cursor_u64(&in);

        if (in.failed || !broadcast->take(broadcast->context, shard, node, in)) {
            write_unanswered(x, shard, node);
        }
        broadcast->started_ms = MAX(broadcast->started_ms, started_ms);
    }
}

void broadcast_run(struct exchange *x, struct broadcast *broadcast)
{
    struct shard_call call = short_call(x, &(struct problem){0});

    shards_fan_out(&call, x->topology == NULL ? SHARD_BIT(SHARD_HOME) : shards_all(x->topology),
                   ask_shard, &(struct asking){x, broadcast});
    writer_key(&x->w, "unanswered");
    writer_open_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        read_shard(x, broadcast, shard);
    }
    writer_close_list(&x->w);
}

void broadcast_release(struct broadcast *broadcast)
{
    for (size_t shard = 0; shard <= SHARDS_MAX; shard++) {
        bytes_release(&broadcast->replies[shard]);
    }
}
