/* The stakes that a provider offers for free rounds, and the terms that it takes (issuing.h). */
#include <sys/param.h>

#include "api/codec/body.h"
#include "api/launch/game_cache.h"
#include "api/request/submit.h"
#include "api/v1/launch/callee.h"
#include "api/v1/launch/issuing.h"
#include "consensus/os/system_clock.h"

enum { DAY_S = 86400, GAMES_WAIT_MS = 2000 };

static int call_for_offers(struct issuing *job)
{
    struct provider_response response = {0};
    uint64_t start_us = time_steady_us();

    issuing_call(job, job->issuer->offers, slice_of(""), &response);
    bool ok = response.status == 200 &&
              job->issuer->read_offers(&job->rounds, response.tree.root, &job->offers);

    upstream_count(job->upstream, UPSTREAM_ROUNDS, ok, start_us);
    response_release(&response);
    return ok ? 0 : callee_failed(job->x, job->endpoint, &job->fault);
}

static int read_cached_offers(struct issuing *job, bool renews)
{
    const struct free_rounds *f = &job->rounds;
    struct provider_response response = {.status = 200};
    int rc = game_cache_stakes(job->x, job->endpoint, f->game, f->currency, renews, &response.body);

    if (rc == 0 && response_parse(job->endpoint->dialect->launcher, &response, ROUNDS_VALUES_MAX,
                                  &job->fault) != 0) {
        rc = callee_failed(job->x, job->endpoint, &job->fault);
    }
    if (rc == 0) {
        job->offers.count = job->offers.left_out = 0;
        job->issuer->read_offers(f, response.tree.root, &job->offers);
    }
    response_release(&response);
    return rc;
}

int issuing_fetch_offers(struct issuing *job)
{
    const struct query q = {QUERY_CURRENCY, .name = job->rounds.currency};
    struct ticket *held;
    struct answer a;

    if (reads_ask(job->x, TICKET_QUERY, &q, &held, &a) != 0) {
        return -1;
    }
    ticket_release(held);
    job->offers.scale = a.scale;
    return job->issuer->limits_offers ? read_cached_offers(job, false) : call_for_offers(job);
}

enum day_rule { DAYS_UNKNOWN, DAYS_FULL, DAYS_ANY };

static enum day_rule day_rule_of(struct issuing *job)
{
    enum day_rule rule = DAYS_UNKNOWN;
    struct bytes json = {0};
    struct tree game = {0};

    game_cache_find(job->x, job->endpoint, job->rounds.game,
                    MIN(GAMES_WAIT_MS, job->x->timeout_ms / 4), &json);
    if (json.len > 0 && body_parse_response(slice_of_bytes(&json), ROUNDS_VALUES_MAX, &game,
                                            &(struct problem){0}) == 0) {
        const struct value *flag = value_get(game.root, GAME_FULL_DAYS);

        rule = !value_is(flag, VALUE_BOOL) ? DAYS_UNKNOWN : flag->boolean ? DAYS_FULL : DAYS_ANY;
    }
    tree_release(&game);
    bytes_release(&json);
    return rule;
}

/* Sets job->end_ms. At some providers, the rounds of certain games must end at a midnight (UTC).
 * While the game's rule is unknown, the end is rounded up too if the bonus lasts long enough. A
 * midnight suits every game, so a grant need not wait minutes for the game list. */
static int choose_end(struct issuing *job)
{
    const struct free_rounds_terms *t = &job->rounds.terms;
    const enum day_rule rule = job->issuer->has_full_days ? day_rule_of(job) : DAYS_ANY;
    const uint32_t bonus_s_min = t->expires_s + DAY_S + FREE_ROUNDS_MARGIN_S;
    const bool has_room = !t->has_bonus || t->bonus.expires_s >= bonus_s_min;

    if (rule == DAYS_FULL && !has_room) {
        return problem_set(&job->x->problem, PROBLEM_MALFORMED,
                           "bonus: expires_s must be at least %u, because the rounds of this game "
                           "last until the next midnight",
                           bonus_s_min);
    }
    job->end_ms = free_rounds_end_ms(&job->rounds);
    if (rule != DAYS_ANY && has_room) {
        job->end_ms = roundup(job->end_ms, UINT64_C(1000) * DAY_S);
    }
    return 0;
}

static bool fits(const struct issuing *job, const struct offer *offer)
{
    const struct free_rounds *f = &job->rounds;

    if (offer->rounds != 0 && offer->rounds != f->terms.rounds) {
        return false;
    }
    if (offer->bet.digits == 0) {
        return job->issuer->takes_bet == NULL || job->issuer->takes_bet(f->bet);
    }
    return decimal_at_largest_scale(offer->bet) == decimal_at_largest_scale(f->bet);
}

static bool find_offer(struct issuing *job)
{
    for (unsigned i = 0; i < job->offers.count && job->offer == NULL; i++) {
        job->offer = fits(job, &job->offers.items[i]) ? &job->offers.items[i] : NULL;
    }
    return job->offer != NULL;
}

int issuing_choose_offer(struct issuing *job)
{
    if (job->offer == NULL && issuing_fetch_offers(job) != 0) {
        return -1;
    }
    /* The provider may have added the stake since its list was cached. */
    if (!find_offer(job) && job->issuer->limits_offers && read_cached_offers(job, true) != 0) {
        return -1;
    }
    if (!find_offer(job)) {
        return problem_set(&job->x->problem, PROBLEM_BAD_AMOUNT,
                           "bet: %s does not offer %u free rounds at this stake for this game and "
                           "currency%s. GET /v1/free-rounds/bets lists what it offers.",
                           job->endpoint->name, job->rounds.terms.rounds,
                           job->offers.left_out > 0 ? ", or not in a form that Florin can use"
                                                    : "");
    }
    return choose_end(job);
}
