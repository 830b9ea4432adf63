/* The roster (feature level 3): what the nodes of one cluster have reported about their own
 * configuration. It outlives membership, so that a former member's endpoint can be recognized.
 *
 * It is the payload of COMMAND_ROSTER and the answer to QUERY_ROSTER. All functions are pure, and
 * decoded slices borrow. */
#ifndef FLORIN_TYPES_ROSTER_H
#define FLORIN_TYPES_ROSTER_H

#include "statemachine/base/bytes.h"

enum { ROSTER_MAX = 48, ROSTER_TEXT_MAX = 255 };

/* The slices are lists with commas, of at most ROSTER_TEXT_MAX printable characters. */
struct roster_node {
    uint64_t id;
    struct slice urls;        /* of its API, best first */
    struct slice former_urls; /* before they last changed */
    struct slice keys;        /* the ids of its secret box keys; it encrypts with the first */
};

struct roster {
    uint32_t revision; /* grows by one with each change; 0: there is no roster yet */
    /* A member above this id is new, and has yet to enter its shard's endpoints. 0: not set. */
    uint64_t followed_id;
    unsigned count;
    struct roster_node nodes[ROSTER_MAX]; /* oldest first */
};

void roster_encode(const struct roster *roster, struct bytes *out);
/* 0, or -1 if it is malformed. No bytes are the empty roster. */
int roster_decode(struct slice encoded, struct roster *roster);
/* NULL if the node has not reported. */
struct roster_node *roster_find(struct roster *roster, uint64_t id);

#endif
