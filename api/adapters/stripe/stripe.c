/* Stripe's payment webhooks. See docs/integrating/dialects/stripe.md. */
#include <ctype.h>

#include "api/codec/body.h"
#include "api/codec/time.h"
#include "api/dialect/dialect.h"
#include "statemachine/base/split.h"

enum { SIGNATURE_AGE_MAX_S = 300, CURRENCY_LEN = 3 };
enum { OPTION_LIVEMODE };

/* Consumes a Stripe-Signature header up to its next item of this name. */
static bool next_item(struct slice *header, const char *name, struct slice *value)
{
    while (header->len > 0) {
        *value = slice_trimmed(slice_cut(header, ','));
        if (slice_is(slice_cut(value, '='), name)) {
            return true;
        }
    }
    return false;
}

static bool authenticate(struct call *call, const struct dialect_key *key)
{
    struct slice header = slice_of(exchange_header(call->x, "Stripe-Signature")), rest = header;
    struct slice timestamp, expected, given;
    uint64_t now_s = time_now_ms() / 1000, signed_s;
    char hex[HMAC_HEX_MAX];

    if (!next_item(&rest, "t", &timestamp) || slice_number(timestamp, &signed_s) != 0) {
        return false;
    }
    if (signed_s < now_s && now_s - signed_s > SIGNATURE_AGE_MAX_S) {
        problem_set(&call->x->problem, PROBLEM_STALE_SIGNATURE,
                    "Stripe-Signature is more than %d seconds old; this node's time is %llu.",
                    SIGNATURE_AGE_MAX_S, (unsigned long long)now_s);
        return false;
    }
    expected =
        dialect_key_hmac(key, (struct slice[]){timestamp, slice_of("."), call->x->body}, 3, hex);
    while (next_item(&header, "v1", &given)) {
        if (signatures_equal(expected, given)) {
            return true;
        }
    }
    return false;
}

/* The decimals of Stripe's integer amounts. ISK and UGX have no fractions, but use two. */
static uint8_t currency_decimals(const char *code)
{
    if (strstr("BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF", code) != NULL) {
        return 0;
    }
    return strstr("BHD JOD KWD OMR TND", code) != NULL ? 3 : 2;
}

/* Without trailing zeros, so that it fits every scale at which it is exact. */
static struct decimal shortest(struct decimal amount)
{
    for (; amount.after_point > 0 && amount.digits % 10 == 0; amount.after_point--) {
        amount.digits /= 10;
    }
    return amount;
}

static void read_money(struct call *call, const struct value *object, const char *amount_field)
{
    const struct value *amount = call_field(call, object, amount_field, VALUE_INTEGER, REQUIRED);
    struct slice currency = call_text(call, object, "currency", REQUIRED);
    char *code = call->storage.currency;

    for (size_t i = 0; currency.len == CURRENCY_LEN && i < CURRENCY_LEN; i++) {
        code[i] = (char)toupper((unsigned char)currency.base[i]);
    }
    if (!id_valid(slice_of(code))) {
        call_expect(call, "currency", "a code of three letters");
    } else if (amount == NULL || amount->integer < 0) {
        call_expect(call, amount_field, "an amount that is not negative");
    } else if (amount->integer == 0) {
        call->kind = CALL_ACKNOWLEDGE;
    } else {
        call->command.currency = slice_of(code);
        call->command.amount = shortest((struct decimal){amount->integer, currency_decimals(code)});
    }
}

static void parse_payment(struct call *call, const struct value *intent)
{
    struct slice player = value_text(value_get(value_get(intent, "metadata"), "player"));

    call_payment(call, PAYMENT_RECEIVED, call_text(call, intent, "id", REQUIRED), slice_of(""));
    call->command.player = foreign_id(player, call->storage.player);
    read_money(call, intent, "amount_received");
}

/* A refund or dispute. Without a payment intent, its charge was never booked here. */
static void parse_follow_up(struct call *call, const struct value *object, enum payment_event event)
{
    struct slice id = call_text(call, object, "id", REQUIRED);
    struct slice intent = call_text(call, object, "payment_intent", OPTIONAL);

    if (intent.len == 0) {
        return;
    }
    call_payment(call, event, id, intent);
    if (event != PAYMENT_REINSTATED) {
        read_money(call, object, "amount");
    }
}

static void parse_refund(struct call *call, const struct value *refund)
{
    struct slice status = call_text(call, refund, "status", OPTIONAL);

    if (slice_is(status, "pending") || slice_is(status, "succeeded")) {
        parse_follow_up(call, refund, PAYMENT_REFUNDED);
    } else if (slice_is(status, "failed") || slice_is(status, "canceled")) {
        parse_follow_up(call, refund, PAYMENT_REINSTATED);
    }
}

static void parse_event(struct call *call, const struct value *event)
{
    const struct value *object = value_get(value_get(event, "data"), "object");
    struct slice type = call_text(call, event, "type", REQUIRED);

    if (slice_is(value_text(value_get(event, "object")), "v2.core.event")) {
        call_expect(call, "object", "a snapshot event; thin events carry no amounts");
    }
    if (!call_flag(call, event, "livemode") && call_option(call, OPTION_LIVEMODE)) {
        return;
    }
    if (slice_is(type, "payment_intent.succeeded")) {
        parse_payment(call, object);
    } else if (slice_is(type, "refund.created") || slice_is(type, "refund.updated")) {
        parse_refund(call, object);
    } else if (slice_is(type, "charge.dispute.funds_withdrawn")) {
        parse_follow_up(call, object, PAYMENT_DISPUTED);
    } else if (slice_is(type, "refund.failed") ||
               slice_is(type, "charge.dispute.funds_reinstated")) {
        parse_follow_up(call, object, PAYMENT_REINSTATED);
    }
}

static void render_receipt(struct call *call, struct writer *w)
{
    writer_put_bool(w, "received", true);
    writer_put_bool(w, "ignored", call->kind == CALL_ACKNOWLEDGE);
}

/* Stripe resends after any error, and shows the response in its dashboard. */
static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    struct problem shown = *problem;

    if (problem->status == 401) {
        shown.status = 400;
    } else if (problem->status == 404 && call->kind == CALL_COMMAND) {
        shown.status = 503; /* the payment or the currency may still come */
    }
    call->x->content_type = "application/problem+json";
    problem_write(&shown, w);
    return shown.status;
}

static const struct dialect_option options[] = {
    [OPTION_LIVEMODE] = {"livemode", true, FEATURE_LEVEL_2},
    {0},
};

static const struct dialect_route routes[] = {
    {"webhook", parse_event, render_receipt, every_request},
    {0},
};

const struct dialect stripe_dialect = {
    .name = "stripe",
    .role = ROLE_GATEWAY,
    .url_path = "/webhook",
    .algorithm = KEY_HMAC_SHA256,
    .options = options,
    .deadline_ms = 5000,
    .body_max = 524288,
    .routes = routes,
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
