/* Evolution's One Wallet protocol. See docs/integrating/dialects/evolution.md.
 *
 * A request is authenticated by the secret in its `authToken` parameter. A debit becomes a bet, a
 * credit a win, and a cancel a rollback. A credit finds its debit by `refId`, and closes the round.
 * Only a debit must carry a session token, so a player who has left is still paid or refunded.
 *
 * The outcome is in the response's `status`. A repeated debit, credit or cancel moves no money, and
 * has a status of its own, such as BET_ALREADY_EXIST. A cancel that arrives before its debit gets
 * BET_DOES_NOT_EXIST, and leaves a tombstone that rejects the late debit. */
#include "api/adapters/evolution/launch.h"
#include "api/codec/body.h"
#include "api/codec/urlencoded.h"
#include "api/dialect/dialect.h"
#include "statemachine/base/split.h"
#include "api/request/shard_choice.h"

enum { EVOLUTION_SCALE = 6, TEST_SID_TTL_S = 3600 };
enum { OPTION_TEST_SID_ROUTE, OPTION_GAME_WISE_SETTLEMENT = EVOLUTION_GAME_WISE_BIT };

/* The secret may arrive percent-encoded, or pasted into the URL as it is. */
static bool authenticate(struct call *call, const struct dialect_key *key)
{
    struct slice query = slice_of(call->x->query);
    struct problem ignored;
    struct tree decoded;
    bool valid;

    for (struct slice rest = query; rest.len > 0;) {
        struct slice value = slice_cut(&rest, '&');

        if (slice_is(slice_cut(&value, '='), "authToken")) {
            if (dialect_key_is(key, value)) {
                return true;
            }
            break; /* only the first authToken counts, so a request cannot try many */
        }
    }
    tree_init(&decoded);
    valid = urlencoded_parse(query, &decoded, &ignored) == 0 &&
            dialect_key_is(key, value_text(value_get(decoded.root, "authToken")));
    tree_release(&decoded);
    return valid;
}

static void read_wallet(struct call *call, const struct value *body, enum presence of_currency,
                        enum presence of_sid)
{
    struct slice player = call_text(call, body, "userId", REQUIRED);
    struct slice currency = call_text(call, body, "currency", of_currency);

    call_wallet(call, player, currency, call_text(call, body, "sid", of_sid));
}

static void parse_check(struct call *call, const struct value *body)
{
    read_wallet(call, body, OPTIONAL, REQUIRED);
    call_query(call, WALLET_ACTIVE_PLAYER);
}

static void parse_balance(struct call *call, const struct value *body)
{
    read_wallet(call, body, REQUIRED, REQUIRED);
    call_query(call, WALLET_ACTIVE_PLAYER | WALLET_BALANCE);
}

/* Opens a session for any player, for Evolution's acceptance tests. */
static void parse_sid(struct call *call, const struct value *body)
{
    struct token *token = &call->storage.token;

    if (!call_option(call, OPTION_TEST_SID_ROUTE)) {
        problem_set(&call->x->problem, PROBLEM_NOT_FOUND, "%s", "");
        return;
    }
    call_wallet(call, call_text(call, body, "userId", REQUIRED), slice_of(""), slice_of(""));
    if (call_failed(call) || routing_make_token(call->x, call->command.player, token) != 0) {
        return;
    }
    call->token = slice_of(token->text);
    call->kind = CALL_COMMAND;
    call->command.type = COMMAND_SESSION_OPEN;
    call->command.name = slice_of(token->session);
    call->command.game = slice_of("acceptance-test");
    call->command.token_hash = token->hash;
    call->command.ttl_s = TEST_SID_TTL_S;
}

/* Evolution's `game.id` is the ledger's round, and Evolution's table is the ledger's game. The
 * protocol has no request that closes a round, so a credit closes it. */
static void begin_play(struct call *call, const struct value *body, enum command_type type,
                       bool is_credit)
{
    const struct value *game = call_field(call, body, "game", VALUE_MAP, OPTIONAL);
    const struct value *table = value_get(value_get(game, "details"), "table");
    struct slice round = call_text(call, game, "id", OPTIONAL);
    unsigned flags = PLAY_NEEDS_TOKEN | PLAY_REVERSES_BETS_ONLY | PLAY_CLOSES_EMPTY_ROUND;

    if (is_credit && call_option(call, OPTION_GAME_WISE_SETTLEMENT)) {
        flags |= PLAY_SETTLES_ROUND;
    }
    read_wallet(call, body, REQUIRED, type == COMMAND_BET ? REQUIRED : OPTIONAL);
    call_play(call, flags, round, call_text(call, table, "id", OPTIONAL), is_credit);
}

/* A cancel has the same transaction id as its debit, so its ledger id is DEBIT_ID:cancel. */
static struct slice cancel_id(struct slice debit, char out[static ID_MAX + 1])
{
    return foreign_id_derive(debit, slice_of("cancel"), out);
}

/* A credit finds its debit only by the reference, `refId`. So an imported debit needs one, and so
 * does a plain win that names no bet. */
static bool import(struct dialect_row *row, struct command *c)
{
    if (row->type == COMMAND_ROLLBACK) {
        if (c->original.len == 0) {
            c->original = c->id;
        }
        c->id = cancel_id(c->original, row->id);
    }
    return c->payload.len > 0 || row->type == COMMAND_ROLLBACK || c->bet.len > 0 ||
           (row->type == COMMAND_WIN && c->win_kind != WIN_PLAIN);
}

static void parse_transaction(struct call *call, const struct value *body, enum command_type type)
{
    const struct value *transaction = call_field(call, body, "transaction", VALUE_MAP, REQUIRED);
    struct play_step step = {type, .id = call_text(call, transaction, "id", REQUIRED)};

    begin_play(call, body, type, type == COMMAND_WIN);
    step.reference = call_text(call, transaction, "refId", REQUIRED);
    if (type == COMMAND_ROLLBACK) { /* a cancel carries the id of its debit */
        step.target = step.id;
        step.id = cancel_id(step.target, call->storage.id);
    } else {
        step.amount = call_amount_number(call, transaction, "amount");
    }
    call_annotate(call, "refId", step.reference);
    call_step(call, step);
}

static void parse_debit(struct call *call, const struct value *body)
{
    parse_transaction(call, body, COMMAND_BET);
}

static void parse_credit(struct call *call, const struct value *body)
{
    parse_transaction(call, body, COMMAND_WIN);
}

static void parse_cancel(struct call *call, const struct value *body)
{
    parse_transaction(call, body, COMMAND_ROLLBACK);
}

static void parse_promo(struct call *call, const struct value *body)
{
    const struct value *promo = call_field(call, body, "promoTransaction", VALUE_MAP, REQUIRED);
    struct play_step win = {COMMAND_WIN, WIN_PROMO, .id = call_text(call, promo, "id", REQUIRED)};

    begin_play(call, body, COMMAND_WIN, false);
    win.amount = call_amount_number(call, promo, "amount");
    if (value_first(value_get(promo, "jackpots")) != NULL) {
        win.kind = WIN_JACKPOT;
    }
    call_annotate(call, "type", value_text(value_get(promo, "type")));
    call_annotate(call, "voucherId", value_text(value_get(promo, "voucherId")));
    call_spins(call, value_text(value_get(promo, "voucherId")));
    call_step(call, win);
}

static void write_status(struct call *call, struct writer *w, const char *status)
{
    writer_put_string(w, "status", status);
    call_put_balances(call, "balance", "bonus", EVOLUTION_SCALE);
    call_echo(call, "uuid");
}

static void render_balance(struct call *call, struct writer *w)
{
    write_status(call, w, "OK");
}

static void render_sid(struct call *call, struct writer *w)
{
    write_status(call, w, "OK");
    writer_put_text(w, "sid", call->token);
}

static void render_debit(struct call *call, struct writer *w)
{
    write_status(call, w, step_result_take(&call->details).repeated ? "BET_ALREADY_EXIST" : "OK");
}

static void render_settlement(struct call *call, struct writer *w)
{
    struct step_result result = step_result_take(&call->details);

    if (result.tombstone) {
        write_status(call, w, "BET_DOES_NOT_EXIST");
    } else {
        write_status(call, w, result.repeated ? "BET_ALREADY_SETTLED" : "OK");
    }
}

static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    static const struct code_mapping statuses[] = {
        {"insufficient_funds", "INSUFFICIENT_FUNDS"},
        {"already_settled", "BET_ALREADY_SETTLED"},
        {"invalid_bet", "BET_DOES_NOT_EXIST"},
        {"rolled_back", "FINAL_ERROR_ACTION_FAILED"},
        {"player_blocked", "ACCOUNT_LOCKED"},
        {"player_frozen", "ACCOUNT_LOCKED"},
        {"player_closed", "ACCOUNT_LOCKED"},
        {"unknown_session", "INVALID_SID"},
        {"session_expired", "INVALID_SID"},
        {"session_required", "INVALID_SID"},
        {"bad_signature", "INVALID_TOKEN_ID"},
        {"forbidden", "INVALID_TOKEN_ID"},
        {"balance_overflow", "UNKNOWN_ERROR"},
        {"bonus_restricted", "INSUFFICIENT_FUNDS"},
        {NULL, "INVALID_PARAMETER"},
    };
    const char *status = code_translate(statuses, problem->code);
    bool is_debit = call->route != NULL && call->route->parse == parse_debit;

    /* Evolution retries after any HTTP status but 200. A denied debit gets such a status too,
     * because it may be the retry of a debit that was applied. After a final error Evolution would
     * not cancel that debit, and the player would lose the stake. */
    if (call_is_denied(call) &&
        (call_is_retryable(call) || (is_debit && !call_is_stranger(call)))) {
        write_status(call, w, status);
        return problem->status;
    }
    if (call_is_retryable(call)) {
        status = "TEMPORARY_ERROR";
    } else if (strcmp(problem->code, "limit_reached") == 0) {
        status = cursor_u8(&call->details) == LIMIT_LOSS ? "CASINO_LIMIT_EXCEEDED_LOSS"
                                                         : "CASINO_LIMIT_EXCEEDED_TURNOVER";
    }
    write_status(call, w, status);
    return call_has_no_route(call) ? problem->status : 200;
}

/* A cancel is listed under the id of its debit. */
static struct listed_id statement_id(const struct record *r)
{
    return (struct listed_id){.id = r->type == COMMAND_ROLLBACK ? r->original : r->id};
}

static const struct dialect_option options[] = {
    [OPTION_TEST_SID_ROUTE] = {"test_sid_route", false},
    [OPTION_GAME_WISE_SETTLEMENT] = {"game_wise_settlement", false},
    {0},
};

static const struct dialect_route routes[] = {
    {"debit", parse_debit, render_debit, .must_complete = NULL},
    {"credit", parse_credit, render_settlement, .must_complete = every_request},
    {"cancel", parse_cancel, render_settlement, .must_complete = every_request},
    {"promo_payout", parse_promo, render_balance, .must_complete = every_request},
    {"balance", parse_balance, render_balance, .must_complete = NULL},
    {"check", parse_check, render_sid, .must_complete = NULL},
    {"sid", parse_sid, render_sid, .must_complete = NULL},
    {0},
};

const struct dialect evolution_dialect = {
    .name = "evolution",
    .role = ROLE_PROVIDER,
    .url_path = "/",
    .algorithm = KEY_PLAIN,
    .options = options,
    .deadline_ms = 1800,
    .body_max = 65536,
    .settlement = SETTLEMENT_ONCE,
    .shortfall = SHORTFALL_DEBT,
    .routes = routes,
    .safe_fields = {.ids = "transaction.id,promoTransaction.id",
                    .player = "userId",
                    .round = "game.id",
                    .others =
                        "transaction.amount,promoTransaction.amount,currency,transaction.refId",
                    .response = "status"},
    .statement.id_of = statement_id,
    .launcher = &evolution_launcher,
    .import = import,
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
