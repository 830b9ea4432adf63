/* Delivers events as persistent AMQP 0-9-1 messages, a page at a time, with publisher confirms.
 *
 * A broker also confirms a message that it drops for lack of a queue, so messages are mandatory and
 * a returned one is a failure. Every failure ends the connection. */
#if __has_include(<rabbitmq-c/amqp.h>) /* the headers have moved in release 0.12 */
#include <rabbitmq-c/amqp.h>
#include <rabbitmq-c/ssl_socket.h>
#include <rabbitmq-c/tcp_socket.h>
#else
#include <amqp.h>
#include <amqp_ssl_socket.h>
#include <amqp_tcp_socket.h>
#endif
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/time.h>

#include "cluster-config/config/secret.h"
#include "cluster-config/ctl/publish/sink.h"

enum { CHANNEL = 1, URL_MAX = 1024, EXCHANGE_MAX = 255 };

#define SYSTEM_CA "/etc/ssl/certs/ca-certificates.crt"

struct broker {
    struct sink sink;
    struct amqp_connection_info address; /* borrows from `url` and `password` */
    char url[URL_MAX], password[SECRET_FILE_MAX + 1];
    const char *exchange, *ca;
    amqp_connection_state_t connection; /* NULL: none */
    uint64_t published;                 /* on this connection; the delivery tag of the last one */
    bool failed; /* so the next attempt sends one event, and repeats no others if it fails too */
};

static bool succeeded(int status, struct fault *fault)
{
    return status >= 0 || fault_set(fault, "the broker: %s", amqp_error_string2(status)) == 0;
}

static void describe_method(const amqp_method_t *method, struct fault *fault)
{
    amqp_bytes_t text = amqp_cstring_bytes(amqp_method_name(method->id));

    if (method->id == AMQP_BASIC_RETURN_METHOD) {
        text = ((const amqp_basic_return_t *)method->decoded)->routing_key;
        fault_set(fault, "no queue takes %.*s; bind one to the exchange, or narrow --type",
                  (int)text.len, (const char *)text.bytes);
        return;
    }
    if (method->id == AMQP_CHANNEL_CLOSE_METHOD) {
        text = ((const amqp_channel_close_t *)method->decoded)->reply_text;
    } else if (method->id == AMQP_CONNECTION_CLOSE_METHOD) {
        text = ((const amqp_connection_close_t *)method->decoded)->reply_text;
    } else if (method->id == AMQP_BASIC_NACK_METHOD) {
        text = amqp_cstring_bytes("it rejected a message; a queue may be full");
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

/* The heartbeat also limits a send to a broker that has stopped reading. */
static bool connect_broker(struct broker *b, struct fault *fault)
{
    const struct amqp_connection_info *to = &b->address;
    struct timeval timeout = {SINK_TIMEOUT_S, 0};
    amqp_connection_state_t c = b->connection = amqp_new_connection();
    amqp_socket_t *socket = c == NULL ? NULL
                            : to->ssl ? amqp_ssl_socket_new(c)
                                      : amqp_tcp_socket_new(c);

    b->published = 0;
    if (socket == NULL) {
        return succeeded(AMQP_STATUS_NO_MEMORY, fault);
    }
    if (to->ssl) {
        amqp_ssl_socket_set_verify_peer(socket, 1);
        amqp_ssl_socket_set_verify_hostname(socket, 1);
    }
    if ((to->ssl && !succeeded(amqp_ssl_socket_set_cacert(socket, b->ca), fault)) ||
        !succeeded(amqp_set_rpc_timeout(c, &timeout), fault) ||
        !succeeded(amqp_socket_open_noblock(socket, to->host, to->port, &timeout), fault) ||
        !accepted(amqp_login(c, to->vhost, 0, AMQP_DEFAULT_FRAME_SIZE, SINK_TIMEOUT_S,
                             AMQP_SASL_METHOD_PLAIN, to->user, to->password),
                  fault)) {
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

/* Waits for the last `n` messages. Confirms can come in any order, and a return comes before its
 * message's confirm. */
static bool await_confirms(struct broker *b, size_t n, size_t *done, struct fault *fault)
{
    const uint64_t first_tag = b->published - n + 1;
    bool confirmed[PAGE_EVENTS_MAX] = {false};

    for (size_t next = 0; next < n;) {
        struct timeval timeout = {SINK_TIMEOUT_S, 0};
        amqp_frame_t frame;

        amqp_maybe_release_buffers(b->connection);
        if (!succeeded(amqp_simple_wait_frame_noblock(b->connection, &frame, &timeout), fault)) {
            return false;
        }
        if (frame.frame_type != AMQP_FRAME_METHOD) {
            continue;
        }
        if (frame.payload.method.id != AMQP_BASIC_ACK_METHOD) {
            describe_method(&frame.payload.method, fault);
            return false;
        }
        const amqp_basic_ack_t *ack = frame.payload.method.decoded;
        uint64_t last = ack->delivery_tag - first_tag;

        for (uint64_t i = ack->multiple ? next : last; i <= last && last < n; i++) {
            confirmed[i] = true;
        }
        for (; next < n && confirmed[next]; next++) {
            ++*done;
        }
    }
    return true;
}

static void disconnect(struct broker *b)
{
    amqp_destroy_connection(b->connection);
    b->connection = NULL;
}

/* Waiting exchanges the heartbeats. Any other frame means that the broker is closing. */
static void keep_alive(struct broker *b)
{
    struct timeval moment = {0, 1000};
    amqp_frame_t frame;

    amqp_maybe_release_buffers(b->connection);
    if (amqp_simple_wait_frame_noblock(b->connection, &frame, &moment) != AMQP_STATUS_TIMEOUT) {
        disconnect(b);
    }
}

static bool send_batch(struct broker *b, const struct event_page *page, size_t *done,
                       struct fault *fault)
{
    size_t n = b->failed ? 1 : page->n - *done;

    if (b->connection == NULL && !connect_broker(b, fault)) {
        return false;
    }
    for (size_t i = 0; i < n; i++) {
        if (!publish(b, &page->events[*done + i], fault)) {
            return false;
        }
    }
    return await_confirms(b, n, done, fault);
}

static bool deliver(struct sink *sink, const struct event_page *page, size_t *done,
                    struct sink_failure *failure)
{
    struct broker *b = (struct broker *)sink;

    if (b->connection != NULL) {
        keep_alive(b);
    }
    while (*done < page->n) {
        b->failed = !send_batch(b, page, done, &failure->fault);
        if (b->failed) {
            disconnect(b);
            return false;
        }
    }
    return true;
}

static void close_broker(struct sink *sink)
{
    struct broker *b = (struct broker *)sink;

    if (b->connection != NULL) {
        amqp_connection_close(b->connection, AMQP_REPLY_SUCCESS);
        disconnect(b);
    }
    sodium_memzero(b, sizeof *b);
    free(b);
}

static int read_password(struct broker *b, const char *path)
{
    struct fault fault;

    if (config_read_private(path, (uint8_t *)b->password, &fault) < 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    b->password[strcspn(b->password, "\r\n")] = '\0';
    b->address.password = b->password;
    return CTL_OK;
}

static int set_up(struct broker *b, const struct ctl *ctl)
{
    b->exchange = ctl_option(ctl, "exchange");
    b->ca = ctl_flag(ctl, "receiver-ca") ? ctl_option(ctl, "receiver-ca") : SYSTEM_CA;
    if (b->exchange == NULL || b->exchange[0] == '\0' || strlen(b->exchange) > EXCHANGE_MAX) {
        return ctl_fail(CTL_USAGE, "--amqp needs --exchange NAME, of at most %d bytes",
                        EXCHANGE_MAX);
    }
    /* Without a host in the URL, the library would supply one of its own. */
    if (snprintf(b->url, sizeof b->url, "%s", ctl_option(ctl, "amqp")) >= URL_MAX ||
        amqp_parse_url(b->url, &b->address) != AMQP_STATUS_OK ||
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
    return ctl_flag(ctl, "secret-file") ? read_password(b, ctl_option(ctl, "secret-file")) : CTL_OK;
}

struct sink *sink_amqp(const struct ctl *ctl)
{
    struct broker *b = calloc(1, sizeof *b);

    if (b == NULL) {
        abort();
    }
    b->sink = (struct sink){deliver, close_broker, PAGE_EVENTS_MAX};
    if (set_up(b, ctl) != CTL_OK) {
        close_broker(&b->sink);
        return NULL;
    }
    return &b->sink;
}
