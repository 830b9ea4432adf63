/* Hub88's operator Wallet API, version 2. See docs/integrating/dialects/hub88.md.
 *
 * A request carries an RSA signature of its body. Each bet, win or rollback becomes a play under
 * its `transaction_uuid`. Amounts are integers with HUB88_SCALE decimal places, whatever the
 * currency. A plain win must name its bet. A prize from a supplier's promotion need not: Hub88
 * announces the prize with a bet of zero, which is acknowledged but not recorded.
 *
 * Hub88 retries on any HTTP status but 200. A final rejection therefore has the status 200, with
 * the error in the body, and an error that needs a retry keeps its own HTTP status. */
#include "api/adapters/hub88/launch.h"
#include "api/codec/body.h"
#include "api/codec/time.h"
#include "api/dialect/dialect.h"

enum { OPTION_DEBIT_FREE_BETS };

static bool authenticate(struct call *call, const struct dialect_key *key)
{
    return dialect_key_verifies(key, call->x->body,
                                slice_of(exchange_header(call->x, "X-Hub88-Signature")));
}

static void read_user(struct call *call, const struct value *body, struct slice currency,
                      struct slice token)
{
    call_text(call, body, "request_uuid", REQUIRED);
    call_wallet(call, call_text(call, body, "user", REQUIRED), currency, token);
}

static void parse_info(struct call *call, const struct value *body)
{
    read_user(call, body, slice_of(""), slice_of(""));
    call_query(call, WALLET_PROFILE);
}

static void parse_balance(struct call *call, const struct value *body)
{
    read_user(call, body, slice_of(""), call_text(call, body, "token", REQUIRED));
    call_query(call, WALLET_BALANCE);
}

/* Integrators report this field both as a boolean and as a string. */
static bool is_supplier_promo(const struct value *body)
{
    const struct value *promo = value_get(body, "is_supplier_promo");

    return value_is(promo, VALUE_BOOL) ? promo->boolean : slice_is(value_text(promo), "true");
}

/* Hub88 pays a tournament or jackpot prize as a bet of zero and a win, perhaps long after the
 * session has ended. This recognizes that bet, which must succeed so that the win follows. */
static bool announces_prize(const struct value *body)
{
    const struct value *amount = value_get(body, "amount");

    return is_supplier_promo(body) && value_is(amount, VALUE_INTEGER) && amount->integer == 0;
}

/* Reads what bets, wins and rollbacks share, and starts the play. Only a stake needs a token: the
 * other requests succeed under any token, so a final error for an empty one would lose money. */
static struct play_step read_transaction(struct call *call, const struct value *body,
                                         enum command_type type)
{
    static const char *const recorded[] = {"supplier_transaction_id", "reward_uuid"};
    struct play_step step = {type, .id = call_text(call, body, "transaction_uuid", REQUIRED)};
    struct slice round = call_text(call, body, "round", OPTIONAL);
    struct slice game = call_text(call, body, "game_code", OPTIONAL);
    struct slice currency = slice_of("");
    const bool is_stake = type == COMMAND_BET && !announces_prize(body);

    if (type != COMMAND_ROLLBACK) {
        currency = call_text(call, body, "currency", REQUIRED);
        step.amount = call_amount_scaled(call, body, "amount", HUB88_SCALE);
    }
    read_user(call, body, currency, call_text(call, body, "token", is_stake ? REQUIRED : OPTIONAL));
    call_play(call, PLAY_NEEDS_TOKEN, round, game, call_flag(call, body, "round_closed"));
    for (size_t i = 0; i < sizeof recorded / sizeof *recorded; i++) {
        call_annotate(call, recorded[i], value_text(value_get(body, recorded[i])));
    }
    return step;
}

/* The reference of the transaction's free spins. Florin's own label is preferred to Hub88's id,
 * because Florin never learns that id if the response to its request was lost. */
static struct slice spins_of(const struct value *body)
{
    struct slice own = value_text(value_get(value_get(body, "meta"), "operator_reference"));

    return is_rounds_reference(own) ? own : value_text(value_get(body, "reward_uuid"));
}

static void parse_bet(struct call *call, const struct value *body)
{
    struct play_step bet = read_transaction(call, body, COMMAND_BET);

    /* The bet of a prize gets no step, so the play only reports the balance. No check of a bet can
     * then stop the prize, and no bet is recorded that a plain win could name. */
    if (announces_prize(body)) {
        call->command.close_round = false;
        return;
    }
    if (call_flag(call, body, "is_free")) {
        call_free_bet(call, &bet, call_option(call, OPTION_DEBIT_FREE_BETS));
        call_spins(call, spins_of(body));
    }
    call_step(call, bet);
}

static void parse_win(struct call *call, const struct value *body)
{
    struct play_step win = read_transaction(call, body, COMMAND_WIN);

    if (is_supplier_promo(body)) {
        win.kind = WIN_PROMO;
    } else if (call_flag(call, body, "is_free")) {
        win.kind = WIN_FREESPIN;
    }
    win.target = call_text(call, body, "reference_transaction_uuid",
                           win.kind == WIN_PLAIN ? REQUIRED : OPTIONAL);
    /* The bet of zero before a prize is not recorded, so the prize is normally paid without a link
     * to a bet. But if the ledger knows the named bet, the win is linked to it, and is paid only if
     * that bet is applied and not rolled back. */
    if (win.kind == WIN_PROMO) {
        bool linked = !call_assume_unknown(call, win.target);

        /* At feature level 2, a retry must have the same link as the first attempt. The bet may
         * have become known between the two, so after a conflict the other choice is tried. */
        if (!call_prefer(call, VERDICT_IDEMPOTENCY_CONFLICT)) {
            linked = !linked;
        }
        if (!linked) {
            win.target = slice_of("");
        }
    }
    call_spins(call, spins_of(body));
    call_step(call, win);
}

static void parse_rollback(struct call *call, const struct value *body)
{
    struct play_step rollback = read_transaction(call, body, COMMAND_ROLLBACK);

    rollback.target = call_text(call, body, "reference_transaction_uuid", REQUIRED);
    call_step(call, rollback);
}

static void write_status(struct call *call, struct writer *w, const char *status)
{
    char text[AMOUNT_TEXT_MAX];
    int64_t units;
    bool exact;

    call_echo(call, "user");
    writer_put_string(w, "status", status);
    call_echo(call, "request_uuid");
    if (call->wallet.currency.len == 0) {
        return;
    }
    if (play_amount_to_minor(call_balance(call, HUB88_SCALE, text), HUB88_SCALE, &units, &exact) !=
        0) {
        units = INT64_MAX; /* the most that the protocol can express */
    }
    writer_put_text(w, "currency", call->wallet.currency);
    writer_put_u64(w, "balance", (uint64_t)units);
}

static void render_ok(struct call *call, struct writer *w)
{
    write_status(call, w, "RS_OK");
}

static void render_info(struct call *call, struct writer *w)
{
    static const char *const shared[] = {"country", "jurisdiction", "sub_partner_id", "birth_date"};
    uint64_t created_at_ms = cursor_u64(&call->details);
    struct slice metadata = {(const char *)call->details.at, call->details.left};
    struct slice registered = metadata_get(metadata, "registration_date");
    char created[TIME_TEXT_MAX];

    render_ok(call, w);
    for (size_t i = 0; i < sizeof shared / sizeof *shared; i++) {
        writer_put_given(w, shared[i], metadata_get(metadata, shared[i]));
    }
    if (registered.len == 0) {
        time_render(created_at_ms, created);
        registered = (struct slice){created, strlen("YYYY-MM-DD")};
    }
    writer_put_text(w, "registration_date", registered);
}

static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    static const struct code_mapping statuses[] = {
        {"insufficient_funds", "RS_ERROR_NOT_ENOUGH_MONEY"},
        {"bonus_restricted", "RS_ERROR_NOT_ENOUGH_MONEY"},
        {"limit_reached", "RS_ERROR_LIMIT_REACHED"},
        {"player_blocked", "RS_ERROR_USER_DISABLED"},
        {"player_frozen", "RS_ERROR_USER_DISABLED"},
        {"player_closed", "RS_ERROR_USER_DISABLED"},
        {"unknown_session", "RS_ERROR_INVALID_TOKEN"},
        {"session_required", "RS_ERROR_INVALID_TOKEN"},
        {"session_expired", "RS_ERROR_TOKEN_EXPIRED"},
        {"currency_mismatch", "RS_ERROR_WRONG_CURRENCY"},
        {"currency_not_allowed", "RS_ERROR_WRONG_CURRENCY"},
        {"unknown_currency", "RS_ERROR_WRONG_CURRENCY"},
        {"idempotency_conflict", "RS_ERROR_DUPLICATE_TRANSACTION"},
        {"invalid_bet", "RS_ERROR_TRANSACTION_DOES_NOT_EXIST"},
        {"bad_signature", "RS_ERROR_INVALID_SIGNATURE"},
        {"malformed", "RS_ERROR_WRONG_SYNTAX"},
        {"too_large", "RS_ERROR_WRONG_SYNTAX"},
        {"bad_amount", "RS_ERROR_WRONG_SYNTAX"},
        {"forbidden", "RS_ERROR_INVALID_PARTNER"},
        {NULL, "RS_ERROR_UNKNOWN"},
    };

    write_status(call, w,
                 call->wrong_type ? "RS_ERROR_WRONG_TYPES"
                                  : code_translate(statuses, problem->code));
    /* Hub88 retries on any HTTP status but 200. */
    return call_is_retryable(call) || call_has_no_route(call) ? problem->status : 200;
}

static const struct dialect_option options[] = {
    [OPTION_DEBIT_FREE_BETS] = {"debit_free_bets", false},
    {0},
};

static const struct dialect_route routes[] = {
    {"transaction/bet", parse_bet, render_ok, .must_complete = announces_prize},
    {"transaction/win", parse_win, render_ok, .must_complete = every_request},
    {"transaction/rollback", parse_rollback, render_ok, .must_complete = every_request},
    {"user/balance", parse_balance, render_ok, .must_complete = NULL},
    {"user/info", parse_info, render_info, .must_complete = NULL},
    {0},
};

const struct dialect hub88_dialect = {
    .name = "hub88",
    .role = ROLE_PROVIDER,
    .url_path = "/",
    .algorithm = KEY_RSA_SHA256,
    .options = options,
    .deadline_ms = 900,
    .body_max = 65536,
    .settlement = SETTLEMENT_CHECKED,
    .shortfall = SHORTFALL_DEBT,
    .routes = routes,
    .safe_fields = {.ids = "transaction_uuid",
                    .player = "user",
                    .round = "round",
                    .others = "amount,currency,game_code,reference_transaction_uuid",
                    .response = "status"},
    .statement.lists_unrecorded_zero_bets = true, /* see announces_prize */
    .launcher = &hub88_launcher,
    .decode = body_parse_foreign,
    .authenticate = authenticate,
    .reject = reject,
};
