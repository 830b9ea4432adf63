/* QTech's side of the Common Wallet. A response is valid only with the HTTP status that QTech's
 * manual gives for the call or the error code. */
#include <curl/curl.h>

#include "cluster-config/ctl/provider/protocol.h"

static void encode_balance(struct attempt *a)
{
    char *player = curl_easy_escape(NULL, a->call->player, 0);

    protocol_append(&a->url, "/accounts/");
    protocol_append(&a->url, player);
    curl_free(player);
    protocol_append(&a->url, "/session?gameId=");
    protocol_append_escaped(&a->url, a->call->game);
}

static void encode_transaction(struct attempt *a)
{
    const struct provider_call *c = a->call;
    bool is_bet = c->action == PROVIDER_BET, is_rollback = c->action == PROVIDER_ROLLBACK;
    const char *type = is_bet ? "DEBIT" : "CREDIT";

    protocol_append(&a->url, is_rollback ? "/transactions/rollback" : "/transactions");
    protocol_append_json(
        &a->body, json_pack("{ss* ss ss* ss ss ss ss ss ss}", "txnType", is_rollback ? NULL : type,
                            "txnId", c->id, "betId", c->original, "playerId", c->player, "roundId",
                            c->round, "currency", c->currency, "gameId", c->game, "created",
                            "2026-01-01T08:00:00.000+08:00[Asia/Shanghai]", "completed",
                            is_bet ? "false" : "true"));

    /* Jansson writes fractions only from doubles, so the amount is added to the text. */
    a->body.len -= strlen("}");
    protocol_append(&a->body, ",\"amount\":");
    protocol_append(&a->body, provider_decimal(c->amount).text);
    protocol_append(&a->body, "}");
}

static void encode(struct attempt *a)
{
    protocol_sign(a, "Pass-Key", "", &a->body);
    protocol_add_header(a, "Wallet-Session", a->call->token);
    if (a->call->action == PROVIDER_BALANCE) {
        encode_balance(a);
    } else {
        encode_transaction(a);
    }
}

static enum provider_outcome decode_error(const struct attempt *a, struct provider_result *r)
{
    if (!protocol_copy(a->json, "code", r->code) || !protocol_copy(a->json, "message", r->detail)) {
        return protocol_expected(a, r, "an error with a code and a message");
    }
    long status = strcmp(r->code, "LOGIN_FAILED") == 0      ? 401
                  : strcmp(r->code, "ACCOUNT_BLOCKED") == 0 ? 403
                                                            : 400;

    return a->status == status ? PROVIDER_REJECTED
                               : protocol_expected(a, r, "the HTTP status of its error code");
}

static enum provider_outcome decode(const struct attempt *a, struct provider_result *r)
{
    enum provider_action action = a->call->action;
    bool creates = action == PROVIDER_BET || action == PROVIDER_WIN;

    if (a->status >= 300) {
        return decode_error(a, r);
    }
    bool has_id = protocol_copy(a->json, "referenceId", r->wallet_id);

    protocol_read_balance(a, r);
    if (a->status != (creates ? 201 : 200) || !r->has_balance || (creates && !has_id)) {
        return protocol_expected(
            a, r, creates ? "HTTP 201 with balance and referenceId" : "HTTP 200 with a balance");
    }
    if (action == PROVIDER_BALANCE && !protocol_member_is(a->json, "currency", a->call->currency)) {
        return protocol_expected(a, r, "the session's currency");
    }
    return PROVIDER_ACCEPTED;
}

const struct protocol protocol_qtech = {
    .name = "qtech",
    .content_type = "application/json",
    .scheme = SIGNER_PLAIN,
    .encode = encode,
    .decode = decode,
    .checklist =
        {
            .suite = SUITE_GAMES,
            .bad_signature = "LOGIN_FAILED",
            .always_rejects_credential = true,
            .insufficient_funds = "INSUFFICIENT_FUNDS",
            .bet_after_rollback = "REQUEST_DECLINED",
            .expired_token = "INVALID_TOKEN",
            .repeat_balance = REPEAT_FIRST,
        },
};
