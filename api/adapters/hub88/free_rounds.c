/* Free rounds at Hub88, which calls a set of them a reward, and an offer a prepaid.
 *
 * Hub88 makes a new reward, with an id of its own, for each request. Florin's reference is only a
 * label on the reward, `operator_reference`. So a request with an unknown outcome is never
 * repeated. Instead, `find` looks for that label among the player's rewards. */
#include "api/adapters/hub88/launch.h"
#include "api/codec/time.h"

#define FREEBET "/operator/generic/v2/freebet/"

constexpr int PAGE_SIZE = 80;

static void request_offers(struct provider_request *r)
{
    hub88_begin(r, FREEBET "prepaids/list");
    writer_put_text(&r->w, "game_code", r->order->rounds->game);
    writer_put_text(&r->w, "currency", r->order->rounds->currency);
    hub88_sign(r);
}

/* Reads a prepaid's stake or number of rounds. Null allows any value, and is read as 0, which means
 * the same in struct offer. Returns false if the value is not a number from 1 to `max`. */
static bool read_number(const struct value *prepaid, const char *name, int64_t max, int64_t *number)
{
    const struct value *value = value_get(prepaid, name);

    *number = value_is(value, VALUE_INTEGER) ? value->integer : 0;
    return value == NULL || (*number > 0 && *number <= max);
}

static bool is_for(const struct free_rounds *f, const struct value *prepaid)
{
    const struct value *buys_bonus = value_get(prepaid, "bonus_buy");

    return slice_equal(value_text(value_get(prepaid, "game_code")), f->game) &&
           slice_equal(value_text(value_get(prepaid, "currency")), f->currency) &&
           !(value_is(buys_bonus, VALUE_BOOL) && buys_bonus->boolean);
}

static bool read_offers(const struct free_rounds *f, const struct value *body,
                        struct offers *offers)
{
    for (const struct value *p = value_first(body); p != NULL; p = p->next) {
        int64_t bet, rounds;

        if (!is_for(f, p)) {
            continue;
        }
        if (read_number(p, "bet_value", INT64_MAX, &bet) &&
            read_number(p, "bet_count", FREE_ROUNDS_MAX, &rounds)) {
            offers_add(offers, (struct offer){{bet, HUB88_SCALE}, .rounds = (uint32_t)rounds},
                       value_get(p, "prepaid_uuid"), NULL);
        } else {
            offers->left_out++;
        }
    }
    return value_is(body, VALUE_LIST);
}

static void request_find(struct provider_request *r)
{
    struct writer *w = &r->w;

    hub88_begin(r, FREEBET "rewards/list");
    writer_put_text(w, "user", r->order->rounds->player);
    writer_put_given(w, "reward_uuid", r->order->rounds->provider_id);
    writer_key(w, "pagination");
    writer_open_map(w);
    writer_put_u64(w, "limit", PAGE_SIZE);
    writer_put_given(w, "cursor", r->order->cursor);
    writer_close_map(w);
    hub88_sign(r);
}

static struct rounds_reply read_reward(const struct value *reward)
{
    struct slice status = value_text(value_get(reward, "status"));
    struct rounds_reply reply = {FOUND_ISSUED,
                                 .provider_id = value_text(value_get(reward, "reward_uuid"))};

    if (!long_id_valid(reply.provider_id)) {
        reply.finding = FOUND_UNKNOWN;
    } else if (slice_is(status, "FRS_CANCELLED")) {
        reply.finding = FOUND_CANCELLED;
    } else if (slice_is(status, "FRS_FAILED")) {
        reply.finding = FOUND_FAILED;
    } else if (slice_is(status, "FRS_FINISHED") || slice_is(status, "FRS_EXPIRED")) {
        reply.finding = FOUND_ENDED;
    }
    return reply;
}

static struct rounds_reply read_find(const struct free_rounds *f, int status,
                                     const struct value *body)
{
    const struct value *rewards = value_get(body, "rewards");

    if (status != 200 || !value_is(rewards, VALUE_LIST)) {
        return (struct rounds_reply){0};
    }
    for (const struct value *r = value_first(rewards); r != NULL; r = r->next) {
        if (slice_equal(value_text(value_get(r, "operator_reference")), f->terms.reference)) {
            return read_reward(r);
        }
    }
    return (struct rounds_reply){FOUND_ABSENT, .cursor = value_text(value_get(
                                                   value_get(body, "pagination"), "next_cursor"))};
}

static void put_time(struct writer *w, const char *key, uint64_t unix_ms)
{
    char text[TIME_TEXT_MAX];

    time_render(unix_ms, text);
    writer_put_text(w, key, (struct slice){text, TIME_SECONDS_LEN});
}

static void request_issue(struct provider_request *r)
{
    const struct free_rounds *f = r->order->rounds;
    struct writer *w = &r->w;
    wide_sum bet = decimal_at_largest_scale(f->bet) /
                   decimal_at_largest_scale((struct decimal){1, HUB88_SCALE});

    hub88_begin(r, FREEBET "rewards/create");
    writer_put_text(w, "user", f->player);
    writer_put_text(w, "game_code", f->game);
    writer_put_string(w, "prepaid_uuid", r->order->offer->key);
    writer_put_text(w, "operator_reference", f->terms.reference);
    writer_put_u64(w, "bet_value", (uint64_t)bet);
    writer_put_u64(w, "bet_count", f->terms.rounds);
    put_time(w, "start_time", f->granted_at_ms);
    put_time(w, "end_time", free_rounds_end_ms(f));
    hub88_sign(r);
}

static struct rounds_reply read_issue(const struct free_rounds *f, int status,
                                      const struct value *body)
{
    (void)f;
    return status / 100 == 2 ? read_reward(body) : (struct rounds_reply){0};
}

static void request_cancel(struct provider_request *r)
{
    hub88_begin(r, FREEBET "rewards/cancel");
    writer_put_text(&r->w, "reward_uuid", r->order->rounds->provider_id);
    hub88_sign(r);
}

static struct rounds_reply read_cancel(const struct free_rounds *f, int status,
                                       const struct value *body)
{
    struct rounds_reply reply = read_issue(f, status, body);

    if (reply.finding == FOUND_ISSUED) {
        reply.finding = FOUND_CANCELLED;
    }
    return reply;
}

static bool takes_bet(struct decimal bet)
{
    wide_sum fine = decimal_at_largest_scale(bet),
             unit = decimal_at_largest_scale((struct decimal){1, HUB88_SCALE});

    return fine % unit == 0 && wide_fits_64(fine / unit);
}

const struct issuer hub88_issuer = {
    .repetition = REPEAT_NEVER,
    .wins_lack_reference = true,
    .limits_offers = true,
    .may_fail = true,
    .takes_bet = takes_bet,
    .offers = request_offers,
    .read_offers = read_offers,
    .find = {request_find, read_find},
    .issue = {request_issue, read_issue},
    .cancel = {request_cancel, read_cancel},
};
