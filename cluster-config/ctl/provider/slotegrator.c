/* Slotegrator's side of its callbacks. A bet is rolled back with the action `refund`. */
#include "cluster-config/ctl/provider/protocol.h"

constexpr int SIGNED_HEADERS = 3;

struct form_field {
    const char *name, *value; /* no value: the field is omitted */
};

static void append_field(struct bytes *form, struct form_field field)
{
    if (field.value != NULL) {
        protocol_append(form, form->len > 0 ? "&" : "");
        protocol_append(form, field.name);
        protocol_append(form, "=");
        protocol_append_escaped(form, field.value);
    }
}

static void encode(struct attempt *a)
{
    static const struct {
        const char *name, *type, *finished;
    } actions[] = {
        [PROVIDER_BALANCE] = {"balance", NULL, NULL},
        [PROVIDER_BET] = {"bet", "bet", "0"},
        [PROVIDER_WIN] = {"win", "win", "1"},
        [PROVIDER_ROLLBACK] = {"refund", NULL, "1"},
    };
    const struct provider_call *c = a->call;
    const struct provider_text amount = provider_decimal(c->amount);
    bool moves = c->action != PROVIDER_BALANCE;
    /* Sorted by name, as the signature requires. */
    const struct form_field fields[] = {
        {"X-Merchant-Id", a->merchant_id},
        {"X-Nonce", a->nonce.text},
        {"X-Timestamp", a->timestamp.text},
        {"action", actions[c->action].name},
        {"amount", moves ? amount.text : NULL},
        {"bet_transaction_id", c->action == PROVIDER_ROLLBACK ? c->original : NULL},
        {"currency", c->currency},
        {"finished", actions[c->action].finished},
        {"game_uuid", moves ? c->game : NULL},
        {"player_id", c->player},
        {"round_id", moves ? c->round : NULL},
        {"session_id", c->token},
        {"transaction_id", moves ? c->id : NULL},
        {"type", actions[c->action].type},
    };
    size_t n = sizeof fields / sizeof *fields;
    struct bytes message = {0};

    for (size_t i = 0; i < n; i++) {
        append_field(&message, fields[i]);
    }
    protocol_sign(a, "X-Sign", "", &message);
    bytes_release(&message);
    for (size_t i = 0; i < SIGNED_HEADERS; i++) {
        protocol_add_header(a, fields[i].name, fields[i].value);
    }
    /* The body is in reverse order, so that the wallet has to sort it. */
    for (size_t i = n; i-- > SIGNED_HEADERS;) {
        append_field(&a->body, fields[i]);
    }
}

static enum provider_outcome decode(const struct attempt *a, struct provider_result *r)
{
    if (a->status != 200 && protocol_copy(a->json, "error_code", r->code)) {
        protocol_copy(a->json, "error_description", r->detail);
        return PROVIDER_UNKNOWN;
    }
    if (a->status != 200) {
        return protocol_expected(a, r, "HTTP 200");
    }
    if (protocol_copy(a->json, "error_code", r->code)) {
        if (!protocol_copy(a->json, "error_description", r->detail)) {
            return protocol_expected(a, r, "an error_description");
        }
        /* The protocol has no code for a retryable error; this is Florin's description of one. */
        return strstr(r->detail, "Temporary error") != NULL ? PROVIDER_UNKNOWN : PROVIDER_REJECTED;
    }
    protocol_read_balance(a, r);
    if (!r->has_balance) {
        return protocol_expected(a, r, "the balance as a number");
    }
    if (a->call->action != PROVIDER_BALANCE &&
        !protocol_copy(a->json, "transaction_id", r->wallet_id)) {
        return protocol_expected(a, r, "the transaction_id as a string");
    }
    return PROVIDER_ACCEPTED;
}

const struct protocol protocol_slotegrator = {
    .name = "slotegrator",
    .content_type = "application/x-www-form-urlencoded",
    .scheme = SIGNER_HMAC_SHA1,
    .needs_merchant_id = true,
    .encode = encode,
    .decode = decode,
    .checklist =
        {
            .suite = SUITE_GAMES,
            .bad_signature = "INTERNAL_ERROR",
            .insufficient_funds = "INSUFFICIENT_FUNDS",
            .bet_after_rollback = "INTERNAL_ERROR",
            .expired_token = "INTERNAL_ERROR",
            .signature_window_s = 30,
        },
};
