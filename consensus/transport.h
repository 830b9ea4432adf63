/* What consensus asks of the network: frames to peers, at most once, in order per link.
 *
 * Frames may be lost whole (link down, queue full), never altered. Production: peer links over TCP
 * (peer.c); simulator: a seeded network. */
#ifndef FLORIN_TRANSPORT_H
#define FLORIN_TRANSPORT_H

#include <stdint.h>

#include "statemachine/base/bytes.h"

enum frame_kind {
    FRAME_RAFT = 1,           /* message.h */
    FRAME_FORWARD = 2,        /* forward.h: work for the leader */
    FRAME_FORWARD_RESULT = 3, /* ... and its answer */
    FRAME_STATE = 4,          /* copy.h: a whole state, in chunks */
    FRAME_MEMBERS = 5,        /* roster.h: the members that the sender knows */
    FRAME_ROOM = 6,           /* replica_room.c: whether there is room on the sender's disk; and
                                 births.h: whether it is who it was */
};

/* The first byte of a FRAME_ROOM. Programs pass over those that they don't know, where a new kind
 * of frame would make them drop the link. */
enum room_version {
    ROOM_DISK = 1,       /* only whether there is room */
    ROOM_CLOCK = 2,      /* and what the sender's clock says */
    ROOM_BIRTH = 3,      /* births.h: something else altogether, */
    ROOM_AGE = 4,        /* and this, too */
    ROOM_LEVEL = 5,      /* replica_level.c: the sender's version and highest feature level */
    ROOM_QUESTION = 6,   /* node/tasks/peer_calls.h: a question of the API, */
    ROOM_REPLY = 7,      /* and its reply */
    ROOM_READ_PROBE = 8, /* driver_read.c: a leader asks whether it still leads, */
    ROOM_READ_ECHO = 9,  /* and is told that it does */
};

enum { FRAME_BYTES_MAX = 8 << 20 };

struct transport {
    void *impl;
    /* Loop thread; copies; returns false when the frame was certainly not sent (no link, or the
     * queue is full). True promises nothing. */
    bool (*send)(void *impl, uint64_t peer, enum frame_kind kind, struct slice frame);
    bool (*connected)(void *impl, uint64_t peer);
    /* The peers to hold links to, whenever the configuration changes. */
    void (*set_peers)(void *impl, const uint64_t *ids, const char *const *addresses, size_t n);
};

#endif
