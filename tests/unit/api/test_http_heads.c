/* Heads and bodies that two readers of HTTP could read in two ways: one is read, or none. */
#include <civetweb.h>

#include "tests/unit/support/wire_fixture.h"

#define HIDDEN "GET /healthz HTTP/1.1\r\nHost: hidden\r\n\r\n"
#define HEALTH "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n"

/* Headers that some stop at, skip, or add to the one before. */
static const char *const odd_lines[] = {
    ":\r\n",
    ": b\r\n",
    " folded: x\r\n",
    "\tx\r\n",
    "\x80"
    "a: b\r\n",
    "no colon\r\n",
    "A : b\r\n",
    "A\tB: c\r\n",
    "A: b\rC: d\r\n",
    "A: b\nC: d\r\n",
    "A: \x01\r\n",
    "\r: b\r\n",
    "\xc3\xa4: b\r\n",
};

static unsigned answers(const struct bytes *b)
{
    const char *at = (const char *)b->base;
    unsigned n = 0;

    while ((at = strstr(at, "HTTP/1.1 ")) != NULL) {
        at++;
        n++;
    }
    return n;
}

/* All of it gets one answer, this one, and then the connection ends. */
static void ends_with(int fd, const char *text, const char *status_line)
{
    struct bytes b;

    bytes_init(&b);
    say(fd, text);
    hear(fd, NULL, &b);
    if (answers(&b) != 1 || strncmp((char *)b.base, status_line, strlen(status_line)) != 0) {
        fail_msg("%s\n--- was answered\n%s", text, (char *)b.base);
    }
    assert_true(heard(&b, "\r\nConnection: close\r\n"));
    bytes_release(&b);
    close(fd);
}

/* The same connection goes on afterwards. */
static void is_answered(int fd, const char *text, const char *status_line, const char *end)
{
    struct bytes b;

    bytes_init(&b);
    say(fd, text);
    hear(fd, end, &b);
    if (strncmp((char *)b.base, status_line, strlen(status_line)) != 0 || !heard(&b, end)) {
        fail_msg("%s\n--- was answered\n%s", text, (char *)b.base);
    }
    bytes_release(&b);
}

static void make_odd(char *text, size_t size, const char *first_line, size_t i)
{
    snprintf(text, size, "%s HTTP/1.1\r\nHost: x\r\n" AUTH "%sContent-Length: %zu\r\n\r\n" HIDDEN,
             first_line, odd_lines[i], sizeof HIDDEN - 1);
}

static void no_request_hides_behind_an_odd_header(void **state)
{
    struct rig *r = rig_of(state);
    char text[1000];
    size_t i;

    for (i = 0; i < sizeof odd_lines / sizeof *odd_lines; i++) {
        make_odd(text, sizeof text, "POST /v1/bets", i);
        ends_with(rig_dial(r), text, "HTTP/1.1 400 ");
        make_odd(text, sizeof text, "GET /v1/players/%61lice/balances", i);
        ends_with(rig_dial(r), text, "HTTP/1.1 400 ");
    }
}

/* Whatever came before on the connection, and was the web server's to answer. */
static void later_requests_are_looked_at_as_well(void **state)
{
    static const char *const before[] = {
        "GET /healthz HTTP/1.1\r\nExpect: nothing\r\n\r\n",
        "GET /healthz HTTP/1.0\r\nConnection: keep-alive\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nContent-Length: 2 \r\n\r\n{}",
        "GET /healthz HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: keep-alive, Upgrade\r\nUpgrade: h2c\r\n\r\n",
    };
    struct rig *r = rig_of(state);
    char text[1000];
    size_t i;

    make_odd(text, sizeof text, "POST /v1/bets", 0);
    for (i = 0; i < sizeof before / sizeof *before; i++) {
        int fd = rig_dial(r);

        is_answered(fd, before[i], "HTTP/1.1 200 ", "\"alive\"}");
        is_answered(fd, HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
        ends_with(fd, text, "HTTP/1.1 400 ");
    }
}

/* Who is told that the connection goes on sends more. */
static void what_the_web_server_ends_is_said_to_end(void **state)
{
    static const char *const ends[] = {
        "GET /healthz HTTP/1.1\r\nConnection: close\r\nConnection: keep-alive\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: keep-alive\r\nConnection: close\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: x\r\nConnection: keep-alive\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: x keep-alive\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: keep-alive x\r\n\r\n",
        "GET /healthz HTTP/1.1\r\nConnection: keep-alive, close\r\n\r\n",
    };
    struct rig *r = rig_of(state);
    size_t i;

    for (i = 0; i < sizeof ends / sizeof *ends; i++) {
        ends_with(rig_dial(r), ends[i], "HTTP/1.1 200 ");
    }
}

static void slow_heads_are_looked_at_as_well(void **state)
{
    struct rig *r = rig_of(state);
    char text[1000];
    int fd = rig_dial(r);

    say(fd, "GET /hea");
    usleep(80000);
    is_answered(fd, "lthz HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 200 ", "\"alive\"}");
    make_odd(text, sizeof text, "POST /v1/bets", 0);
    assert_int_equal(send(fd, text, 40, 0), 40);
    usleep(80000);
    ends_with(fd, text + 40, "HTTP/1.1 400 ");
}

/* Whoever does not hang up after that is left, whatever more is said. */
static void a_refused_connection_ends(void **state)
{
    struct rig *r = rig_of(state);
    int fd = rig_dial(r), tries;
    struct bytes b;

    bytes_init(&b);
    say(fd, "GET /hea");
    hear(fd, NULL, &b); /* until the time for a request is over */
    assert_memory_equal(b.base, "HTTP/1.1 400 ", 13);
    for (tries = 0; put(fd, "x", 1); tries++) {
        assert_true(tries < 3000);
        usleep(10000);
    }
    bytes_release(&b);
    close(fd);
}

/* A client that writes its whole request before it reads must not be reset. */
static void a_rejected_request_may_be_sent_whole(void **state)
{
    static const char block[16384];
    int fd = rig_dial(rig_of(state));

    is_answered(fd, "POST /v1/bets HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n", "HTTP/1.1 400 ", "}");
    for (int i = 0; i < 20; i++) {
        assert_true(put(fd, block, sizeof block));
        usleep(1000);
    }
    close(fd);
}

static void lines_end_with_both_characters(void **state)
{
    struct rig *r = rig_of(state);

    ends_with(rig_dial(r), "GET /healthz HTTP/1.1\nHost: x\n\n", "HTTP/1.1 400 ");
    ends_with(rig_dial(r), "GET /healthz HTTP/1.1\r\nHost: x\n\n" HIDDEN, "HTTP/1.1 400 ");
    /* RFC 9112 asks servers to ignore one empty line before a request. */
    is_answered(rig_dial(r), "\r\n" HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
    ends_with(rig_dial(r), "\r\n\r\n" HEALTH, "HTTP/1.1 400 ");
}

/* CivetWeb stops reading headers at an odd first line, and reports none. */
static void a_request_without_headers_is_the_last(void **state)
{
    ends_with(rig_dial(rig_of(state)),
              "GET /healthz HTTP/1.1\r\n  :\r\nContent-Length: 39\r\n\r\n" HIDDEN, "HTTP/1.1 200 ");
}

/* A pipelined request stays in its worker's buffer, at the offset where this blank head ends. */
static void a_blank_head_does_not_replay_an_earlier_request(void **state)
{
    enum { OFFSET = 512, ROUNDS = 48 }; /* enough to reach each of the 16 workers */
    struct rig *r = rig_of(state);
    char text[1000];

    snprintf(text, sizeof text,
             "%-*s\r\n\r\nGET /v1/players/alice/balances HTTP/1.1\r\n" AUTH "\r\n", OFFSET - 4,
             "GET /healthz HTTP/1.1\r\nHost: x");
    for (int i = 0; i < ROUNDS; i++) {
        int fd = rig_dial(r);

        is_answered(fd, text, "HTTP/1.1 200 ", "\"balances\"");
        close(fd);
    }
    snprintf(text, sizeof text, "%*s", OFFSET, "\r\n\r\n");
    for (int i = 0; i < ROUNDS; i++) {
        ends_with(rig_dial(r), text, "HTTP/1.1 400 ");
    }
}

static void a_head_of_over_16_kib_is_too_large(void **state)
{
    enum { MAX = 16384 };
    static const char start[] = "GET /healthz HTTP/1.1\r\nX: ";
    struct rig *r = rig_of(state);
    static char text[100000];

    memset(text, 'x', sizeof text - 1);
    memcpy(text, start, sizeof start - 1);
    ends_with(rig_dial(r), text, "HTTP/1.1 400 "); /* overflows CivetWeb's buffer */
    strcpy(text + MAX - 3, "\r\n\r\n");
    ends_with(rig_dial(r), text, "HTTP/1.1 413 ");
    strcpy(text + MAX - 4, "\r\n\r\n");
    is_answered(rig_dial(r), text, "HTTP/1.1 200 ", "\"alive\"}");
}

/* Chunks in any pieces are one body, and the next request begins behind it. */
static void chunks_end_where_they_end(void **state)
{
    static const char chunked[] =
        "POST /v1/wins HTTP/1.1\r\nHost: x\r\n" AUTH "Transfer-Encoding: chunked\r\n\r\n"
        "3\r\n{\"i\r\n40\r\nd\":\"chunks-1\",\"player\":\"alice\","
        "\"currency\":\"EUR\",\"amount\":\"1\"}   \r\n0\r\n\r\n";
    struct rig *r = rig_of(state);
    int fd = rig_dial(r);
    size_t i;

    for (i = 0; i < sizeof chunked - 2; i++) {
        say(fd, (char[2]){chunked[i], '\0'});
        usleep(200);
    }
    is_answered(fd, "\n" HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
    is_answered(fd, chunked, "HTTP/1.1 200 ", "\"replayed\":true");
    is_answered(fd, HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
    close(fd);
}

/* What some take for the end, and others not: nothing has happened then. */
static void odd_chunks_are_refused(void **state)
{
    static const char *const ends[] = {"0\n\n", "0x0\r\n\r\n", "\r\n", "0\r\r\n\r\n", "-0\r\n\r\n"};
    struct rig *r = rig_of(state);
    char text[1000];
    size_t i;

    for (i = 0; i < sizeof ends / sizeof *ends; i++) {
        snprintf(text, sizeof text,
                 "POST /v1/wins HTTP/1.1\r\nHost: x\r\n" AUTH "Transfer-Encoding: chunked\r\n\r\n"
                 "%zx\r\n%s\r\n%s" HIDDEN,
                 sizeof WIN("odd-chunk") - 1, WIN("odd-chunk"), ends[i]);
        ends_with(rig_dial(r), text, "HTTP/1.1 400 ");
    }
    r->key = "provider";
    rig_get(r, "/v1/transactions/odd-chunk");
    assert_problem(r, 404, "unknown_transaction");
}

/* CivetWeb 1.16 skips an extension or a trailer, and serves the request behind it. 1.15 ends the
 * connection instead. Neither reads a part of one as a request. */
static void nothing_hides_in_an_extension_or_a_trailer(void **state)
{
    static const struct {
        const char *text;
        bool is_complete;
    } ends[] = {{"0;a=b\r\n\r\n", true},
                {"0\r\nX: y\r\n\r\n", true},
                {"0\r\nGET", false},
                {"0\r\nXX", false},
                {"0\r\n", false}};
    const bool skips = strcmp(mg_version(), "1.15") != 0;
    char text[1000];
    struct bytes b;

    bytes_init(&b);
    for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        int fd = rig_dial(rig_of(state));

        snprintf(text, sizeof text,
                 "GET /healthz HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n%s" HIDDEN,
                 ends[i].text);
        say(fd, text);
        hear(fd, NULL, &b);
        assert_int_equal(answers(&b), 1 + (skips && ends[i].is_complete));
        close(fd);
    }
    bytes_release(&b);
}

/* As a proxy is asked, and as all servers are to understand. */
static void a_whole_address_is_a_path(void **state)
{
    struct rig *r = rig_of(state);
    int fd = rig_dial(r);
    char text[300];

    snprintf(text, sizeof text,
             "GET http://x:%u/v1/players/alice/balances?odd=1 HTTP/1.1\r\n" AUTH "\r\n",
             api_server_port(r->server));
    is_answered(fd, text, "HTTP/1.1 400 ", "odd");
    is_answered(fd, HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
    ends_with(rig_dial(r), "GET http://127.0.0.1:8080/healthz HTTP/1.1\r\nHost: x\r\n\r\n",
              "HTTP/1.1 200 ");
    ends_with(rig_dial(r),
              "GET HTTPS://other/v1/players/alice/balances?consistency=stale HTTP/1.1\r\n" AUTH
              "\r\n",
              "HTTP/1.1 200 ");
    ends_with(rig_dial(r), "GET http://x HTTP/1.1\r\n\r\n", "HTTP/1.1 400 ");
    ends_with(rig_dial(r), "OPTIONS * HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 404 ");
    close(fd);
    ends_with(rig_dial(r), "GET * HTTP/1.1\r\n\r\n", "HTTP/1.1 400 ");
    ends_with(rig_dial(r), "GET http:///healthz HTTP/1.1\r\n\r\n", "HTTP/1.1 400 ");
    ends_with(rig_dial(r), "CONNECT x:80 HTTP/1.1\r\n\r\n", "HTTP/1.1 400 ");
}

static void who_waited_for_a_word_goes_on(void **state)
{
    struct rig *r = rig_of(state);
    char text[500];
    int fd = rig_dial(r);

    snprintf(text, sizeof text,
             "POST /v1/wins HTTP/1.1\r\nHost: x\r\n" AUTH
             "Expect: 100-continue\r\nContent-Length: %zu\r\n\r\n",
             sizeof WIN("word-1") - 1);
    is_answered(fd, text, "HTTP/1.1 100 ", "\r\n\r\n");
    is_answered(fd, WIN("word-1"), "HTTP/1.1 200 ", "\"hash\":");
    is_answered(fd, HEALTH, "HTTP/1.1 200 ", "\"alive\"}");
    close(fd);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_request_hides_behind_an_odd_header),
        cmocka_unit_test(later_requests_are_looked_at_as_well),
        cmocka_unit_test(what_the_web_server_ends_is_said_to_end),
        cmocka_unit_test(slow_heads_are_looked_at_as_well),
        cmocka_unit_test(a_refused_connection_ends),
        cmocka_unit_test_setup_teardown(a_rejected_request_may_be_sent_whole, rig_open_patient,
                                        rig_close),
        cmocka_unit_test(lines_end_with_both_characters),
        cmocka_unit_test(a_request_without_headers_is_the_last),
        cmocka_unit_test(a_blank_head_does_not_replay_an_earlier_request),
        cmocka_unit_test(nothing_hides_in_an_extension_or_a_trailer),
        cmocka_unit_test(a_head_of_over_16_kib_is_too_large),
        cmocka_unit_test_setup_teardown(chunks_end_where_they_end, rig_open_patient, rig_close),
        cmocka_unit_test(odd_chunks_are_refused),
        cmocka_unit_test(a_whole_address_is_a_path),
        cmocka_unit_test(who_waited_for_a_word_goes_on),
    };

    return cmocka_run_group_tests(tests, rig_open, rig_close);
}
