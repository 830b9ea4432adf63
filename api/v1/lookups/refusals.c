/* Lists the refused requests of providers and gateways; refusals.h has the contract.
 *
 * The list helps staff to see why a transaction has not arrived, but is no record: an empty list
 * does not prove that no request came. A node forgets its refusals when it restarts, and drops old
 * ones when its bounded lists are full. The response's `since` accounts only for the restarts.
 *
 * The newest refusals come first, by each node's own clock. There is no cursor. Each node applies
 * the limit before the replies are merged, so `attempts` can be too low if the limit has left some
 * out.
 *
 * A node gets 1 s to answer, and another shard 2 s. A member whose release is too old to be asked
 * is listed in `unanswered` too. */
#include "api/v1/lookups/refusals.h"

#include <stdlib.h>
#include <sys/param.h>

#include "api/codec/time.h"
#include "api/monitor/roster.h"
#include "api/request/parameters.h"
#include "api/request/submit.h"
#include "api/v1/render.h"
#include "statemachine/types/level.h"

/* The waits are short, because a node that hangs delays every search by that long. */
enum { MEMBER_WAIT_MS = 1000, SHARD_WAIT_MS = 2000, LIMIT_DEFAULT = 100 };

void refusals_of_node(const struct api *api, struct slice filter, struct bytes *out)
{
    bytes_append_u64(out, api->started_ms);
    refusal_log_select(api->refusals, filter, out);
}

static struct shard_call short_call(const struct exchange *x, struct problem *problem)
{
    uint64_t deadline_us = time_steady_us() + UINT64_C(1000) * MIN(x->timeout_ms, SHARD_WAIT_MS);

    return (struct shard_call){x->api->shards, x->topology, x->request_id, deadline_us,
                               .problem = problem};
}

void refusals_of_cluster(const struct exchange *x, struct slice filter, struct bytes *out)
{
    struct member_reply replies[STATUS_MEMBERS_MAX + 1] = {0};
    struct shard_call call = short_call(x, &(struct problem){0});
    const struct inquirer *inquirer = &x->api->inquirer;
    struct cluster_status status;
    size_t n = 0;

    if (call.shards == NULL || members_read(&call, &status) != 0) {
        return;
    }
    for (uint32_t i = 0; i < status.n_members; i++) {
        if (status.members[i].id == status.node_id) {
            continue;
        }
        if (status.members[i].max_feature_level >= FEATURE_LEVEL_4) {
            replies[n++].id = status.members[i].id;
        } else { /* an older release would never reply */
            bytes_append_u64(out, status.members[i].id);
            frame_append(out, "", 0);
        }
    }
    if (n > 0 && inquirer->ask != NULL) {
        inquirer->ask(inquirer->impl, filter, replies, n,
                      MIN(shard_call_left_ms(&call), MEMBER_WAIT_MS));
    }
    replies[n].id = status.node_id;
    refusals_of_node(x->api, filter, &replies[n].body);
    for (size_t i = 0; i <= n; i++) {
        bytes_append_u64(out, replies[i].id);
        frame_append(out, replies[i].body.base, replies[i].body.len);
        bytes_release(&replies[i].body);
    }
}

struct gathering {
    struct exchange *x;
    struct bytes filter;
    struct bytes replies[SHARDS_MAX + 1]; /* by shard; empty if it did not answer */
    struct bytes found;                   /* struct found, which borrow from `replies` */
    uint64_t started_ms;
};

struct found {
    struct refusal refusal;
    unsigned shard;
    uint64_t node;
    size_t position; /* the sort's tie-breaker, which keeps one node's order within a millisecond */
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
    struct gathering *g = context;
    struct rpc_call rpc = {.header.method = RPC_REFUSALS,
                           .body = slice_of_bytes(&g->filter),
                           .long_running = true,
                           .receive = receive,
                           .context = &g->replies[shard]};

    if (call->topology == NULL || shard == call->topology->self) {
        refusals_of_cluster(g->x, rpc.body, &g->replies[shard]);
        return 0;
    }
    return shard_rpc(call, shard, &rpc, false);
}

/* A `node` of 0 stands for the whole shard. */
static void write_place(struct exchange *x, unsigned shard, uint64_t node)
{
    writer_put_given(&x->w, "shard", routing_shard_name(x, shard));
    if (node != 0) {
        writer_put_u64(&x->w, "node", node);
    }
}

static void write_unanswered(struct exchange *x, unsigned shard, uint64_t node)
{
    writer_open_map(&x->w);
    write_place(x, shard, node);
    writer_close_map(&x->w);
}

/* Collects the shard's refusals, and writes an element for each node that is missing. */
static void read_shard(struct gathering *g, unsigned shard)
{
    struct cursor nodes = cursor_of(g->replies[shard].base, g->replies[shard].len);
    struct found f = {.shard = shard};
    struct slice reply;

    if (nodes.left == 0) {
        write_unanswered(g->x, shard, 0);
    }
    while ((f.node = cursor_u64(&nodes)) != 0 && frame_next(&nodes, &reply)) {
        struct cursor in = cursor_of(reply.base, reply.len);
        uint64_t started_ms = cursor_u64(&in);

        if (in.failed) {
            write_unanswered(g->x, shard, f.node);
        }
        g->started_ms = MAX(g->started_ms, started_ms);
        while (refusal_take(&in, &f.refusal)) {
            f.position = g->found.len;
            bytes_append(&g->found, &f, sizeof f);
        }
    }
}

static int newest_first(const void *a, const void *b)
{
    const struct found *left = a, *right = b;

    if (left->refusal.at_ms != right->refusal.at_ms) {
        return left->refusal.at_ms < right->refusal.at_ms ? 1 : -1;
    }
    return (left->position > right->position) - (left->position < right->position);
}

/* Adds the attempts of the same request at other nodes to list[0], and zeroes their counts. */
static void merge_repeats(struct found *list, size_t n)
{
    struct refusal *first = &list->refusal;

    for (size_t i = 1; i < n; i++) {
        struct refusal *other = &list[i].refusal;

        if (slice_equal(other->facts, first->facts)) {
            first->count += other->count;
            first->first_at_ms = MIN(first->first_at_ms, other->first_at_ms);
            other->count = 0;
        }
    }
}

static void write_first(struct writer *w, const char *member, const struct refusal *r,
                        enum refusal_field_kind kind)
{
    struct refusal_field f;

    for (struct cursor in = cursor_of(r->fields.base, r->fields.len);
         refusal_field_take(&in, &f);) {
        if (f.kind == kind) {
            writer_put_text(w, member, f.value);
            return;
        }
    }
}

static void write_fields(struct writer *w, const struct refusal *r, bool of_response)
{
    struct refusal_field f;

    writer_key(w, of_response ? "response_fields" : "fields");
    writer_open_list(w);
    for (struct cursor in = cursor_of(r->fields.base, r->fields.len);
         refusal_field_take(&in, &f);) {
        if ((f.kind == KEPT_RESPONSE) == of_response) {
            writer_open_map(w);
            writer_put_text(w, "name", f.name);
            writer_put_text(w, "value", f.value);
            writer_close_map(w);
        }
    }
    writer_close_list(w);
}

static void write_refusal(struct exchange *x, const struct found *found)
{
    const struct refusal *r = &found->refusal;
    struct writer *w = &x->w;

    writer_open_map(w);
    writer_put_text(w, r->role == ROLE_GATEWAY ? "gateway" : "provider", r->principal);
    writer_put_text(w, "call", r->call);
    writer_put_bool(w, "authenticated", r->class != REFUSAL_UNAUTHENTICATED);
    write_first(w, "id", r, KEPT_ID);
    write_first(w, "player", r, KEPT_PLAYER);
    write_first(w, "round", r, KEPT_ROUND);
    write_fields(w, r, false);
    writer_put_u64(w, "status", r->status);
    writer_put_text(w, "code", r->code);
    writer_put_text(w, "detail", r->detail);
    write_fields(w, r, true);
    writer_put_u64(w, "attempts", r->count);
    render_put_time(w, "first_at", r->first_at_ms);
    render_put_time(w, "at", r->at_ms);
    writer_put_text(w, "request_id", r->request_id);
    writer_put_text(w, "from", r->from);
    write_place(x, found->shard, found->node);
    writer_close_map(w);
}

/* True if the limit left some out. */
static bool write_found(struct gathering *g, uint32_t limit)
{
    struct found *list = (struct found *)(void *)g->found.base;
    size_t n = g->found.len / sizeof *list;

    if (n > 0) {
        qsort(list, n, sizeof *list, newest_first);
    }
    for (size_t i = 0; i < n; i++) {
        if (list[i].refusal.count == 0) {
            continue;
        }
        if (limit-- == 0) {
            return true;
        }
        merge_repeats(&list[i], n - i);
        write_refusal(g->x, &list[i]);
    }
    return false;
}

uint64_t refusals_write(struct exchange *x, struct refusal_filter filter, bool *more)
{
    struct shard_call call = short_call(x, &(struct problem){0});
    struct gathering g = {.x = x};
    uint32_t limit = filter.limit++;

    filter.id = refusal_clip(filter.id);
    refusal_filter_encode(&filter, &g.filter);
    shards_fan_out(&call, x->topology == NULL ? SHARD_BIT(SHARD_HOME) : shards_all(x->topology),
                   ask_shard, &g);
    writer_key(&x->w, "unanswered");
    writer_open_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        read_shard(&g, shard);
    }
    writer_close_list(&x->w);
    writer_key(&x->w, "requests");
    writer_open_list(&x->w);
    *more |= write_found(&g, limit);
    writer_close_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        bytes_release(&g.replies[shard]);
    }
    bytes_release(&g.filter);
    bytes_release(&g.found);
    return g.started_ms;
}

static int check_principal(struct exchange *x, enum ticket_kind kind, enum role role)
{
    const struct query q = {.type = QUERY_PRINCIPAL, .name = slice_of(x->ids[0])};
    struct ticket *held;
    struct answer a;

    if (routing_query(x, kind, &q, false, &held, &a) != 0) {
        return -1;
    }
    bool exists = a.verdict == VERDICT_APPLIED && a.role == role;

    ticket_release(held);
    if (!exists) {
        problem_of_verdict(&x->problem, role == ROLE_GATEWAY ? VERDICT_UNKNOWN_GATEWAY
                                                             : VERDICT_UNKNOWN_PROVIDER);
    }
    return exists ? 0 : -1;
}

/* Tries this node's copy of the catalogue first, so that the list works without a leader. */
static int find_principal(struct exchange *x, enum role role)
{
    if (check_principal(x, TICKET_STALE_QUERY, role) == 0) {
        return 0;
    }
    x->problem = (struct problem){0};
    x->shard = SHARD_HOME;
    return check_principal(x, TICKET_QUERY, role);
}

static int list_requests(struct exchange *x, enum role role)
{
    char id[PARAMETER_TEXT_MAX + 1] = "", player[ID_MAX + 1] = "";
    struct refusal_filter filter = {slice_of(x->ids[0]), .limit = LIMIT_DEFAULT};
    const struct parameter parameters[] = {{"q", PARAMETER_TEXT, id},
                                           {"player", PARAMETER_LONG_ID, player},
                                           {"limit", PARAMETER_LIMIT, &filter.limit}};
    bool more = false;

    if (parameters_read(x, parameters, 3) != 0 || find_principal(x, role) != 0) {
        return -1;
    }
    filter.id = slice_trimmed(slice_of(id));
    filter.player = slice_of(player);
    writer_open_map(&x->w);
    uint64_t started_ms = refusals_write(x, filter, &more);

    render_put_time(&x->w, "since", MAX(started_ms, x->api->started_ms));
    writer_put_bool(&x->w, "more", more);
    writer_close_map(&x->w);
    return 0;
}

int handle_provider_requests(struct exchange *x)
{
    return list_requests(x, ROLE_PROVIDER);
}

int handle_gateway_requests(struct exchange *x)
{
    return list_requests(x, ROLE_GATEWAY);
}
