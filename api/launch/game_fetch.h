/* Fetches a provider's game list, or the stakes of one game: from another node if it has a fresh
 * list, otherwise from the provider. A fetch can block its thread for over an hour. */
#ifndef FLORIN_GAME_FETCH_H
#define FLORIN_GAME_FETCH_H

#include "api/launch/game_peers.h"
#include "api/launch/upstream.h"

/* The game and currency of a list of stakes. Both are empty for the game list. */
struct game_topic {
    char game[ID_MAX + 1], currency[ID_MAX + 1];
};

/* The topic decides which of the two members is used. */
struct game_content {
    struct game_list games;
    struct bytes stakes; /* the provider's response */
};

struct game_fetch {
    /* Set by the caller, who zeroes the rest. The pointers are borrowed. */
    const struct api *api;
    struct upstream *upstream;
    const struct endpoint *endpoint;
    const struct game_topic *topic;
    uint64_t cached_at_ms; /* Unix time of the caller's list; shared stakes must be newer */
    bool (*pause)(void *context, unsigned ms); /* sleeps; false if the node stops */
    void *context;
    struct game_search search; /* the caller sets only its `digest` and `turn` */

    /* The result. The caller releases `list`, also after a failure. */
    struct game_content list;
    uint64_t shared_at_ms; /* if `list` is another node's copy, its Unix time; otherwise 0 */
    struct fault fault;

    /* Private. */
    uint64_t deadline_us;
    struct list_position position;
};

/* True for the game list, false for stakes. */
static inline bool game_topic_is_list(const struct game_topic *topic)
{
    return topic->game[0] == '\0';
}

/* Hashes the topic and the provider's name, launch URL, proxy and credentials. Nodes share a list
 * only if their digests are equal. Any thread. */
void game_fetch_digest(const struct game_topic *topic, const struct endpoint *e,
                       uint8_t digest[static GAME_DIGEST_BYTES]);

/* Runs the fetch. After a failure, this logs the fault and returns false. */
bool game_fetch_run(struct game_fetch *f);

#endif
