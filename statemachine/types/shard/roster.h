/* The roster (feature level 3): what the nodes of one cluster have reported about their own
 * configuration.
 *
 * The cluster's membership has neither API addresses nor keys, so each node writes its URLs and the
 * ids of its secret box keys here. The leader keeps the shard's endpoints current from the URLs.
 * The roster also keeps former members. That is how the leader tells a removed node's endpoint from
 * an endpoint that an operator chose. See docs/internals/sharding.md.
 *
 * The roster is the payload of COMMAND_ROSTER, which replaces it by compare-and-set, and the answer
 * to QUERY_ROSTER. All functions are pure, and decoded slices borrow. */
#ifndef FLORIN_TYPES_ROSTER_H
#define FLORIN_TYPES_ROSTER_H

#include "statemachine/base/bytes.h"

enum { ROSTER_MAX = 48, ROSTER_TEXT_MAX = 255 };

/* Each slice is a comma-separated list of at most ROSTER_TEXT_MAX printable characters. */
struct roster_node {
    uint64_t id;
    struct slice urls;        /* of its API, best first */
    struct slice former_urls; /* before they last changed */
    struct slice keys;        /* the ids of its secret box keys; it encrypts with the first */
};

struct roster {
    uint32_t revision; /* grows by one with each change; 0: there is no roster yet */
    /* A member with a higher id is new, and may still be missing from the shard's endpoints. 0 if
     * this has not been set. */
    uint64_t followed_id;
    unsigned count;
    struct roster_node nodes[ROSTER_MAX]; /* oldest first */
};

void roster_encode(const struct roster *roster, struct bytes *out);
/* 0, or -1 if it is malformed. Empty input gives the empty roster. */
int roster_decode(struct slice encoded, struct roster *roster);
/* NULL if the node has not reported. */
struct roster_node *roster_find(struct roster *roster, uint64_t id);

#endif
