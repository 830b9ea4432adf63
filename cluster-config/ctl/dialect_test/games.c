/* The checks of a game provider's dialect: ordinary rounds, and the repeats, reorderings and
 * rejections that a provider's retries cause. A run books real transactions, so each check that
 * passes leaves the player's balance as it found it. */
#include "cluster-config/ctl/dialect_test/checklist.h"

/* The possible calls of one round. They point into the struct, so it must not be copied. */
struct test_round {
    struct provider_text id, bet_id, win_id, rollback_id;
    struct provider_call bet, win, rollback;
    int64_t stake; /* also the amount of the win */
};

static struct provider_call balance_call(const struct trial *t)
{
    return (struct provider_call){.action = PROVIDER_BALANCE,
                                  .player = t->player->id,
                                  .currency = t->player->currency,
                                  .token = t->player->token,
                                  .game = TEST_GAME};
}

static void new_round(const struct trial *t, struct test_round *r)
{
    r->id = provider_uuid();
    r->bet_id = provider_uuid();
    r->win_id = provider_uuid();
    r->rollback_id = provider_uuid();
    r->stake = t->player->scale >= 2 ? 115 * PROVIDER_CENT : PROVIDER_UNIT;

    r->bet = balance_call(t);
    r->bet.action = PROVIDER_BET;
    r->bet.round = r->id.text;
    r->bet.id = r->bet_id.text;
    r->bet.amount = r->stake;

    r->win = r->bet;
    r->win.action = PROVIDER_WIN;
    r->win.id = r->win_id.text;
    r->win.original = r->bet.id;

    r->rollback = r->win;
    r->rollback.action = PROVIDER_ROLLBACK;
    r->rollback.id = r->rollback_id.text;
}

static void balance(struct trial *t)
{
    step_accepted(t, "request", balance_call(t), 0);
}

static void normal_round(struct trial *t)
{
    struct test_round r;

    new_round(t, &r);
    r.win.amount = 0;
    step_accepted(t, "losing bet", r.bet, -r.stake);
    step_accepted(t, "end of the lost round", r.win, 0);

    new_round(t, &r);
    r.win.amount = 2 * r.stake;
    step_accepted(t, "winning bet", r.bet, -r.stake);
    step_accepted(t, "win", r.win, r.win.amount);
}

static void duplicates(struct trial *t)
{
    struct provider_result bet, win;
    struct test_round r;

    new_round(t, &r);
    bet = step_accepted(t, "bet", r.bet, -r.stake);
    step_repeated(t, "repeated bet", r.bet, &bet);
    win = step_accepted(t, "win", r.win, r.stake);
    step_repeated(t, "repeated win", r.win, &win);
    step_repeated(t, "bet repeated after its win", r.bet, &bet);
}

static void rollback(struct trial *t)
{
    struct provider_result first;
    struct test_round r;

    new_round(t, &r);
    step_accepted(t, "bet", r.bet, -r.stake);
    first = step_accepted(t, "rollback", r.rollback, r.stake);
    step_repeated(t, "repeated rollback", r.rollback, &first);
    r.rollback_id = provider_uuid();
    step_accepted(t, "rollback under a new id", r.rollback, 0);
}

static void roll_back_nothing(struct trial *t, const struct test_round *r)
{
    if (t->list->unknown_rollback != NULL) {
        step_rejected(t, "rollback", r->rollback, t->list->unknown_rollback);
    } else {
        step_accepted(t, "rollback", r->rollback, 0);
    }
}

static void rollback_before_bet(struct trial *t)
{
    struct test_round r;

    new_round(t, &r);
    roll_back_nothing(t, &r);
    step_rejected(t, "late bet", r.bet, t->list->bet_after_rollback);
}

static void insufficient_funds(struct trial *t)
{
    struct test_round r;

    new_round(t, &r);
    r.bet.amount = r.rollback.amount = t->balance + r.stake;
    step_rejected(t, "bet", r.bet, t->list->insufficient_funds);
    roll_back_nothing(t, &r);
}

static void bad_signature(struct trial *t)
{
    struct test_round r;

    new_round(t, &r);
    step_unauthenticated(t, balance_call(t));
    step_unauthenticated(t, r.bet);
    step_accepted(t, "correctly signed bet", r.bet, -r.stake);
    step_unauthenticated(t, r.rollback);
    step_unauthenticated(t, r.win);
    step_accepted(t, "correctly signed win", r.win, r.stake);
}

static void concurrent_retries(struct trial *t)
{
    struct test_round r;

    new_round(t, &r);
    step_concurrent(t, "bets", r.bet, -r.stake);
    step_concurrent(t, "wins", r.win, r.stake);

    new_round(t, &r);
    step_accepted(t, "bet", r.bet, -r.stake);
    step_concurrent(t, "rollbacks", r.rollback, r.stake);
}

static void expired_token(struct trial *t)
{
    struct test_round won, cancelled, late;

    if (t->list->expired_token == NULL) {
        t->skipped = "the protocol has no token";
        return;
    }
    new_round(t, &won);
    new_round(t, &cancelled);
    new_round(t, &late);
    step_accepted(t, "first bet", won.bet, -won.stake);
    step_accepted(t, "second bet", cancelled.bet, -cancelled.stake);
    step_require(t, "end the session", test_player_end_session(t->player));
    step_accepted(t, "win after expiry", won.win, won.stake);
    step_accepted(t, "rollback after expiry", cancelled.rollback, cancelled.stake);
    step_rejected(t, "bet after expiry", late.bet, t->list->expired_token);
}

const struct check game_checks[] = {
    {"balance", balance},
    {"normal round", normal_round},
    {"duplicates", duplicates},
    {"rollback", rollback},
    {"rollback before bet", rollback_before_bet},
    {"insufficient funds", insufficient_funds},
    {"bad signature", bad_signature},
    {"concurrent retries", concurrent_retries},
    {"expired token", expired_token}, /* last, because it ends the session */
    {0},
};
