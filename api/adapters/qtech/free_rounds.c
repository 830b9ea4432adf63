/* Free rounds at QTech, which calls a set of them a promotion.
 *
 * Florin's reference is sent as both `txnId` and `promoCode`. QTech creates only one promotion for
 * a `txnId`, so a request may be repeated freely, and the wins carry the `promoCode`. Finding or
 * cancelling a promotion needs QTech's own id, which only the first response gives. */
#include <stdio.h>
#include <sys/param.h>

#include "api/adapters/qtech/launch.h"

enum { DAY_S = 86400, VALIDITY_DAYS_MAX = 7 };

static void append_segment(struct provider_request *r, const char *path, struct slice segment)
{
    char text[ID_MAX + 1];

    snprintf(text, sizeof text, "%.*s", (int)segment.len, segment.base);
    provider_request_path(r, path, NULL);
    provider_request_segment(r, text);
}

static void request_offers(struct provider_request *r)
{
    append_segment(r, "/v1/games/", r->order->rounds->game);
    provider_request_path(r, "/bet-values", NULL);
}

/* A stake has no name but its amount. */
static void read_values(const struct value *values, struct offers *offers)
{
    for (const struct value *v = value_first(values); v != NULL; v = v->next) {
        struct offer offer = {0};

        if (offer_read_amount(v, &offer.bet)) {
            offers_add(offers, offer, v, NULL);
        } else {
            offers->left_out++;
        }
    }
}

static bool read_offers(const struct free_rounds *f, const struct value *body,
                        struct offers *offers)
{
    const struct value *items = value_get(body, "items");

    for (const struct value *item = value_first(items); item != NULL; item = item->next) {
        if (slice_equal(value_text(value_get(item, "currency")), f->currency)) {
            read_values(value_get(item, "values"), offers);
        }
    }
    /* For a wallet in a virtual currency, QTech runs the game in another currency, so the list may
     * have no stakes for the wallet's. Any stake is then offered, and QTech checks it. */
    if (offers->count == 0 && qtech_is_virtual(f->currency)) {
        offers_add(offers, (struct offer){0}, &(struct value){.kind = VALUE_INTEGER}, NULL);
    }
    return value_is(items, VALUE_LIST);
}

static void request_issue(struct provider_request *r)
{
    const struct free_rounds *f = r->order->rounds;
    struct writer *w = &r->w;
    char total[AMOUNT_TEXT_MAX];

    money_format((wide_sum)f->bet.digits * f->terms.rounds, f->bet.after_point, total);
    provider_request_path(r, "/v1/bonus/free-rounds", NULL);
    provider_request_header(r, "Content-Type", slice_of("application/json"));
    writer_open_map(w);
    writer_put_text(w, "txnId", f->terms.reference);
    writer_put_text(w, "promoCode", f->terms.reference);
    writer_put_text(w, "playerId", f->player);
    writer_put_text(w, "gameId", f->game);
    writer_put_text(w, "currency", f->currency);
    writer_key(w, "totalBetValue");
    writer_written(w, slice_of(total));
    writer_key(w, "roundOptions");
    writer_open_list(w);
    writer_u64(w, f->terms.rounds);
    writer_close_list(w);
    writer_put_u64(w, "validityDays", MIN(f->terms.expires_s / DAY_S, VALIDITY_DAYS_MAX));
    writer_close_map(w);
}

static bool has_code(const struct value *body, const char *code)
{
    return slice_is(value_text(value_get(body, "code")), code);
}

static struct rounds_reply read_issue(const struct free_rounds *f, int status,
                                      const struct value *body)
{
    struct slice id = value_text(value_get(body, "bonusId"));
    bool exists = (status / 100 == 2 && id.len > 0) || has_code(body, "BONUS_ALREADY_EXISTS");

    (void)f;
    return (struct rounds_reply){exists ? FOUND_ISSUED : FOUND_UNKNOWN, .provider_id = id};
}

static void request_find(struct provider_request *r)
{
    append_segment(r, "/v1/bonus/free-rounds/", r->order->rounds->provider_id);
    append_segment(r, "/players/", r->order->rounds->player);
}

/* QTech's states: PROMOTED is not claimed yet, and only such a promotion can be deleted. CANCELLED
 * means that the player has refused the promotion. A promotion that has FAILED returns to PROMOTED
 * later. */
static struct rounds_reply read_find(const struct free_rounds *f, int status,
                                     const struct value *body)
{
    struct slice state = value_text(value_get(body, "status"));

    (void)f;
    if (status != 200 || state.len == 0) {
        return (struct rounds_reply){.finding = has_code(body, "NOT_FOUND") ? FOUND_ABSENT
                                                                            : FOUND_UNKNOWN};
    }
    if (slice_is(state, "FAILED")) {
        return (struct rounds_reply){.finding = FOUND_STALLED};
    }
    if (slice_is(state, "DELETED") || slice_is(state, "CANCELLED")) {
        return (struct rounds_reply){.finding = FOUND_CANCELLED};
    }
    return (struct rounds_reply){.finding =
                                     slice_is(state, "PROMOTED") ? FOUND_ISSUED : FOUND_ENDED};
}

static void request_cancel(struct provider_request *r)
{
    request_find(r);
    r->deletes = true;
}

static struct rounds_reply read_cancel(const struct free_rounds *f, int status,
                                       const struct value *body)
{
    (void)f;
    if (has_code(body, "STATUS_CONFLICT")) {
        return (struct rounds_reply){.finding = FOUND_ENDED};
    }
    return (struct rounds_reply){.finding = status == 204 ? FOUND_CANCELLED : FOUND_UNKNOWN};
}

const struct issuer qtech_issuer = {
    .repetition = REPEAT_FREELY,
    .finds_by_own_id = true,
    .expires_s_min = DAY_S,
    .never_expires = true,
    .offers = request_offers,
    .read_offers = read_offers,
    .find = {request_find, read_find},
    .issue = {request_issue, read_issue},
    .cancel = {request_cancel, read_cancel},
};
