/* Lets nodes share a list of games or stakes, so that normally only one node calls the provider.
 *
 * A node that needs a list takes a turn, which is a timestamp. It then asks the other members of
 * its cluster and the endpoints of the other shards, over the encrypted calls of api/shard/:
 *   some node has a fresh list                 copy that list
 *   a node with an earlier turn is fetching    wait, and ask again
 *   neither                                    fetch the list from the provider
 *
 * Sharing only saves calls. A node that gets no answer fetches the list itself.
 *
 * A question is the digest of the settings and topic, and a u8 that is 1 if the list itself is
 * wanted too. The answer is a frame with a struct game_offer, and then frames with the list.
 *
 * Any thread but the loop's; calls block. */
#ifndef FLORIN_GAME_PEERS_H
#define FLORIN_GAME_PEERS_H

#include "api/dialect/game_list.h"
#include "api/request/exchange.h"

constexpr int GAME_DIGEST_BYTES = 16;

/* What a node has for the settings with one digest. */
struct game_offer {
    uint64_t fetched_at_ms; /* of its list; 0: it has none */
    /* The node's turn while it is fetching a list; otherwise 0. A node waits only for a lower turn
     * than its own, so nodes never wait for each other in a circle. */
    uint64_t turn;
};

/* Tries to enter this node's address in the roster, so that the other members can ask this node. */
void game_peers_join(const struct api *api);

/* A new turn: the time in ms by this node's clock, with random bits to break ties. */
uint64_t game_peers_turn(void);

struct game_search {
    uint8_t digest[GAME_DIGEST_BYTES];
    uint64_t turn, fresh_after_ms;
};

enum game_finding { GAMES_NOWHERE, GAMES_COMING, GAMES_TAKEN };

/* Asks the other nodes until one gives a fresh list, and does not wait for a node's fetch. *list
 * must be empty. After GAMES_TAKEN, *list has the other node's bytes, which the caller releases,
 * and *fetched_at_ms says when they came from the provider. */
enum game_finding game_peers_search(const struct api *api, const struct game_search *search,
                                    struct bytes *list, uint64_t *fetched_at_ms);

void game_offer_append(struct bytes *out, const struct game_offer *offer);

#endif
