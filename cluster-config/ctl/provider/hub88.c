/* Hub88's side of the operator Wallet API, version 2. Hub88 counts amounts in 1/100,000 of the
 * currency, as client.h does, so they need no conversion. */
#include "cluster-config/ctl/provider/protocol.h"

static void encode(struct attempt *a)
{
    static const char *const routes[] = {
        [PROVIDER_BALANCE] = "/user/balance",
        [PROVIDER_BET] = "/transaction/bet",
        [PROVIDER_WIN] = "/transaction/win",
        [PROVIDER_ROLLBACK] = "/transaction/rollback",
    };
    const struct provider_call *c = a->call;
    json_t *body = json_pack("{ss ss ss ss}", "user", c->player, "request_uuid", a->nonce.text,
                             "token", c->token, "game_code", c->game);

    if (c->action != PROVIDER_BALANCE) {
        json_object_update_new(body, json_pack("{ss ss ss sb ss*}", "transaction_uuid", c->id,
                                               "supplier_transaction_id", c->id, "round", c->round,
                                               "round_closed", c->action != PROVIDER_BET,
                                               "reference_transaction_uuid", c->original));
    }
    if (c->action == PROVIDER_BET || c->action == PROVIDER_WIN) {
        json_object_update_new(body, json_pack("{ss sI sb sn}", "currency", c->currency, "amount",
                                               (json_int_t)c->amount, "is_free", false, "bet"));
    }
    protocol_append(&a->url, routes[c->action]);
    protocol_append_json(&a->body, body);
    protocol_sign(a, "X-Hub88-Signature", "", &a->body);
}

static enum provider_outcome decode(const struct attempt *a, struct provider_result *r)
{
    const json_t *balance = json_object_get(a->json, "balance");

    if (!protocol_copy(a->json, "status", r->code)) {
        return protocol_expected(a, r, "HTTP 200 with a status");
    }
    if (a->status != 200) {
        snprintf(r->detail, sizeof r->detail, "HTTP %ld", a->status);
        return PROVIDER_UNKNOWN;
    }
    if (!protocol_member_is(a->json, "user", a->call->player) ||
        !protocol_member_is(a->json, "request_uuid", a->nonce.text)) {
        return protocol_expected(a, r, "the request's user and request_uuid");
    }
    r->has_balance =
        json_is_integer(balance) && protocol_member_is(a->json, "currency", a->call->currency);
    r->balance = json_integer_value(balance);

    bool accepted = strcmp(r->code, "RS_OK") == 0;
    if (!r->has_balance && (accepted || strcmp(r->code, "RS_ERROR_NOT_ENOUGH_MONEY") == 0)) {
        return protocol_expected(a, r, "the token's currency and an integer balance");
    }
    return accepted ? PROVIDER_ACCEPTED : PROVIDER_REJECTED;
}

const struct protocol protocol_hub88 = {
    .name = "hub88",
    .content_type = "application/json",
    .scheme = SIGNER_RSA_SHA256,
    .encode = encode,
    .decode = decode,
    .checklist =
        {
            .suite = SUITE_GAMES,
            .bad_signature = "RS_ERROR_INVALID_SIGNATURE",
            .insufficient_funds = "RS_ERROR_NOT_ENOUGH_MONEY",
            .bet_after_rollback = "",
            .expired_token = "RS_ERROR_TOKEN_EXPIRED",
        },
};
