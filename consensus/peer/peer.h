/* Peer links: the transport of consensus/ over TCP, on the node's event loop.
 *
 * Guarantees: frames reach the peer whole, unaltered, at most once and in the order of sending, or
 * the link is dropped and set up again; frames come only from nodes that proved that they know
 * the cluster's secret (handshake.h), and go only to those that set_peers named last; memory is
 * bounded: a queue per peer, a fixed buffer per connection that has proved nothing, and few of
 * those.
 *
 * With TLS (tls.h) both ends show a certificate of the cluster's authority before the handshake,
 * and the node that it names must be the one that the handshake names. Without, links run on
 * loopback only: a node refuses to listen on or to dial anything else.
 *
 * Everything runs on the loop thread. The process must ignore SIGPIPE. */
#ifndef FLORIN_PEER_H
#define FLORIN_PEER_H

#include <uv.h>

#include "consensus/os/peer_address.h"
#include "consensus/peer/handshake.h"
#include "consensus/peer/tls.h"
#include "consensus/transport.h"
#include "statemachine/base/mutant.h"
#include "statemachine/base/report.h"

struct peer_links;

/* All that is zero gets the default. Texts and the secret are copied. */
struct peer_options {
    uv_loop_t *loop;
    uint64_t node_id;
    uint64_t generation;         /* links come up only within one */
    const char *cluster_id;      /* 1 to 64 characters */
    const char *listen;          /* "127.0.0.1:7001", "[::1]:7001"; port 0: any free one */
    const uint8_t *secret;       /* HANDSHAKE_SECRET_BYTES */
    const struct tls_files *tls; /* NULL: no TLS, and then loopback only */

    size_t queue_bytes_max;        /* per peer, waiting to be sent; 16 MiB, at least one frame */
    unsigned connect_timeout_ms;   /* resolving and connecting; 1,000 */
    unsigned handshake_timeout_ms; /* 5,000 */
    unsigned keepalive_s;          /* idle time before the first probe; 5 */
    unsigned user_timeout_ms;      /* sent but not acknowledged for so long: lost; 5,000 */

    struct reporter *reporter; /* may be NULL; must outlive the links */
#ifdef FLORIN_MUTANTS
    enum mutant mutant;
#endif

    /* One frame of a peer; the payload is valid during the call only. Never called from within a
     * function of this header or of the transport; it may call any of them. */
    void (*on_frame)(void *context, uint64_t peer, enum frame_kind kind, struct slice frame);
    /* The link that we send on came up or went down; for a peer that set_peers dropped, nothing is
     * said. May be NULL. Called, and may call, as on_frame. */
    void (*on_link)(void *context, uint64_t peer, bool up);
    /* The peer has a new connection to us, and has sent nothing on it yet: frames that it sent
     * before may be lost without its knowing. May be NULL. Called, and may call, as on_frame. */
    void (*on_anew)(void *context, uint64_t peer);
    /* The peer has proved that it is of another generation. May be NULL. Must call no function of
     * this header. */
    void (*on_generation)(void *context, uint64_t peer, uint64_t generation);
    void *context;
};

/* Listens; dials nobody before the first set_peers. On -1 *links is NULL and the fault says why;
 * a handle may then still be closing: run the loop once before uv_loop_close. */
int peer_links_open(struct peer_links **links, const struct peer_options *options,
                    struct fault *fault);

/* Fills the vtable; valid until peer_links_close. See transport.h. */
void peer_links_transport(struct peer_links *links, struct transport *transport);

/* Reads the certificates again: new connections use them, those that are up go on. On -1 the old
 * ones stay in use. Only for links that were opened with TLS. */
int peer_links_reload(struct peer_links *links, const struct tls_files *files, struct fault *fault);

/* When the node's certificate or its authority's ends, the earlier of them: Unix time. 0 without
 * TLS. */
int64_t peer_links_end_s(const struct peer_links *links);

/* Whether the peer has a connection to this node. The transport's `connected` is the other way. */
bool peer_links_has_inbound(const struct peer_links *links, uint64_t peer);

/* For the handshakes from now on. Links open as HANDSHAKE_COMMITTED. */
void peer_links_set_standing(struct peer_links *links, enum handshake_standing standing);

/* The port that it listens on. */
uint16_t peer_links_port(const struct peer_links *links);

/* Sends what can be sent without waiting, then drops all links; no callback but `done` (may be
 * NULL), which the loop calls when every handle is closed and the memory is free. */
void peer_links_close(struct peer_links *links, void (*done)(void *context), void *context);

#endif
