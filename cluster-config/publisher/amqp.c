/* Delivers events as persistent AMQP 0-9-1 messages, in batches, with publisher confirms. An event
 * counts as delivered once the broker has confirmed it and every event before it.
 *
 * A broker also confirms a message that it drops because no queue takes it. Messages are therefore
 * sent as mandatory, and a returned message is a failure. After a failure, the later events of the
 * batch are sent again, although the broker may have taken them. To keep such duplicates few, each
 * connection starts with a batch of one event, and doubles the size with each success.
 *
 * Every failure ends the connection, except a resource alarm. The broker takes the batch when the
 * alarm is over, so the next attempt only goes on waiting for the confirms. */
#if __has_include(<rabbitmq-c/amqp.h>) /* the headers have moved in release 0.12 */
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/ssl_socket.h>
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp.h>
#include <amqp_ssl_socket.h>
#include <amqp_tcp_socket.h>
#endif
#include <netdb.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/time.h>

#include "cluster-config/config/secret.h"
#include "cluster-config/publisher/sink.h"
#include "statemachine/base/alloc.h"

enum { CHANNEL = 1, URL_MAX = 1024, EXCHANGE_MAX = 255, BLOCKED_WAIT_S = 1, SHARE_MIN_S = 2 };

#define SYSTEM_CA "/etc/ssl/certs/ca-certificates.crt"

enum refusal { NOT_REFUSED, RETURNED, REJECTED };

/* The messages that have been sent, and whose confirms are being collected. */
struct batch {
    size_t n, n_confirms;
    bool has_confirm[PAGE_EVENTS_MAX];
    enum refusal refusals[PAGE_EVENTS_MAX];
};

struct broker {
    struct sink sink;
    struct amqp_connection_info address; /* borrows from `url` and `password` */
    char url[URL_MAX], password[SECRET_FILE_MAX + 1];
    const char *exchange, *ca;
    const char *password_file; /* or NULL */
    int heartbeat_s;

    /* Of the current connection. */
    amqp_connection_state_t connection; /* NULL: none */
    int certificate_error;              /* an X509_V_ code */
    uint64_t published;                 /* the delivery tag of the last message */
    size_t batch_max;
    struct batch batch;
    struct fault alarm; /* not empty while the broker blocks the connection */
};

static bool succeeded(int status, struct fault *fault)
{
    return status >= 0 || fault_set(fault, "the broker: %s", amqp_error_string2(status)) == 0;
}

static void describe_method(const amqp_method_t *method, struct fault *fault)
{
    amqp_bytes_t text = amqp_cstring_bytes(amqp_method_name(method->id));

    if (method->id == AMQP_CHANNEL_CLOSE_METHOD) {
        text = ((const amqp_channel_close_t *)method->decoded)->reply_text;
    } else if (method->id == AMQP_CONNECTION_CLOSE_METHOD) {
        text = ((const amqp_connection_close_t *)method->decoded)->reply_text;
    }
    fault_set(fault, "the broker: %.*s", (int)text.len, (const char *)text.bytes);
}

static bool accepted(amqp_rpc_reply_t reply, struct fault *fault)
{
    if (reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION) {
        describe_method(&reply.reply, fault);
    } else if (reply.reply_type != AMQP_RESPONSE_NORMAL) {
        succeeded(reply.library_error < 0 ? reply.library_error : AMQP_STATUS_SOCKET_ERROR, fault);
    }
    return reply.reply_type == AMQP_RESPONSE_NORMAL;
}

/* Verifies the chain and the host's name. This replaces the library's check of the name, which does
 * not handle IP addresses. */
static int verify_certificate(X509_STORE_CTX *chain, void *context)
{
    struct broker *b = context;
    X509 *leaf = X509_STORE_CTX_get0_cert(chain);

    if (X509_verify_cert(chain) == 1 && X509_check_ip_asc(leaf, b->address.host, 0) != 1 &&
        X509_check_host(leaf, b->address.host, 0, 0, NULL) != 1) {
        X509_STORE_CTX_set_error(chain, X509_V_ERR_HOSTNAME_MISMATCH);
    }
    b->certificate_error = X509_STORE_CTX_get_error(chain);
    return b->certificate_error == X509_V_OK;
}

/* The library would name the numeric address to the server, and some brokers are reached only by
 * their name. */
static void name_server(const SSL *ssl, int where, int result)
{
    const struct broker *b = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));

    (void)result;
    if (where & SSL_CB_HANDSHAKE_START) {
        SSL_set_tlsext_host_name((SSL *)ssl, b->address.host);
    }
}

static bool open_socket(struct broker *b, const char *ip, struct timeval *timeout,
                        struct fault *fault)
{
    const struct amqp_connection_info *to = &b->address;
    amqp_socket_t *socket = b->connection == NULL ? NULL
                            : to->ssl             ? amqp_ssl_socket_new(b->connection)
                                                  : amqp_tcp_socket_new(b->connection);

    if (socket == NULL) {
        return succeeded(AMQP_STATUS_NO_MEMORY, fault);
    }
    if (to->ssl) {
        SSL_CTX *context = amqp_ssl_socket_get_context(socket);

        amqp_ssl_socket_set_verify_peer(socket, 1);
        amqp_ssl_socket_set_verify_hostname(socket, 0);
        SSL_CTX_set_cert_verify_callback(context, verify_certificate, b);
        SSL_CTX_set_app_data(context, b);
        SSL_CTX_set_info_callback(context, name_server);
        if (amqp_ssl_socket_set_cacert(socket, b->ca) != AMQP_STATUS_OK) {
            return fault_set(fault, "%s: expected a readable file of PEM certificates", b->ca) == 0;
        }
    }
    b->certificate_error = X509_V_OK;
    int status = amqp_socket_open_noblock(socket, ip, to->port, timeout);

    if (b->certificate_error != X509_V_OK) {
        fault_set(fault,
                  "the broker's certificate: %s; it must name the host in --amqp, and "
                  "--receiver-ca its authority",
                  X509_verify_cert_error_string(b->certificate_error));
        return false;
    }
    return succeeded(status, fault);
}

/* The broker reports an alarm only to a client that asks for it. */
static amqp_rpc_reply_t log_in(struct broker *b)
{
    amqp_table_entry_t blocked = {amqp_cstring_bytes("connection.blocked"),
                                  {AMQP_FIELD_KIND_BOOLEAN, {.boolean = 1}}};
    amqp_table_entry_t capabilities = {amqp_cstring_bytes("capabilities"),
                                       {AMQP_FIELD_KIND_TABLE, {.table = {1, &blocked}}}};

    return amqp_login_with_properties(b->connection, b->address.vhost, 0, AMQP_DEFAULT_FRAME_SIZE,
                                      b->heartbeat_s, &(amqp_table_t){1, &capabilities},
                                      AMQP_SASL_METHOD_PLAIN, b->address.user, b->address.password);
}

enum login { LOGGED_IN, LOGIN_REFUSED, NO_ANSWER };

static enum login log_in_at(struct broker *b, const struct addrinfo *address, time_t timeout_s,
                            struct fault *fault)
{
    struct timeval timeout = {timeout_s, 0};
    char ip[NI_MAXHOST] = "";

    getnameinfo(address->ai_addr, address->ai_addrlen, ip, sizeof ip, NULL, 0, NI_NUMERICHOST);
    amqp_destroy_connection(b->connection);
    b->connection = amqp_new_connection();
    if (!open_socket(b, ip, &timeout, fault) ||
        !succeeded(amqp_set_handshake_timeout(b->connection, &timeout), fault)) {
        return b->certificate_error != X509_V_OK ? LOGIN_REFUSED : NO_ANSWER;
    }
    const amqp_rpc_reply_t reply = log_in(b);

    if (accepted(reply, fault)) {
        return LOGGED_IN;
    }
    return reply.reply_type == AMQP_RESPONSE_SERVER_EXCEPTION ? LOGIN_REFUSED : NO_ANSWER;
}

/* Tries the host's addresses in turn, each for its share of the time. The library would spend all
 * of the time on the first. The first address that answers decides, so its error is the one to
 * show. */
static bool log_in_anywhere(struct broker *b, struct fault *fault)
{
    struct addrinfo *first;
    enum login login = NO_ANSWER;
    time_t n = 0;
    int error =
        getaddrinfo(b->address.host, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &first);

    if (error != 0) {
        return fault_set(fault, "the broker's name: %s", gai_strerror(error)) == 0;
    }
    for (const struct addrinfo *a = first; a != NULL; a = a->ai_next) {
        n++;
    }
    for (const struct addrinfo *a = first; a != NULL && login == NO_ANSWER; a = a->ai_next) {
        login = log_in_at(b, a, MAX(SINK_TIMEOUT_S / n, SHARE_MIN_S), fault);
    }
    freeaddrinfo(first);
    return login == LOGGED_IN;
}

/* Runs for each connection, so that a changed password needs no restart. A failure leaves the last
 * password in place. */
static bool read_password(struct broker *b, struct fault *fault)
{
    char text[sizeof b->password] = "";

    if (b->password_file == NULL) {
        return true;
    }
    const bool is_read = config_read_private(b->password_file, (uint8_t *)text, fault) >= 0;

    if (is_read) {
        text[strcspn(text, "\r\n")] = '\0';
        memcpy(b->password, text, sizeof text);
        b->address.password = b->password;
    }
    sodium_memzero(text, sizeof text);
    return is_read;
}

static bool connect_broker(struct broker *b, struct fault *fault)
{
    struct timeval timeout = {SINK_TIMEOUT_S, 0};

    if (!read_password(b, fault)) {
        ctl_fail(CTL_OK, "warning: keeping the last password: %s", fault->text);
    }
    if (!log_in_anywhere(b, fault)) {
        return false;
    }
    amqp_connection_state_t c = b->connection;

    if (!succeeded(amqp_set_rpc_timeout(c, &timeout), fault)) {
        return false;
    }
    if (amqp_channel_open(c, CHANNEL) != NULL) {
        amqp_confirm_select(c, CHANNEL);
    }
    return accepted(amqp_get_rpc_reply(c), fault);
}

static bool publish(struct broker *b, const struct page_event *event, struct fault *fault)
{
    const amqp_basic_properties_t properties = {
        ._flags = AMQP_BASIC_CONTENT_TYPE_FLAG | AMQP_BASIC_DELIVERY_MODE_FLAG |
                  AMQP_BASIC_MESSAGE_ID_FLAG | AMQP_BASIC_TYPE_FLAG,
        .content_type = amqp_cstring_bytes("application/json"),
        .delivery_mode = AMQP_DELIVERY_PERSISTENT,
        .message_id = amqp_cstring_bytes(event->id),
        .type = amqp_cstring_bytes(event->type),
    };

    b->published++;
    return succeeded(amqp_basic_publish(b->connection, CHANNEL, amqp_cstring_bytes(b->exchange),
                                        properties.type, 1, 0, &properties,
                                        (amqp_bytes_t){event->json.len, (void *)event->json.base}),
                     fault);
}

/* Whether the socket has room for more. A batch ends early if not, because a send to a broker that
 * has stopped reading would block for as long as the broker's heartbeats arrive. */
static bool can_send(const struct broker *b)
{
    struct pollfd socket = {amqp_get_sockfd(b->connection), .events = POLLOUT};

    return poll(&socket, 1, 0) > 0;
}

static bool send_batch(struct broker *b, const struct page_event *events, size_t n,
                       struct fault *fault)
{
    b->batch = (struct batch){0};
    if (b->connection == NULL && !connect_broker(b, fault)) {
        return false;
    }
    do {
        if (!publish(b, &events[b->batch.n++], fault)) {
            return false;
        }
    } while (b->batch.n < MIN(n, b->batch_max) && can_send(b));
    return true;
}

/* Confirms can come in any order. */
static void take_confirm(struct broker *b, uint64_t tag, bool multiple, bool rejects)
{
    struct batch *batch = &b->batch;
    const uint64_t last = tag - (b->published - batch->n + 1);

    for (uint64_t i = multiple ? 0 : last; i <= last && last < batch->n; i++) {
        if (!batch->has_confirm[i]) {
            batch->has_confirm[i] = true;
            batch->n_confirms++;
            if (rejects) {
                batch->refusals[i] = REJECTED;
            }
        }
    }
}

/* Marks a returned message as failed. A return arrives before the message's confirm, and has no
 * delivery tag, so it is matched by the message's id. */
static bool take_return(struct broker *b, const struct page_event *events, struct fault *fault)
{
    amqp_message_t message;
    size_t i = 0;

    if (!accepted(amqp_read_message(b->connection, CHANNEL, &message, 0), fault)) {
        return false;
    }
    const amqp_bytes_t id = message.properties._flags & AMQP_BASIC_MESSAGE_ID_FLAG
                                ? message.properties.message_id
                                : amqp_empty_bytes;

    while (i < b->batch.n && !slice_is((struct slice){id.bytes, id.len}, events[i].id)) {
        i++;
    }
    amqp_destroy_message(&message);
    if (i == b->batch.n) {
        return fault_set(fault, "the broker returned an unknown message") == 0;
    }
    b->batch.refusals[i] = RETURNED;
    return true;
}

static bool take_method(struct broker *b, const amqp_method_t *method,
                        const struct page_event *events, struct fault *fault)
{
    const amqp_basic_ack_t *ack = method->decoded;
    const amqp_basic_nack_t *nack = method->decoded;
    const amqp_connection_blocked_t *blocked = method->decoded;

    switch (method->id) {
    case AMQP_BASIC_ACK_METHOD:
        take_confirm(b, ack->delivery_tag, ack->multiple, false);
        return true;
    case AMQP_BASIC_NACK_METHOD:
        take_confirm(b, nack->delivery_tag, nack->multiple, true);
        return true;
    case AMQP_BASIC_RETURN_METHOD:
        return take_return(b, events, fault);
    case AMQP_CONNECTION_BLOCKED_METHOD:
        fault_set(&b->alarm, "the broker has an alarm and blocks publishers: %.*s",
                  (int)blocked->reason.len, (const char *)blocked->reason.bytes);
        return true;
    case AMQP_CONNECTION_UNBLOCKED_METHOD:
        b->alarm = (struct fault){""};
        return true;
    default:
        describe_method(method, fault);
        return false;
    }
}

enum wait { WAIT_DONE, WAIT_BLOCKED, WAIT_FAILED };

/* `events` are those of the batch. */
static enum wait await_confirms(struct broker *b, const struct page_event *events,
                                struct fault *fault)
{
    while (b->batch.n_confirms < b->batch.n) {
        const bool is_blocked = b->alarm.text[0] != '\0';
        struct timeval timeout = {is_blocked ? BLOCKED_WAIT_S : SINK_TIMEOUT_S, 0};
        amqp_frame_t frame;

        amqp_maybe_release_buffers(b->connection);
        int status = amqp_simple_wait_frame_noblock(b->connection, &frame, &timeout);

        if (status == AMQP_STATUS_TIMEOUT && is_blocked) {
            *fault = b->alarm;
            return WAIT_BLOCKED;
        }
        if (!succeeded(status, fault) || (frame.frame_type == AMQP_FRAME_METHOD &&
                                          !take_method(b, &frame.payload.method, events, fault))) {
            return WAIT_FAILED;
        }
    }
    return WAIT_DONE;
}

/* Removes the messages that were delivered from the front of the batch, and counts them. */
static size_t take_delivered(struct batch *batch)
{
    size_t n = 0;

    while (n < batch->n && batch->has_confirm[n] && batch->refusals[n] == NOT_REFUSED) {
        n++;
    }
    batch->n -= n;
    batch->n_confirms -= n;
    memmove(batch->has_confirm, batch->has_confirm + n, batch->n * sizeof *batch->has_confirm);
    memmove(batch->refusals, batch->refusals + n, batch->n * sizeof *batch->refusals);
    return n;
}

static void disconnect(struct broker *b)
{
    amqp_destroy_connection(b->connection);
    b->connection = NULL;
    b->published = b->batch.n = 0;
    b->batch_max = 1;
    b->alarm = (struct fault){""};
}

/* Lets the library exchange heartbeats, which it does while it waits for a frame. Any other frame
 * is unexpected between batches, so the connection is dropped, and the next batch opens a new
 * one. */
static void keep_alive(struct broker *b)
{
    struct timeval moment = {0, 1000};
    amqp_frame_t frame;

    amqp_maybe_release_buffers(b->connection);
    if (amqp_simple_wait_frame_noblock(b->connection, &frame, &moment) != AMQP_STATUS_TIMEOUT) {
        disconnect(b);
    }
}

static bool deliver_batch(struct broker *b, const struct event_page *page, size_t *done,
                          struct fault *fault)
{
    const struct page_event *events = &page->events[*done];
    const bool is_sent = b->batch.n > 0 || send_batch(b, events, page->n - *done, fault);
    const enum wait wait = is_sent ? await_confirms(b, events, fault) : WAIT_FAILED;

    *done += take_delivered(&b->batch);
    if (wait == WAIT_DONE && b->batch.n == 0) {
        b->batch_max = MIN(2 * b->batch_max, (size_t)PAGE_EVENTS_MAX);
        return true;
    }
    if (wait == WAIT_DONE && b->batch.refusals[0] == RETURNED) {
        fault_set(fault, "no queue takes %s; bind one to the exchange, or narrow --type",
                  page->events[*done].type);
    } else if (wait == WAIT_DONE) {
        fault_set(fault, "the broker rejected a message; a queue may be full");
    }
    if (wait != WAIT_BLOCKED) {
        disconnect(b);
    }
    return false;
}

static bool deliver(struct sink *sink, const struct event_page *page, size_t *done,
                    struct sink_failure *failure)
{
    struct broker *b = (struct broker *)sink;

    if (b->connection != NULL && b->batch.n == 0) {
        keep_alive(b);
    }
    while (*done < page->n) {
        if (!deliver_batch(b, page, done, &failure->fault)) {
            return false;
        }
    }
    return true;
}

static void close_broker(struct sink *sink)
{
    struct broker *b = (struct broker *)sink;

    if (b->connection != NULL && b->alarm.text[0] == '\0') { /* a blocked broker would not answer */
        amqp_connection_close(b->connection, AMQP_REPLY_SUCCESS);
    }
    disconnect(b);
    sodium_memzero(b, sizeof *b);
    free(b);
}

/* Cuts off the URL's query, which the library refuses. False if that is not just a heartbeat. */
static bool take_heartbeat(struct broker *b)
{
    static const char name[] = "?heartbeat=";
    char *query = strchr(b->url, '?');
    uint64_t seconds = SINK_TIMEOUT_S;

    if (query != NULL) {
        if (strncmp(query, name, strlen(name)) != 0 ||
            slice_number(slice_of(query + strlen(name)), &seconds) != 0 || seconds > UINT16_MAX) {
            return false;
        }
        *query = '\0';
    }
    b->heartbeat_s = (int)seconds;
    return true;
}

static int set_up(struct broker *b, const struct ctl *ctl)
{
    struct fault fault;

    b->exchange = ctl_option(ctl, "exchange");
    b->ca = ctl_flag(ctl, "receiver-ca") ? ctl_option(ctl, "receiver-ca") : SYSTEM_CA;
    if (b->exchange == NULL || b->exchange[0] == '\0' || strlen(b->exchange) > EXCHANGE_MAX) {
        return ctl_fail(CTL_USAGE, "--amqp needs --exchange NAME, of at most %d bytes",
                        EXCHANGE_MAX);
    }
    const bool fits = snprintf(b->url, sizeof b->url, "%s", ctl_option(ctl, "amqp")) < URL_MAX;

    if (!take_heartbeat(b)) {
        return ctl_fail(CTL_USAGE, "--amqp: the URL takes no parameter but ?heartbeat=SECONDS, up "
                                   "to 65535. In a password, write ? as %%3F");
    }
    /* Without a host in the URL, the library would supply one of its own. */
    if (!fits || amqp_parse_url(b->url, &b->address) != AMQP_STATUS_OK ||
        (uintptr_t)b->address.host - (uintptr_t)b->url >= URL_MAX) {
        return ctl_fail(CTL_USAGE,
                        "--amqp: expected a URL such as amqps://USER@HOST/VHOST, shorter than %d "
                        "bytes",
                        URL_MAX);
    }
    if (b->address.vhost[0] == '\0') { /* a trailing slash */
        b->address.vhost = "/";
    }
    signal(SIGPIPE, SIG_IGN); /* OpenSSL writes without MSG_NOSIGNAL */
    b->password_file = ctl_option(ctl, "secret-file");
    return read_password(b, &fault) ? CTL_OK : ctl_fail(CTL_USAGE, "%s", fault.text);
}

struct sink *sink_amqp(const struct ctl *ctl)
{
    struct broker *b = xcalloc(1, sizeof *b);

    b->sink = (struct sink){deliver, close_broker, PAGE_EVENTS_MAX};
    b->batch_max = 1;
    if (set_up(b, ctl) != CTL_OK) {
        close_broker(&b->sink);
        return NULL;
    }
    return &b->sink;
}
