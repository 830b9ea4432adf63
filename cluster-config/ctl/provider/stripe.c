/* Stripe's side of payment webhooks. Events are in live mode, and each attempt has a new event id.
 */
#include <ctype.h>
#include <time.h>

#include "cluster-config/ctl/provider/protocol.h"

static int64_t smallest_unit(const char *currency)
{
    static const char whole[] = "BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF";
    static const char thousandths[] = "BHD JOD KWD OMR TND";

    if (strstr(whole, currency) != NULL) {
        return PROVIDER_UNIT;
    }
    return strstr(thousandths, currency) != NULL ? PROVIDER_UNIT / 1000 : PROVIDER_CENT;
}

static json_t *event_of(const struct attempt *a)
{
    static const struct {
        const char *type, *object, *status;
    } events[] = {
        [PROVIDER_PAYMENT] = {"payment_intent.succeeded", "payment_intent", "succeeded"},
        [PROVIDER_REFUND] = {"refund.created", "refund", "succeeded"},
        [PROVIDER_REFUND_FAILED] = {"refund.failed", "refund", "failed"},
        [PROVIDER_DISPUTE] = {"charge.dispute.funds_withdrawn", "dispute", "needs_response"},
        [PROVIDER_DISPUTE_WON] = {"charge.dispute.funds_reinstated", "dispute", "won"},
    };
    const struct provider_call *c = a->call;
    json_int_t amount = c->amount / smallest_unit(c->currency);
    char currency[PROVIDER_TEXT_MAX] = "";
    json_t *object;

    for (size_t i = 0; c->currency[i] != '\0' && i + 1 < sizeof currency; i++) {
        currency[i] = (char)tolower((unsigned char)c->currency[i]);
    }
    object =
        json_pack("{ss ss ss sI ss s{}}", "id", c->id, "object", events[c->action].object, "status",
                  events[c->action].status, "amount", amount, "currency", currency, "metadata");
    if (c->action == PROVIDER_PAYMENT) {
        json_object_set_new(object, "amount_received", json_integer(amount));
        json_object_set_new(object, "metadata", json_pack("{ss}", "player", c->player));
    } else {
        json_object_set_new(object, "payment_intent", json_string(c->original));
    }
    return json_pack("{ss+ ss ss sI sb s{so}}", "id", "evt_", a->nonce.text, "object", "event",
                     "type", events[c->action].type, "created", (json_int_t)time(NULL), "livemode",
                     true, "data", "object", object);
}

static void encode(struct attempt *a)
{
    char prefix[PROVIDER_TEXT_MAX];
    struct bytes message = {0};

    protocol_append_json(&a->body, event_of(a));
    protocol_append(&message, a->timestamp.text);
    protocol_append(&message, ".");
    bytes_append(&message, a->body.base, a->body.len);
    snprintf(prefix, sizeof prefix, "t=%s,v1=", a->timestamp.text);
    protocol_sign(a, "Stripe-Signature", prefix, &message);
    bytes_release(&message);
}

const struct protocol protocol_stripe = {
    .name = "stripe",
    .content_type = "application/json",
    .scheme = SIGNER_HMAC_SHA256,
    .encode = encode,
    .decode = protocol_decode_webhook,
    .checklist =
        {
            .suite = SUITE_PAYMENTS,
            .bad_signature = "HTTP 400",
            .signature_window_s = 300,
        },
};
