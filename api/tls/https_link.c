/* A link: one client's connection through the relay, and its connection to the web server.
 *
 * Every event leads to link_turn, which does what the link's stage (enum link_stage) allows without
 * blocking, and then sets the events to wait for. link_turn is told which socket is ready only to
 * save a useless call on the other socket.
 *
 * "Up" is towards the web server, and "down" towards the client. If the receiver does not take all
 * of a piece, the rest is kept, and nothing more is read in that direction until the rest has been
 * delivered. */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "api/tls/https_private.h"
#include "api/tls/https_tls.h"
#include "statemachine/base/alloc.h"

enum {
    PIECES = 4,       /* per direction in one turn, so that other links get their turns */
    LINGER_MS = 2000, /* for the client to close its side, after the relay has closed its own */
    STOP_LINGER_MS = 200,
    /* The kernel's receive buffer on the connection to the web server. It is limited so that a
     * response that the client does not read backs up into the web server, whose timeouts then
     * apply. */
    INNER_BUFFER = 128 * 1024,
};

enum { READ_LATER = -1, READ_FAILED = -2 };

static void link_turn(struct link *l, bool client, bool server);

static void enter(struct link *l, enum link_stage stage, uint64_t for_ms)
{
    l->stage = stage;
    l->since_ms = uv_now(&l->https->loop);
    l->until_ms = for_ms == 0 ? 0 : l->since_ms + for_ms;
}

/* ---- undelivered bytes ---- */

static void rest_keep(struct link_rest *r, const char *data, size_t len)
{
    r->base = xmalloc(len);
    memcpy(r->base, data, len);
    r->at = 0;
    r->len = len;
}

static void rest_release(struct link_rest *r)
{
    free(r->base);
    *r = (struct link_rest){NULL};
}

/* ---- sockets ---- */

static void on_closed(uv_handle_t *handle)
{
    struct link *l = handle->data;

    l->handles--;
    if (l->ended && l->handles == 0) {
        free(l);
    }
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
    struct link *l = poll->data;
    struct link_end *e = poll == &l->client.poll ? &l->client : &l->server;

    (void)events;
    if (status != 0) {
        e->events = 0; /* libuv has stopped watching; reading or writing will tell why */
    }
    if (l->stage == LINK_SHAKING) {
        uv_poll_stop(poll);
        e->events = 0;
        https_queue_add(l->https, l);
    } else {
        link_turn(l, e == &l->client, e == &l->server);
    }
}

static void end_open(struct link *l, struct link_end *e, int fd)
{
    const int one = 1;

    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    if (uv_poll_init(&l->https->loop, &e->poll, fd) != 0) {
        abort_with("cannot watch a new socket");
    }
    e->poll.data = l;
    e->fd = fd;
    e->events = 0;
    l->handles++;
}

static void end_close(struct link_end *e)
{
    if (e->fd >= 0) {
        uv_close((uv_handle_t *)&e->poll, on_closed);
        close(e->fd);
        e->fd = -1;
    }
}

static void end_watch(struct link_end *e, int events)
{
    if (e->fd < 0 || e->events == events) {
        return;
    }
    e->events = events;
    if (events == 0) {
        uv_poll_stop(&e->poll);
    } else {
        uv_poll_start(&e->poll, events, on_ready);
    }
}

static void close_client(struct link *l)
{
    https_queue_remove(l->https, l);
    SSL_free(l->ssl);
    l->ssl = NULL;
    end_close(&l->client);
    rest_release(&l->up);
    rest_release(&l->down);
}

static void close_server(struct link *l)
{
    if (l->server.fd >= 0) {
        https_clients_drop(l->https->options.clients, l->port);
        end_close(&l->server);
    }
    rest_release(&l->up);
}

void link_drop(struct link *l)
{
    close_client(l);
    close_server(l);
    https_link_ended(l->https, l);
    l->ended = true;
    if (l->handles == 0) {
        free(l);
    }
}

/* ---- the web server's side ---- */

/* Connects to the web server, once the client's first byte has arrived. Returns false on
 * failure. */
static bool dial(struct link *l)
{
    struct sockaddr_in to = {.sin_family = AF_INET,
                             .sin_port = htons(l->https->options.server_port)};
    struct sockaddr_in own;
    socklen_t len = sizeof own;
    const int buffer = INNER_BUFFER;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd < 0) {
        return false;
    }
    inet_pton(AF_INET, HTTPS_INNER_ADDRESS, &to.sin_addr);
    setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &buffer, sizeof buffer);
    if ((connect(fd, (struct sockaddr *)&to, sizeof to) != 0 && errno != EINPROGRESS) ||
        getsockname(fd, (struct sockaddr *)&own, &len) != 0) {
        close(fd);
        return false;
    }
    /* The entry comes in time: the web server looks for it only after it has received a request. */
    l->port = ntohs(own.sin_port);
    https_clients_put(l->https->options.clients, l->port, l->address);
    end_open(l, &l->server, fd);
    enter(l, LINK_OPEN, 0);
    return true;
}

/* Returns the number of bytes sent, 0 if the socket takes none at present, or -1 if it has
 * failed. */
static ssize_t to_socket(int fd, const char *data, size_t len)
{
    ssize_t n = send(fd, data, len, MSG_NOSIGNAL | MSG_DONTWAIT);

    if (n < 0) {
        return errno == EAGAIN || errno == EINTR ? 0 : -1;
    }
    return n;
}

static ssize_t to_server(struct link *l, const char *data, size_t len)
{
    return to_socket(l->server.fd, data, len);
}

/* ---- the client's side ---- */

/* Call this after an SSL call that has not succeeded. Returns true if that call only has to wait
 * for the socket, and false if the connection has failed. */
static bool later(struct link *l)
{
    switch (SSL_get_error(l->ssl, 0)) {
    case SSL_ERROR_WANT_READ:
        return true;
    case SSL_ERROR_WANT_WRITE:
        l->wants_write = true;
        return true;
    default:
        return false;
    }
}

static ssize_t to_tls(struct link *l, const char *data, size_t len)
{
    size_t n = 0;

    ERR_clear_error();
    if (SSL_write_ex(l->ssl, data, len, &n) == 1) {
        return (ssize_t)n;
    }
    l->needs_read = SSL_get_error(l->ssl, 0) == SSL_ERROR_WANT_READ;
    return later(l) ? 0 : -1;
}

/* Sends to the client, and starts answer_timeout_ms when the client takes nothing. The relay needs
 * this timeout of its own: it would see CivetWeb's close only after all the output before it. */
static ssize_t to_client(struct link *l, const char *data, size_t len)
{
    ssize_t n = l->ssl != NULL ? to_tls(l, data, len) : to_socket(l->client.fd, data, len);

    if (l->stage == LINK_OPEN && (n > 0 || l->until_ms == 0)) {
        enter(l, LINK_OPEN, n > 0 ? 0 : l->https->options.answer_timeout_ms);
    }
    return n;
}

/* Reads into the relay's buffer. Returns the byte count, 0 at the end, READ_LATER or READ_FAILED.
 */
static ssize_t from_client(struct link *l)
{
    size_t n = 0;

    if (l->ssl == NULL) {
        ssize_t got = recv(l->client.fd, l->https->piece, HTTPS_PIECE, MSG_DONTWAIT);

        return got >= 0 ? got : (errno == EAGAIN ? READ_LATER : READ_FAILED);
    }
    ERR_clear_error();
    if (SSL_read_ex(l->ssl, l->https->piece, HTTPS_PIECE, &n) == 1 ||
        SSL_get_error(l->ssl, 0) == SSL_ERROR_ZERO_RETURN) {
        return (ssize_t)n;
    }
    return later(l) ? READ_LATER : READ_FAILED;
}

/* ---- both ways ---- */

typedef ssize_t deliver(struct link *l, const char *data, size_t len);

/* Delivers as much of the rest as the receiver takes. Returns false if the receiver has failed. */
static bool rest_deliver(struct link *l, struct link_rest *r, deliver *to)
{
    while (r->base != NULL) {
        ssize_t n = to(l, r->base + r->at, r->len - r->at);

        if (n <= 0) {
            return n == 0;
        }
        r->at += (size_t)n;
        if (r->at == r->len) {
            rest_release(r);
        }
    }
    return true;
}

/* Like rest_deliver, for the `len` bytes that have just been read into the relay's buffer. `r`
 * keeps the bytes that the receiver does not take. */
static bool piece_deliver(struct link *l, struct link_rest *r, deliver *to, size_t len)
{
    const char *piece = l->https->piece;
    ssize_t n = to(l, piece, len);

    if (n >= 0 && (size_t)n < len) {
        rest_keep(r, piece + n, len - (size_t)n);
        return rest_deliver(l, r, to);
    }
    return n >= 0;
}

/* Stops sending to the web server, which has responded without reading everything, or is stopping.
 * Its output still goes to the client. */
static void end_up(struct link *l)
{
    l->up_ended = true;
    rest_release(&l->up);
}

/* Copies from the client to the web server. Returns false if the client is gone. */
static bool pump_up(struct link *l)
{
    int i;

    if (!rest_deliver(l, &l->up, to_server)) {
        end_up(l);
    }
    for (i = 0; i < PIECES && !l->up_ended && l->up.base == NULL; i++) {
        ssize_t n = from_client(l);

        if (n < 0) {
            return n == READ_LATER;
        }
        if (n == 0) {
            l->up_ended = true;
            if (l->server.fd < 0) {
                return false; /* the client closed without sending anything */
            }
            shutdown(l->server.fd, SHUT_WR);
        } else if (l->server.fd < 0 && !dial(l)) {
            return false;
        } else if (!piece_deliver(l, &l->up, to_server, (size_t)n)) {
            end_up(l);
        } else if (n < HTTPS_PIECE) {
            break; /* any further bytes cause another event */
        }
    }
    return true;
}

static bool pump_down(struct link *l)
{
    int i;

    if (!rest_deliver(l, &l->down, to_client)) {
        return false;
    }
    for (i = 0; i < PIECES && l->server.fd >= 0 && l->down.base == NULL; i++) {
        ssize_t n = recv(l->server.fd, l->https->piece, HTTPS_PIECE, MSG_DONTWAIT);

        if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
            break;
        }
        if (n <= 0) {
            close_server(l);
            enter(l, LINK_FLUSHING, l->https->options.answer_timeout_ms);
        } else if (!piece_deliver(l, &l->down, to_client, (size_t)n)) {
            return false;
        } else if (n < HTTPS_PIECE) {
            break; /* any further bytes cause another event */
        }
    }
    return true;
}

/* ---- stages ---- */

static void linger(struct link *l)
{
    l->wants_write = false;
    shutdown(l->client.fd, SHUT_WR);
    enter(l, LINK_LINGERING, l->https->stop_by_ms == 0 ? LINGER_MS : STOP_LINGER_MS);
}

/* Gives a readable error to a client that has sent plain HTTP to the HTTPS port. */
static void answer_plain(struct link *l)
{
    static const char answer[] =
        "HTTP/1.1 400 Bad Request\r\nContent-Type: application/problem+json\r\n"
        "Content-Length: 98\r\nConnection: close\r\n\r\n"
        "{\"status\":400,\"code\":\"malformed\",\"title\":\"This port speaks HTTPS.\","
        "\"detail\":\"Use https:// here.\"}\n";

    (void)!send(l->client.fd, answer, sizeof answer - 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

/* Advances the TLS handshake. Returns false if the client is gone. */
static bool shake(struct link *l)
{
    ERR_clear_error();
    if (SSL_accept(l->ssl) == 1) {
        enter(l, LINK_OPEN, l->https->options.idle_timeout_ms);
        return true;
    }
    if (later(l)) {
        return true;
    }
    /* A client that has sent nothing, such as a check of the port, is not a failed handshake. */
    if (BIO_number_read(SSL_get_rbio(l->ssl)) == 0) {
        return false;
    }
    if (ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_HTTP_REQUEST) {
        answer_plain(l);
    }
    https_failed(l->https, l, https_tls_why());
    linger(l); /* lets the client read the TLS alert */
    return true;
}

static bool flush(struct link *l)
{
    if (!rest_deliver(l, &l->down, to_client)) {
        return false;
    }
    if (l->down.base == NULL) {
        ERR_clear_error();
        if (l->ssl == NULL || SSL_shutdown(l->ssl) >= 0) {
            linger(l);
        } else {
            return later(l);
        }
    }
    return true;
}

static bool await_hang_up(struct link *l)
{
    int i;

    for (i = 0; i < PIECES; i++) {
        ssize_t n = recv(l->client.fd, l->https->piece, HTTPS_PIECE, MSG_DONTWAIT);

        if (n <= 0) {
            return n < 0 && (errno == EAGAIN || errno == EINTR);
        }
    }
    return true;
}

/* Closes the client's side, and ends the link as soon as that is safe. The socket to the web server
 * stays open until the web server has taken the client's address, or has closed the connection. If
 * the socket were closed earlier, its port could belong to another client by the time the web
 * server looks the port up. */
static void part(struct link *l)
{
    struct https_clients *clients = l->https->options.clients;
    int i;

    if (l->stage != LINK_PARTING) {
        close_client(l);
        enter(l, LINK_PARTING, 0);
        if (l->server.fd >= 0) {
            shutdown(l->server.fd, SHUT_WR);
        }
    }
    for (i = 0; i < PIECES && l->server.fd >= 0; i++) {
        ssize_t n = https_clients_taken(clients, l->port)
                        ? 0
                        : recv(l->server.fd, l->https->piece, HTTPS_PIECE, MSG_DONTWAIT);

        if (n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR)) {
            close_server(l);
        } else if (n < 0) {
            break;
        }
    }
    if (l->server.fd < 0) {
        link_drop(l);
    } else {
        end_watch(&l->server, UV_READABLE);
    }
}

static void watch(struct link *l)
{
    bool reads = l->stage == LINK_SHAKING || l->stage == LINK_LINGERING ||
                 (l->stage == LINK_OPEN && !l->up_ended && l->up.base == NULL);
    bool writes = (l->down.base != NULL && !l->needs_read) || l->wants_write;

    end_watch(&l->client, (reads ? UV_READABLE : 0) | (writes ? UV_WRITABLE : 0));
    end_watch(&l->server,
              (l->down.base == NULL ? UV_READABLE : 0) | (l->up.base != NULL ? UV_WRITABLE : 0));
}

static void link_turn(struct link *l, bool client, bool server)
{
    bool there = l->stage != LINK_PARTING;

    l->wants_write = l->wants_write && !client;
    l->needs_read = l->needs_read && !client;
    if (l->stage == LINK_SHAKING) {
        there = shake(l);
    }
    if (there && l->stage == LINK_OPEN && (client || l->up.base != NULL)) {
        there = pump_up(l);
    }
    if (there && l->stage == LINK_OPEN && (server || l->down.base != NULL)) {
        there = pump_down(l);
    }
    if (there && l->stage == LINK_FLUSHING) {
        there = flush(l);
    }
    if (there && l->stage == LINK_LINGERING) {
        there = await_hang_up(l);
    }
    if (there) {
        watch(l);
    } else {
        part(l);
    }
}

/* ---- for https.c ---- */

void link_begin(struct https *h, int fd, const struct sockaddr *from)
{
    struct link *l = xcalloc(1, sizeof *l);

    l->https = h;
    l->client.fd = l->server.fd = -1;
    address_of_socket(from, l->address);
    if (h->options.plain) {
        enter(l, LINK_OPEN, h->options.idle_timeout_ms);
    } else {
        pthread_mutex_lock(&h->lock);
        l->ssl = SSL_new(h->context);
        pthread_mutex_unlock(&h->lock);
        if (l->ssl == NULL || SSL_set_fd(l->ssl, fd) != 1) {
            abort_with("out of memory");
        }
        enter(l, LINK_SHAKING, h->options.handshake_timeout_ms);
    }
    end_open(l, &l->client, fd);
    https_link_began(h, l);
    if (l->stage == LINK_SHAKING) {
        https_queue_add(h, l);
    } else {
        link_turn(l, true, false);
    }
}

void link_shake(struct link *l)
{
    link_turn(l, true, false);
}

bool link_waits(const struct link *l)
{
    return l->stage != LINK_PARTING && (l->server.fd < 0 || l->down.base != NULL);
}

void link_cut(struct link *l)
{
    if (l->stage == LINK_OPEN && l->ssl != NULL) {
        SSL_shutdown(l->ssl); /* sends close_notify, if the socket has room */
    }
    part(l);
}

void link_look(struct link *l)
{
    if (l->stage == LINK_PARTING) {
        part(l);
    } else if (l->until_ms != 0 && uv_now(&l->https->loop) >= l->until_ms) {
        if (l->stage == LINK_SHAKING) {
            https_failed(l->https, l, "it took too long");
        }
        link_cut(l);
    }
}
