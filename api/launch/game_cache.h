/* This node's copy of each provider's game list, in memory. A list can take minutes to fetch, and
 * providers limit such calls, so requests are served from this cache. If a provider also limits the
 * calls for a game's stakes, the lists of stakes are cached in the same way, one for each game and
 * currency.
 *
 * A request that finds a list missing, or older than games_refresh_s, normally starts a thread that
 * fetches the list. Each list has at most one such thread, which takes another node's copy if it
 * can (game_peers.h). The old list is served during the fetch, and stays if the fetch fails. But a
 * list is served only for the launch URL and account that it came from. Any thread. */
#ifndef FLORIN_GAME_CACHE_H
#define FLORIN_GAME_CACHE_H

#include "api/launch/upstream.h"

/* Borrows the api, which must be complete before the first request. */
struct game_caches *game_caches_new(const struct api *api);
/* Wakes the requests that wait for a fetch, and starts no more fetches. Running fetches end after
 * upstreams_stop, which must be called before game_caches_free. */
void game_caches_stop(struct game_caches *caches);
void game_caches_free(struct game_caches *caches);

/* Writes a page of the provider's games into the open map x->w. If there is no list yet, this may
 * wait up to x->timeout_ms for the first one. 0, or -1 with x->problem. Worker threads. */
[[nodiscard]] int game_cache_write(struct exchange *x, struct endpoint *endpoint,
                                   struct slice after, size_t limit);

/* Appends one game as JSON. Appends nothing if the list lacks the game, or if no list arrives
 * within `wait_ms`. The caller must hold a slot of the upstream. Worker threads. */
void game_cache_find(struct exchange *x, struct endpoint *endpoint, struct slice game,
                     unsigned wait_ms, struct bytes *json);

/* Appends the provider's cached response to the request for a game's stakes (struct issuer). This
 * may wait for a fetch, so the caller must hold a slot of the upstream. With `renews`, it first
 * tries to refresh the list ahead of time, unless the list is very recent. 0, or -1 with
 * x->problem. Worker threads. */
[[nodiscard]] int game_cache_stakes(struct exchange *x, struct endpoint *endpoint,
                                    struct slice game, struct slice currency, bool renews,
                                    struct bytes *json);

/* Appends the two parts of the answer to another node's question: see game_peers.h. */
void game_cache_offer(struct game_caches *caches, struct slice question, struct bytes *offer,
                      struct bytes *games);

/* Appends Prometheus text. */
void game_caches_write_metrics(struct game_caches *caches, struct bytes *out);

#endif
