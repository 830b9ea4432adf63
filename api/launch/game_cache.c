#include "api/launch/game_cache.h"

#include <stdlib.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <time.h>

#include "api/codec/time.h"
#include "api/dialect/launch_setup.h"
#include "api/metrics/series.h"

enum {
    PAGE_TIMEOUTS = 6, /* a page may take this many times launch_timeout_ms */
    FETCH_MAX_S = 3600,
    RETRY_S = 30, /* after a failed fetch */
    THROTTLED_MAX = 5,
    THROTTLED_PAUSE_MS = 1000,
};

struct game_cache {
    struct game_caches *all;
    struct game_cache *next;
    struct uplink *uplink;

    /* Guarded by all->lock. The two endpoints are references. */
    struct endpoint *tried; /* the settings of the latest fetch; constant while it runs */
    struct endpoint *owner; /* those with which `games` was fetched; NULL: there is no list */
    struct game_list games;
    uint64_t fetched_at_ms, ended_us;
    struct fault error; /* of the latest fetch that ended; empty after a success */
    pthread_t thread;
    bool fetching, joinable;
};

struct game_caches {
    struct uplinks *uplinks;
    struct reporter *reporter;
    pthread_mutex_t lock; /* guards what follows */
    pthread_cond_t changed;
    bool stopping;
    struct game_cache *first;
};

struct game_caches *game_caches_new(struct uplinks *uplinks, struct reporter *reporter)
{
    struct game_caches *caches = calloc(1, sizeof *caches);
    pthread_condattr_t attributes;

    if (caches == NULL) {
        abort();
    }
    caches->uplinks = uplinks;
    caches->reporter = reporter;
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

void game_caches_free(struct game_caches *caches)
{
    while (caches->first != NULL) {
        struct game_cache *cache = caches->first;

        caches->first = cache->next;
        if (cache->joinable) {
            pthread_join(cache->thread, NULL);
        }
        endpoint_release(cache->tried);
        endpoint_release(cache->owner);
        game_list_release(&cache->games);
        free(cache);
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

    while (cache->fetching && !cache->all->stopping && rc == 0) {
        rc = pthread_cond_timedwait(&cache->all->changed, &cache->all->lock, &until);
    }
}

/* On the fetching thread, which thus sleeps unless the node stops. */
static void pause_fetch(struct game_cache *cache, unsigned ms)
{
    pthread_mutex_lock(&cache->all->lock);
    await_fetch(cache, ms);
    pthread_mutex_unlock(&cache->all->lock);
}

/* All nodes share the provider's rate limit, so a page is asked for again after a 429. */
static int fetch_page(struct game_cache *cache, const struct uplink_request *request,
                      struct game_list *games, struct list_position *position, struct fault *fault)
{
    struct provider_response response = {0};
    int rc = uplink_send(cache->uplink, request, &response, fault);

    for (unsigned i = 0; response.status == 429 && i < THROTTLED_MAX; i++) {
        response_release(&response);
        pause_fetch(cache, THROTTLED_PAUSE_MS << i);
        rc = uplink_send(cache->uplink, request, &response, fault);
    }
    if (rc == 0) {
        rc =
            response_games(request->endpoint->dialect->launcher, &response, games, position, fault);
    }
    response_release(&response);
    return rc;
}

static int fetch_pages(struct game_cache *cache, struct game_list *games, struct fault *fault)
{
    const struct endpoint *e = cache->tried;
    uint64_t deadline_us = time_steady_us() + UINT64_C(1000000) * FETCH_MAX_S;
    struct uplink_request request = {
        e, UPLINK_GAMES, .page = 1,
        .timeout_ms = PAGE_TIMEOUTS * launch_number(&e->settings.launch, LAUNCH_TIMEOUT_MS)};
    struct list_position position = {0};
    int rc = fetch_page(cache, &request, games, &position, fault);

    while (rc == 0 && !position.is_complete) {
        pause_fetch(cache, e->dialect->launcher->page_pause_ms);
        request.page++;
        request.cursor = (const char *)position.cursor.base;
        rc = time_steady_us() > deadline_us ? fault_set(fault, "the pages took more than an hour")
                                            : fetch_page(cache, &request, games, &position, fault);
    }
    bytes_release(&position.cursor);
    if (rc == 0) {
        game_list_finish(games);
    }
    return rc;
}

static void *fetch(void *context)
{
    struct game_cache *cache = context;
    uint64_t start_us = time_steady_us();
    struct game_list games = {0};
    struct fault fault;

    prctl(PR_SET_NAME, "game-list");
    bool ok = fetch_pages(cache, &games, &fault) == 0;

    uplink_count(cache->uplink, UPLINK_GAMES, ok, start_us);
    if (!ok) {
        report(cache->all->reporter, LEVEL_WARN, "launch",
               "game list not refreshed: any earlier list is still served; check the provider",
               "provider=%s why=\"%s\"", cache->tried->name, fault.text);
        game_list_release(&games);
    } else if (games.skipped > 0) {
        report(cache->all->reporter, LEVEL_WARN, "launch",
               "games without a usable id are left out of the list; tell the provider",
               "provider=%s games=%zu", cache->tried->name, games.skipped);
    }
    pthread_mutex_lock(&cache->all->lock);
    if (ok) {
        game_list_release(&cache->games);
        cache->games = games;
        cache->fetched_at_ms = time_now_ms();
        endpoint_release(cache->owner);
        cache->owner = endpoint_retain(cache->tried);
    }
    cache->error = ok ? (struct fault){""} : fault;
    cache->ended_us = time_steady_us();
    cache->fetching = false;
    pthread_cond_broadcast(&cache->all->changed);
    pthread_mutex_unlock(&cache->all->lock);
    return NULL;
}

/* The functions from here on need the lock, unless they take it. */

static struct game_cache *cache_of(struct game_caches *caches, struct uplink *uplink)
{
    struct game_cache *cache = caches->first;

    while (cache != NULL && cache->uplink != uplink) {
        cache = cache->next;
    }
    if (cache == NULL) {
        cache = malloc(sizeof *cache);
        if (cache == NULL) {
            abort();
        }
        *cache = (struct game_cache){caches, caches->first, .uplink = uplink};
        caches->first = cache;
    }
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

static bool same_settings(const struct endpoint *a, const struct endpoint *b)
{
    return same_account(a, b) && same_text(a, b, LAUNCH_PROXY) && same_text(a, b, LAUNCH_SECRET) &&
           same_text(a, b, LAUNCH_LIST_SECRET) && slice_equal(a->settings.key, b->settings.key);
}

static void fetch_if_due(struct game_cache *cache, struct endpoint *e)
{
    uint64_t refresh_s = launch_number(&e->settings.launch, LAUNCH_REFRESH_S);
    uint64_t rest_s = cache->error.text[0] != '\0' ? MIN(refresh_s, RETRY_S) : refresh_s;

    if (cache->fetching || cache->all->stopping ||
        (same_settings(cache->tried, e) && time_steady_us() < cache->ended_us + rest_s * 1000000)) {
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
    game_list_write(&cache->games, after, limit, &x->w);
    time_render(cache->fetched_at_ms, fetched_at);
    writer_put_string(&x->w, "fetched_at", fetched_at);
    writer_put_given(&x->w, "refresh_error", slice_of(cache->error.text));
    return 0;
}

int game_cache_write(struct exchange *x, struct endpoint *endpoint, struct slice after,
                     size_t limit)
{
    struct game_caches *caches = x->api->game_caches;
    struct uplink *uplink = uplink_of(caches->uplinks, endpoint);

    pthread_mutex_lock(&caches->lock);
    struct game_cache *cache = cache_of(caches, uplink);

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

void game_caches_write_metrics(struct game_caches *caches, struct bytes *out)
{
    series_header(out, "florin_game_list_timestamp_seconds", "gauge",
                  "When this node last fetched each provider's game list, in Unix time.");
    pthread_mutex_lock(&caches->lock);
    for (const struct game_cache *cache = caches->first; cache != NULL; cache = cache->next) {
        if (cache->owner != NULL) {
            series_line(out, "florin_game_list_timestamp_seconds{provider=\"%s\"} %llu",
                        cache->owner->name, (unsigned long long)(cache->fetched_at_ms / 1000));
        }
    }
    pthread_mutex_unlock(&caches->lock);
}
