/* A node's feature level advertisement: u8 ROOM_LEVEL, u8 level, u8 length, version. Its health
 * may follow: u64 free bytes, u8 count, then u64 id and u64 lag for each member. After that may
 * come u8 length and its API's URL, then u64 `archived_ms`, the three u64 of a probe, and u8 flags
 * (1: `books_in_order`, 2: `keeps_up`), and then the seven u64 of its position. Later releases may
 * append fields. Pure; any thread. */
#ifndef FLORIN_ADVERTISEMENT_H
#define FLORIN_ADVERTISEMENT_H

#include "consensus/raft/position.h"
#include "statemachine/base/bytes.h"

struct peer_health {
    bool known;          /* false if the fields are absent or malformed */
    bool books_in_order; /* see replica_set_books_in_order */
    bool keeps_up;       /* it has applied something just now, or has nothing to apply */
    uint8_t n_lags;      /* zero unless the node is the leader */
    uint64_t disk_free_bytes;
    uint64_t archived_ms; /* see replica_set_archived */
    struct member_lag {
        uint64_t id, entries;
    } lags[STATUS_MEMBERS_MAX];
    struct member_position position;
};

/* Measures a round trip. Each time is on the monotonic clock of the node that took it. */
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
