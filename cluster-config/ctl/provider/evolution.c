/* Evolution's side of One Wallet. The refId is derived from the id of the debit. */
#include "cluster-config/ctl/provider/protocol.h"

static void encode_transaction(struct attempt *a, json_t *body)
{
    const struct provider_call *c = a->call;
    const char *debit = c->action == PROVIDER_BET ? c->id : c->original;

    json_object_set_new(body, "game",
                        json_pack("{ss ss s{s{ss sn}}}", "id", c->round, "type", "roulette",
                                  "details", "table", "id", c->game, "vid"));
    json_object_set_new(body, "transaction",
                        json_pack("{ss ss+}", "id", c->action == PROVIDER_WIN ? c->id : debit,
                                  "refId", "R", debit));
    protocol_append_json(&a->body, body);

    /* Jansson writes fractions only from doubles, so the amount is added to the text. */
    a->body.len -= strlen("}}");
    protocol_append(&a->body, ",\"amount\":");
    protocol_append(&a->body, provider_decimal(c->amount).text);
    protocol_append(&a->body, "}}");
}

static void encode(struct attempt *a)
{
    static const char *const routes[] = {
        [PROVIDER_BALANCE] = "/balance",
        [PROVIDER_BET] = "/debit",
        [PROVIDER_WIN] = "/credit",
        [PROVIDER_ROLLBACK] = "/cancel",
    };
    const struct provider_call *c = a->call;
    json_t *body = json_pack("{ss ss ss ss sn}", "sid", c->token, "userId", c->player, "uuid",
                             a->nonce.text, "currency", c->currency, "game");
    char secret[SIGNER_TEXT_MAX];

    signer_sign(a->signer, slice_of(""), c->bad_signature, secret);
    protocol_append(&a->url, routes[c->action]);
    protocol_append(&a->url, "?authToken=");
    protocol_append_escaped(&a->url, secret);
    if (c->action == PROVIDER_BALANCE) {
        protocol_append_json(&a->body, body);
    } else {
        encode_transaction(a, body);
    }
}

static enum provider_outcome outcome_of(struct slice status)
{
    if (slice_is(status, "OK") || slice_is(status, "BET_ALREADY_EXIST") ||
        slice_is(status, "BET_ALREADY_SETTLED")) {
        return PROVIDER_ACCEPTED;
    }
    if (slice_is(status, "TEMPORARY_ERROR") || slice_is(status, "OPERATION_IN_PROCESS")) {
        return PROVIDER_UNKNOWN;
    }
    return PROVIDER_REJECTED;
}

static enum provider_outcome decode(const struct attempt *a, struct provider_result *r)
{
    if (!protocol_copy(a->json, "status", r->code)) {
        return protocol_expected(a, r, "HTTP 200 with a status");
    }
    if (a->status != 200) {
        snprintf(r->detail, sizeof r->detail, "HTTP %ld", a->status);
        return PROVIDER_UNKNOWN;
    }
    enum provider_outcome outcome = outcome_of(slice_of(r->code));

    protocol_read_balance(a, r);
    if (outcome == PROVIDER_ACCEPTED &&
        (!r->has_balance || !json_is_number(json_object_get(a->json, "bonus")) ||
         !protocol_member_is(a->json, "uuid", a->nonce.text))) {
        return protocol_expected(a, r, "the request's uuid, and balance and bonus as numbers");
    }
    return outcome;
}

const struct protocol protocol_evolution = {
    .name = "evolution",
    .content_type = "application/json",
    .scheme = SIGNER_PLAIN,
    .encode = encode,
    .decode = decode,
    .checklist =
        {
            .suite = SUITE_GAMES,
            .bad_signature = "INVALID_TOKEN_ID",
            .defers_after_rotation = true,
            .insufficient_funds = "INSUFFICIENT_FUNDS",
            .bet_after_rollback = "FINAL_ERROR_ACTION_FAILED",
            .expired_token = "INVALID_SID",
            .unknown_rollback = "BET_DOES_NOT_EXIST",
            .repeat_balance = REPEAT_CURRENT,
        },
};
