/* Free rounds at Slotegrator, which calls a set of them a campaign. Slotegrator keeps a campaign
 * under Florin's reference, but promises nothing about a repeated request. So a request is repeated
 * only after a look-up has shown that the campaign does not exist. */
#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>

#include "api/adapters/slotegrator/launch.h"

static void request_offers(struct provider_request *r)
{
    struct bytes query = {0};

    slotegrator_add(&query, "currency", r->order->rounds->currency);
    slotegrator_add(&query, "game_uuid", r->order->rounds->game);
    slotegrator_get(r, "/freespins/bets", &query);
}

/* Multiplies *product by a JSON value. Returns false if the value is not an amount above zero, or
 * if the result has too many digits or decimal places. */
static bool multiply(struct decimal *product, const struct value *value)
{
    struct decimal factor;

    if (!offer_read_amount(value, &factor)) {
        return false;
    }
    product->after_point += factor.after_point;
    return product->after_point <= SCALE_MAX &&
           !ckd_mul(&product->digits, product->digits, factor.digits);
}

/* The stake of a round is bet_per_line times lines times the denomination. A bet_per_line of "min",
 * "mid" or "max" gives no amount, so such a bet is left out. */
static void read_line_bets(const struct value *bets, const struct value *denomination,
                           struct offers *offers)
{
    for (const struct value *b = value_first(bets); b != NULL; b = b->next) {
        struct offer offer = {.bet.digits = 1};

        if (multiply(&offer.bet, value_get(b, "bet_per_line")) &&
            multiply(&offer.bet, value_get(b, "lines")) && multiply(&offer.bet, denomination)) {
            offers_add(offers, offer, value_get(b, "bet_id"), denomination);
        } else {
            offers->left_out++;
        }
    }
}

/* A game has total bets, or else bets per line for each denomination. */
static bool read_offers(const struct free_rounds *f, const struct value *body,
                        struct offers *offers)
{
    const struct value *totals = value_get(body, "total_bets"), *bets = value_get(body, "bets");
    const struct value *d =
        value_first(totals) == NULL ? value_first(value_get(body, "denominations")) : NULL;

    (void)f;
    for (const struct value *b = value_first(totals); b != NULL; b = b->next) {
        struct offer offer = {0};

        if (offer_read_amount(value_get(b, "amount"), &offer.bet)) {
            offers_add(offers, offer, value_get(b, "bet_id"), NULL);
        } else {
            offers->left_out++;
        }
    }
    for (; d != NULL && value_is(bets, VALUE_LIST); d = d->next) {
        if (offers->count + offers->left_out < OFFERS_MAX) {
            read_line_bets(bets, d, offers);
        } else {
            offers->left_out += bets->n;
        }
    }
    return value_is(totals, VALUE_LIST) || value_is(bets, VALUE_LIST);
}

static void request_find(struct provider_request *r)
{
    struct bytes query = {0};

    slotegrator_add(&query, "freespin_id", r->order->rounds->terms.reference);
    slotegrator_get(r, "/freespins/get", &query);
}

static struct rounds_reply read_find(const struct free_rounds *f, int status,
                                     const struct value *body)
{
    const struct value *flag = value_get(body, "is_canceled");
    char digits[24];

    if (status == 404 && value_is(body, VALUE_MAP)) {
        return (struct rounds_reply){.finding = FOUND_ABSENT};
    }
    if (status != 200 ||
        !slice_equal(value_text(value_get(body, "freespin_id")), f->terms.reference)) {
        return (struct rounds_reply){0};
    }
    if (value_is(flag, VALUE_BOOL) ? flag->boolean : slice_is(value_as_text(flag, digits), "1")) {
        return (struct rounds_reply){.finding = FOUND_CANCELLED};
    }
    bool is_played = slice_is(value_as_text(value_get(body, "quantity_left"), digits), "0");

    return (struct rounds_reply){.finding = is_played ? FOUND_ENDED : FOUND_ISSUED};
}

static void add_number(struct bytes *form, const char *name, uint64_t number)
{
    char text[24];

    snprintf(text, sizeof text, "%" PRIu64, number);
    slotegrator_add(form, name, slice_of(text));
}

static void request_issue(struct provider_request *r)
{
    const struct free_rounds *f = r->order->rounds;
    const struct offer *offer = r->order->offer;
    const bool is_total = offer->denomination[0] == '\0';
    struct bytes *form = &r->body;

    provider_request_path(r, "/freespins/set", NULL);
    slotegrator_add(form, "bet_id", slice_of(is_total ? "" : offer->key));
    slotegrator_add(form, "currency", f->currency);
    slotegrator_add(form, "denomination", slice_of(offer->denomination));
    slotegrator_add(form, "freespin_id", f->terms.reference);
    slotegrator_add(form, "game_uuid", f->game);
    slotegrator_add(form, "player_id", f->player);
    slotegrator_add(form, "player_name", f->player);
    add_number(form, "quantity", f->terms.rounds);
    slotegrator_add(form, "total_bet_id", slice_of(is_total ? offer->key : ""));
    add_number(form, "valid_from", f->granted_at_ms / 1000);
    add_number(form, "valid_until", r->order->end_ms / 1000);
    slotegrator_sign(r, form);
}

static void request_cancel(struct provider_request *r)
{
    provider_request_path(r, "/freespins/cancel", NULL);
    slotegrator_add(&r->body, "freespin_id", r->order->rounds->terms.reference);
    slotegrator_sign(r, &r->body);
}

/* A success has no content. */
static struct rounds_reply read_issue(const struct free_rounds *f, int status,
                                      const struct value *body)
{
    (void)f;
    (void)body;
    return (struct rounds_reply){.finding = status / 100 == 2 ? FOUND_ISSUED : FOUND_UNKNOWN};
}

static struct rounds_reply read_cancel(const struct free_rounds *f, int status,
                                       const struct value *body)
{
    (void)f;
    (void)body;
    return (struct rounds_reply){.finding = status / 100 == 2 ? FOUND_CANCELLED : FOUND_UNKNOWN};
}

const struct issuer slotegrator_issuer = {
    .repetition = REPEAT_IF_ABSENT,
    .has_full_days = true,
    .offers = request_offers,
    .read_offers = read_offers,
    .find = {request_find, read_find},
    .issue = {request_issue, read_issue},
    .cancel = {request_cancel, read_cancel},
};
