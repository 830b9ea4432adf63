/* Adyen's side of standard webhooks. Events are live. */
#include <inttypes.h>

#include "cluster-config/ctl/provider/protocol.h"

static int64_t smallest_unit(const char *currency)
{
    static const char whole[] = "CVE DJF GNF IDR JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF";
    static const char thousandths[] = "BHD IQD JOD KWD LYD OMR TND";

    if (strstr(whole, currency) != NULL) {
        return PROVIDER_UNIT;
    }
    return strstr(thousandths, currency) != NULL ? PROVIDER_UNIT / 1000 : PROVIDER_CENT;
}

static void encode(struct attempt *a)
{
    static const char *const codes[] = {
        [PROVIDER_PAYMENT] = "AUTHORISATION",
        [PROVIDER_REFUND] = "REFUND",
        [PROVIDER_REFUND_FAILED] = "REFUND_FAILED",
        [PROVIDER_DISPUTE] = "CHARGEBACK",
        [PROVIDER_DISPUTE_WON] = "CHARGEBACK_REVERSED",
        [PROVIDER_DISPUTE_AGAIN] = "SECOND_CHARGEBACK",
        [PROVIDER_CAPTURE_FAILED] = "CAPTURE_FAILED",
    };
    const struct provider_call *c = a->call;
    int64_t amount = c->amount / smallest_unit(c->currency);
    char reference[2 * PROVIDER_TEXT_MAX], value[PROVIDER_TEXT_MAX], signature[SIGNER_TEXT_MAX];
    struct bytes message = {0};

    snprintf(reference, sizeof reference, "%s:1", c->player);
    snprintf(value, sizeof value, "%" PRId64, amount);
    const char *const signed_values[] = {c->id,           c->original != NULL ? c->original : "",
                                         a->merchant_id,  reference,
                                         value,           c->currency,
                                         codes[c->action]};

    for (size_t i = 0; i < sizeof signed_values / sizeof *signed_values; i++) {
        protocol_append(&message, signed_values[i]);
        protocol_append(&message, ":");
    }
    protocol_append(&message, "true");
    signer_sign(a->signer, slice_of_bytes(&message), c->bad_signature, signature);
    bytes_release(&message);

    json_t *item = json_pack(
        "{s{ss} s{sI ss} ss ss ss ss* ss ss}", "additionalData", "hmacSignature", signature,
        "amount", "value", (json_int_t)amount, "currency", c->currency, "eventCode",
        codes[c->action], "merchantAccountCode", a->merchant_id, "merchantReference", reference,
        "originalReference", c->original, "pspReference", c->id, "success", "true");

    protocol_append_json(&a->body, json_pack("{ss s[{so}]}", "live", "true", "notificationItems",
                                             "NotificationRequestItem", item));
}

const struct protocol protocol_adyen = {
    .name = "adyen",
    .content_type = "application/json",
    .scheme = SIGNER_HMAC_SHA256_BASE64,
    .needs_merchant_id = true,
    .encode = encode,
    .decode = protocol_decode_webhook,
    .checklist =
        {
            .suite = SUITE_QUEUED_PAYMENTS,
            .bad_signature = "HTTP 401",
        },
};
