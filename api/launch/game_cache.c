/* Caches each provider's game list in memory; game_cache.h has the contract.
 *
 * Only requests start a fetch, and nothing is stored, so a restart empties the cache. A list has no
 * maximum age: while its refreshes fail, the old list is served. A page of games then comes with
 * its time and the error, but old stakes come without any such notice. After a failure, the next
 * fetch waits 30 s, or games_refresh_s if that is less. A change of the URL, proxy or credentials
 * ends any such wait. A list stays in use after a change of secrets alone, because the account is
 * the same.
 *
 * A request that waits for a first list occupies an HTTP worker. game_cache_write therefore waits
 * only if the provider has slots to spare (upstream.h), and otherwise answers games_not_ready at
 * once.
 *
 * A provider has at most 256 lists of stakes, of which the least recently used is dropped, and at
 * most four fetches of stakes at a time. Those fetches share the provider's rate limit, so the
 * refresh of an existing list of stakes starts only while no other stakes are being fetched. That
 * leaves the limit to the lists that are missing. Fetches are not queued: while four are running, a
 * request for yet another missing list fails at once, and must be repeated. */
#include "api/launch/game_cache.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/prctl.h>

#include "api/codec/time.h"
#include "api/dialect/launch_setup.h"
#include "api/launch/game_fetch.h"
#include "api/metrics/series.h"
#include "consensus/os/monotonic.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"

enum {
    RETRY_S = 30,          /* after a failed fetch */
    STAKE_LISTS_MAX = 256, /* for each provider; the one that was used longest ago is dropped */
    STAKE_FETCHES_MAX = 4,
    RENEWALS_MAX = 60, /* early refreshes of a list in games_refresh_s; by default, one a minute */
};

struct game_cache {
    struct game_caches *all;
    struct game_cache *next;
    struct upstream *upstream;
    struct game_topic topic;

    /* Guarded by all->lock. The two endpoints are references. */
    struct endpoint *tried; /* the settings of the latest fetch; constant while it runs */
    struct endpoint *owner; /* the settings that `list` came from; NULL: there is no list */
    struct game_content list;
    uint64_t fetched_at_ms, ended_us, used_us;
    unsigned n_waiting; /* threads in await_fetch */
    uint64_t age_s;     /* of the list when its fetch ended; above 0 for another node's copy */
    uint64_t turn;      /* see struct game_offer */
    struct fault error; /* of the latest fetch that ended; empty after a success */
    pthread_t thread;
    bool fetching, joinable;
};

struct game_caches {
    const struct api *api;
    pthread_mutex_t lock; /* guards what follows */
    pthread_cond_t changed;
    bool stopping;
    struct game_cache *first;
};

struct game_caches *game_caches_new(const struct api *api)
{
    struct game_caches *caches = xcalloc(1, sizeof *caches);

    caches->api = api;
    pthread_mutex_init(&caches->lock, NULL);
    pthread_cond_init(&caches->changed, NULL);
    return caches;
}

void game_caches_stop(struct game_caches *caches)
{
    pthread_mutex_lock(&caches->lock);
    caches->stopping = true;
    pthread_cond_broadcast(&caches->changed);
    pthread_mutex_unlock(&caches->lock);
}

static bool is_game_list(const struct game_cache *cache)
{
    return game_topic_is_list(&cache->topic);
}

static void content_release(struct game_content *list)
{
    game_list_release(&list->games);
    bytes_release(&list->stakes);
}

/* Unlinks *link, waits for its fetch, and frees it. */
static void drop_cache(struct game_cache **link)
{
    struct game_cache *cache = *link;

    *link = cache->next;
    if (cache->joinable) {
        pthread_join(cache->thread, NULL);
    }
    endpoint_release(cache->tried);
    endpoint_release(cache->owner);
    content_release(&cache->list);
    free(cache);
}

void game_caches_free(struct game_caches *caches)
{
    while (caches->first != NULL) {
        drop_cache(&caches->first);
    }
    pthread_cond_destroy(&caches->changed);
    pthread_mutex_destroy(&caches->lock);
    free(caches);
}

/* Waits until the cache's fetch has ended, the node stops, or the time is up. Needs the lock. */
static void await_fetch(struct game_cache *cache, unsigned ms)
{
    const struct timespec until = monotonic_in_ms(ms);

    cache->n_waiting++;
    while (cache->fetching && !cache->all->stopping &&
           monotonic_wait(&cache->all->changed, &cache->all->lock, until)) {
    }
    cache->n_waiting--;
}

/* Sleeps for `ms` on the fetching thread: await_fetch cannot return early for the caller's own
 * fetch. Returns false if the node is stopping. */
static bool pause_fetch(void *context, unsigned ms)
{
    struct game_cache *cache = context;

    pthread_mutex_lock(&cache->all->lock);
    await_fetch(cache, ms);
    bool goes_on = !cache->all->stopping;

    pthread_mutex_unlock(&cache->all->lock);
    return goes_on;
}

/* Takes over f->list. */
static void end_fetch(struct game_cache *cache, struct game_fetch *f, bool ok)
{
    uint64_t now_ms = time_now_ms();

    pthread_mutex_lock(&cache->all->lock);
    if (ok) {
        content_release(&cache->list);
        cache->list = f->list;
        cache->fetched_at_ms = f->shared_at_ms != 0 ? MIN(f->shared_at_ms, now_ms) : now_ms;
        endpoint_release(cache->owner);
        cache->owner = endpoint_retain(cache->tried);
    } else {
        content_release(&f->list);
    }
    cache->error = ok ? (struct fault){""} : f->fault;
    cache->age_s = ok ? (now_ms - cache->fetched_at_ms) / 1000 : 0;
    cache->ended_us = time_steady_us();
    cache->turn = 0;
    cache->fetching = false;
    pthread_cond_broadcast(&cache->all->changed);
    pthread_mutex_unlock(&cache->all->lock);
}

static void *fetch(void *context)
{
    struct game_cache *cache = context;
    const struct api *api = cache->all->api;
    struct game_fetch f = {
        .api = api,
        .upstream = cache->upstream,
        .endpoint = cache->tried,
        .topic = &cache->topic,
        .cached_at_ms = cache->fetched_at_ms, /* only this thread writes it */
        .pause = pause_fetch,
        .context = cache,
    };

    prctl(PR_SET_NAME, "game-list");
    game_fetch_digest(&cache->topic, cache->tried, f.search.digest);
    game_peers_join(api); /* before taking a turn, so that later nodes find this one */
    pthread_mutex_lock(&cache->all->lock);
    cache->turn = f.search.turn = game_peers_turn();
    pthread_mutex_unlock(&cache->all->lock);
    end_fetch(cache, &f, game_fetch_run(&f));
    return NULL;
}

/* The functions from here on need the lock, unless they take it. */

static unsigned count_stake_fetches(const struct game_caches *caches,
                                    const struct upstream *upstream)
{
    unsigned n = 0;

    for (const struct game_cache *c = caches->first; c != NULL; c = c->next) {
        n += c->upstream == upstream && !is_game_list(c) && c->fetching;
    }
    return n;
}

/* Makes room for another list of stakes, by dropping the provider's least recently used one if
 * necessary. Returns false if every list is being fetched or waited for. */
static bool admit_stakes(struct game_caches *caches, const struct upstream *upstream)
{
    struct game_cache **oldest = NULL;
    unsigned n = 0;

    for (struct game_cache **link = &caches->first; *link != NULL; link = &(*link)->next) {
        const struct game_cache *c = *link;

        if (c->upstream != upstream || is_game_list(c)) {
            continue;
        }
        n++;
        if (!c->fetching && c->n_waiting == 0 &&
            (oldest == NULL || c->used_us < (*oldest)->used_us)) {
            oldest = link;
        }
    }
    if (n >= STAKE_LISTS_MAX && oldest != NULL) {
        drop_cache(oldest);
    }
    return n < STAKE_LISTS_MAX || oldest != NULL;
}

/* Finds or creates the cache of a topic. Returns NULL only for a list of stakes that admit_stakes
 * has no room for. */
static struct game_cache *cache_of(struct game_caches *caches, struct upstream *upstream,
                                   const struct game_topic *topic)
{
    struct game_cache *cache = caches->first;

    while (cache != NULL &&
           (cache->upstream != upstream || strcmp(cache->topic.game, topic->game) != 0 ||
            strcmp(cache->topic.currency, topic->currency) != 0)) {
        cache = cache->next;
    }
    if (cache == NULL && topic->game[0] != '\0' && !admit_stakes(caches, upstream)) {
        return NULL;
    }
    if (cache == NULL) {
        cache = xmalloc(sizeof *cache);
        *cache = (struct game_cache){caches, caches->first, .upstream = upstream, .topic = *topic};
        caches->first = cache;
    }
    cache->used_us = time_steady_us();
    return cache;
}

static bool same_text(const struct endpoint *a, const struct endpoint *b, enum launch_text which)
{
    return slice_equal(a->settings.launch.texts[which], b->settings.launch.texts[which]);
}

/* Whether both settings lead to the same account at the provider; `a` may be NULL. The list of
 * another account, such as a test account that was set up earlier, must not be served. */
static bool same_account(const struct endpoint *a, const struct endpoint *b)
{
    return a != NULL && same_text(a, b, LAUNCH_URL) && same_text(a, b, LAUNCH_ID) &&
           slice_equal(a->settings.merchant_id, b->settings.merchant_id);
}

static bool has_digest(const struct game_cache *cache, const struct endpoint *e, const void *digest)
{
    uint8_t own[GAME_DIGEST_BYTES];

    if (e == NULL) {
        return false;
    }
    game_fetch_digest(&cache->topic, e, own);
    return memcmp(own, digest, sizeof own) == 0;
}

/* All lists of stakes share the provider's rate limit. So the refresh of an existing list starts
 * only while no other stakes are being fetched, which leaves the limit to the missing lists. */
static bool must_wait_for_others(const struct game_cache *cache, const struct endpoint *e)
{
    const unsigned max = same_account(cache->owner, e) ? 1 : STAKE_FETCHES_MAX;

    return !is_game_list(cache) && count_stake_fetches(cache->all, cache->upstream) >= max;
}

/* Starts a fetch if the list is due for a refresh, if the pause after a failure is over, or if the
 * settings differ from those of the last fetch. */
static void fetch_if_due(struct game_cache *cache, struct endpoint *e)
{
    uint64_t refresh_s = launch_number(&e->settings.launch, LAUNCH_REFRESH_S);
    uint64_t rest_s = cache->error.text[0] != '\0' ? MIN(refresh_s, RETRY_S)
                                                   : refresh_s - MIN(refresh_s, cache->age_s);
    uint8_t digest[GAME_DIGEST_BYTES];

    game_fetch_digest(&cache->topic, e, digest);
    if (cache->fetching || cache->all->stopping || must_wait_for_others(cache, e) ||
        (has_digest(cache, cache->tried, digest) &&
         time_steady_us() < cache->ended_us + rest_s * 1000000)) {
        return;
    }
    if (cache->joinable) {
        pthread_join(cache->thread, NULL);
    }
    endpoint_release(cache->tried);
    cache->tried = endpoint_retain(e);
    cache->fetching = cache->joinable = pthread_create(&cache->thread, NULL, fetch, cache) == 0;
    if (!cache->fetching) {
        fault_set(&cache->error, "this node cannot start another thread");
        cache->ended_us = time_steady_us();
    }
}

static int write_page(struct exchange *x, const struct game_cache *cache, const struct endpoint *e,
                      struct slice after, size_t limit)
{
    char fetched_at[TIME_TEXT_MAX];

    if (!same_account(cache->owner, e)) {
        return cache->fetching || cache->error.text[0] == '\0'
                   ? problem_set(&x->problem, PROBLEM_GAMES_NOT_READY, "%s", "")
                   : problem_set(&x->problem, PROBLEM_PROVIDER_ERROR,
                                 "Fetching the games of %s failed: %s.", e->name,
                                 cache->error.text);
    }
    game_list_write(&cache->list.games, after, limit, &x->w);
    time_render(cache->fetched_at_ms, fetched_at);
    writer_put_string(&x->w, "fetched_at", fetched_at);
    writer_put_given(&x->w, "refresh_error", slice_of(cache->error.text));
    return 0;
}

int game_cache_write(struct exchange *x, struct endpoint *endpoint, struct slice after,
                     size_t limit)
{
    struct game_caches *caches = x->api->game_caches;
    struct upstream *upstream = upstream_of(x->api->upstreams, endpoint);

    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, upstream, &(struct game_topic){0});

    fetch_if_due(cache, endpoint);
    if (cache->fetching && !same_account(cache->owner, endpoint) &&
        upstream_enter_if_quiet(upstream, endpoint)) {
        await_fetch(cache, x->timeout_ms);
        upstream_leave(upstream);
        fetch_if_due(cache, endpoint); /* that fetch may have had earlier settings */
    }
    int rc = write_page(x, cache, endpoint, after, limit);

    pthread_mutex_unlock(&caches->lock);
    return rc;
}

/* Whether the cache has a list for the endpoint's account. If it has none, this waits up to
 * `wait_ms` for a running fetch. */
static bool obtain(struct game_cache *cache, struct endpoint *e, unsigned wait_ms)
{
    fetch_if_due(cache, e);
    if (!same_account(cache->owner, e)) {
        await_fetch(cache, wait_ms);
        fetch_if_due(cache, e); /* that fetch may have had earlier settings */
    }
    return same_account(cache->owner, e);
}

void game_cache_find(struct exchange *x, struct endpoint *endpoint, struct slice game,
                     unsigned wait_ms, struct bytes *json)
{
    struct game_caches *caches = x->api->game_caches;
    struct upstream *upstream = upstream_of(x->api->upstreams, endpoint);

    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, upstream, &(struct game_topic){0});

    if (obtain(cache, endpoint, wait_ms)) {
        struct slice found = game_list_find(&cache->list.games, game);

        bytes_append(json, found.base, found.len);
    }
    pthread_mutex_unlock(&caches->lock);
}

static void renew(struct game_cache *cache, struct endpoint *e, unsigned wait_ms)
{
    const uint64_t refresh_s = launch_number(&e->settings.launch, LAUNCH_REFRESH_S);

    if (time_now_ms() >= cache->fetched_at_ms + 1000 * refresh_s / RENEWALS_MAX) {
        cache->age_s = refresh_s; /* makes fetch_if_due take the list for an old one */
        fetch_if_due(cache, e);
        await_fetch(cache, wait_ms);
    }
}

int game_cache_stakes(struct exchange *x, struct endpoint *endpoint, struct slice game,
                      struct slice currency, bool renews, struct bytes *json)
{
    struct game_caches *caches = x->api->game_caches;
    struct upstream *upstream = upstream_of(x->api->upstreams, endpoint);
    struct game_topic topic;
    int rc = 0;

    assert(game.len > 0);
    snprintf(topic.game, sizeof topic.game, "%.*s", (int)game.len, game.base);
    snprintf(topic.currency, sizeof topic.currency, "%.*s", (int)currency.len, currency.base);
    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, upstream, &topic);

    if (cache != NULL && renews) {
        renew(cache, endpoint, x->timeout_ms / 4);
    }
    if (cache != NULL && obtain(cache, endpoint, x->timeout_ms)) {
        bytes_append(json, cache->list.stakes.base, cache->list.stakes.len);
    } else if (cache == NULL || cache->fetching || cache->error.text[0] == '\0') {
        rc = problem_set(&x->problem, PROBLEM_GAMES_NOT_READY,
                         "The stakes of this game have not arrived: %s lists one game and currency "
                         "a minute. Retry later.",
                         endpoint->name);
    } else {
        rc = problem_set(&x->problem, PROBLEM_PROVIDER_ERROR, "The call to %s failed: %s.",
                         endpoint->name, cache->error.text);
    }
    pthread_mutex_unlock(&caches->lock);
    return rc;
}

void game_cache_offer(struct game_caches *caches, struct slice question, struct bytes *offer,
                      struct bytes *games)
{
    bool is_valid = question.len == GAME_DIGEST_BYTES + 1;
    struct game_offer found = {0};

    pthread_mutex_lock(&caches->lock);
    for (const struct game_cache *c = caches->first; c != NULL && is_valid; c = c->next) {
        if (has_digest(c, c->tried, question.base)) {
            found.turn = c->turn;
        }
        if (has_digest(c, c->owner, question.base)) {
            struct slice exported = is_game_list(c) ? game_list_export(&c->list.games)
                                                    : slice_of_bytes(&c->list.stakes);

            found.fetched_at_ms = c->fetched_at_ms;
            bytes_append(games, exported.base, question.base[GAME_DIGEST_BYTES] ? exported.len : 0);
        }
    }
    pthread_mutex_unlock(&caches->lock);
    game_offer_append(offer, &found);
}

void game_caches_write_metrics(struct game_caches *caches, struct bytes *out)
{
    series_header(out, "florin_game_list_timestamp_seconds", "gauge",
                  "When this node last fetched each provider's game list, in Unix time.");
    pthread_mutex_lock(&caches->lock);
    for (const struct game_cache *cache = caches->first; cache != NULL; cache = cache->next) {
        if (cache->owner != NULL && is_game_list(cache)) {
            series_line(out, "florin_game_list_timestamp_seconds{provider=\"%s\"} %llu",
                        cache->owner->name, (unsigned long long)(cache->fetched_at_ms / 1000));
        }
    }
    pthread_mutex_unlock(&caches->lock);
}
