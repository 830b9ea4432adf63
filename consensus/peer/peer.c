/* Peer links: one TCP connection per direction.
 *
 * Each node dials every peer and sends only on what it dialled; it receives only on what it
 * accepted. Two nodes so hold two connections, where one would do, and in return nobody has to
 * decide which of two that crossed survives, a link's state depends on one end's actions alone, and
 * frames of one direction never wait behind the other's. For three or five nodes that is a handful
 * of sockets.
 *
 * A connection that was dialled is read too, only to learn that it ended. A peer that connects anew
 * replaces its older incoming connection: that one is dead, or it would not have dialled. */
#include "consensus/peer/peer_private.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "consensus/os/peer_address.h"
#include "statemachine/base/alloc.h"

static const char *remedy_for(unsigned reason)
{
    switch (reason) {
    case HANDSHAKE_WRONG_PROOF:
        return "copy the cluster's cluster_secret_file to the node that differs, and restart it";
    case HANDSHAKE_OTHER_CLUSTER:
        return "correct cluster_id or the member's address; the nodes of a cluster must all be "
               "formatted, or all be restored from one backup";
    case HANDSHAKE_OTHER_NODE:
    case HANDSHAKE_NO_MEMBER:
        return "compare node_id and peer_listen on both nodes with the member addresses";
    case HANDSHAKE_OTHER_GENERATION:
    case HANDSHAKE_WITHHELD:
        return "the earlier one exits once the later one has committed: finish or undo the restore "
               "or recovery. A drill needs addresses of its own";
    case HANDSHAKE_OTHER_VERSION:
        return "upgrade florind on the older node";
    case HANDSHAKE_NOT_A_PEER:
    case HANDSHAKE_SURPLUS:
    case PEER_CROWDED:
        return "let only cluster nodes reach the peer port, and use TLS on all of them or on none";
    case PEER_TLS:
        return "check both nodes' peer certificates and clocks; see docs/operating/tls.md";
    case PEER_CUT:
        return "start florind on the peer if it has stopped; otherwise its log has the cause";
    case PEER_LOST:
    case PEER_UNREACHABLE:
        return "start florind on the peer, or repair the network; if its data is lost, see "
               "docs/operating/membership.md";
    case PEER_DNS:
        return "check the member's name, and the name servers in /etc/resolv.conf";
    case PEER_TWICE:
        return "if two copies of this node run, stop both and replace the node";
    case PEER_IO:
        return "if it recurs, check the network and the limit of open files";
    default:
        return "if it recurs, check the network, and the peer's load and log";
    }
}

bool peer_links_warn(struct peer_links *links, unsigned reason, const char *message,
                     const char *fields_format, ...)
{
    uint64_t now = uv_now(links->options.loop);
    char fields[512], skipped[48] = "";
    va_list args;

    if (now < links->said[reason].from_ms) {
        links->said[reason].skipped++;
        return false;
    }
    if (links->said[reason].skipped > 0) {
        snprintf(skipped, sizeof skipped, " skipped=%llu",
                 (unsigned long long)links->said[reason].skipped);
    }
    links->said[reason].from_ms = now + PEER_SAY_EVERY_MS;
    links->said[reason].skipped = 0;
    va_start(args, fields_format);
    vsnprintf(fields, sizeof fields, fields_format, args);
    va_end(args);
    report(links->options.reporter, LEVEL_WARN, "consensus", message, "%s%s remedy=\"%s\"", fields,
           skipped, remedy_for(reason));
    return true;
}

enum handshake_result peer_shake(struct peer_links *links, struct handshake *h, const char *data,
                                 size_t len)
{
    enum handshake_result result = handshake_feed(h, data, len);

    if (result == HANDSHAKE_OTHER_GENERATION && links->options.on_generation != NULL) {
        links->options.on_generation(links->options.context, h->peer, h->peer_generation);
    }
    return result;
}

/* ---- sockets ---- */

static int set_option(int fd, int level, int name, unsigned value)
{
    int v = (int)value;

    return setsockopt(fd, level, name, &v, sizeof v) == 0 ? 0 : uv_translate_sys_error(errno);
}

int peer_tune(const struct peer_links *links, uv_tcp_t *tcp)
{
    uv_os_fd_t fd = -1;
    int rv = uv_fileno((const uv_handle_t *)tcp, &fd);

    if (rv == 0) {
        rv = set_option(fd, IPPROTO_TCP, TCP_NODELAY, 1);
    }
    if (rv == 0) {
        rv = set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    }
    if (rv == 0) {
        rv = set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, links->options.keepalive_s);
    }
    if (rv == 0) {
        rv = set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, 1);
    }
    if (rv == 0) {
        rv = set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, links->options.user_timeout_ms);
    }
    return rv;
}

static bool write_whole(uv_tcp_t *tcp, struct slice data)
{
    uv_buf_t buf = uv_buf_init((char *)data.base, (unsigned)data.len);

    return data.len == 0 || uv_try_write((uv_stream_t *)tcp, &buf, 1) == (int)data.len;
}

static bool write_out(uv_tcp_t *tcp, struct tls_session *tls)
{
    bool whole = write_whole(tcp, tls_session_out(tls));

    tls_session_sent(tls);
    return whole;
}

bool peer_write_now(uv_tcp_t *tcp, struct tls_session *tls, const uint8_t *data, size_t len)
{
    struct fault fault;

    if (tls == NULL) {
        return write_whole(tcp, (struct slice){(const char *)data, len});
    }
    return tls_session_write(tls, data, len, &fault) == 0 && write_out(tcp, tls);
}

int peer_shake_tls(uv_tcp_t *tcp, struct tls_session *tls, const char *data, size_t len,
                   struct fault *fault)
{
    int rv = -1;

    if (tls_session_feed(tls, data, len, fault) == 0) {
        rv = tls_session_shake(tls, fault);
    }
    /* After a failure too: the alert tells the other end's log why. */
    if (!write_out(tcp, tls) && rv >= 0) {
        return fault_set(fault, "the connection broke in the TLS handshake");
    }
    return rv;
}

/* ---- waits ---- */

static void on_timer(uv_timer_t *timer);

static uint64_t link_due_ms(const struct peer_link *link)
{
    if (link->out == NULL) {
        return link->redial_at_ms;
    }
    return link->up ? UINT64_MAX : link->out->deadline_ms;
}

void peer_links_rearm(struct peer_links *links)
{
    uint64_t now = uv_now(links->options.loop);
    uint64_t due = UINT64_MAX;
    struct peer_link *link;
    struct peer_inbound *in;

    if (links->closing) {
        return;
    }
    for (link = links->links; link != NULL; link = link->next) {
        due = link_due_ms(link) < due ? link_due_ms(link) : due;
    }
    for (in = links->inbound; in != NULL; in = in->next) {
        due = !in->proven && in->deadline_ms < due ? in->deadline_ms : due;
    }
    uv_timer_stop(&links->timer);
    if (due != UINT64_MAX) {
        uv_timer_start(&links->timer, on_timer, due > now ? due - now : 0, 0);
    }
}

static void link_due(struct peer_link *link)
{
    if (link->out == NULL) {
        peer_link_dial(link);
    } else if (link->out->connected) {
        peer_link_fail(link, PEER_SLOW, "the handshake timed out");
    } else {
        peer_link_fail(link, PEER_UNREACHABLE, "the connection attempt timed out");
    }
}

/* Does one thing that is due; false when there is none. */
static bool do_one_due(struct peer_links *links, uint64_t now)
{
    struct peer_link *link;
    struct peer_inbound *in;

    for (link = links->links; link != NULL; link = link->next) {
        if (link_due_ms(link) <= now) {
            link_due(link);
            return true;
        }
    }
    for (in = links->inbound; in != NULL; in = in->next) {
        if (!in->proven && in->deadline_ms <= now) {
            peer_links_warn(links, PEER_SLOW, "rejected a peer connection",
                            "from=%s why=\"the handshake timed out\"", in->from);
            peer_inbound_drop(in);
            return true;
        }
    }
    return false;
}

static void on_timer(uv_timer_t *timer)
{
    struct peer_links *links = timer->data;

    /* From the start each time: what is done may change the lists. It ends, since what was done is
     * due in the future, or gone. */
    while (do_one_due(links, uv_now(links->options.loop))) {
    }
    peer_links_rearm(links);
}

static void on_check(uv_check_t *check)
{
    peer_links_end_turn(check->data);
}

int peer_links_reload(struct peer_links *links, const struct tls_files *files, struct fault *fault)
{
    char cluster_id[HANDSHAKE_CLUSTER_MAX + 1] = "";
    struct tls *fresh;

    memcpy(cluster_id, links->self.cluster, sizeof links->self.cluster);
    if (tls_open(&fresh, files, cluster_id, links->options.node_id, fault) != 0) {
        return -1;
    }
    tls_close(links->tls);
    links->tls = fresh;
    return 0;
}

int64_t peer_links_end_s(const struct peer_links *links)
{
    return links->tls == NULL ? 0 : tls_end_s(links->tls);
}

void peer_links_set_standing(struct peer_links *links, enum handshake_standing standing)
{
    links->self.standing = standing;
}

uint16_t peer_links_port(const struct peer_links *links)
{
    return links->port;
}

/* ---- open and close ---- */

static int listen_address(uv_loop_t *loop, const char *text, struct sockaddr_storage *address,
                          bool anywhere, struct fault *fault)
{
    struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct peer_address parsed;
    uv_getaddrinfo_t request;
    int rv;

    if (peer_address_parse(&parsed, text, true, fault) != 0) {
        return -1;
    }
    *address = parsed.numeric;
    if (address->ss_family == AF_UNSPEC) {
        /* Without a callback it is synchronous: nothing runs yet that could be held up. */
        rv = uv_getaddrinfo(loop, &request, NULL, parsed.host, parsed.port, &hints);
        if (rv != 0) {
            return fault_set(fault, "peer listen address '%s' does not resolve: %s", text,
                             uv_strerror(rv));
        }
        memcpy(address, request.addrinfo->ai_addr, request.addrinfo->ai_addrlen);
        uv_freeaddrinfo(request.addrinfo);
    }
    if (!anywhere && !peer_address_loopback((const struct sockaddr *)address)) {
        return fault_set(fault,
                         "peer listen address '%s' is not on loopback (127.0.0.0/8 or ::1): peers "
                         "on other hosts need TLS; set peer_certificate_file",
                         text);
    }
    return 0;
}

static int check_options(const struct peer_options *o, struct fault *fault)
{
    size_t len = o->cluster_id == NULL ? 0 : strlen(o->cluster_id);

    if (o->loop == NULL || o->listen == NULL || o->secret == NULL || o->on_frame == NULL) {
        return fault_set(fault, "peer links need a loop, a listen address, a cluster secret and "
                                "somebody to take frames");
    }
    if (o->node_id == 0) {
        return fault_set(fault, "a node's id must not be 0");
    }
    if (len == 0 || len > HANDSHAKE_CLUSTER_MAX) {
        return fault_set(fault, "the cluster id must have 1 to %d characters, it has %zu",
                         HANDSHAKE_CLUSTER_MAX, len);
    }
    if (o->queue_bytes_max != 0 && o->queue_bytes_max < FRAME_BYTES_MAX + FRAME_HEADER_BYTES) {
        return fault_set(fault,
                         "a peer's queue of %zu bytes could not hold the longest frame: "
                         "give it at least %d",
                         o->queue_bytes_max, FRAME_BYTES_MAX + FRAME_HEADER_BYTES);
    }
    if (sodium_init() < 0) {
        return fault_set(fault, "cannot initialize libsodium; allow getrandom or /dev/urandom");
    }
    return 0;
}

/* Whoever proves the secret may connect: a node that was away may not know of the members of today,
 * and a new one knows of none. What they say is judged above (roster.h). */
static bool is_peer(void *context, uint64_t id)
{
    const struct peer_links *links = context;

    return id != 0 && id != links->options.node_id;
}

static struct peer_links *links_new(const struct peer_options *o)
{
    struct peer_links *links = xcalloc(1, sizeof *links);
    struct peer_options *kept = &links->options;

    *kept = *o;
    kept->cluster_id = kept->listen = NULL;
    kept->tls = NULL;
    kept->secret = NULL;
    kept->queue_bytes_max = o->queue_bytes_max != 0 ? o->queue_bytes_max : 16 << 20;
    kept->connect_timeout_ms = o->connect_timeout_ms != 0 ? o->connect_timeout_ms : 1000;
    kept->handshake_timeout_ms = o->handshake_timeout_ms != 0 ? o->handshake_timeout_ms : 5000;
    kept->keepalive_s = o->keepalive_s != 0 ? o->keepalive_s : 5;
    kept->user_timeout_ms = o->user_timeout_ms != 0 ? o->user_timeout_ms : 5000;
    links->self.id = o->node_id;
    links->self.generation = o->generation;
    memcpy(links->self.cluster, o->cluster_id, strlen(o->cluster_id));
    memcpy(links->self.secret, o->secret, sizeof links->self.secret);
    links->self.is_peer = is_peer;
    links->self.context = links;
    links->resolver = resolver_new(PEER_DNS_REFRESH_MS, o->reporter);

    uv_tcp_init(o->loop, &links->listener);
    uv_timer_init(o->loop, &links->timer);
    uv_idle_init(o->loop, &links->idle);
    uv_check_init(o->loop, &links->check);
    links->held = 4;
    links->listener.data = links->timer.data = links->idle.data = links->check.data = links;
    return links;
}

int peer_links_open(struct peer_links **links, const struct peer_options *options,
                    struct fault *fault)
{
    struct sockaddr_storage address;
    int len = sizeof address;
    struct tls *tls = NULL;
    struct peer_links *l;
    int rv;

    *links = NULL;
    if (check_options(options, fault) != 0 ||
        listen_address(options->loop, options->listen, &address, options->tls != NULL, fault) !=
            0 ||
        (options->tls != NULL &&
         tls_open(&tls, options->tls, options->cluster_id, options->node_id, fault) != 0)) {
        return -1;
    }
    l = links_new(options);
    l->tls = tls;
    rv = uv_tcp_bind(&l->listener, (const struct sockaddr *)&address, 0);
    if (rv == 0) {
        rv = uv_listen((uv_stream_t *)&l->listener, PEER_BACKLOG, peer_links_on_connection);
    }
    if (rv == 0) {
        rv = uv_tcp_getsockname(&l->listener, (struct sockaddr *)&address, &len);
    }
    if (rv != 0) {
        fault_set(fault, "can't listen for peers on %s: %s%s", options->listen, uv_strerror(rv),
                  rv == UV_EADDRINUSE ? "; stop the other process, or change peer_listen" : "");
        peer_links_close(l, NULL, NULL);
        return -1;
    }
    l->port = ntohs(address.ss_family == AF_INET6
                        ? ((const struct sockaddr_in6 *)(const void *)&address)->sin6_port
                        : ((const struct sockaddr_in *)(const void *)&address)->sin_port);
    uv_check_start(&l->check, on_check);
    *links = l;
    return 0;
}

void peer_links_unhold(struct peer_links *links)
{
    void (*done)(void *context) = links->done;
    void *context = links->done_context;

    if (--links->held > 0) {
        return;
    }
    sodium_memzero(&links->self, sizeof links->self);
    tls_close(links->tls);
    resolver_free(links->resolver);
    free(links);
    if (done != NULL) {
        done(context);
    }
}

static void on_handle_closed(uv_handle_t *handle)
{
    peer_links_unhold(handle->data);
}

void peer_links_close(struct peer_links *links, void (*done)(void *context), void *context)
{
    links->closing = true;
    links->done = done;
    links->done_context = context;
    while (links->links != NULL) {
        if (links->links->up) {
            peer_outbound_flush(links->links->out);
        }
        peer_link_remove(links->links);
    }
    while (links->inbound != NULL) {
        peer_inbound_drop(links->inbound);
    }
    uv_close((uv_handle_t *)&links->listener, on_handle_closed);
    uv_close((uv_handle_t *)&links->timer, on_handle_closed);
    uv_close((uv_handle_t *)&links->idle, on_handle_closed);
    uv_close((uv_handle_t *)&links->check, on_handle_closed);
}
