#define _GNU_SOURCE 1 /* SCHED_BATCH */
#include "api/server.h"

#include <civetweb.h>
#include <pthread.h>
#include <sched.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "api/connection.h"
#include "api/http/descriptors.h"
#include "api/router/routes.h"
#include "api/adapters/registry.h"
#include "api/dialect/endpoints.h"
#include "api/launch/game_cache.h"
#include "api/metrics/principals.h"
#include "api/v1/lookups/broadcast.h"
#include "api/monitor/report_peer.h"
#include "api/monitor/monitor.h"
#include "api/shard/poller.h"
#include "consensus/os/system_clock.h"

enum {
    HEADER_MAX = 2 * HEAD_MAX, /* head_check answers 413; CivetWeb would answer 400 */
    THREADS_DEFAULT = 512,
    ACCEPT_QUEUE = 1024,
    RELAY_SPARE = 512, /* relayed connections beyond one per worker */
    LARGE_BODIES = 4,  /* taken apart at once: some 3 MiB each, 7 MiB at most */
    SIGN_ONS = 8,      /* waiting for the identity provider at once */
    DELAYS_MAX = 8192,
    START_WAIT_MS = 30000,
    STOP_WAIT_S = TIMEOUT_MAX_MS / 1000 + 5, /* longer than any call may take */
};

struct api_server {
    struct api api;
    struct origins origins;
    struct pace pace;
    atomic_ullong unlogged_denials;
    struct turns bodies, sign_ons, scans;
    struct keyring keyring;
    struct worker_shared shared;
    struct mg_context *context;
    struct shard_poller *poller; /* NULL without api.shards */
    struct https *https;         /* NULL without HTTPS */
    struct https *ipv6;          /* NULL unless the plain listener is IPv6 */
    char listen[128];            /* the plain listener as numeric HOST:PORT; empty if IPv6 */
    unsigned port, inner_port;
    struct fault last_message; /* CivetWeb's, while it starts: why it could not */
    atomic_bool started;
    atomic_bool accepting; /* CivetWeb's master thread has started */
    bool lacks_threads;

    struct under_way under_way;
};

static struct api_server *server_of(const struct mg_connection *conn)
{
    return mg_get_user_data(mg_get_context(conn));
}

/* Answers every request itself, so nothing else that CivetWeb can do (files, directories, CGI,
 * CORS, authentication) is ever reached. */
static int on_request(struct mg_connection *conn)
{
    return connection_serve(conn, mg_get_thread_pointer(conn));
}

static int on_error(struct mg_connection *conn, int status, const char *message)
{
    (void)message; /* its wording depends on how the bytes were split */
    connection_refuse(conn, mg_get_thread_pointer(conn), status);
    return 0;
}

static int on_message(const struct mg_connection *conn, const char *message)
{
    struct api_server *s = server_of(conn);
    struct fault said;

    fault_set(&said, "%.*s", (int)strcspn(message, "?"), message); /* a query may hold a secret */
    if (!atomic_load(&s->started)) {
        s->last_message = said;
    }
    report(s->api.reporter, LEVEL_WARN, "api", "HTTP server error: a connection may have failed",
           "text=\"%s\" remedy=\"if it recurs, correct the cause in text=\"", said.text);
    return 1;
}

/* A worker that has something to do does not interrupt who is doing something: hundreds of them
 * would, several times for each request, and mostly each other. Only a hint to the scheduler. */
static void stand_back(void)
{
    (void)sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){.sched_priority = 0});
}

/* All idle workers wait on one futex, and every wake-up that hashes to its bucket scans them all.
 * Since Linux 6.17 a process has as few as 16 buckets. Older kernels reject the call. */
static void widen_futex_hash(void)
{
    enum { FUTEX_HASH = 78, SET_SLOTS = 1 }; /* bookworm's headers lack PR_FUTEX_HASH */

    (void)prctl(FUTEX_HASH, (unsigned long)SET_SLOTS, 4096UL, 0UL, 0UL);
}

static void *on_thread_start(const struct mg_context *context, int type)
{
    struct api_server *s = mg_get_user_data(context);

    if (type == 0) {
        atomic_store(&s->accepting, true);
    }
    if (type != 1) {
        return NULL;
    }
    stand_back();
    return worker_new(&s->shared);
}

static void on_thread_end(const struct mg_context *context, int type, void *worker)
{
    (void)context;
    (void)type;
    worker_free(worker);
}

static int on_connection(const struct mg_connection *conn, void **data)
{
    (void)data;
    connection_begin(conn, mg_get_thread_pointer(conn));
    return 0;
}

static void on_connection_end(const struct mg_connection *conn)
{
    connection_end((struct mg_connection *)conn, mg_get_thread_pointer(conn));
}

static unsigned workers(unsigned num_threads)
{
    return num_threads == 0 ? THREADS_DEFAULT : num_threads;
}

static unsigned request_ms(const struct api_server_options *o)
{
    return o->request_timeout_ms == 0 ? 10000 : o->request_timeout_ms;
}

static unsigned keep_alive_ms(const struct api_server_options *o)
{
    return o->keep_alive_timeout_ms == 0 ? 60000 : o->keep_alive_timeout_ms;
}

/* Writes CivetWeb's listening_ports option, and s->listen. */
static int resolve_ports(struct api_server *s, const struct api_server_options *o, char *ports,
                         size_t size, struct fault *fault)
{
    struct addrinfo *at = NULL;
    const char *why = address_resolve(o->listen, &at);
    char host[NETWORK_TEXT_MAX] = "", port[8] = "";

    if (why != NULL) {
        return fault_set(fault, "can't serve HTTP on %s: %s", o->listen, why);
    }
    if (at->ai_family == AF_INET &&
        getnameinfo(at->ai_addr, at->ai_addrlen, host, sizeof host, port, sizeof port,
                    NI_NUMERICHOST | NI_NUMERICSERV) == 0) {
        snprintf(s->listen, sizeof s->listen, "%s:%s", host, port);
        snprintf(ports, size, "%s%s", s->listen,
                 o->https_listen == NULL ? "" : "," HTTPS_INNER_ADDRESS ":0");
    } else {
        snprintf(ports, size, HTTPS_INNER_ADDRESS ":0");
    }
    freeaddrinfo(at);
    return 0;
}

/* CivetWeb reports success although threads are missing. It logs a missing worker, but not a
 * missing master thread, without which it accepts no connection. */
static bool has_all_threads(struct api_server *s)
{
    if (strstr(s->last_message.text, " thread") != NULL) {
        return false;
    }
    if (s->context == NULL) {
        return true; /* it failed for another reason */
    }
    for (int ms = 0; ms < START_WAIT_MS && !atomic_load(&s->accepting); ms++) {
        usleep(1000);
    }
    return atomic_load(&s->accepting);
}

static int start_civetweb(struct api_server *s, const struct api_server_options *o,
                          const char *ports, struct fault *fault)
{
    char threads[16], request_timeout[16], keep_alive_timeout[16], header_max[16], queue[16];
    const char *options[] = {
        "listening_ports",
        ports,
        "num_threads",
        threads,
        "request_timeout_ms",
        request_timeout,
        "keep_alive_timeout_ms",
        keep_alive_timeout,
        "enable_keep_alive",
        "yes",
        "tcp_nodelay",
        "1",
        "max_request_size",
        header_max,
        "connection_queue",
        queue,
        "listen_backlog",
        queue,
        "decode_url",
        "no",
        "enable_directory_listing",
        "no",
        "enable_auth_domain_check",
        "no",
        NULL,
    };
    const struct mg_callbacks callbacks = {.begin_request = on_request,
                                           .http_error = on_error,
                                           .log_message = on_message,
                                           .init_thread = on_thread_start,
                                           .init_connection = on_connection,
                                           .connection_close = on_connection_end,
                                           .exit_thread = on_thread_end};
    char why[256] = "";
    struct mg_init_data init = {
        .callbacks = &callbacks, .user_data = s, .configuration_options = options};
    struct mg_error_data error = {.text = why, .text_buffer_size = sizeof why};
    struct mg_server_port bound[2] = {{0}};

    snprintf(threads, sizeof threads, "%u", workers(o->num_threads));
    snprintf(request_timeout, sizeof request_timeout, "%u", request_ms(o));
    snprintf(keep_alive_timeout, sizeof keep_alive_timeout, "%u", keep_alive_ms(o));
    snprintf(header_max, sizeof header_max, "%d", HEADER_MAX);
    snprintf(queue, sizeof queue, "%d", ACCEPT_QUEUE);

    widen_futex_hash();
    s->context = mg_start2(&init, &error);
    atomic_store(&s->started, true);
    s->lacks_threads = !has_all_threads(s);
    if (s->lacks_threads) {
        return fault_set(
            fault,
            "too few threads: the HTTP server could not start %s workers; lower "
            "http_threads, or raise the task limit that this process shares with others",
            threads);
    }
    if (s->context == NULL) {
        return fault_set(fault, "can't serve HTTP on %s: %s%s%s; check the address and port",
                         o->listen, why, s->last_message.text[0] == '\0' ? "" : ": ",
                         s->last_message.text);
    }
    if (mg_get_server_ports(s->context, 2, bound) < 1) {
        return fault_set(fault, "cannot read the HTTP server's port; check http_listen");
    }
    s->port = (unsigned)bound[0].port;
    s->inner_port = (unsigned)bound[s->listen[0] == '\0' ? 0 : 1].port;
    https_clients_keep_port(s->shared.https_clients, (uint16_t)s->inner_port);
    return 0;
}

static int start_relays(struct api_server *s, const struct api_server_options *o,
                        struct fault *fault)
{
    struct https_options options = {
        .listen = o->listen,
        .plain = true,
        .server_port = (uint16_t)s->inner_port,
        .connections_max = workers(o->num_threads) + RELAY_SPARE,
        .handshake_timeout_ms = request_ms(o),
        .idle_timeout_ms = keep_alive_ms(o),
        .answer_timeout_ms = request_ms(o),
        .delays = s->shared.delays,
        .clients = s->shared.https_clients,
        .metrics = s->api.metrics,
        .reporter = o->reporter,
    };

    if (s->listen[0] == '\0' && https_open(&s->ipv6, &options, fault) != 0) {
        return -1;
    }
    options.listen = o->https_listen;
    options.files = o->https_files;
    options.plain = false;
    return o->https_listen == NULL ? 0 : https_open(&s->https, &options, fault);
}

static void release(struct api_server *s)
{
    if (s->context == NULL) {
        seats_stop(s->shared.seats);
    } else {
        const struct shut_listener outer = descriptors_shut_listener(s->listen, (int)s->port);
        const struct shut_listener inner =
            descriptors_shut_listener(HTTPS_INNER_ADDRESS ":0", (int)s->inner_port);

        seats_stop(s->shared.seats);
        /* CivetWeb's master thread would look for a stop only every 2 s. */
        descriptors_wake_listener(outer);
        descriptors_wake_listener(inner);
        mg_stop(s->context);
    }
    delays_stop(s->shared.delays);
    https_close(s->https);
    https_close(s->ipv6);
    delays_free(s->shared.delays);
    mg_exit_library();
    game_caches_free(s->api.game_caches); /* its threads use the shards and the monitor */
    if (s->api.shards != NULL) {
        monitor_stop(s->api.monitor);
        shard_poller_stop(s->poller);
        shards_free(s->api.shards);
    }
    seats_free(s->shared.seats);
    under_way_release(&s->under_way);
    credentials_free(s->api.credentials);
    metrics_free(s->api.metrics);
    principal_metrics_free(s->api.principal_metrics);
    refusal_log_free(s->api.refusals);
    upstreams_free(s->api.upstreams);
    resolver_free(s->api.resolver);
    endpoints_free(s->api.endpoints);
    limiter_free(s->api.limiter);
    streams_free(s->api.streams);
    passwords_free(s->api.passwords);
    turns_release(&s->bodies);
    turns_release(&s->sign_ons);
    turns_release(&s->scans);
    sodium_memzero(&s->keyring, sizeof s->keyring);
    https_clients_free(s->shared.https_clients);
    free(s);
}

unsigned api_server_descriptors_max(unsigned num_threads, unsigned relays)
{
    unsigned n = workers(num_threads);

    return n + ACCEPT_QUEUE + 1 + relays * 2 * (n + RELAY_SPARE);
}

/* A relayed connection has two further descriptors. */
static unsigned delays_max(const struct api_server_options *o)
{
    unsigned relays = (unsigned)(o->https_listen != NULL) + (o->listen[0] == '[');

    return (unsigned)MIN(o->spare_descriptors / (1 + 2 * relays), DELAYS_MAX);
}

static void make_parts(struct api_server *s, const struct api_server_options *options)
{
    struct limiter *limiter = limiter_new();
    unsigned threads = workers(options->num_threads);
    unsigned streams = (threads + 3) / 4; /* each keeps a worker for as long as it lasts */
    struct resolver *resolver = resolver_new(RESOLVE_REFRESH_MS, options->reporter);
    /* Another quarter may wait for providers. */
    struct upstreams *upstreams =
        upstreams_new(streams, &s->keyring, options->launch_ca_file, resolver);

    origins_init(&s->origins);
    turns_init(&s->bodies, LARGE_BODIES);
    turns_init(&s->sign_ons, streams < SIGN_ONS ? streams : SIGN_ONS);
    turns_init(&s->scans, 1);
    if (options->keyring != NULL) {
        s->keyring = *options->keyring;
    }
    s->api = (struct api){
        .gate = options->gate,
        .credentials = credentials_new(options->gate, limiter, &s->keyring),
        .endpoints = endpoints_new(dialect_registry),
        .resolver = resolver,
        .upstreams = upstreams,
        .game_caches = game_caches_new(&s->api),
        .principal_metrics = principal_metrics_new(),
        .refusals = refusal_log_new(),
        .peer_rpc = options->peer_rpc,
        .metrics = metrics_new(mounts_route_count()),
        .limiter = limiter,
        .pace = &s->pace,
        .unlogged_denials = &s->unlogged_denials,
        .bodies = &s->bodies,
        .sign_ons = &s->sign_ons,
        .scans = &s->scans,
        .sso_file = options->sso_file,
        .streams = streams_new(streams),
        .passwords = passwords_new(),
        .origins = &s->origins,
        .reporter = options->reporter,
        .started_ms = time_now_ms(),
        .deadline_ms = options->deadline_ms == 0 ? 5000 : options->deadline_ms,
        .slow_ms = options->slow_request_ms == 0 ? 500 : options->slow_request_ms,
        .restoration = options->restoration,
        .phase = options->phase,
        .reports = options->reports,
        .operator_name = options->operator_name,
        .reconciler = options->reconciler,
        .vault = options->vault == NULL ? (struct vault){NULL} : *options->vault,
        .log_feed = options->log_feed,
        .sync_watch = options->sync_watch,
        .keyring = &s->keyring,
    };
    if (options->cluster_id != NULL) {
        s->api.shards = shards_new(options->gate, &s->origins, options->cluster_id, &s->keyring,
                                   resolver, threads);
        s->api.shards->drill = options->restoration.drill;
        s->poller = shard_poller_start(s->api.shards, options->reporter);
        s->api.monitor =
            monitor_start(&s->api, &(struct listeners){options->advertise_url,
                                                       options->https_listen, options->listen});
    }
    s->shared = (struct worker_shared){
        .api = &s->api,
        .seats = seats_new(threads, request_ms(options), s->api.metrics, options->reporter),
        .delays = delays_new(delays_max(options)),
        .under_way = &s->under_way,
        .https_clients = https_clients_new(),
    };
}

static int trust_proxies(struct api_server *s, const struct api_server_options *options,
                         struct fault *fault)
{
    unsigned i;

    for (i = 0; i < options->n_trusted_proxies; i++) {
        if (proxies_add(&s->api.proxies, options->trusted_proxies[i]) != 0) {
            return fault_set(fault, "%s: not an address, or one of more than %d trusted proxies",
                             options->trusted_proxies[i], PROXIES_MAX);
        }
    }
    return 0;
}

int api_server_start(struct api_server **server, const struct api_server_options *options,
                     struct fault *fault)
{
    struct api_server *s;
    char ports[256];

    *server = NULL;
    if (sodium_init() < 0) {
        return fault_set(fault, "cannot initialize libsodium; allow getrandom or /dev/urandom");
    }
    s = calloc(1, sizeof *s);
    if (s == NULL) {
        return fault_set(fault, "out of memory");
    }
    under_way_init(&s->under_way);
    make_parts(s, options);
    /* Counted. Without its TLS: Debian's CivetWeb is built for OpenSSL 1.1, finds none beside
     * OpenSSL 3 and crashes on the first connection. See tls/https.h. */
    mg_init_library(0);

    if (trust_proxies(s, options, fault) != 0 ||
        resolve_ports(s, options, ports, sizeof ports, fault) != 0 ||
        start_civetweb(s, options, ports, fault) != 0 || start_relays(s, options, fault) != 0) {
        if (!s->lacks_threads) { /* mg_stop would wait for the master thread for ever */
            release(s);
        }
        return -1;
    }
    *server = s;
    return 0;
}

unsigned api_server_port(const struct api_server *server)
{
    return server->ipv6 != NULL ? https_port(server->ipv6) : server->port;
}

unsigned api_server_https_port(const struct api_server *server)
{
    return https_port(server->https);
}

int api_server_reload(struct api_server *server, const struct https_files *files,
                      struct fault *fault)
{
    return https_reload(server->https, files, fault);
}

int64_t api_server_valid_s(const struct api_server *server)
{
    return https_valid_s(server->https);
}

void api_server_reply(const struct api_server *server, struct slice question, struct bytes *out)
{
    if (slice_is(question, REPORT_PEER_QUESTION)) {
        report_peer_offer(&server->api, out);
    } else {
        broadcast_reply_of_node(&server->api, question, out);
    }
}

struct metrics *api_server_metrics(const struct api_server *server)
{
    return server->api.metrics;
}

const struct api *api_server_api(const struct api_server *server)
{
    return &server->api;
}

bool api_server_wind_down(struct api_server *server)
{
    if (server == NULL) {
        return true;
    }
    game_caches_stop(server->api.game_caches);
    return upstreams_wind_down(server->api.upstreams);
}

void api_server_stop(struct api_server *server)
{
    if (server == NULL) {
        return;
    }
    /* mg_stop cuts answers short that are being sent: first let them end. */
    streams_stop(server->api.streams);
    upstreams_stop(server->api.upstreams);
    game_caches_stop(server->api.game_caches);
    passwords_stop(server->api.passwords);
    turns_stop(&server->bodies);
    turns_stop(&server->scans);
    seats_drain(server->shared.seats);
    under_way_stop(&server->under_way, STOP_WAIT_S);
    release(server);
}
