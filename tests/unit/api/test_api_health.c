/* The API of a node that is stalled or behind, and what an operator sees of refusals. */
#include "api/backend/ask.h"
#include "statemachine/base/crc32c.h"
#include "tests/unit/support/api_fixture.h"

#define MONEY(id, player)      "\"id\":\"" id "\",\"player\":\"" player "\",\"currency\":\"EUR\""
#define ONE(id, player)        "{" MONEY(id, player) ",\"amount\":\"1\"}"
#define ITEM(type, id, player) "{\"type\":\"" type "\"," MONEY(id, player) ",\"amount\":\"1\"}"
#define ATOMIC(player, first)                                                                      \
    MONEY("t", player)                                                                             \
    ",\"items\":[{\"type\":\"" first "\",\"id\":\"i1\",\"amount\":\"1\"},"                         \
    "{\"type\":\"win\",\"id\":\"i2\",\"amount\":\"1\"}]"
#define TRACE "4bf92f3577b34da6a3ce929d0e0e4736"

static void expect_get(struct rig *r, const char *path, long status)
{
    rig_get(r, path);
    assert_status(r, status);
}

static void expect_metric(struct rig *r, const char *line)
{
    const char *key = r->key;
    char wanted[200];

    snprintf(wanted, sizeof wanted, "\n%s\n", line);
    r->key = "operator";
    expect_get(r, "/metrics", 200);
    r->key = key;
    if (strstr((const char *)r->body.base, wanted) == NULL) {
        fail_msg("no line %s", line);
    }
}

static void expect_unpaid(struct rig *r, unsigned n)
{
    char line[100];

    snprintf(line, sizeof line, "florin_provider_unpaid_total{provider=\"demo\"} %u", n);
    expect_metric(r, line);
}

/* A worker logs after it has responded, and before it takes the connection's next request. */
static const char *last_line(struct rig *r)
{
    expect_get(r, "/healthz", 200);
    return r->line;
}

static void readiness_needs_a_current_node(void **state)
{
    struct rig *r = rig_of(state);

    expect_get(r, "/readyz?voter=true", 200);
    expect_get(r, "/readyz?probe=1", 200);
    expect_get(r, "/readyz?voter=yes", 400);
    r->backend.standby = true;
    backend_set_health(&r->backend, false, false);
    expect_get(r, "/readyz", 200);
    expect_get(r, "/readyz?voter=false", 200);
    expect_get(r, "/readyz?voter=true", 503);
    backend_set_health(&r->backend, true, false);
    expect_get(r, "/readyz", 503);
    backend_set_health(&r->backend, false, true);
    expect_get(r, "/readyz", 503);
    expect_get(r, "/healthz", 200);
}

static void a_node_that_is_behind_authorizes_no_write(void **state)
{
    static const struct {
        const char *key, *method, *path;
    } refused[] = {
        {"provider", "POST", "/v1/wins"},
        {"provider", "POST", "/v1/batches"},
        {"unknown", "POST", "/v1/bets"},
        {"gateway", "POST", "/v1/deposits"},
        {"platform", "POST", "/v1/sessions"},
        {"platform", "DELETE", "/v1/sessions/s"},
        {NULL, "POST", "/v1/login"},
        {NULL, "POST", "/v1/sso/finish"},
        {"operator", "PATCH", "/v1/keys/other"},
        {"operator", "POST", "/v1/cluster/clock/reset"},
        {"auditor", "GET", "/v1/ledger/stream"},
        {"auditor", "GET", "/v1/events/stream"},
        {"auditor", "GET", "/v1/events"},
    };
    struct rig *r = rig_of(state);

    backend_set_health(&r->backend, true, true);
    for (size_t i = 0; i < sizeof refused / sizeof *refused; i++) {
        r->key = refused[i].key;
        rig_send_text(r, refused[i].method, refused[i].path, ONE("w1", "alice"));
        assert_problem(r, 503, "unavailable");
        assert_non_null(strstr(rig_text(r, "detail"), "stalled"));
    }
    backend_set_health(&r->backend, false, false);
    r->key = "provider";
    expect_get(r, "/v1/transactions/w1", 404);
    rig_post(r, "/v1/wins", ONE("w1", "alice"));
    assert_status(r, 200);
}

static void a_node_that_is_behind_can_be_read_and_repaired(void **state)
{
    struct rig *r = rig_of(state);

    r->backend.status.sync_age_us = 2500000;
    r->backend.status.n_members = 1;
    r->backend.status.members[0].id = 3;
    r->backend.status.members[0].round_trip_us = 1500;
    backend_set_health(&r->backend, true, true);
    r->key = "operator";
    expect_get(r, "/v1/players/alice/balances?consistency=stale", 200);
    expect_get(r, "/v1/cluster", 200);
    assert_true(rig_true(r, "stalled") && rig_true(r, "behind"));
    assert_int_equal(rig_number(r, "sync_age_ms"), 2500);
    expect_metric(r, "florin_stalled 1");
    expect_metric(r, "florin_behind 1");
    expect_metric(r, "florin_log_sync_age_seconds 2.500000");
    expect_metric(r, "florin_peer_round_trip_seconds{peer=\"3\"} 0.001500");
    rig_post(r, "/v1/cluster/transfer", "{}");
    assert_status(r, 200);
    rig_send(r, "DELETE", "/v1/cluster/members/3", NULL, 0);
    assert_status(r, 200);
}

static size_t audited_transfers(struct rig *r)
{
    expect_get(r, "/v1/audit?call=transfer", 200);
    return json_array_size(json_object_get(r->json, "actions"));
}

static void a_leader_that_cannot_write_hands_over_and_is_audited(void **state)
{
    struct rig *r = rig_of(state);

    r->key = "operator";
    rig_post(r, "/v1/cluster/transfer", "{\"to\":2}");
    assert_int_equal(audited_transfers(r), 1);
    backend_set_mode(&r->backend, HUNG_LEADER);
    rig_post(r, "/v1/cluster/transfer", "{\"to\":1}");
    assert_status(r, 200);
    assert_int_equal(r->backend.transfer_target, 1);
    assert_int_equal(audited_transfers(r), 2);
}

static void wins_count_as_unpaid_and_bets_do_not(void **state)
{
    struct rig *r = rig_of(state);

    r->key = "provider";
    rig_post(r, "/v1/bets", ONE("b1", "alice"));
    assert_problem(r, 422, "insufficient_funds");
    rig_post(r, "/v1/transactions", "{" ATOMIC("alice", "bet") "}");
    assert_problem(r, 422, "insufficient_funds");
    rig_post(r, "/v1/wins", "{" MONEY("w0", "nobody") ",\"amount\":\"1\",\"dry_run\":true}");
    assert_problem(r, 404, "unknown_player");
    expect_unpaid(r, 0);

    rig_post(r, "/v1/wins", ONE("w1", "nobody"));
    assert_non_null(strstr(last_line(r), "unpaid provider=demo request="));
    assert_non_null(strstr(r->line, " ids=\"w1\" refused=1 code=unknown_player"));
    rig_post(r, "/v1/rollbacks", "{");
    rig_post(r, "/v1/transactions", "{" ATOMIC("nobody", "win") "}");
    expect_unpaid(r, 4);
    rig_post(
        r, "/v1/batches",
        "{\"transactions\":[" ITEM("bet", "b2", "alice") "," ITEM("win", "w2", "alice") "," ITEM(
            "win", "w3",
            "nobody") ",{\"type\":\"rollback\"},{\"type\":\"transaction\"," ATOMIC("nobody",
                                                                                   "bet") "}]}");
    assert_status(r, 200);
    expect_unpaid(r, 6);

    backend_set_mode(&r->backend, LEAVE_QUEUED);
    r->headers = "Florin-Timeout-Ms: 20";
    rig_post(r, "/v1/batches",
             "{\"transactions\":[" ITEM("bet", "b3", "alice") "," ITEM("win", "w4", "alice") "]}");
    assert_status(r, 503);
    backend_set_mode(&r->backend, SERVE);
    expect_unpaid(r, 7);

    r->key = "operator";
    rig_send_text(r, "PATCH", "/v1/providers/demo", "{\"disabled\":true}");
    r->key = "provider";
    rig_post(r, "/v1/wins", ONE("w5", "alice"));
    assert_status(r, 503);
    expect_unpaid(r, 8);
    expect_metric(r, "florin_provider_request_seconds_count{provider=\"demo\"} 9");
}

static void an_overloaded_provider_is_named(void **state)
{
    struct rig *r = rig_of(state);
    enum ticket_result result;

    r->key = "operator";
    expect_get(r, "/v1/whoami", 200);
    r->key = "operator";
    expect_get(r, "/v1/whoami", 200);
    r->key = "provider";
    expect_get(r, "/v1/whoami", 200);
    backend_set_mode(&r->backend, LEAVE_QUEUED);
    do {
        struct ticket *t =
            ask_question(TICKET_QUERY, &(struct query){.type = QUERY_HEAD},
                         &(struct asker){.name = "", .principal = crc32c(0, "demo", 4)});

        result = gate_hand_in(r->backend.gate, t, 60000);
        ticket_release(t);
    } while (result == RESULT_OK);
    rig_post(r, "/v1/bets", ONE("b1", "alice"));
    assert_problem(r, 503, "overloaded");
    expect_metric(r, "florin_provider_overloaded_total{provider=\"demo\"} 1");
}

static void a_failed_call_is_found_by_its_ids(void **state)
{
    static const char *const invalid[] = {
        "traceparent: 00-" TRACE,
        "traceparent: ff-" TRACE "-00f067aa0ba902b7-01",
        "traceparent: 00-" TRACE "-00f067aa0ba902b7-01-later",
        "traceparent: 00-" TRACE "-0000000000000000-01",
        "traceparent: 00-" TRACE "-00F067AA0BA902B7-01",
        "traceparent: 00-" TRACE "-00f067aa0ba902b7-01\ntraceparent: 00-" TRACE
        "-00f067aa0ba902b8-01",
        "traceparent: 00-" TRACE "-00f067aa0ba902b7-011",
        "traceparent: 00-00000000000000000000000000000000-00f067aa0ba902b7-01",
        "traceparent: 00-4bf92f3577b34da6a3ce929d0e0e473\"-00f067aa0ba902b7-01",
    };
    struct rig *r = rig_of(state);

    backend_set_health(&r->backend, true, true);
    r->key = "provider";
    r->headers = "Florin-Request-Id: r1\ntraceparent: 00-" TRACE "-00f067aa0ba902b7-01";
    rig_post(r, "/v1/transactions", "{" ATOMIC("alice", "bet") "}");
    assert_non_null(strstr(last_line(r), "request failed request=r1 trace=" TRACE " method="));
    assert_non_null(strstr(r->line, " ids=\"t,i1,i2\" "));
    r->headers = "traceparent: 01-" TRACE "-00f067aa0ba902b7-01-later";
    rig_post(r, "/v1/bets", ONE("b2", "alice"));
    assert_non_null(strstr(last_line(r), " trace=" TRACE));
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        r->headers = invalid[i];
        rig_post(r, "/v1/bets", ONE("a\\\"\\n\\\\", "alice"));
        assert_null(strstr(last_line(r), "trace="));
        assert_non_null(strstr(r->line, " ids=\"a???\" "));
    }
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, rig_open, rig_close)
    const struct CMUnitTest tests[] = {
        TEST(readiness_needs_a_current_node),
        TEST(a_node_that_is_behind_authorizes_no_write),
        TEST(a_node_that_is_behind_can_be_read_and_repaired),
        TEST(a_leader_that_cannot_write_hands_over_and_is_audited),
        TEST(wins_count_as_unpaid_and_bets_do_not),
        TEST(an_overloaded_provider_is_named),
        TEST(a_failed_call_is_found_by_its_ids),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
