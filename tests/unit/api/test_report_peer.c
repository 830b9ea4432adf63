/* Whom a node takes as its report peer, and what a report peer's secret admits. One server plays
 * both. */
#include "tests/unit/support/api_backend.h"

#include "api/backend/reports.h"
#include "api/monitor/report_peer.h"
#include "api/request/relay.h"
#include "consensus/os/system_clock.h"

static struct backend backend;
static struct api_server *server;

static struct reports_status read_status(void *current)
{
    return (struct reports_status){.current = current != NULL};
}

static const struct reports current = {&backend, .status = read_status};
static const struct reports behind = {.status = read_status};

static void ask_server(void *impl, struct slice question, struct member_reply *replies, size_t n,
                       unsigned timeout_ms)
{
    (void)impl, (void)n, (void)timeout_ms;
    api_server_reply(server, question, &replies->body);
}

static bool find_report_peer(uint64_t applied_seq, struct report_peer *report_peer)
{
    const struct api api = {.gate = gate_new(&(struct gate_options){0}),
                            .shards = api_server_api(server)->shards,
                            .reports = &behind,
                            .peer_rpc.ask = ask_server};

    gate_publish(api.gate, &(struct gate_view){.applied_seq = applied_seq});
    bool found = report_peer_find(&api, report_peer);

    gate_free(api.gate);
    snprintf(report_peer->urls, sizeof report_peer->urls, "http://127.0.0.1:%u",
             api_server_port(server));
    return found;
}

static void a_member_that_lacks_the_ledger_is_no_report_peer(void **state)
{
    (void)state;
    assert_true(find_report_peer(1000, &(struct report_peer){0}));
    assert_false(find_report_peer(1000000, &(struct report_peer){0}));
}

static bool discard(void *context, struct slice data)
{
    (void)context, (void)data;
    return true;
}

/* `refusal` is part of the error, or NULL if the call is admitted. */
static void expect(const struct report_peer *report_peer, enum rpc_method rpc_method,
                   const char *method, const char *path, const char *refusal)
{
    const struct exchange x = {
        .method = method, .path = path, .query = "limit=x", .who.role = ROLE_OPERATOR};
    struct bytes body = {0};

    relay_encode(&x, &body);
    struct rpc_call rpc = {.pool = RPC_POOL_PROBES,
                           .in_flight_max = 1,
                           .endpoints = slice_of(report_peer->urls),
                           .header = {rpc_method, .request_id = slice_of("test")},
                           .body = slice_of_bytes(&body),
                           .deadline_us = time_steady_us() + 60000000,
                           .long_running = true,
                           .receive = discard};

    memcpy(rpc.header.secret, report_peer->secret, sizeof report_peer->secret);
    bool done = rpc_client_call(api_server_api(server)->shards->client, &rpc) == RPC_DONE;

    bytes_release(&body);
    if (refusal == NULL ? !done : done || strstr(rpc.error, refusal) == NULL) {
        fail_msg("%d %s %s: %s", rpc_method, method, path, rpc.error);
    }
}

static void the_secret_admits_only_reports_and_searches(void **state)
{
    struct report_peer report_peer;

    (void)state;
    assert_true(find_report_peer(0, &report_peer));
    expect(&report_peer, RPC_RELAY, "GET", "/v1/reports/ggr", NULL);
    expect(&report_peer, RPC_RELAY, "GET", "/v1/search", NULL);
    expect(&report_peer, RPC_RELAY, "POST", "/v1/reports/ggr", "cannot decode");
    expect(&report_peer, RPC_RELAY, "GET", "/v1/keys", "cannot decode");
    expect(&report_peer, RPC_TICKET, "", "", RPC_NOT_A_SHARD_TEXT);
    expect(&report_peer, RPC_REFUSALS, "", "", RPC_NOT_A_SHARD_TEXT);
    report_peer.secret[0] ^= 1;
    expect(&report_peer, RPC_RELAY, "GET", "/v1/reports/ggr", RPC_NOT_A_SHARD_TEXT);
    expect(&report_peer, RPC_REPORTS, "", "", "no such offer");
}

static int start(void **state)
{
    (void)state;
    backend_open(&backend);
    backend.status = (struct cluster_status){
        .node_id = 2,
        .n_members = 1,
        .members = {{.id = 1, .address = "127.0.0.1:1", .max_feature_level = FEATURE_LEVEL_5}}};
    const struct api_server_options options = {.listen = "127.0.0.1:0",
                                               .num_threads = 16,
                                               .gate = backend.gate,
                                               .cluster_id = "test",
                                               .keyring = &(struct keyring){.count = 1},
                                               .reports = &current};

    return api_server_start(&server, &options, &(struct fault){0});
}

static int stop(void **state)
{
    (void)state;
    api_server_stop(server);
    backend_close(&backend);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_member_that_lacks_the_ledger_is_no_report_peer),
        cmocka_unit_test(the_secret_admits_only_reports_and_searches),
    };

    return cmocka_run_group_tests(tests, start, stop);
}
