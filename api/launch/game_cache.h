/* This node's copy of each provider's game list, in memory. Where a provider limits the calls for
 * a game's stakes, those lists are kept in the same way, one for each game and currency.
 *
 * A request that finds the list missing or old starts a thread that fetches it, at most one for
 * each list. It takes another node's list if it can (game_peers.h). The old list is served
 * meanwhile, and stays if the fetch fails. Any thread. */
#ifndef FLORIN_GAME_CACHE_H
#define FLORIN_GAME_CACHE_H

#include "api/launch/uplink.h"

/* Borrows the api, which must be complete before the first request. */
struct game_caches *game_caches_new(const struct api *api);
/* Ends the waits for fetches, and starts no more. The fetches end with uplinks_stop, which must
 * precede game_caches_free. */
void game_caches_stop(struct game_caches *caches);
void game_caches_free(struct game_caches *caches);

/* Writes a page of the provider's games into the open map x->w. Without a list it may wait up to
 * x->timeout_ms for one. 0, or -1 with x->problem. Worker threads. */
int game_cache_write(struct exchange *x, struct endpoint *endpoint, struct slice after,
                     size_t limit);

/* Appends one game as JSON, or nothing if it is not known within `wait_ms`. The caller has a slot
 * of the uplink. Worker threads. */
void game_cache_find(struct exchange *x, struct endpoint *endpoint, struct slice game,
                     unsigned wait_ms, struct bytes *json);

/* Appends the provider's response to its issuer's request for offers. Without one it may wait up to
 * x->timeout_ms, so the caller has a slot of the uplink. With `renews` it first tries to replace a
 * list that is not recent. 0, or -1 with x->problem. Worker threads. */
int game_cache_stakes(struct exchange *x, struct endpoint *endpoint, struct slice game,
                      struct slice currency, bool renews, struct bytes *json);

/* Appends the two parts of the answer to another node's question: see game_peers.h. */
void game_cache_offer(struct game_caches *caches, struct slice question, struct bytes *offer,
                      struct bytes *games);

/* Appends Prometheus text. */
void game_caches_write_metrics(struct game_caches *caches, struct bytes *out);

#endif
