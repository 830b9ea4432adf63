/* Streamed uploads, raw bodies and mount hooks. This file replaces api/router/mounts.c at link
 * time, so the real server runs with the routes below. */
#include "api/router/mounts.h"
#include "tests/unit/support/wire_fixture.h"

enum { BLOCK = 64 * 1024, BLOCKS_MAX = 48, UPLOAD_MAX = BLOCKS_MAX * BLOCK, TIMEOUT_MS = 2000 };

#define UPLOAD "POST /upload HTTP/1.1\r\nConnection: close\r\n"

static int count_body(struct exchange *x)
{
    char buffer[5000];
    uint64_t total = 0;
    int n;

    while ((n = exchange_read(x, buffer, sizeof buffer)) > 0) {
        total += (uint64_t)n;
    }
    writer_u64(&x->w, total);
    return n;
}

static int echo(struct exchange *x)
{
    const char *tag = exchange_header(x, "x-tag");

    exchange_add_header(x, "Rest", x->rest);
    exchange_add_header(x, "Tag", tag != NULL ? tag : "no\r\ntag");
    bytes_append(x->out, x->body.base, x->body.len);
    return 0;
}

static void write_error(struct exchange *x)
{
    bytes_append(x->out, x->problem.code, strlen(x->problem.code));
}

static const struct route routes[] = {
    {"POST", "/upload", 1U << ROLE_PROVIDER, BODY_STREAM, .handle = count_body,
     .stream_max = UPLOAD_MAX},
    {"POST", "/echo/{rest...}", 0, BODY_RAW, .handle = echo},
};
static const struct mount mount = {"/", routes, 2, .fail = write_error};

const struct mount *mounts_find(const char *path)
{
    (void)path;
    return &mount;
}

int mounts_route_count(void)
{
    return mount.n_routes;
}

int mounts_route_number(const struct exchange *x)
{
    return x->route == NULL ? -1 : (int)(x->route - routes);
}

static int begin(void **state, const char *text)
{
    int fd = rig_dial(rig_of(state));

    say(fd, text);
    return fd;
}

static void expect(int fd, const char *status_line, const char *ending)
{
    struct bytes b;

    bytes_init(&b);
    hear(fd, ending, &b);
    assert_true(heard(&b, ending));
    assert_memory_equal(b.base, status_line, strlen(status_line));
    bytes_release(&b);
    close(fd);
}

static const char block[BLOCK];

static void an_upload_may_outlast_the_timeout_while_it_progresses(void **state)
{
    int fd = begin(state, UPLOAD AUTH "Content-Length: 3145728\r\n\r\n");

    for (int i = 0; i < BLOCKS_MAX; i++) {
        assert_true(put(fd, block, BLOCK));
        usleep(TIMEOUT_MS * 1500 / BLOCKS_MAX);
    }
    expect(fd, "HTTP/1.1 200", "\r\n\r\n3145728");
}

static void a_stalled_or_truncated_upload_fails(void **state)
{
    int fd = begin(state, UPLOAD AUTH "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n");

    shutdown(fd, SHUT_WR);
    expect(fd, "HTTP/1.1 400", "\r\n\r\nmalformed");
    expect(begin(state, UPLOAD AUTH "Content-Length: 9\r\n\r\nabc"), "HTTP/1.1 400",
           "\r\n\r\nmalformed");
}

static void key_and_size_are_checked_before_the_body(void **state)
{
    expect(begin(state, UPLOAD "Expect: 100-continue\r\nContent-Length: 9\r\n\r\n"), "HTTP/1.1 401",
           "\r\n\r\nbad_credentials");
    expect(begin(state, UPLOAD AUTH "Content-Length: 3145729\r\n\r\n"), "HTTP/1.1 413",
           "\r\n\r\ntoo_large");
}

static void a_chunked_upload_stops_at_the_limit(void **state)
{
    int fd = begin(state, UPLOAD AUTH "Transfer-Encoding: chunked\r\n\r\n600000\r\n");

    for (int i = 0; i < 2 * BLOCKS_MAX; i++) {
        assert_true(put(fd, block, BLOCK));
    }
    expect(fd, "HTTP/1.1 413", "\r\n\r\ntoo_large");
}

static void a_handler_sees_the_raw_request(void **state)
{
    expect(begin(state,
                 "POST /echo/a%2F/..//b HTTP/1.1\r\nX-Tag:  t \r\nContent-Length: 3\r\n\r\na=1"),
           "HTTP/1.1 200", "\r\nRest: a%2F/..//b\r\nTag: t\r\n\r\na=1");
    expect(begin(state, "POST /echo/ HTTP/1.1\r\nX-Tag: 1\r\nX-Tag: 2\r\n\r\n"), "HTTP/1.1 200",
           "\r\nRest: \r\nTag: no  tag\r\n\r\n");
}

static int set_up(void **state)
{
    return rig_open_for(state, NULL, TIMEOUT_MS, FEATURE_LEVEL_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_upload_may_outlast_the_timeout_while_it_progresses),
        cmocka_unit_test(a_stalled_or_truncated_upload_fails),
        cmocka_unit_test(key_and_size_are_checked_before_the_body),
        cmocka_unit_test(a_chunked_upload_stops_at_the_limit),
        cmocka_unit_test(a_handler_sees_the_raw_request),
    };

    return cmocka_run_group_tests(tests, set_up, rig_close);
}
