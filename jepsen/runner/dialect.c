#include "jepsen/runner/dialect.h"

#include <stdlib.h>
#include <time.h>

#include "cluster-config/ctl/provider/protocol.h"

/* The clock fault moves a node by up to a day. A signature may be early, but not old. */
constexpr int SIGN_AHEAD_S = 2 * 86400;

static struct provider_call call_of(const struct op *op)
{
    static const enum provider_action actions[FN_COUNT] = {
        [FN_BALANCE] = PROVIDER_BALANCE,
        [FN_BET] = PROVIDER_BET,
        [FN_WIN] = PROVIDER_WIN,
        [FN_ROLLBACK] = PROVIDER_ROLLBACK,
        [FN_DEPOSIT] = PROVIDER_PAYMENT,
        [FN_REFUND] = PROVIDER_REFUND,
        [FN_CHARGEBACK] = PROVIDER_DISPUTE,
        [FN_REVERSE] = PROVIDER_DISPUTE_WON,
    };
    struct provider_call call = {.action = op->of_refund ? PROVIDER_REFUND_FAILED : actions[op->f],
                                 .player = op->player,
                                 .currency = "EUR",
                                 .game = DIALECT_GAME,
                                 .round = op->round,
                                 .id = op->f == FN_REVERSE ? op->original : op->id,
                                 .original = op->f == FN_REVERSE ? op->payment : op->original};

    provider_decimal_parse(slice_of(op->amount), &call.amount);
    return call;
}

/* Florin's own name for an error. */
static const char *code_of(const json_t *response)
{
    static const char *const beexar_codes[][2] = {{"100", "insufficient_funds"},
                                                  {"409", "rolled_back"},
                                                  {"503", "unavailable"},
                                                  {"504", "outcome_unknown"}};
    const char *code = json_string_value(json_object_get(response, "code"));

    for (size_t i = 0; i < sizeof beexar_codes / sizeof *beexar_codes; i++) {
        if (protocol_member_is(json_object_get(response, "meta"), "api_code", beexar_codes[i][0])) {
            return beexar_codes[i][1];
        }
    }
    return code != NULL ? code : "invalid_response";
}

static enum ending fail(json_t *value, const char *error, bool certain)
{
    json_object_set_new(value, "error", json_string(error));
    return certain ? END_FAIL : END_UNKNOWN;
}

static enum ending interpret(const struct protocol *protocol, const struct attempt *a, enum fn f,
                             json_t *value)
{
    struct provider_result result = {0};
    enum provider_outcome outcome =
        a->status < 500 ? protocol->decode(a, &result) : PROVIDER_UNKNOWN;
    bool accepted = outcome == PROVIDER_ACCEPTED;
    const char *code = accepted ? "applied" : code_of(a->json);
    /* Of a dialect's rejections, only these have a record. */
    bool recorded = strcmp(code, "insufficient_funds") == 0 || strcmp(code, "rolled_back") == 0;
    char balance[AMOUNT_TEXT_MAX];

    if (!accepted && !recorded) {
        return fail(value, code, fn_is_read(f) || strcmp(code, "outcome_unknown") != 0);
    }
    json_object_set_new(value, "outcome", json_string(code));
    if (result.wallet_id[0] != '\0') {
        json_object_set_new(value, "seq", json_integer(strtoll(result.wallet_id, NULL, 10)));
    }
    if (result.has_balance) {
        /* Beexar's balance leaves out held wins. A success repeats its first balance. */
        const char *name = fn_is_read(f) ? "balance" : accepted ? "available" : "balance_now";

        money_format(result.balance, PROVIDER_SCALE, balance);
        json_object_set_new(value, name, json_string(balance));
    }
    return END_OK;
}

enum ending dialect_call(struct http *http, const char *url, const struct op *op, json_t *value)
{
    const struct provider_call call = call_of(op);
    bool pays = call.action >= PROVIDER_PAYMENT;
    const struct protocol *protocol = pays ? &protocol_stripe : &protocol_beexar;
    const struct signer signer = {protocol->scheme, .secret = DIALECT_SECRET};
    struct attempt a = {&call, &signer, .nonce = provider_uuid()};
    enum ending end;

    snprintf(a.timestamp.text, sizeof a.timestamp.text, "%lld",
             (long long)time(NULL) + SIGN_AHEAD_S);
    protocol_append(&a.url, url);
    protocol_append(&a.url, pays ? "/webhook" : "");
    protocol->encode(&a);
    bytes_append_u8(&a.url, '\0');
    bytes_append_u8(&a.body, '\0');
    http->headers = a.headers;
    a.status =
        http_call(http, "POST", (const char *)a.url.base, NULL, (const char *)a.body.base, &a.json);
    http->headers = NULL;
    if (a.status == 0) {
        end = fail(value, http->reached ? "no answer" : "refused",
                   !http->reached || fn_is_read(op->f));
    } else {
        end = interpret(protocol, &a, op->f, value);
    }
    curl_slist_free_all(a.headers);
    json_decref(a.json);
    bytes_release(&a.url);
    bytes_release(&a.body);
    return end;
}
