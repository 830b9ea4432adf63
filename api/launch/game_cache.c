#include "api/launch/game_cache.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <time.h>

#include "api/codec/time.h"
#include "api/dialect/issuer.h"
#include "api/dialect/launch_setup.h"
#include "api/launch/game_peers.h"
#include "api/metrics/series.h"

enum {
    PAGE_TIMEOUTS = 6, /* a page may take this many times launch_timeout_ms */
    FETCH_MAX_S = 3600,
    RETRY_S = 30, /* after a failed fetch */
    /* After a 429. The pauses double up to more than a minute, the longest limit that is known. */
    THROTTLED_MAX = 9,
    THROTTLED_PAUSE_MS = 1000,
    THROTTLED_PAUSE_MAX_MS = 64000,
    PEER_PAUSE_MS = 250, /* while another node is fetching; doubles likewise */
    PEER_PAUSE_MAX_MS = 4000,
    STAKE_LISTS_MAX = 256, /* for each provider; the one that was used longest ago is dropped */
    STAKE_FETCHES_MAX = 4,
    RENEWALS_MAX = 60, /* in games_refresh_s: by default, one a minute */
};

/* Whose stakes a list has. Both are empty for the game list. */
struct topic {
    char game[ID_MAX + 1], currency[ID_MAX + 1];
};

/* One of the two is used, by the topic. */
struct content {
    struct game_list games;
    struct bytes stakes; /* the provider's response */
};

struct game_cache {
    struct game_caches *all;
    struct game_cache *next;
    struct uplink *uplink;
    struct topic topic;

    /* Guarded by all->lock. The two endpoints are references. */
    struct endpoint *tried; /* the settings of the latest fetch; constant while it runs */
    struct endpoint *owner; /* those with which `list` was fetched; NULL: there is no list */
    struct content list;
    uint64_t fetched_at_ms, ended_us, used_us;
    unsigned n_waiting; /* threads in await_fetch */
    uint64_t age_s;     /* of the list when its fetch ended: not 0 if another node had it */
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
    struct game_caches *caches = calloc(1, sizeof *caches);
    pthread_condattr_t attributes;

    if (caches == NULL) {
        abort();
    }
    caches->api = api;
    pthread_mutex_init(&caches->lock, NULL);
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&caches->changed, &attributes);
    pthread_condattr_destroy(&attributes);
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
    return cache->topic.game[0] == '\0';
}

static void content_release(struct content *list)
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
    uint64_t until_us = time_steady_us() + UINT64_C(1000) * ms;
    const struct timespec until = {(time_t)(until_us / 1000000), (long)(until_us % 1000000) * 1000};
    int rc = 0;

    cache->n_waiting++;
    while (cache->fetching && !cache->all->stopping && rc == 0) {
        rc = pthread_cond_timedwait(&cache->all->changed, &cache->all->lock, &until);
    }
    cache->n_waiting--;
}

/* On the fetching thread, which thus sleeps. False if the node stops. */
static bool pause_fetch(struct game_cache *cache, unsigned ms)
{
    pthread_mutex_lock(&cache->all->lock);
    await_fetch(cache, ms);
    bool goes_on = !cache->all->stopping;

    pthread_mutex_unlock(&cache->all->lock);
    return goes_on;
}

/* One run of the fetching thread. */
struct fetch {
    struct game_cache *cache;
    struct game_search search;
    uint64_t deadline_us;
    struct content list;
    uint64_t shared_at_ms; /* not 0: `list` is another node's list of that time */
    struct list_position position;
    struct fault fault;
};

/* Of everything that can change what the provider answers. */
static void digest_settings(const struct game_cache *cache, const struct endpoint *e,
                            uint8_t digest[static GAME_DIGEST_BYTES])
{
    const struct slice others[] = {slice_of(e->name), e->settings.merchant_id, e->settings.key};
    struct bytes all = {0};

    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        frame_append(&all, others[i].base, others[i].len);
    }
    for (size_t i = 0; i < LAUNCH_TEXTS; i++) {
        frame_append(&all, e->settings.launch.texts[i].base, e->settings.launch.texts[i].len);
    }
    if (!is_game_list(cache)) {
        frame_append(&all, cache->topic.game, strlen(cache->topic.game));
        frame_append(&all, cache->topic.currency, strlen(cache->topic.currency));
    }
    crypto_generichash(digest, GAME_DIGEST_BYTES, all.base, all.len, NULL, 0);
    bytes_release(&all);
}

/* Takes a fresh list from another node, and waits for one that began earlier. */
static bool take_shared(struct fetch *f)
{
    const struct endpoint *e = f->cache->tried;
    enum game_finding found;
    struct bytes shared = {0};
    uint64_t at_ms = 0;
    unsigned pause_ms = PEER_PAUSE_MS / 2;

    f->search.fresh_after_ms =
        time_now_ms() - UINT64_C(1000) * launch_number(&e->settings.launch, LAUNCH_REFRESH_S);
    if (!is_game_list(f->cache)) { /* only this thread writes the time */
        f->search.fresh_after_ms = MAX(f->search.fresh_after_ms, f->cache->fetched_at_ms);
    }
    do {
        found = game_peers_search(f->cache->all->api, &f->search, &shared, &at_ms);
        pause_ms = MIN(2 * pause_ms, PEER_PAUSE_MAX_MS);
    } while (found == GAMES_COMING && time_steady_us() < f->deadline_us &&
             pause_fetch(f->cache, pause_ms));
    if (found == GAMES_TAKEN && !is_game_list(f->cache)) {
        f->list.stakes = shared;
        f->shared_at_ms = at_ms;
        return true;
    }
    if (found == GAMES_TAKEN && game_list_import(&f->list.games, slice_of_bytes(&shared)) == 0) {
        f->shared_at_ms = at_ms;
    }
    bytes_release(&shared);
    return f->shared_at_ms != 0;
}

static int keep_stakes(struct fetch *f, const struct uplink_request *request,
                       const struct provider_response *response)
{
    const struct issuer *issuer = request->endpoint->dialect->launcher->issuer;
    struct offers offers = {0};
    bool is_list = issuer->read_offers(request->order->rounds, response->tree.root, &offers);

    offers_release(&offers);
    bytes_append(&f->list.stakes, response->body.base, response->body.len);
    return is_list ? 0 : fault_set(&f->fault, "the response is not a list of stakes");
}

/* A page is asked for again after a 429, unless the node that used up the limit shares its list. */
static int fetch_page(struct fetch *f, const struct uplink_request *request)
{
    struct provider_response response = {0};
    int rc = uplink_send(f->cache->uplink, request, &response, &f->fault);

    for (unsigned i = 0; response.status == 429 && i < THROTTLED_MAX; i++) {
        response_release(&response);
        if (!pause_fetch(f->cache,
                         (unsigned)MIN(THROTTLED_PAUSE_MS << i, THROTTLED_PAUSE_MAX_MS))) {
            return -1;
        }
        if (request->page == 1 && take_shared(f)) {
            return 0;
        }
        rc = uplink_send(f->cache->uplink, request, &response, &f->fault);
    }
    if (rc == 0 && !is_game_list(f->cache)) {
        rc = keep_stakes(f, request, &response);
    } else if (rc == 0) {
        rc = response_games(request->endpoint->dialect->launcher, &response, &f->list.games,
                            &f->position, &f->fault);
    }
    response_release(&response);
    return rc;
}

static int fetch_pages(struct fetch *f)
{
    const struct endpoint *e = f->cache->tried;
    struct uplink_request request = {
        e, UPLINK_GAMES, .page = 1,
        .timeout_ms = PAGE_TIMEOUTS * launch_number(&e->settings.launch, LAUNCH_TIMEOUT_MS)};
    uint64_t start_us = time_steady_us();
    int rc = fetch_page(f, &request);

    while (rc == 0 && f->shared_at_ms == 0 && !f->position.is_complete) {
        pause_fetch(f->cache, e->dialect->launcher->page_pause_ms);
        request.page++;
        request.cursor = (const char *)f->position.cursor.base;
        rc = time_steady_us() > f->deadline_us
                 ? fault_set(&f->fault, "the pages took more than an hour")
                 : fetch_page(f, &request);
    }
    bytes_release(&f->position.cursor);
    if (rc == 0 && f->shared_at_ms == 0) {
        game_list_finish(&f->list.games);
    }
    uplink_count(f->cache->uplink, UPLINK_GAMES, rc == 0, start_us);
    return rc;
}

static int fetch_stakes(struct fetch *f)
{
    const struct endpoint *e = f->cache->tried;
    const struct free_rounds rounds = {.game = slice_of(f->cache->topic.game),
                                       .currency = slice_of(f->cache->topic.currency)};
    const struct rounds_order order = {.rounds = &rounds};
    const struct uplink_request request = {
        e,
        UPLINK_ROUNDS,
        .page = 1,
        .timeout_ms = launch_number(&e->settings.launch, LAUNCH_TIMEOUT_MS),
        .build = e->dialect->launcher->issuer->offers,
        .order = &order};
    uint64_t start_us = time_steady_us();
    int rc = fetch_page(f, &request);

    uplink_count(f->cache->uplink, UPLINK_ROUNDS, rc == 0, start_us);
    return rc;
}

/* Takes over f->list. */
static void end_fetch(struct fetch *f, bool ok)
{
    struct game_cache *cache = f->cache;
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
    struct fetch f = {cache, .deadline_us = time_steady_us() + UINT64_C(1000000) * FETCH_MAX_S};

    prctl(PR_SET_NAME, "game-list");
    digest_settings(cache, cache->tried, f.search.digest);
    game_peers_join(api); /* first, so that every node with a later turn finds this one */
    pthread_mutex_lock(&cache->all->lock);
    cache->turn = f.search.turn = game_peers_turn();
    pthread_mutex_unlock(&cache->all->lock);
    bool ok = take_shared(&f) || (is_game_list(cache) ? fetch_pages(&f) : fetch_stakes(&f)) == 0;

    if (!ok && !is_game_list(cache)) {
        report(api->reporter, LEVEL_WARN, "launch",
               "stakes not refreshed: any earlier list is still used; check the provider",
               "provider=%s currency=%s why=\"%s\"", cache->tried->name, cache->topic.currency,
               f.fault.text);
    } else if (!ok) {
        report(api->reporter, LEVEL_WARN, "launch",
               "game list not refreshed: any earlier list is still served; check the provider",
               "provider=%s why=\"%s\"", cache->tried->name, f.fault.text);
    } else if (f.list.games.skipped > 0) {
        report(api->reporter, LEVEL_WARN, "launch",
               "games without a usable id are left out of the list; tell the provider",
               "provider=%s games=%zu", cache->tried->name, f.list.games.skipped);
    }
    end_fetch(&f, ok);
    return NULL;
}

/* The functions from here on need the lock, unless they take it. */

static unsigned count_stake_fetches(const struct game_caches *caches, const struct uplink *uplink)
{
    unsigned n = 0;

    for (const struct game_cache *c = caches->first; c != NULL; c = c->next) {
        n += c->uplink == uplink && !is_game_list(c) && c->fetching;
    }
    return n;
}

/* Makes room for another list of stakes. False if every list is in use. */
static bool admit_stakes(struct game_caches *caches, const struct uplink *uplink)
{
    struct game_cache **oldest = NULL;
    unsigned n = 0;

    for (struct game_cache **link = &caches->first; *link != NULL; link = &(*link)->next) {
        const struct game_cache *c = *link;

        if (c->uplink != uplink || is_game_list(c)) {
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

/* NULL only for stakes: see admit_stakes. */
static struct game_cache *cache_of(struct game_caches *caches, struct uplink *uplink,
                                   const struct topic *topic)
{
    struct game_cache *cache = caches->first;

    while (cache != NULL &&
           (cache->uplink != uplink || strcmp(cache->topic.game, topic->game) != 0 ||
            strcmp(cache->topic.currency, topic->currency) != 0)) {
        cache = cache->next;
    }
    if (cache == NULL && topic->game[0] != '\0' && !admit_stakes(caches, uplink)) {
        return NULL;
    }
    if (cache == NULL) {
        cache = malloc(sizeof *cache);
        if (cache == NULL) {
            abort();
        }
        *cache = (struct game_cache){caches, caches->first, .uplink = uplink, .topic = *topic};
        caches->first = cache;
    }
    cache->used_us = time_steady_us();
    return cache;
}

static bool same_text(const struct endpoint *a, const struct endpoint *b, enum launch_text which)
{
    return slice_equal(a->settings.launch.texts[which], b->settings.launch.texts[which]);
}

/* The list of another address or account, such as that for tests, must not be served. */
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
    digest_settings(cache, e, own);
    return memcmp(own, digest, sizeof own) == 0;
}

/* Lists of stakes compete for the provider's limit, so a refresh gives way to any other fetch. */
static bool must_wait_for_others(const struct game_cache *cache, const struct endpoint *e)
{
    const unsigned max = same_account(cache->owner, e) ? 1 : STAKE_FETCHES_MAX;

    return !is_game_list(cache) && count_stake_fetches(cache->all, cache->uplink) >= max;
}

static void fetch_if_due(struct game_cache *cache, struct endpoint *e)
{
    uint64_t refresh_s = launch_number(&e->settings.launch, LAUNCH_REFRESH_S);
    uint64_t rest_s = cache->error.text[0] != '\0' ? MIN(refresh_s, RETRY_S)
                                                   : refresh_s - MIN(refresh_s, cache->age_s);
    uint8_t digest[GAME_DIGEST_BYTES];

    digest_settings(cache, e, digest);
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
    struct uplink *uplink = uplink_of(x->api->uplinks, endpoint);

    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, uplink, &(struct topic){0});

    fetch_if_due(cache, endpoint);
    if (cache->fetching && !same_account(cache->owner, endpoint) &&
        uplink_enter_if_quiet(uplink, endpoint)) {
        await_fetch(cache, x->timeout_ms);
        uplink_leave(uplink);
        fetch_if_due(cache, endpoint); /* that fetch may have had earlier settings */
    }
    int rc = write_page(x, cache, endpoint, after, limit);

    pthread_mutex_unlock(&caches->lock);
    return rc;
}

/* Whether the cache has a list of this account, perhaps after waiting for its first. */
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
    struct uplink *uplink = uplink_of(x->api->uplinks, endpoint);

    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, uplink, &(struct topic){0});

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
        cache->age_s = refresh_s; /* so it is due */
        fetch_if_due(cache, e);
        await_fetch(cache, wait_ms);
    }
}

int game_cache_stakes(struct exchange *x, struct endpoint *endpoint, struct slice game,
                      struct slice currency, bool renews, struct bytes *json)
{
    struct game_caches *caches = x->api->game_caches;
    struct uplink *uplink = uplink_of(x->api->uplinks, endpoint);
    struct topic topic;
    int rc = 0;

    assert(game.len > 0);
    snprintf(topic.game, sizeof topic.game, "%.*s", (int)game.len, game.base);
    snprintf(topic.currency, sizeof topic.currency, "%.*s", (int)currency.len, currency.base);
    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, uplink, &topic);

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
