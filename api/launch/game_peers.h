/* How nodes share a list of games or stakes, so that one of them calls the provider.
 *
 * A node asks the other members of its cluster and the endpoints of the other shards, over the
 * encrypted calls of api/shard/. Nothing depends on an answer: a node that gets none fetches the
 * list itself. Any thread but the loop's; calls block.
 *
 * Question: the digest of the settings and topic, and u8 1 if the games are wanted too. Answer: a
 * frame with the offer, then frames with the games. */
#ifndef FLORIN_GAME_PEERS_H
#define FLORIN_GAME_PEERS_H

#include "api/dialect/game_list.h"
#include "api/request/exchange.h"

enum { GAME_DIGEST_BYTES = 16 };

/* What a node has for the settings with one digest. */
struct game_offer {
    uint64_t fetched_at_ms; /* of its list; 0: it has none */
    /* Not 0 while it is getting a list. Nodes wait only for a lower one, so none wait in a circle.
     */
    uint64_t turn;
};

/* Publishes this node's address in the roster, so that the others can ask it. */
void game_peers_join(const struct api *api);

/* A turn that follows those given out earlier, on any node whose clock is right. */
uint64_t game_peers_turn(void);

struct game_search {
    uint8_t digest[GAME_DIGEST_BYTES];
    uint64_t turn, fresh_after_ms;
};

enum game_finding { GAMES_NOWHERE, GAMES_COMING, GAMES_TAKEN };

/* After GAMES_TAKEN, the empty *list has the other node's bytes, and *fetched_at_ms their time. */
enum game_finding game_peers_search(const struct api *api, const struct game_search *search,
                                    struct bytes *list, uint64_t *fetched_at_ms);

void game_offer_append(struct bytes *out, const struct game_offer *offer);

#endif
