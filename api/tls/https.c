/* The relay's listener, connection limit, shutdown and certificate. https_link.c copies the bytes
 * of one connection, and https_queue.c schedules the handshakes.
 *
 * The limit counts all connections together, and not those of each address. To make room, the relay
 * evicts the client for which it has waited longest, but only after 100 ms of waiting. It never
 * evicts a connection that is waiting for the web server's response, nor one whose handshake is
 * waiting for the relay itself.
 *
 * A reload changes only new connections; open connections keep the old certificate. Failed
 * handshakes are counted in the metrics, but the log gets at most one line in 10 s, which names
 * only the latest client. At shutdown, output that a client has not read within 2 s is dropped. */
#define _GNU_SOURCE 1 /* accept4, pthread_setname_np */
#include "api/tls/https.h"

#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "api/http/descriptors.h"
#include "api/tls/https_private.h"
#include "api/tls/https_tls.h"
#include "statemachine/base/alloc.h"

enum {
    BACKLOG = 1024,
    ACCEPTS = 16, /* in one turn of the loop */
    TICK_MS = 20,
    GRACE_MS = 100, /* a client is evicted only after it has been waited for this long */
    SAY_EVERY_MS = 10000,
    STOP_MS = 2000,
};

static uint64_t now_ms(const struct https *h)
{
    return uv_now(&h->loop);
}

/* ---- links ---- */

void https_failed(struct https *h, const struct link *l, const char *why)
{
    char from[NETWORK_TEXT_MAX];

    metrics_count_https_failed(h->options.metrics);
    h->unsaid++;
    if (h->said_ms != 0 && now_ms(h) - h->said_ms < SAY_EVERY_MS) {
        return;
    }
    address_print(l->address, from);
    report(h->options.reporter, LEVEL_INFO, "api", "TLS handshakes of clients failed",
           "count=%u from=%s why=\"%s\"", h->unsaid, from, why);
    h->said_ms = now_ms(h);
    h->unsaid = 0;
}

static void on_tick(uv_timer_t *tick);

void https_link_began(struct https *h, struct link *l)
{
    l->prev = h->newest;
    if (h->newest != NULL) {
        h->newest->next = l;
    } else {
        h->oldest = l;
    }
    h->newest = l;
    h->n_links++;
    if (!h->options.plain) {
        metrics_count_https(h->options.metrics, h->n_links);
    }
    if (!uv_is_active((uv_handle_t *)&h->tick)) {
        uv_timer_start(&h->tick, on_tick, TICK_MS, TICK_MS);
    }
}

void https_link_ended(struct https *h, struct link *l)
{
    *(l->prev != NULL ? &l->prev->next : &h->oldest) = l->next;
    *(l->next != NULL ? &l->next->prev : &h->newest) = l->prev;
    h->n_links--;
    if (!h->options.plain) {
        metrics_set_https_connections(h->options.metrics, h->n_links);
    }
}

static bool is_full(const struct https *h)
{
    unsigned delayed = h->options.delays == NULL ? 0 : delays_count(h->options.delays);

    return h->n_links >= h->options.connections_max + delayed;
}

/* Makes room for one connection, by evicting the client that has been waited for longest. Returns
 * false if there is still no room. */
static bool make_room(struct https *h)
{
    struct link *longest = NULL;
    struct link *l;

    for (l = h->oldest; l != NULL; l = l->next) {
        if (link_waits(l) && !l->queued && now_ms(h) - l->since_ms >= GRACE_MS &&
            (longest == NULL || l->since_ms < longest->since_ms)) {
            longest = l;
        }
    }
    if (longest == NULL) {
        return false;
    }
    metrics_count_cut(h->options.metrics);
    link_cut(longest);
    return !is_full(h); /* the evicted link still counts while it is in LINK_PARTING */
}

/* ---- listening ---- */

static void on_listener(uv_poll_t *poll, int status, int events);

static void listen_again(struct https *h)
{
    if (!h->listens && h->stop_by_ms == 0) {
        h->listens = uv_poll_start(&h->listener, UV_READABLE, on_listener) == 0;
    }
}

/* Stops accepting connections until the next tick. */
static void listen_later(struct https *h)
{
    uv_poll_stop(&h->listener);
    h->listens = false;
    uv_timer_start(&h->tick, on_tick, TICK_MS, TICK_MS);
}

static void on_listener(uv_poll_t *poll, int status, int events)
{
    struct https *h = poll->data;
    int i;

    (void)events;
    if (status != 0) {
        listen_later(h);
        return;
    }
    for (i = 0; i < ACCEPTS; i++) {
        struct sockaddr_storage from;
        socklen_t len = sizeof from;
        int fd;

        if (is_full(h) && !make_room(h)) {
            listen_later(h);
            return;
        }
        fd = accept4(h->listen_fd, (struct sockaddr *)&from, &len, SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (fd >= 0) {
            link_begin(h, fd, (struct sockaddr *)&from);
        } else if (errno == EAGAIN) {
            return;
        } else if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM) {
            listen_later(h);
            return;
        } /* any other error concerns a client that has already gone */
    }
}

static int listen_on(struct https *h, const struct addrinfo *at)
{
    const int one = 1;
    struct socket_end own;

    h->listen_fd = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (h->listen_fd < 0 ||
        setsockopt(h->listen_fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one) != 0 ||
        bind(h->listen_fd, at->ai_addr, at->ai_addrlen) != 0 ||
        listen(h->listen_fd, BACKLOG) != 0 || !descriptor_own_end(h->listen_fd, &own)) {
        return -1;
    }
    h->port = (unsigned)own.port;
    return 0;
}

static int open_listener(struct https *h, struct fault *fault)
{
    struct addrinfo *list = NULL;
    const char *why = address_resolve(h->options.listen, &list);

    if (why == NULL) {
        why = listen_on(h, list) == 0 ? NULL : strerror(errno);
        freeaddrinfo(list);
    }
    return why == NULL ? 0
                       : fault_set(fault,
                                   "can't serve %s on %s: %s; check that the address belongs to "
                                   "this host and the port is free",
                                   h->options.plain ? "HTTP" : "HTTPS", h->options.listen, why);
}

/* ---- timeouts and shutdown ---- */

static void end_if_empty(struct https *h)
{
    if (h->stop_by_ms != 0 && h->n_links == 0 && !uv_is_closing((uv_handle_t *)&h->tick)) {
        uv_close((uv_handle_t *)&h->tick, NULL);
        uv_close((uv_handle_t *)&h->slice, NULL);
        uv_close((uv_handle_t *)&h->wake, NULL);
    }
}

static void on_tick(uv_timer_t *tick)
{
    struct https *h = tick->data;
    struct link *l, *next;

    for (l = h->oldest; l != NULL; l = next) {
        next = l->next; /* link_look and link_drop can free only `l` itself */
        if (h->stop_by_ms != 0 && now_ms(h) >= h->stop_by_ms) {
            link_drop(l);
        } else {
            link_look(l);
        }
    }
    listen_again(h);
    if (h->n_links == 0) {
        uv_timer_stop(&h->tick);
    }
    end_if_empty(h);
}

static void on_wake(uv_async_t *wake)
{
    struct https *h = wake->data;
    struct link *l, *next;

    if (!atomic_load(&h->stopping) || h->stop_by_ms != 0) {
        return;
    }
    h->stop_by_ms = now_ms(h) + STOP_MS;
    uv_close((uv_handle_t *)&h->listener, NULL);
    close(h->listen_fd);
    h->listen_fd = -1;
    for (l = h->oldest; l != NULL; l = next) {
        next = l->next;
        if (link_waits(l) && l->stage != LINK_FLUSHING && l->down.base == NULL) {
            link_cut(l);
        }
    }
    end_if_empty(h);
}

static void *run(void *context)
{
    struct https *h = context;

    pthread_setname_np(pthread_self(), "https-relay");
    uv_run(&h->loop, UV_RUN_DEFAULT);
    return NULL;
}

/* The node's main loop handles signals, so this thread blocks all of them. That includes SIGPIPE,
 * which OpenSSL raises when it writes to a client that has gone. */
static int start_thread(struct https *h)
{
    sigset_t all, before;
    int rv;

    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    rv = pthread_create(&h->thread, NULL, run, h);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return rv;
}

static int start_loop(struct https *h, struct fault *fault)
{
    int rv = uv_loop_init(&h->loop);

    if (rv == 0 &&
        (uv_async_init(&h->loop, &h->wake, on_wake) != 0 ||
         uv_timer_init(&h->loop, &h->tick) != 0 || uv_idle_init(&h->loop, &h->slice) != 0 ||
         uv_poll_init(&h->loop, &h->listener, h->listen_fd) != 0)) {
        abort_with("cannot start the event loop of the TLS relay");
    }
    if (rv != 0) {
        return fault_set(fault,
                         "cannot start the HTTPS event loop: %s; check the limit of open files",
                         uv_strerror(rv));
    }
    h->wake.data = h->tick.data = h->slice.data = h->listener.data = h;
    TAILQ_INIT(&h->handshakes);
    listen_again(h);
    if ((rv = start_thread(h)) != 0) {
        return fault_set(fault, "cannot start the HTTPS thread: %s; raise the task limit",
                         strerror(rv));
    }
    return 0;
}

/* ---- certificates, and the functions of https.h ---- */

static const char *why_not_now(const SSL_CTX *context)
{
    int64_t now = time(NULL);

    if (https_tls_begins_s(context) > now) {
        return "it is not valid yet; check the clock";
    }
    return https_tls_ends_s(context) < now ? "it has expired" : NULL;
}

static void release(struct https *h)
{
    SSL_CTX_free(h->context);
    pthread_mutex_destroy(&h->lock);
    if (h->listen_fd >= 0) {
        close(h->listen_fd);
    }
    free(h);
}

int https_open(struct https **https, const struct https_options *options, struct fault *fault)
{
    struct https *h = calloc(1, sizeof *h);
    const char *why;

    *https = NULL;
    if (h == NULL) {
        return fault_set(fault, "out of memory");
    }
    h->options = *options;
    h->listen_fd = -1;
    pthread_mutex_init(&h->lock, NULL);
    h->context = options->plain ? NULL : https_tls_open(&options->files, fault);
    if ((h->context == NULL && !options->plain) || open_listener(h, fault) != 0 ||
        start_loop(h, fault) != 0) {
        release(h);
        return -1;
    }
    *https = h;
    if (options->plain) {
        return 0;
    }
    why = why_not_now(h->context);
    if (why != NULL) {
        report(options->reporter, LEVEL_WARN, "api",
               "the HTTPS certificate is not valid now: clients will reject it",
               "file=\"%s\" why=\"%s\" remedy=\"check this host's clock, or install a new "
               "certificate; see docs/operating/tls.md\"",
               options->files.certificate, why);
    }
    metrics_set_https_end(options->metrics, https_tls_path_ends_s(h->context));
    return 0;
}

unsigned https_port(const struct https *h)
{
    return h->port;
}

int https_reload(struct https *h, const struct https_files *files, struct fault *fault)
{
    SSL_CTX *fresh = https_tls_open(files, fault);
    const char *why = fresh == NULL ? NULL : why_not_now(fresh);
    SSL_CTX *old;

    if (why != NULL) {
        fault_set(fault, "%s: %s", files->certificate, why);
        SSL_CTX_free(fresh);
        return -1;
    }
    if (fresh == NULL) {
        return -1;
    }
    metrics_set_https_end(h->options.metrics, https_tls_path_ends_s(fresh));
    pthread_mutex_lock(&h->lock);
    old = h->context;
    h->context = fresh;
    pthread_mutex_unlock(&h->lock);
    SSL_CTX_free(old); /* open connections hold their own references */
    return 0;
}

int64_t https_valid_s(struct https *h)
{
    int64_t ends;

    pthread_mutex_lock(&h->lock);
    ends = https_tls_ends_s(h->context);
    pthread_mutex_unlock(&h->lock);
    return ends - time(NULL);
}

void https_close(struct https *h)
{
    if (h == NULL) {
        return;
    }
    atomic_store(&h->stopping, true);
    uv_async_send(&h->wake);
    pthread_join(h->thread, NULL);
    uv_loop_close(&h->loop);
    release(h);
}
