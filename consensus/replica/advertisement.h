/* The advertisement: the frame in which a node tells a peer its highest feature level, its release
 * and its health. The fields, in order:
 * - u8 ROOM_LEVEL, u8 level, u8 length and the version
 * - health: u64 free bytes, u8 count, then u64 id and u64 lag for each member
 * - u8 length and the URL of the node's API
 * - u64 `archived_ms`
 * - the three u64 of a link probe, and u8 flags (1: `books_in_order`, 2: `keeps_up`)
 * - the seven u64 of the node's position
 *
 * Only the first group is required. Older releases send fewer groups, and later releases may append
 * fields, which the decoder ignores. Pure; any thread. */
#ifndef FLORIN_ADVERTISEMENT_H
#define FLORIN_ADVERTISEMENT_H

#include "consensus/raft/position.h"
#include "statemachine/base/bytes.h"

struct peer_health {
    bool known;          /* false if the fields are absent or malformed */
    bool books_in_order; /* see replica_set_books_in_order */
    bool keeps_up;       /* neither behind nor about to stall; see replica_standing.c */
    uint8_t n_lags;      /* zero unless the node is the leader */
    uint64_t disk_free_bytes;
    uint64_t archived_ms; /* see replica_set_archived */
    struct member_lag {
        uint64_t id, entries;
    } lags[STATUS_MEMBERS_MAX];
    struct member_position position;
};

/* Measures the round trip between two nodes without comparing their clocks. Each node echoes the
 * time in the other's last probe, and says how long it has held that probe. The round trip is then
 * now - echo_us - held_us. Each time is on the monotonic clock of the node that took it. */
struct link_probe {
    uint64_t sent_us; /* 0: there is no probe */
    uint64_t echo_us; /* the sent_us of the addressee's last probe; 0: none has come */
    uint64_t held_us; /* how long ago that probe came */
};

struct advertisement {
    uint8_t max_level;
    struct slice version; /* a valid id, shorter than STATUS_VERSION_MAX */
    struct peer_health health;
    struct slice api_url; /* printable ASCII, shorter than STATUS_URL_MAX; or empty */
    struct link_probe probe;
};

void advertisement_encode(const struct advertisement *a, struct bytes *out);

/* Borrows from `frame`. False if it is malformed. */
bool advertisement_decode(struct slice frame, struct advertisement *a);

#endif
