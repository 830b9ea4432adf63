/* QTech's Common Wallet, version 2.53. See docs/integrating/dialects/qtech.md.
 *
 * A request is authenticated by the secret in its Pass-Key header. A debit becomes a bet, a credit
 * a win, and a reward a promotional win, each under its `txnId`. A rollback can reverse only a bet.
 * Among the transactions only a debit needs a session token, so a player who has left is still paid
 * or refunded. A repeated transaction reports the balance of its first response.
 *
 * A wrong Pass-Key gets LOGIN_FAILED. Any other error that needs a retry is sent as UNKNOWN_ERROR
 * with the status 500. A final error gets one of the codes that QTech allows for that call. */
#include <strings.h>

#include "api/adapters/qtech/launch.h"
#include "api/codec/body.h"
#include "api/dialect/dialect.h"

enum { FIAT_SCALE = 2, VIRTUAL_SCALE = 8 };
enum { OPTION_RETRY_ANY_AMOUNT };

/* The key may follow "Bearer ", because QTech's manual shows it that way for rewards. */
static bool authenticate(struct call *call, const struct dialect_key *key)
{
    static const char scheme[] = "Bearer ";
    const char *given = exchange_header(call->x, "Pass-Key");

    return given != NULL && (dialect_key_is(key, slice_of(given)) ||
                             (strncmp(given, scheme, strlen(scheme)) == 0 &&
                              dialect_key_is(key, slice_of(given + strlen(scheme)))));
}

static struct slice token_of(const struct call *call)
{
    return slice_of(exchange_header(call->x, "Wallet-Session"));
}

static void parse_session(struct call *call, const struct value *body)
{
    (void)body;
    if (token_of(call).len == 0) {
        problem_of_verdict(&call->x->problem, VERDICT_UNKNOWN_SESSION);
    }
    call_wallet(call, call_path_id(call), slice_of(""), token_of(call));
    call_query(call, WALLET_ACTIVE_PLAYER | WALLET_BALANCE);
}

/* A balance request succeeds with any token, or none. A live token selects its session's currency.
 * If the ledger rejects the token, the request is repeated without it. */
static void parse_balance(struct call *call, const struct value *body)
{
    bool is_live =
        call_prefer(call, VERDICT_UNKNOWN_SESSION) && call_prefer(call, VERDICT_SESSION_EXPIRED);

    (void)body;
    call_wallet(call, call_path_id(call), slice_of(""), is_live ? token_of(call) : slice_of(""));
    call_query(call, WALLET_BALANCE);
}

/* `completed` is a string, which QTech's manual writes both as "true" and as "True". A JSON boolean
 * is accepted too. */
static bool is_completed(struct call *call, const struct value *body)
{
    struct slice text = value_text(value_get(body, "completed"));

    if (text.base == NULL) {
        return call_flag(call, body, "completed");
    }
    bool is_true = text.len == strlen("true") && strncasecmp(text.base, "true", text.len) == 0;
    bool is_false = text.len == strlen("false") && strncasecmp(text.base, "false", text.len) == 0;

    if (!is_true && !is_false) {
        call_expect(call, "completed", "\"true\" or \"false\"");
    }
    return is_true;
}

static void annotate(struct call *call, const struct value *body, const char *key, const char *name)
{
    char digits[24];

    call_annotate(call, key, value_as_text(value_get(body, name), digits));
}

/* Reads what all transactions share, and starts the play. Only a reward has no round. */
static struct play_step read_transaction(struct call *call, const struct value *body,
                                         enum command_type type, enum presence of_round)
{
    static const char *const recorded[] = {"bonusType",     "bonusPromoCode", "jpPayout",
                                           "clientRoundId", "tableId",        "rewardType",
                                           "rewardTitle"};
    struct play_step step = {type, .id = call_text(call, body, "txnId", REQUIRED)};
    struct slice player = call_text(call, body, "playerId", REQUIRED);
    struct slice round = call_text(call, body, "roundId", of_round);
    struct slice game = call_text(call, body, "gameId", OPTIONAL);
    unsigned flags = PLAY_FIRST_BALANCE | PLAY_REVERSES_BETS_ONLY;

    step.amount = value_is(value_get(body, "amount"), VALUE_TEXT)
                      ? call_amount_text(call, body, "amount")
                      : call_amount_number(call, body, "amount");
    call_wallet(call, player, call_text(call, body, "currency", REQUIRED), token_of(call));
    call_play(call, type == COMMAND_BET ? flags | PLAY_NEEDS_TOKEN : flags, round, game,
              is_completed(call, body));
    for (size_t i = 0; i < sizeof recorded / sizeof *recorded; i++) {
        annotate(call, body, recorded[i], recorded[i]);
    }
    return step;
}

static bool is_credit(const struct value *body)
{
    return slice_is(value_text(value_get(body, "txnType")), "CREDIT");
}

static bool is_bonus_round(struct call *call, const struct value *body)
{
    return call_text(call, body, "bonusType", OPTIONAL).len > 0;
}

static void parse_debit(struct call *call, const struct value *body)
{
    struct play_step bet = read_transaction(call, body, COMMAND_BET, REQUIRED);

    /* QTech's certification script repeats a debit with another amount, and expects a success. With
     * the option, a repeat takes the amount of the known debit, and so becomes a replay that moves
     * no money. */
    if (call_option(call, OPTION_RETRY_ANY_AMOUNT) && !call_assume_unknown(call, bet.id) &&
        call->choices.known_amount[0] != '\0') {
        bet.amount = slice_of(call->choices.known_amount);
    }
    if (is_bonus_round(call, body)) {
        call_free_bet(call, &bet, true); /* its amount is zero already */
        annotate(call, body, PLAY_FREE_STAKE, "bonusBetAmount");
        call_spins(call, call_text(call, body, "bonusPromoCode", OPTIONAL));
    }
    call_step(call, bet);
}

static void parse_credit(struct call *call, const struct value *body)
{
    struct play_step win = read_transaction(call, body, COMMAND_WIN, REQUIRED);

    win.target = call_text(call, body, "betId", OPTIONAL);
    if (is_bonus_round(call, body)) {
        win.kind = WIN_FREESPIN;
        call_spins(call, call_text(call, body, "bonusPromoCode", OPTIONAL));
    }
    call_step(call, win);
}

static void parse_transaction(struct call *call, const struct value *body)
{
    if (is_credit(body)) {
        parse_credit(call, body);
    } else if (slice_is(value_text(value_get(body, "txnType")), "DEBIT")) {
        parse_debit(call, body);
    } else {
        call_expect(call, "txnType", "DEBIT or CREDIT");
    }
}

static void parse_rollback(struct call *call, const struct value *body)
{
    struct play_step rollback = read_transaction(call, body, COMMAND_ROLLBACK, REQUIRED);

    rollback.target = call_text(call, body, "betId", REQUIRED);
    call_step(call, rollback);
}

static void parse_reward(struct call *call, const struct value *body)
{
    struct play_step win = read_transaction(call, body, COMMAND_WIN, OPTIONAL);

    call_field(call, body, "rewardType", VALUE_TEXT, REQUIRED);
    call_field(call, body, "rewardTitle", VALUE_TEXT, REQUIRED);
    win.kind = WIN_PROMO;
    call_step(call, win);
}

/* A promotion's status moves no money: its wins arrive as credits. */
static void parse_status(struct call *call, const struct value *body)
{
    if (!value_is(body, VALUE_MAP)) {
        call_expect(call, "the body", "an object");
    }
}

static void put_balance(struct call *call)
{
    call_put_balance(call, "balance",
                     qtech_is_virtual(call->wallet.currency) ? VIRTUAL_SCALE : FIAT_SCALE);
}

static void render_balance(struct call *call, struct writer *w)
{
    put_balance(call);
    writer_put_text(w, "currency", call->wallet.currency);
}

static void render_transaction(struct call *call, struct writer *w)
{
    struct step_result result = step_result_take(&call->details);

    (void)w;
    put_balance(call);
    if (!result.tombstone) {
        call_put_seq(call, "referenceId", result.seq);
    }
}

/* The code for a final error. QTech's manual lists the codes that each call may get, so the mapping
 * depends on the route. */
static const char *final_code(struct call *call, const char *code)
{
    static const struct code_mapping of_session[] = {
        {"player_blocked", "ACCOUNT_BLOCKED"},
        {NULL, "INVALID_TOKEN"},
    };
    static const struct code_mapping of_debit[] = {
        {"insufficient_funds", "INSUFFICIENT_FUNDS"}, {"bonus_restricted", "INSUFFICIENT_FUNDS"},
        {"limit_reached", "LIMIT_EXCEEDED"},          {"player_blocked", "ACCOUNT_BLOCKED"},
        {"player_frozen", "ACCOUNT_BLOCKED"},         {"player_closed", "ACCOUNT_BLOCKED"},
        {"unknown_session", "INVALID_TOKEN"},         {"session_expired", "INVALID_TOKEN"},
        {"session_required", "INVALID_TOKEN"},        {NULL, "REQUEST_DECLINED"},
    };

    if (call->route->parse == parse_session) {
        return code_translate(of_session, code);
    }
    if (call->route->parse == parse_transaction && !is_credit(call_body(call))) {
        return code_translate(of_debit, code);
    }
    return "REQUEST_DECLINED";
}

static int put_error(struct call *call, struct writer *w, const char *code, int status)
{
    writer_put_string(w, "code", code);
    writer_put_string(w, "message", call_message(call));
    return status;
}

static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    if (strcmp(problem->code, "bad_signature") == 0) {
        return put_error(call, w, "LOGIN_FAILED", 401);
    }
    /* Every denied request gets the retryable error too, because the debit of a disabled provider
     * may be the retry of a debit that was applied. */
    if (call_is_retryable(call) || call_is_denied(call)) {
        return put_error(call, w, "UNKNOWN_ERROR", 500);
    }
    if (call->route == NULL) {
        return put_error(call, w, "REQUEST_DECLINED", problem->status);
    }
    const char *code = final_code(call, problem->code);

    return put_error(call, w, code, strcmp(code, "ACCOUNT_BLOCKED") == 0 ? 403 : 400);
}

static const struct dialect_option options[] = {
    [OPTION_RETRY_ANY_AMOUNT] = {"retry_any_amount", false},
    {0},
};

static const struct dialect_route routes[] = {
    {"transactions", parse_transaction, render_transaction, is_credit, .status = 201},
    {"transactions/", parse_transaction, render_transaction, is_credit, .status = 201},
    {"transactions/rollback", parse_rollback, render_transaction, .must_complete = every_request},
    {"accounts/*/session", parse_session, render_balance, .is_get = true},
    {"accounts/*/balance", parse_balance, render_balance, .is_get = true},
    {"bonus/rewards", parse_reward, render_transaction, every_request, .status = 201},
    {"bonus/status", parse_status, .status = 204},
    {0},
};

const struct dialect qtech_dialect = {
    .name = "qtech",
    .role = ROLE_PROVIDER,
    .url_path = "/",
    .algorithm = KEY_PLAIN,
    .options = options,
    .deadline_ms = 4000,
    .body_max = 65536,
    .settlement = SETTLEMENT_CHECKED,
    .shortfall = SHORTFALL_DEBT,
    .routes = routes,
    .safe_fields = {.ids = "txnId",
                    .player = "playerId",
                    .round = "roundId",
                    .others = "txnType,amount,currency,gameId,betId",
                    .response = "code"},
    .launcher = &qtech_launcher,
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
