/* Beexar's side of its wallet callbacks, with one transaction in each list. */
#include "cluster-config/ctl/provider/protocol.h"

/* Beexar has no win of zero: a lost round ends with /finish. */
static bool is_loss(const struct provider_call *c)
{
    return c->action == PROVIDER_WIN && c->amount == 0;
}

static void encode(struct attempt *a)
{
    const struct provider_call *c = a->call;
    bool win = c->action == PROVIDER_WIN;
    json_t *body;

    if (c->action == PROVIDER_BALANCE) {
        protocol_append(&a->url, "/balance");
        body = json_pack("{ss}", "game_id", c->game);
    } else if (is_loss(c)) {
        protocol_append(&a->url, "/finish");
        body = json_pack("{ss}", "round_id", c->round);
    } else if (c->action == PROVIDER_ROLLBACK) {
        protocol_append(&a->url, "/rollback");
        body = json_pack("{ss ss sb s[{ss ss ss}]}", "game_id", c->game, "round_id_provider",
                         c->round, "finished", true, "transactions", "id_provider", c->id, "type",
                         "rollback", "original_id_provider", c->original);
    } else {
        protocol_append(&a->url, "/betwin");
        body = json_pack("{ss ss sb s[{ss ss ss}]}", "game_id", c->game, "round_id", c->round,
                         "finished", win, "transactions", "id_provider", c->id, "type",
                         win ? "win" : "bet", "amount", provider_decimal(c->amount).text);
    }
    json_object_set_new(body, "account_id", json_string(c->player));
    json_object_set_new(body, "currency", json_string(c->currency));
    protocol_append_json(&a->body, body);
    protocol_sign(a, "X-REQUEST-SIGN", "", &a->body);
}

static bool read_balance(const json_t *object, struct provider_result *r)
{
    const char *text = json_string_value(json_object_get(object, "balance"));

    r->has_balance = provider_decimal_parse(slice_of(text), &r->balance);
    return r->has_balance;
}

static enum provider_outcome decode_error(const struct attempt *a, struct provider_result *r)
{
    const json_t *meta = json_object_get(a->json, "meta");

    if (a->status != 400 || !protocol_member_is(a->json, "code", "invalid_argument") ||
        !json_is_string(json_object_get(a->json, "msg")) ||
        !protocol_copy(meta, "api_code", r->code) ||
        !protocol_copy(meta, "api_message", r->detail)) {
        return protocol_expected(a, r, "HTTP 200, or 400 with invalid_argument, msg and meta");
    }
    if (!read_balance(meta, r) && strcmp(r->code, "100") == 0) {
        return protocol_expected(a, r, "meta.balance");
    }
    return PROVIDER_REJECTED;
}

static enum provider_outcome decode(const struct attempt *a, struct provider_result *r)
{
    const json_t *list = json_object_get(a->json, "transactions"), *item = json_array_get(list, 0);
    const struct provider_call *c = a->call;

    if (a->status != 200) {
        return decode_error(a, r);
    }
    if (!read_balance(a->json, r)) {
        return protocol_expected(a, r, "the balance as a decimal string");
    }
    if (c->action == PROVIDER_BALANCE || is_loss(c)) {
        return PROVIDER_ACCEPTED;
    }
    if (!json_is_string(json_object_get(a->json, "round_id")) || json_array_size(list) != 1 ||
        !protocol_member_is(item, "id_provider", c->id) ||
        !protocol_copy(item, "id", r->wallet_id)) {
        return protocol_expected(a, r, "round_id, and one transaction with id_provider and id");
    }
    if (c->action != PROVIDER_ROLLBACK && !json_is_string(json_object_get(item, "bonus_amount"))) {
        return protocol_expected(a, r, "bonus_amount");
    }
    return PROVIDER_ACCEPTED;
}

const struct protocol protocol_beexar = {
    .name = "beexar",
    .content_type = "application/json",
    .scheme = SIGNER_HMAC_SHA256,
    .encode = encode,
    .decode = decode,
    .checklist =
        {
            .suite = SUITE_GAMES,
            .bad_signature = "403",
            .always_rejects_credential = true,
            .defers_after_rotation = true,
            .insufficient_funds = "100",
            .bet_after_rollback = "409",
            .repeat_balance = REPEAT_FIRST,
        },
};
