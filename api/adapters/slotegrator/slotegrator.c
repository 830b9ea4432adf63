/* Slotegrator's game aggregator callbacks. See docs/integrating/dialects/slotegrator.md.
 *
 * Every callback is a signed form (signature.c) that is posted to one URL, and its field `action`
 * selects balance, bet, win, refund or rollback. A refund reverses one bet. A rollback reverses a
 * list of bets, wins and refunds as one play, all or none. A win names no bet.
 *
 * The protocol has no code that asks for a retry: Slotegrator resends a request only after its own
 * timeout. Where a retry or a refund is needed, the error is therefore delayed beyond that timeout.
 * Otherwise a win of 25 that met a short outage would not be sent again. The option http_errors
 * sends an HTTP error status at once instead. */
#include <stdio.h>
#include <strings.h>

#include "api/adapters/slotegrator/launch.h"
#include "api/adapters/slotegrator/signature.h"
#include "api/codec/urlencoded.h"
#include "statemachine/base/split.h"

enum { OPTION_DEBIT_FREE_BETS, OPTION_EXACT_REFUNDS, OPTION_HTTP_ERRORS };

/* One element of a rollback's list. */
struct listed {
    struct slice action, id;
};

/* Reads the adjacent fields rollback_transactions[N][...] of the next N. False at the end. */
static bool next_listed(const struct value **field, struct listed *listed)
{
    struct slice current = {NULL, 0};

    *listed = (struct listed){0};
    for (; *field != NULL; *field = (*field)->next) {
        struct slice member = (*field)->key, index;

        if (!slice_is(slice_cut(&member, '['), "rollback_transactions")) {
            continue;
        }
        index = slice_cut(&member, ']');
        if (current.base != NULL && !slice_equal(index, current)) {
            break;
        }
        current = index;
        if (slice_is(member, "[action]")) {
            listed->action = value_text(*field);
        } else if (slice_is(member, "[transaction_id]")) {
            listed->id = value_text(*field);
        }
    }
    return current.base != NULL;
}

/* The order in which a rollback undoes its list. Refunds come first: if the list has a bet of 10
 * and its refund, undoing the refund takes the 10 again, and undoing the bet then returns them.
 * Wins come last, so that the returned stakes are in the wallet when the wins are taken back. */
enum { UNDO_REFUNDS, UNDO_BETS, UNDO_WINS, UNDO_PASSES };

static int undo_pass(struct slice action)
{
    if (slice_is(action, "refund")) {
        return UNDO_REFUNDS;
    }
    return slice_is(action, "bet") ? UNDO_BETS : UNDO_WINS;
}

/* Starts the play and returns its transaction id. */
static struct slice begin_play(struct call *call, const struct value *form, unsigned flags)
{
    struct slice finished = call_text(call, form, "finished", OPTIONAL);

    call_play(call, flags | PLAY_CLOSES_EMPTY_ROUND, call_text(call, form, "round_id", OPTIONAL),
              call_text(call, form, "game_uuid", OPTIONAL),
              slice_is(finished, "1") ||
                  (finished.len == 4 && strncasecmp(finished.base, "true", 4) == 0));
    call_annotate(call, "freespin_id", call_text(call, form, "freespin_id", OPTIONAL));
    return call_text(call, form, "transaction_id", REQUIRED);
}

static void parse_bet(struct call *call, const struct value *form)
{
    struct play_step bet = {COMMAND_BET, .id = begin_play(call, form, 0)};
    struct slice type = call_text(call, form, "type", OPTIONAL);

    bet.amount = call_amount_text(call, form, "amount");
    if (slice_is(type, "freespin")) {
        call_free_bet(call, &bet, call_option(call, OPTION_DEBIT_FREE_BETS));
        call_spins(call, call_text(call, form, "freespin_id", OPTIONAL));
    } else if (!slice_is(type, "bet")) {
        call_annotate(call, "type", type);
    }
    call_step(call, bet);
}

static void parse_win(struct call *call, const struct value *form)
{
    struct play_step win = {COMMAND_WIN, .id = begin_play(call, form, 0)};
    struct slice type = call_text(call, form, "type", OPTIONAL);

    win.amount = call_amount_text(call, form, "amount");
    /* Slotegrator keeps adding promotional types, so an unknown type is paid as a promotion. */
    if (type.len > 0 && win_kind_parse(type, &win.kind) != 0) {
        win.kind = WIN_PROMO;
        call_annotate(call, "type", type);
    }
    call_spins(call, call_text(call, form, "freespin_id", OPTIONAL));
    call_step(call, win);
}

static void parse_refund(struct call *call, const struct value *form)
{
    struct play_step refund = {COMMAND_ROLLBACK,
                               .id = begin_play(call, form, PLAY_REVERSES_BETS_ONLY)};

    refund.target = call_text(call, form, "bet_transaction_id", REQUIRED);
    if (call_option(call, OPTION_EXACT_REFUNDS)) {
        refund.amount = call_amount_text(call, form, "amount");
    }
    call_annotate(call, "reported_amount", call_text(call, form, "amount", OPTIONAL));
    call_step(call, refund);
}

/* A rollback has one transaction id for its whole list, but each step needs a ledger id. The first
 * step takes the list's id, and each further step gets TRANSACTION_ID:ORIGINAL. */
static void parse_rollback(struct call *call, const struct value *form)
{
    struct slice id = begin_play(call, form, PLAY_REVERSES_ROLLBACKS);
    struct listed listed;

    for (int pass = 0; pass < UNDO_PASSES; pass++) {
        const struct value *field = value_first(form);

        while (!call_failed(call) && next_listed(&field, &listed)) {
            struct play_step step = {COMMAND_ROLLBACK, .id = id, .target = listed.id};

            if (listed.id.len == 0) {
                call_expect(call, "rollback_transactions", "a transaction_id in each element");
            } else if (undo_pass(listed.action) == pass) {
                if (call->n_steps > 0) {
                    step.id = foreign_id_derive(id, listed.id, call->storage.id);
                }
                call_step(call, step);
            }
        }
    }
    if (call->n_steps == 0) {
        call_expect(call, "rollback_transactions", "at least one element");
    }
}

static bool import(struct dialect_row *row, struct command *c)
{
    if (row->type == COMMAND_ROLLBACK && row->continues && c->id.len > 0) {
        c->id = foreign_id_derive(c->id, c->original, row->id);
    }
    return true;
}

static void parse_callback(struct call *call, const struct value *form)
{
    struct slice action = call_text(call, form, "action", REQUIRED);
    struct slice player = call_text(call, form, "player_id", REQUIRED);
    struct slice currency = call_text(call, form, "currency", REQUIRED);

    if (slice_is(action, "balance")) {
        call_wallet(call, player, currency, slice_of(""));
        call_query(call, WALLET_BALANCE);
        return;
    }
    call_wallet(call, player, currency, call_text(call, form, "session_id", OPTIONAL));
    if (slice_is(action, "bet")) {
        parse_bet(call, form);
    } else if (slice_is(action, "win")) {
        parse_win(call, form);
    } else if (slice_is(action, "refund")) {
        parse_refund(call, form);
    } else if (slice_is(action, "rollback")) {
        parse_rollback(call, form);
    } else {
        call_expect(call, "action", "balance, bet, win, refund or rollback");
    }
}

static bool is_win_or_reversal(const struct value *form)
{
    struct slice action = value_text(value_get(form, "action"));

    return slice_is(action, "win") || slice_is(action, "refund") || slice_is(action, "rollback");
}

static void render_callback(struct call *call, struct writer *w)
{
    const struct value *form = call_body(call), *field = value_first(form);
    struct listed listed;

    call_put_balance(call, "balance", SCALE_MAX);
    if (call->kind == CALL_QUERY) {
        return;
    }
    if (!slice_is(value_text(value_get(form, "action")), "rollback")) {
        call_put_seq(call, "transaction_id", step_result_take(&call->details).first_seq);
        return;
    }
    call_put_seq(call, "transaction_id", step_result_take(&call->details).seq);
    writer_key(w, "rollback_transactions");
    writer_open_list(w);
    while (next_listed(&field, &listed)) {
        writer_text(w, listed.id);
    }
    writer_close_list(w);
}

/* Whether a retryable error must be delayed until Slotegrator has timed out.
 *
 * Slotegrator is known to resend a win, refund or rollback, and to refund a bet, only after three
 * seconds without a response. A bet needs that refund only if it may have been applied, which a 503
 * rules out. An unauthenticated request is delayed too, because Florin's own settings may be the
 * wrong ones. So is a request without an action, because a stopping node reads no body. */
static bool needs_time_out(struct call *call, const struct problem *problem)
{
    struct slice action = value_text(value_get(call_body(call), "action"));

    return slice_is(action, "bet") ? problem->status >= 500 && problem->status != 503
                                   : !slice_is(action, "balance");
}

/* The protocol has one code for every error, retryable or final. */
static int reject(struct call *call, const struct problem *problem, struct writer *w)
{
    bool retryable = call_is_retryable(call);
    bool uncovered = !retryable && (problem->verdict == VERDICT_INSUFFICIENT_FUNDS ||
                                    problem->verdict == VERDICT_BONUS_RESTRICTED);
    char description[32 + sizeof problem->detail];

    snprintf(description, sizeof description, "%s%s", retryable ? "Temporary error. " : "",
             call_message(call));
    writer_put_string(w, "error_code", uncovered ? "INSUFFICIENT_FUNDS" : "INTERNAL_ERROR");
    writer_put_string(w, "error_description", description);
    if (retryable && call_option(call, OPTION_HTTP_ERRORS)) {
        return problem->status;
    }
    call->is_delayed = retryable && needs_time_out(call, problem);
    return call_has_no_route(call) ? problem->status : 200;
}

/* All steps of a rollback are listed under the id of their list. */
static struct listed_id statement_id(const struct record *r)
{
    struct listed_id listed = {.id = r->id};

    listed.continues = r->type == COMMAND_ROLLBACK && foreign_id_strip(&listed.id, r->original);
    return listed;
}

static const struct dialect_option options[] = {
    [OPTION_DEBIT_FREE_BETS] = {"debit_free_bets", false},
    [OPTION_EXACT_REFUNDS] = {"exact_refunds", false},
    [OPTION_HTTP_ERRORS] = {"http_errors", false},
    {0},
};

static const struct dialect_route routes[] = {
    {"callback", parse_callback, render_callback, .must_complete = is_win_or_reversal},
    {0},
};

const struct dialect slotegrator_dialect = {
    .name = "slotegrator",
    .role = ROLE_PROVIDER,
    .url_path = "/callback",
    .algorithm = KEY_HMAC_SHA1,
    .has_merchant_id = true,
    .options = options,
    .deadline_ms = 2500,
    .delay_ms = 3500,
    .body_max = 262144,
    .shortfall = SHORTFALL_DEBT,
    .wins_name_no_bet = true,
    .routes = routes,
    .safe_fields = {.ids = "transaction_id",
                    .player = "player_id",
                    .round = "round_id",
                    .others = "action,amount,currency,game_uuid,bet_transaction_id",
                    .response = "error_code"},
    .statement.id_of = statement_id,
    .launcher = &slotegrator_launcher,
    .import = import,
    .decode = urlencoded_parse,
    .authenticate = slotegrator_authenticate,
    .reject = reject,
};
