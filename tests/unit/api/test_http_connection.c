/* Several requests on one connection: each gets its own response, in order. */
#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "api/http/descriptors.h"
#include "tests/unit/support/api_fixture.h"

constexpr int LIMIT_MS = 50000;

#define AUTH    "Authorization: Bearer provider.0123456789abcdef\r\n"
#define BALANCE "GET /v1/players/alice/balances HTTP/1.1\r\nHost: x\r\n" AUTH "\r\n"
#define HEALTH  "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n"

static void say(int fd, const char *text)
{
    assert_int_equal(send(fd, text, strlen(text), MSG_NOSIGNAL), strlen(text));
}

/* The next answer, whole and no byte more: its status and body. 0: the connection has ended. */
static int hear(int fd, char *body, size_t size)
{
    char head[2000];
    size_t len = 0, body_len;
    int status;

    do {
        struct pollfd p = {.fd = fd, .events = POLLIN};

        assert_int_equal(poll(&p, 1, LIMIT_MS), 1);
        assert_true(len < sizeof head - 1);
        if (recv(fd, head + len, 1, 0) != 1) {
            assert_int_equal(len, 0);
            return 0;
        }
        head[++len] = '\0';
    } while (len < 4 || strcmp(head + len - 4, "\r\n\r\n") != 0);
    assert_memory_equal(head, "HTTP/1.1 ", 9);
    status = (int)strtol(head + 9, NULL, 10);
    body_len = strtoul(strstr(head, "Content-Length: ") + 16, NULL, 10);
    assert_true(body_len < size);
    assert_int_equal(recv(fd, body, body_len, MSG_WAITALL), body_len);
    body[body_len] = '\0';
    return status;
}

static void win(char *request, size_t size, const char *id, const char *more)
{
    char body[300];

    snprintf(body, sizeof body,
             "{\"id\":\"%s\",\"player\":\"alice\",\"currency\":\"EUR\",\"amount\":\"1\"}", id);
    snprintf(request, size,
             "POST /v1/wins HTTP/1.1\r\nHost: x\r\n" AUTH "%sContent-Length: %zu\r\n\r\n%s", more,
             strlen(body), body);
}

/* All at once, before any answer is read. */
static void answers_come_in_the_order_of_requests(void **state)
{
    constexpr int ROUNDS = 20;
    struct rig *r = rig_of(state);
    char request[1000], body[4000], id[40];
    int fd = rig_dial(r);
    int i;

    for (i = 0; i < ROUNDS; i++) {
        snprintf(id, sizeof id, "order-%d", i);
        win(request, sizeof request, id, "");
        say(fd, request);
        say(fd, HEALTH);
        say(fd, BALANCE);
        say(fd, "GET /nowhere HTTP/1.1\r\nHost: x\r\n\r\n");
        say(fd, "HEAD /healthz HTTP/1.1\r\nHost: x\r\nConnection: keep-alive\r\n\r\n");
        say(fd, "GET /v1/players/alice/balances HTTP/1.1\r\nHost: x\r\n\r\n");
    }
    for (i = 0; i < ROUNDS; i++) {
        snprintf(id, sizeof id, "\"id\":\"order-%d\"", i);
        assert_int_equal(hear(fd, body, sizeof body), 200);
        assert_non_null(strstr(body, id));
        assert_int_equal(hear(fd, body, sizeof body), 200);
        assert_non_null(strstr(body, "\"alive\""));
        assert_int_equal(hear(fd, body, sizeof body), 200);
        assert_non_null(strstr(body, "\"balances\""));
        assert_int_equal(hear(fd, body, sizeof body), 404);
        /* An answer to HEAD says a length and has no body: hear would wait for one. */
        {
            char head[2000] = "";
            size_t len = 0;

            while (strstr(head, "\r\n\r\n") == NULL) {
                assert_int_equal(recv(fd, head + len++, 1, 0), 1);
            }
            assert_memory_equal(head, "HTTP/1.1 200 ", 13);
        }
        assert_int_equal(hear(fd, body, sizeof body), 401);
    }
    close(fd);
}

/* In pieces, however they fall. */
static void pieces_make_the_same_request(void **state)
{
    struct rig *r = rig_of(state);
    char request[1000], body[4000], id[40];
    int fd = rig_dial(r);
    size_t at, len;

    win(request, sizeof request, "piece-x", "");
    len = strlen(request);
    for (at = 1; at < len; at += 29) {
        snprintf(id, sizeof id, "piece-%zu", at);
        win(request, sizeof request, id, "");
        assert_int_equal(send(fd, request, at, 0), at);
        usleep(at % 3 == 0 ? 150000 : 500);
        say(fd, request + at);
        assert_int_equal(hear(fd, body, sizeof body), 200);
        assert_non_null(strstr(body, id));
    }
    close(fd);
}

static struct ticket *await_held(struct rig *r)
{
    struct ticket *t;

    pthread_mutex_lock(&r->backend.lock);
    while (r->backend.held == NULL) {
        pthread_cond_wait(&r->backend.changed, &r->backend.lock);
    }
    t = r->backend.held;
    r->backend.held = t->next;
    pthread_mutex_unlock(&r->backend.lock);
    return t;
}

static void serve_held(struct rig *r, struct ticket *t)
{
    pthread_mutex_lock(&r->backend.lock);
    backend_commands(&r->backend, t);
    pthread_mutex_unlock(&r->backend.lock);
    ticket_done(t, RESULT_OK);
}

/* The client hangs up while its call is under way: that is carried out, and its answer is nobody
 * else's. */
static void who_hangs_up_has_placed_his_bet(void **state)
{
    struct rig *r = rig_of(state);
    char request[1000], body[4000];
    struct ticket *t, *other;
    int fd = rig_dial(r);

    say(fd, BALANCE); /* the key is known from here on */
    assert_int_equal(hear(fd, body, sizeof body), 200);
    backend_set_mode(&r->backend, LEAVE_ENTERED);
    win(request, sizeof request, "gone-1", "");
    say(fd, request);
    t = await_held(r);
    close(fd);
    fd = rig_dial(r);
    win(request, sizeof request, "here-1", "");
    say(fd, request);
    other = await_held(r);
    serve_held(r, t); /* while another's call is under way */
    serve_held(r, other);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    assert_non_null(strstr(body, "\"here-1\""));
    close(fd);
    backend_set_mode(&r->backend, SERVE);
    r->key = "provider";
    rig_get(r, "/v1/transactions/gone-1");
    assert_status(r, 200);
    assert_string_equal(rig_text(r, "amount"), "1.00000");
}

/* One who half-closes after his request still gets the answer. */
static void who_says_no_more_is_answered(void **state)
{
    struct rig *r = rig_of(state);
    char request[1000], body[4000];
    int fd = rig_dial(r);

    win(request, sizeof request, "half-1", "");
    say(fd, request);
    say(fd, HEALTH);
    shutdown(fd, SHUT_WR);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    assert_non_null(strstr(body, "\"half-1\""));
    assert_int_equal(hear(fd, body, sizeof body), 200);
    assert_int_equal(hear(fd, body, sizeof body), 0);
    close(fd);
}

/* The ledger does not answer in time: 504, the connection goes on, and what the ledger says later
 * is not taken for the next answer. */
static void a_late_outcome_is_nobodys_answer(void **state)
{
    struct rig *r = rig_of(state);
    char request[1000], body[4000];
    struct ticket *t;
    int fd = rig_dial(r);

    say(fd, BALANCE);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    backend_set_mode(&r->backend, LEAVE_ENTERED);
    win(request, sizeof request, "late-1", "Florin-Timeout-Ms: 500\r\n");
    say(fd, request);
    t = await_held(r);
    assert_int_equal(hear(fd, body, sizeof body), 504);
    assert_non_null(strstr(body, "\"outcome_unknown\""));
    backend_set_mode(&r->backend, SERVE);
    serve_held(r, t);
    say(fd, request); /* asked again with the same id */
    assert_int_equal(hear(fd, body, sizeof body), 200);
    assert_non_null(strstr(body, "\"replayed\":true"));
    say(fd, HEALTH);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    assert_non_null(strstr(body, "\"alive\""));
    close(fd);
}

/* A key that is taken away is no good on a connection that has used it. */
static void a_disabled_key_ends_at_once(void **state)
{
    struct rig *r = rig_of(state);
    char body[4000];
    int fd = rig_dial(r);

    say(fd, BALANCE);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    r->key = "operator";
    rig_send_text(r, "PATCH", "/v1/keys/provider", "{\"disabled\":true}");
    assert_status(r, 200);
    say(fd, BALANCE);
    assert_int_equal(hear(fd, body, sizeof body), 401);
    rig_send_text(r, "PATCH", "/v1/keys/provider", "{\"disabled\":false}");
    assert_status(r, 200);
    say(fd, BALANCE);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    close(fd);
}

struct held {
    struct socket_end client;
    bool is;
};

static void look_for_peer(void *context, int fd)
{
    struct held *h = context;
    struct socket_end peer;

    h->is = h->is || (descriptor_peer_end(fd, &peer) && peer.port == h->client.port);
}

/* Whether the server, which is this same process, has the other end of it. */
static bool is_held(int fd)
{
    struct held h = {.is = false};

    assert_true(descriptor_own_end(fd, &h.client));
    assert_int_equal(descriptors_each(look_for_peer, &h), 0);
    return h.is;
}

/* The client requests more than the socket buffers hold, and reads nothing. */
static void who_takes_no_answer_does_not_stay(void **state)
{
    struct rig *r = rig_of(state);
    uint64_t began = backend_now_ms(NULL);
    int fd = rig_dial(r);
    char body[200];
    int i;

    say(fd, HEALTH);
    assert_int_equal(hear(fd, body, sizeof body), 200);
    for (i = 0; i < 200; i++) {
        say(fd, "GET /openapi.yaml HTTP/1.1\r\nHost: x\r\nExpect: nothing\r\n\r\n");
    }
    while (is_held(fd)) {
        assert_true(backend_now_ms(NULL) - began < LIMIT_MS);
        usleep(10000);
    }
    close(fd);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(answers_come_in_the_order_of_requests),
        cmocka_unit_test_setup_teardown(pieces_make_the_same_request, rig_open_patient, rig_close),
        cmocka_unit_test(who_hangs_up_has_placed_his_bet),
        cmocka_unit_test(who_says_no_more_is_answered),
        cmocka_unit_test(a_late_outcome_is_nobodys_answer),
        cmocka_unit_test(a_disabled_key_ends_at_once),
        cmocka_unit_test(who_takes_no_answer_does_not_stay),
    };

    return cmocka_run_group_tests(tests, rig_open, rig_close);
}
