/* Lets a node serve reports while its own report database is behind or turned off.
 *
 * Rebuilding a report database can take long, and a load balancer may send a report to any node.
 * With a report peer, such a node still answers, and it can copy a database instead of rebuilding
 * one.
 *
 * The offers are awaited for at most half a second, and the one with the most entries wins. A
 * member that lacks part of the ledger is current by its own measure, so an offer is ignored if it
 * trails this node's ledger by more than 400,000 entries. There is no report peer without a secret
 * box key. */
#include "api/monitor/report_peer.h"

#include <stdio.h>

#include "api/backend/reports.h"
#include "api/monitor/monitor.h"
#include "api/request/relay.h"
#include "consensus/os/system_clock.h"
#include "statemachine/types/level.h"
#include "statemachine/types/texts.h"

enum { OFFER_WAIT_MS = 500, COPY_WAIT_MS = 5000, PIECE_BYTES = 1 << 20 };
constexpr int LAG_MAX_ENTRIES =
    400000; /* the most by which a report peer may trail this node's ledger */

static bool is_current(const struct api *api)
{
    return api->reports != NULL && api->reports->status(api->reports->impl).current;
}

void report_peer_offer(const struct api *api, struct bytes *out)
{
    if (api->monitor != NULL && is_current(api)) {
        const struct self_report *self = monitor_self(api->monitor);

        bytes_append(out, api->shards->member_secret, SHARD_SECRET_BYTES);
        bytes_append_u64(out, api->reports->status(api->reports->impl).seq);
        bytes_append_u32(out, api->reports->schema);
        text_append(out, slice_of(self->advertise_url));
        text_append(out, slice_of(self->https));
        text_append(out, slice_of(self->http));
    } else if (api->reports != NULL) {
        bytes_append_u8(out, 0); /* no offer, but tells the asker to expect one later */
    }
}

static bool take_offer(const struct bytes *offer, const char *address,
                       struct report_peer *report_peer)
{
    struct cursor in = cursor_of(offer->base, offer->len);
    struct self_report self;
    char *const settings[] = {self.advertise_url, self.https, self.http};

    cursor_copy(&in, report_peer->secret, sizeof report_peer->secret);
    report_peer->seq = cursor_u64(&in);
    report_peer->schema = cursor_u32(&in);
    for (size_t i = 0; i < sizeof settings / sizeof *settings && !in.failed; i++) {
        struct slice text = text_take(&in);

        snprintf(settings[i], sizeof self.http, "%.*s", (int)text.len, text.base);
    }
    if (!in.failed) {
        self_report_urls(&self, address, report_peer->urls);
    }
    return !in.failed;
}

/* Asks all other members, and takes the offer with the most entries. Being current is not enough: a
 * member that lacks part of the ledger is still current by its own measure. */
static bool find_offer(const struct api *api, bool same_schema, struct report_peer *report_peer)
{
    const struct shard_call call = {api->shards, NULL, "deputy",
                                    time_steady_us() + OFFER_WAIT_MS * UINT64_C(1000),
                                    .problem = &(struct problem){0}};
    struct member_reply replies[STATUS_MEMBERS_MAX] = {0};
    struct cluster_status status;
    struct gate_view view;
    bool found = false;
    size_t n = 0;

    report_peer->expected = false;
    if (api->shards == NULL || !api->shards->has_key || api->peer_rpc.ask == NULL ||
        members_read(&call, &status) != 0) {
        return false;
    }
    for (uint32_t i = 0; i < status.n_members; i++) {
        if (status.members[i].id != status.node_id && status.members[i].max_feature_level != 0) {
            replies[n++].id = status.members[i].id;
        }
    }
    gate_view(api->gate, &view);
    if (n > 0) {
        api->peer_rpc.ask(api->peer_rpc.impl, slice_of(REPORT_PEER_QUESTION), replies, n,
                          OFFER_WAIT_MS);
    }
    for (struct member_reply *r = replies; r < replies + n; r++) {
        struct report_peer offer = {0};

        if (r->body.len > 0 && take_offer(&r->body, member_address(&status, r->id), &offer) &&
            (!same_schema || offer.schema == api->reports->schema) &&
            offer.seq + LAG_MAX_ENTRIES >= view.applied_seq &&
            (!found || offer.seq > report_peer->seq)) {
            *report_peer = offer;
            found = true;
        }
        report_peer->expected =
            !found && (report_peer->expected || r->body.len > 0 || !r->answered);
        bytes_release(&r->body);
    }
    return found;
}

bool report_peer_find(const struct api *api, struct report_peer *report_peer)
{
    return !is_current(api) && find_offer(api, false, report_peer);
}

bool report_peer_find_for(const struct exchange *x, struct report_peer *report_peer)
{
    return (!x->relayed || x->api->reports == NULL) && report_peer_find(x->api, report_peer);
}

static bool call_report_peer(const struct api *api, const struct report_peer *report_peer,
                             struct rpc_call *rpc, unsigned timeout_ms)
{
    rpc->pool = SHARD_NONE;
    rpc->in_flight_max = api->shards->workers / 4 + 1;
    rpc->endpoints = slice_of(report_peer->urls);
    rpc->deadline_us = time_steady_us() + timeout_ms * UINT64_C(1000);
    rpc->long_running = true;
    memcpy(rpc->header.secret, &report_peer->secret, sizeof report_peer->secret);
    return rpc_client_call(api->shards->client, rpc) == RPC_DONE;
}

int report_peer_relay(const struct exchange *x, const struct report_peer *report_peer,
                      struct rpc_cancel cancel, bool (*receive)(void *context, struct slice data),
                      void *context)
{
    struct rpc_call rpc = {.header = {RPC_RELAY, .request_id = slice_of(x->request_id)},
                           .receive = receive,
                           .context = context,
                           .cancel = cancel};
    struct bytes request = {0};

    relay_encode(x, &request);
    rpc.body = slice_of_bytes(&request);
    bool done = call_report_peer(x->api, report_peer, &rpc, x->timeout_ms);

    bytes_release(&request);
    return done ? 0 : -1;
}

bool report_peer_answers(const struct exchange *x)
{
    return strcmp(x->method, "GET") == 0 &&
           (strcmp(x->path, "/v1/search") == 0 || strstr(x->path, "/v1/reports/") == x->path);
}

int report_peer_fetch_copy(const struct api *api, struct rpc_call *rpc)
{
    struct report_peer report_peer;

    if (!find_offer(api, true, &report_peer) ||
        report_peer.seq <= api->reports->status(api->reports->impl).seq) {
        return 0;
    }
    rpc->header = (struct rpc_header){RPC_REPORTS, .request_id = slice_of("reports")};
    rpc->body = slice_of("");
    return call_report_peer(api, &report_peer, rpc, COPY_WAIT_MS) ? 1 : -1;
}

bool report_peer_send_copy(const struct api *api, const struct sink *sink)
{
    const struct reports *reports = api->reports;
    struct report_snapshot *snapshot = reports->open_copy(reports->impl);
    struct bytes piece = {0};
    int64_t len;

    if (snapshot == NULL) {
        return false;
    }
    do {
        len = reports->copy(snapshot, bytes_room(&piece, PIECE_BYTES), PIECE_BYTES);
    } while (len > 0 && sink->write(sink->context, piece.base, (size_t)len));
    reports->close(snapshot);
    bytes_release(&piece);
    return len == 0;
}
