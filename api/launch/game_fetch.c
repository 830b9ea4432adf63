/* Runs one fetch of a game list or of a game's stakes.
 *
 * Providers limit their request rates, and every node needs the same list. A node therefore asks
 * the other nodes first, and waits for one that began the same fetch earlier and is still at work
 * (game_peers.h). Only then does the node ask the provider, page by page, with growing pauses after
 * each 429. A page that still fails makes the whole fetch fail, so that half a list never replaces
 * the earlier one.
 *
 * Only a 429 is retried here, for about four minutes a page. A fetch runs on a thread of its own
 * and takes no slot of the upstream, so launch_concurrency does not count it. */
#include "api/launch/game_fetch.h"

#include <sodium.h>
#include <sys/param.h>

#include "api/dialect/issuer.h"
#include "api/dialect/launch_setup.h"
#include "consensus/os/system_clock.h"

enum {
    PAGE_TIMEOUTS = 6, /* a page may take this many times launch_timeout_ms */
    FETCH_MAX_S = 3600,
    /* The retries after a 429. Their pauses double until they exceed a minute, which is the longest
     * period of a rate limit that is known. */
    THROTTLED_MAX = 9,
    THROTTLED_PAUSE_MS = 1000,
    THROTTLED_PAUSE_MAX_MS = 64000,
    PEER_PAUSE_MS = 250, /* while another node is fetching; this pause doubles too */
    PEER_PAUSE_MAX_MS = 4000,
};

void game_fetch_digest(const struct game_topic *topic, const struct endpoint *e,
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
    if (!game_topic_is_list(topic)) {
        frame_append(&all, topic->game, strlen(topic->game));
        frame_append(&all, topic->currency, strlen(topic->currency));
    }
    crypto_generichash(digest, GAME_DIGEST_BYTES, all.base, all.len, NULL, 0);
    bytes_release(&all);
}

/* Takes a fresh list from another node. If a node with an earlier turn is still fetching the list,
 * this waits for that node. Returns false if the caller has to ask the provider itself. */
static bool take_shared(struct game_fetch *f)
{
    const struct endpoint *e = f->endpoint;
    enum game_finding found;
    struct bytes shared = {0};
    uint64_t at_ms = 0;
    unsigned pause_ms = PEER_PAUSE_MS / 2;

    f->search.fresh_after_ms =
        time_now_ms() - UINT64_C(1000) * launch_number(&e->settings.launch, LAUNCH_REFRESH_S);
    if (!game_topic_is_list(f->topic)) {
        f->search.fresh_after_ms = MAX(f->search.fresh_after_ms, f->cached_at_ms);
    }
    do {
        found = game_peers_search(f->api, &f->search, &shared, &at_ms);
        pause_ms = MIN(2 * pause_ms, PEER_PAUSE_MAX_MS);
    } while (found == GAMES_COMING && time_steady_us() < f->deadline_us &&
             f->pause(f->context, pause_ms));
    if (found == GAMES_TAKEN && !game_topic_is_list(f->topic)) {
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

static int keep_stakes(struct game_fetch *f, const struct upstream_request *request,
                       const struct provider_response *response)
{
    const struct issuer *issuer = request->endpoint->dialect->launcher->issuer;
    struct offers offers = {0};
    bool is_list = issuer->read_offers(request->order->rounds, response->tree.root, &offers);

    offers_release(&offers);
    bytes_append(&f->list.stakes, response->body.base, response->body.len);
    return is_list ? 0 : fault_set(&f->fault, "the response is not a list of stakes");
}

/* Fetches one page, and retries after a 429. Another node may have used up the provider's limit by
 * fetching the same list, so each retry of the first page looks for that node's copy first. */
static int fetch_page(struct game_fetch *f, const struct upstream_request *request)
{
    struct provider_response response = {0};
    int rc = upstream_send(f->upstream, request, &response, &f->fault);

    for (unsigned i = 0; response.status == 429 && i < THROTTLED_MAX; i++) {
        response_release(&response);
        if (!f->pause(f->context, (unsigned)MIN(THROTTLED_PAUSE_MS << i, THROTTLED_PAUSE_MAX_MS))) {
            return -1;
        }
        if (request->page == 1 && take_shared(f)) {
            return 0;
        }
        rc = upstream_send(f->upstream, request, &response, &f->fault);
    }
    if (rc == 0 && !game_topic_is_list(f->topic)) {
        rc = keep_stakes(f, request, &response);
    } else if (rc == 0) {
        rc = response_games(request->endpoint->dialect->launcher, &response, &f->list.games,
                            &f->position, &f->fault);
    }
    response_release(&response);
    return rc;
}

static int fetch_pages(struct game_fetch *f)
{
    const struct endpoint *e = f->endpoint;
    struct upstream_request request = {
        e, UPSTREAM_GAMES, .page = 1,
        .timeout_ms = PAGE_TIMEOUTS * launch_number(&e->settings.launch, LAUNCH_TIMEOUT_MS)};
    uint64_t start_us = time_steady_us();
    int rc = fetch_page(f, &request);

    while (rc == 0 && f->shared_at_ms == 0 && !f->position.is_complete) {
        f->pause(f->context, e->dialect->launcher->page_pause_ms);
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
    upstream_count(f->upstream, UPSTREAM_GAMES, rc == 0, start_us);
    return rc;
}

static int fetch_stakes(struct game_fetch *f)
{
    const struct endpoint *e = f->endpoint;
    const struct free_rounds rounds = {.game = slice_of(f->topic->game),
                                       .currency = slice_of(f->topic->currency)};
    const struct rounds_order order = {.rounds = &rounds};
    const struct upstream_request request = {
        e,
        UPSTREAM_ROUNDS,
        .page = 1,
        .timeout_ms = launch_number(&e->settings.launch, LAUNCH_TIMEOUT_MS),
        .build = e->dialect->launcher->issuer->offers,
        .order = &order};
    uint64_t start_us = time_steady_us();
    int rc = fetch_page(f, &request);

    upstream_count(f->upstream, UPSTREAM_ROUNDS, rc == 0, start_us);
    return rc;
}

bool game_fetch_run(struct game_fetch *f)
{
    f->deadline_us = time_steady_us() + UINT64_C(1000000) * FETCH_MAX_S;
    bool ok =
        take_shared(f) || (game_topic_is_list(f->topic) ? fetch_pages(f) : fetch_stakes(f)) == 0;

    if (!ok && !game_topic_is_list(f->topic)) {
        report(f->api->reporter, LEVEL_WARN, "launch",
               "stakes not refreshed: any earlier list is still used; check the provider",
               "provider=%s currency=%s why=\"%s\"", f->endpoint->name, f->topic->currency,
               f->fault.text);
    } else if (!ok) {
        report(f->api->reporter, LEVEL_WARN, "launch",
               "game list not refreshed: any earlier list is still served; check the provider",
               "provider=%s why=\"%s\"", f->endpoint->name, f->fault.text);
    } else if (f->list.games.skipped > 0) {
        report(f->api->reporter, LEVEL_WARN, "launch",
               "games without a usable id are left out of the list; tell the provider",
               "provider=%s games=%zu", f->endpoint->name, f->list.games.skipped);
    }
    return ok;
}
