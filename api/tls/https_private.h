/* The internals of the TLS relay, shared by https.c (listening, timeouts and shutdown),
 * https_link.c (one connection) and https_queue.c (waiting handshakes). Everything belongs to the
 * relay's own thread, unless noted. */
#ifndef FLORIN_HTTPS_PRIVATE_H
#define FLORIN_HTTPS_PRIVATE_H

#include <netinet/in.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/queue.h>
#include <uv.h>

#include "api/tls/https.h"

constexpr int HTTPS_PIECE = SSL3_RT_MAX_PLAIN_LENGTH; /* what one TLS record holds at most */

/* A link is one client's connection through the relay. It passes through these stages in order, and
 * may skip some. */
enum link_stage {
    LINK_SHAKING,   /* the TLS handshake */
    LINK_OPEN,      /* bytes pass; the client's first byte opens the connection to the server */
    LINK_FLUSHING,  /* the server has closed; the client gets the rest, and the TLS shutdown */
    LINK_LINGERING, /* awaits the client's close, as closing with unread input would send a reset */
    LINK_PARTING,   /* the client is gone, but the server has yet to look up its address */
};

/* Bytes that one side has sent, and the other side has not taken yet. */
struct link_rest {
    char *base; /* NULL: nothing */
    size_t at, len;
};

struct link_end {
    uv_poll_t poll;
    int fd;     /* -1: none */
    int events; /* that are watched */
};

struct link {
    struct https *https;
    struct link *prev, *next;
    enum link_stage stage;
    uint64_t since_ms; /* when the stage began, by the loop's clock */
    uint64_t until_ms; /* when the stage times out; 0: never */
    uint8_t address[ADDRESS_BYTES];
    uint16_t port; /* of our end towards the server */
    SSL *ssl;      /* NULL if plain, or once the client is gone */
    struct link_end client, server;
    struct link_rest up, down; /* to the server, to the client */
    bool up_ended;             /* no more goes to the server */
    bool wants_write;          /* TLS itself has to write, for the handshake or the shutdown */
    bool needs_read;           /* TLS can't write before it has read more */
    bool ended;                /* the link is freed once its libuv handles are closed */
    bool queued;               /* its handshake waits for its turn, and nothing is watched */
    uint64_t queued_ms;
    TAILQ_ENTRY(link) in_queue;
    unsigned handles;
};

struct https {
    struct https_options options;
    pthread_mutex_t lock; /* guards the context */
    SSL_CTX *context;

    pthread_t thread;
    uv_loop_t loop;
    uv_async_t wake; /* to stop; sent from another thread */
    uv_timer_t tick; /* runs while there are links */
    uv_idle_t slice; /* runs while handshakes are queued */
    uv_poll_t listener;
    int listen_fd;
    unsigned port;
    bool listens; /* false while there is no room, or no descriptor */
    atomic_bool stopping;
    uint64_t stop_by_ms; /* when shutdown drops the remaining links; 0: not stopping */

    struct link *oldest, *newest;
    unsigned n_links;
    uint64_t said_ms; /* when failed handshakes were last logged */
    unsigned unsaid;
    TAILQ_HEAD(, link) handshakes;
    unsigned n_queued;
    uint64_t flood_logged_ms;
    char piece[HTTPS_PIECE]; /* the buffer through which all links copy their bytes */
};

/* https.c: counts a failed handshake, and logs it unless one was logged recently. */
void https_failed(struct https *h, const struct link *l, const char *why);

/* https.c: add a link to the relay's list, and remove it. */
void https_link_began(struct https *h, struct link *l);
void https_link_ended(struct https *h, struct link *l);

/* https_queue.c: `add` queues a link whose handshake can continue, until link_shake is called for
 * it. `remove` takes a link off the queue, if it is there. */
void https_queue_add(struct https *h, struct link *l);
void https_queue_remove(struct https *h, struct link *l);

/* The next step of the handshake, which may take milliseconds. It may end the link. */
void link_shake(struct link *l);

/* Takes over a descriptor that was accepted. */
void link_begin(struct https *h, int fd, const struct sockaddr *from);

/* Called on each tick. Cuts a link that has timed out, and ends a parting link if that is safe now.
 * It may free the link. */
void link_look(struct link *l);

/* Disconnects the client, after a timeout, to make room, or at shutdown. It may free the link. */
void link_cut(struct link *l);

/* Whether the link is waiting for its client, and so may be evicted: it has no connection to the
 * web server, or has output that the client has not read. */
bool link_waits(const struct link *l);

/* Ends the link at once, even if the web server has not looked its client up. It may free the
 * link. */
void link_drop(struct link *l);

#endif
