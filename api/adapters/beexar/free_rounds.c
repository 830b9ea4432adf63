/* Free rounds at Beexar. Beexar answers a repeated request with the same terms as it did the first,
 * and refuses a request whose cancellation came first. So a request may be repeated freely, and no
 * call to find the rounds is needed. */
#include "api/adapters/beexar/launch.h"
#include "api/codec/time.h"

static void put_list_of(struct writer *w, const char *key, struct slice item)
{
    writer_key(w, key);
    writer_open_list(w);
    writer_text(w, item);
    writer_close_list(w);
}

static void request_offers(struct provider_request *r)
{
    beexar_begin(r, "bet/levels");
    put_list_of(&r->w, "games", r->order->rounds->game);
    put_list_of(&r->w, "currencies", r->order->rounds->currency);
    beexar_sign(r);
}

static bool has_game(const struct value *group, struct slice game)
{
    for (const struct value *g = value_first(value_get(group, "games")); g != NULL; g = g->next) {
        if (slice_equal(value_text(g), game)) {
            return true;
        }
    }
    return false;
}

static void read_levels(const struct value *levels, struct offers *offers)
{
    for (const struct value *level = value_first(levels); level != NULL; level = level->next) {
        const struct value *number = value_get(level, "bet_level");
        struct offer offer = {0};

        if (value_is(number, VALUE_INTEGER) && number->integer >= 0 &&
            offer_read_amount(value_get(level, "amount"), &offer.bet)) {
            offers_add(offers, offer, number, NULL);
        } else {
            offers->left_out++;
        }
    }
}

static bool read_offers(const struct free_rounds *f, const struct value *body,
                        struct offers *offers)
{
    const struct value *groups = value_get(body, "bet_levels");

    for (const struct value *group = value_first(groups); group != NULL; group = group->next) {
        const struct value *c =
            has_game(group, f->game) ? value_first(value_get(group, "currencies")) : NULL;

        for (; c != NULL; c = c->next) {
            if (slice_equal(value_text(value_get(c, "currency")), f->currency)) {
                read_levels(value_get(c, "bet_levels"), offers);
            }
        }
    }
    return value_is(body, VALUE_MAP);
}

static void request_issue(struct provider_request *r)
{
    const struct free_rounds *f = r->order->rounds;
    struct writer *w = &r->w;
    char until[TIME_TEXT_MAX];
    uint64_t level = 0;

    slice_number(slice_of(r->order->offer->key), &level);
    time_render(free_rounds_end_ms(f), until);
    memcpy(until + TIME_SECONDS_LEN, "Z", 2);
    beexar_begin(r, "freespins/issue");
    writer_put_text(w, "issue_id", f->terms.reference);
    put_list_of(w, "games", f->game);
    writer_put_u64(w, "freespins_quantity", f->terms.rounds);
    writer_put_u64(w, "bet_level", level);
    writer_put_string(w, "valid_until", until);
    writer_key(w, "account");
    writer_open_map(w);
    writer_put_text(w, "id", f->player);
    writer_put_text(w, "currency", f->currency);
    writer_close_map(w);
    beexar_sign(r);
}

static void request_cancel(struct provider_request *r)
{
    beexar_begin(r, "freespins/cancel");
    writer_put_text(&r->w, "issue_id", r->order->rounds->terms.reference);
    beexar_sign(r);
}

static bool has_code(const struct value *body, const char *code)
{
    char digits[24];

    return slice_is(value_as_text(beexar_launcher.error_code(body), digits), code);
}

/* Code 610 says that the rounds exist with other terms. That happens if a restore has lost the
 * grant, and the repeated grant has a later end. Code 605 says that the rounds were cancelled. */
static struct rounds_reply read_issue(const struct free_rounds *f, int status,
                                      const struct value *body)
{
    (void)f;
    if ((status == 200 && value_is(body, VALUE_MAP)) || has_code(body, "610")) {
        return (struct rounds_reply){.finding = FOUND_ISSUED};
    }
    return (struct rounds_reply){.finding =
                                     has_code(body, "605") ? FOUND_CANCELLED : FOUND_UNKNOWN};
}

/* Rounds that have expired (611) or were played out (620) do not count as cancelled, because their
 * payout may be on its way. */
static struct rounds_reply read_cancel(const struct free_rounds *f, int status,
                                       const struct value *body)
{
    (void)f;
    if (has_code(body, "611") || has_code(body, "620")) {
        return (struct rounds_reply){.finding = FOUND_ENDED};
    }
    return (struct rounds_reply){
        .finding = status == 200 && value_is(body, VALUE_MAP) ? FOUND_CANCELLED : FOUND_UNKNOWN};
}

const struct issuer beexar_issuer = {
    .repetition = REPEAT_FREELY,
    .pays_by_grant = true,
    .offers = request_offers,
    .read_offers = read_offers,
    .issue = {request_issue, read_issue},
    .cancel = {request_cancel, read_cancel},
};
