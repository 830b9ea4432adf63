/* A client that says what it likes, byte by byte, and hears what comes. Included by tests only. */
#ifndef FLORIN_WIRE_FIXTURE_H
#define FLORIN_WIRE_FIXTURE_H

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>

#include "tests/unit/support/api_fixture.h"

#define AUTH    "Authorization: Bearer provider.0123456789abcdef\r\n"
#define WIN(id) "{\"id\":\"" id "\",\"player\":\"alice\",\"currency\":\"EUR\",\"amount\":\"1\"}"

/* False when the server hung up on us meanwhile. */
static inline bool put(int fd, const void *data, size_t len)
{
    while (len > 0) {
        ssize_t n = send(fd, data, len, MSG_NOSIGNAL);

        if (n <= 0) {
            return false;
        }
        data = (const char *)data + n;
        len -= (size_t)n;
    }
    return true;
}

static inline void say(int fd, const char *text)
{
    put(fd, text, strlen(text));
}

/* Reads until the server hangs up, or until `until` is in what came; NUL-terminated. */
static inline void hear(int fd, const char *until, struct bytes *out)
{
    bytes_clear(out);
    for (;;) {
        struct pollfd p = {.fd = fd, .events = POLLIN};
        char buf[4096];
        ssize_t n;

        assert_int_equal(poll(&p, 1, 30000), 1);
        n = recv(fd, buf, sizeof buf, 0);
        if (n <= 0) {
            break;
        }
        bytes_append(out, buf, (size_t)n);
        bytes_append_u8(out, 0);
        out->len--;
        if (until != NULL && strstr((char *)out->base, until) != NULL) {
            break;
        }
    }
    bytes_append_u8(out, 0);
    out->len--;
}

static inline bool heard(const struct bytes *b, const char *text)
{
    return strstr((const char *)b->base, text) != NULL;
}

/* Says it on a new connection, and expects a problem and the end of the connection. */
static inline void refused(struct rig *r, const char *text, const char *status_line)
{
    struct bytes b;
    int fd = rig_dial(r);

    bytes_init(&b);
    say(fd, text);
    hear(fd, NULL, &b);
    if (strncmp((char *)b.base, status_line, strlen(status_line)) != 0) {
        print_error("for %.60s...: %s\n", text, (char *)b.base);
    }
    assert_memory_equal(b.base, status_line, strlen(status_line));
    assert_true(heard(&b, "\r\nContent-Type: application/problem+json\r\n"));
    assert_true(heard(&b, "\r\nFlorin-Node: 2\r\n"));
    assert_true(heard(&b, "\r\nFlorin-Leader: "));
    assert_true(heard(&b, "\r\nConnection: close\r\n"));
    assert_true(heard(&b, "\"code\":\""));
    bytes_release(&b);
    close(fd);
}

#endif
