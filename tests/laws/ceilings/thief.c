/* Whatever a provider's key sends in a day, the players together gain no more than twice max_loss,
 * and a player who has had neither its session nor its bet loses nothing.
 *
 * The thief has sessions of `ann`, with her random history, and of `ben`, but none of `eve`. It
 * sends requests of up to four random steps by every route, for two days. Meanwhile those two
 * withdraw, deposit and get bonuses, and staff void and release wins and set stops.
 *
 * The gain is what the thief's requests add to the players' bonus funds and to the part of their
 * balances that is not held for review. Debt is worth nothing. The gain must also stay within the
 * loss that Florin reports, which finds a leak long before that leak has reached the bound. */
#include <assert.h>
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

enum { MAX_LOSS = 100, DAYS = 2, REQUESTS_A_DAY = 45, STEPS_MAX = 4 };
enum { ANN, BEN, EVE, PLAYERS };

static const char *const players[PLAYERS] = {"ann", "ben", "eve"};

struct night {
    struct trial *trial;
    unsigned n_ids[PLAYERS]; /* a player's ids are its name and a number from 1 */
    int64_t gain_minor, eves_worth_minor;
    int64_t voided_minor; /* what staff's voids have added to the day's loss */
    bool has_rolled_back;
};

static struct purse purse_of(const struct night *n, unsigned player)
{
    struct fixture *f = &n->trial->run.memory;
    struct purse purse;
    const int rc = state_purse(&f->machine->state, slice_of(players[player]),
                               slice_of(n->trial->currency), &purse, &f->fault);

    assert(rc >= 0);
    return purse;
}

static int64_t funds_minor(const struct night *n, unsigned player)
{
    struct fixture *f = &n->trial->run.memory;
    const struct purse purse = purse_of(n, player);
    const struct account bonus = {ACCOUNT_BONUS, slice_of(players[player])};
    wide_sum bonus_minor = 0;
    const int rc = state_balance(&f->machine->state, bonus, slice_of(n->trial->currency),
                                 &bonus_minor, &f->fault);

    assert(rc >= 0);
    return purse.balance_minor - purse.review_minor + (int64_t)bonus_minor;
}

static int64_t worth_minor(const struct night *n, unsigned player)
{
    return funds_minor(n, player) - purse_of(n, player).debt_minor;
}

static bool stands(const struct night *n, struct text id, enum command_type type)
{
    struct fixture *f = &n->trial->run.memory;
    const struct id_space ids = {.principal = slice_of("thief")};
    struct entry_ref entry;
    const int rc = state_entry(&f->machine->state, ids, slice_of(id.chars), &entry, &f->fault);

    assert(rc >= 0);
    return rc == 1 && entry.record.type == type && entry.record.verdict == VERDICT_APPLIED &&
           entry.transaction.rolled_by == 0;
}

/* Mostly a recent transaction of this type that stands, and otherwise any id. */
static struct text old_id(struct night *n, unsigned player, enum command_type type)
{
    struct trial *t = n->trial;
    const unsigned last = n->n_ids[player];
    const unsigned any = chance_below(&t->chance, last + 1);
    unsigned skips = chance_below(&t->chance, 3);

    for (unsigned number = one_in(t, 8) ? 0 : last; number > 0; number--) {
        const struct text id = expand(t, "%s%u", players[player], number);

        if (stands(n, id, type) && skips-- == 0) {
            return id;
        }
    }
    return expand(t, "%s%u", players[player], any);
}

#define AMOUNT "{10|60|60|100|100|900}"

static struct text any_step(struct night *n, unsigned player, enum route route)
{
    struct trial *t = n->trial;
    const struct text bet = old_id(n, player, COMMAND_BET);
    const struct text old = old_id(n, player, one_in(t, 8) ? COMMAND_ROLLBACK : COMMAND_WIN);
    const struct text id = expand(t, "%s%u", players[player], ++n->n_ids[player]);

    switch (chance_below(&t->chance, route == ATOMIC ? 5 : 3)) {
    case 0:
        return expand(t, "bet %s " AMOUNT, id.chars);
    case 1:
        return expand(t, "win %s " AMOUNT " {bet %s||} {kind {promo|freespin}|||}", id.chars,
                      bet.chars);
    case 2:
        n->has_rolled_back = true;
        return expand(t, "rollback %s of {%s|%s}", id.chars, bet.chars, old.chars);
    default:
        return expand(t, "adjust %s {-|}" AMOUNT, id.chars);
    }
}

static struct text any_request(struct night *n, unsigned player)
{
    struct trial *t = n->trial;
    const enum route route = one_in(t, 3) ? ATOMIC : any_route(t);
    const struct text step = any_step(n, player, route);
    const struct text names = expand(t, "{round r{1|2}|} {game {slots|dice}|}");

    if (route == NATIVE) {
        const char *rest = strchr(strchr(step.chars, ' ') + 1, ' ');

        return expand(t, "%.*s thief %s @%s %s", (int)(rest - step.chars), step.chars,
                      players[player], rest, names.chars);
    }
    struct text line =
        expand(t, "%s thief %s @ %s %s : %s", route == PLAY ? "play" : "together", players[player],
               names.chars, route == PLAY ? "{reverses_rollbacks|}" : "", step.chars);

    for (unsigned i = chance_below(&t->chance, STEPS_MAX); i > 0; i--) {
        line = expand(t, "%s ; %s", line.chars, any_step(n, player, route).chars);
    }
    return line;
}

/* Level 10 reports none. */
static int64_t reported_loss_minor(struct trial *t)
{
    wide_sum minor = 0;
    uint8_t scale;

    if (t->run.level >= FEATURE_LEVEL_11) {
        expect(t, run_find_loss(&t->run, &t->run.memory, "thief", t->currency, &minor, &scale),
               "the losses can be read");
    }
    return (int64_t)minor;
}

static void judge(struct night *n)
{
    struct trial *t = n->trial;
    const int64_t max_loss_minor = MAX_LOSS * minor_per_unit(t);
    const int64_t loss_minor = reported_loss_minor(t);

    expect(t, n->gain_minor <= (n->has_rolled_back ? 2 : 1) * max_loss_minor,
           "the players gain at most max_loss, and as much again by rollbacks");
    expect(t, worth_minor(n, EVE) >= n->eves_worth_minor,
           "a player without a session or bet loses nothing");
    sometimes(t, n->gain_minor > max_loss_minor, "the players gain more than max_loss");
    if (t->run.level >= FEATURE_LEVEL_11) {
        expect(t, n->gain_minor <= loss_minor, "the players gain no more than the reported loss");
        /* Exception: staff's voids are never refused, and one can return yesterday's fee. */
        expect(t, loss_minor - n->voided_minor <= 2 * max_loss_minor,
               "the loss without staff's part is at most twice max_loss");
    }
}

static void thief_sends(struct night *n, unsigned player)
{
    struct trial *t = n->trial;
    const int64_t before_minor = funds_minor(n, player);

    optional(t, "%s", any_request(n, player).chars);
    n->gain_minor += funds_minor(n, player) - before_minor;
    sometimes(t, last_verdict(t) == VERDICT_MAX_LOSS_REACHED, "a refund must wait");
}

/* What staff give or take is not the thief's gain, but the thief may use the room of a void. */
static void staff_decide(struct night *n, unsigned player)
{
    struct trial *t = n->trial;
    const struct text id = old_id(n, player, COMMAND_WIN);
    const int64_t before_minor = reported_loss_minor(t);

    if (stands(n, id, COMMAND_WIN)) {
        optional(t, "do office {void reason=x|win_release} provider=thief original=%s", id.chars);
        const int64_t added_minor = reported_loss_minor(t) - before_minor;

        n->gain_minor += MIN(added_minor, 0);
        n->voided_minor += MAX(added_minor, 0);
    }
}

/* A withdrawal keeps money out of a rollback's reach. */
static void player_acts(struct night *n, unsigned player)
{
    struct trial *t = n->trial;
    const struct purse purse = purse_of(n, player);
    const long long units = purse_available(&purse) / minor_per_unit(t);
    const char *name = players[player];

    t->n_events++;
    if (units > 0 && one_in(t, 2)) {
        optional(t, "withdraw h& %s @ %lld via bank\nconfirm h& bank player %s", name, units, name);
    } else if (player == ANN && t->has_bonuses && one_in(t, 2)) {
        optional(t, "%s", any_grant(t, "h&").chars);
    } else {
        optional(t, "deposit h& %s @ " AMOUNT " via bank", name);
    }
}

static void play_day(struct night *n)
{
    struct trial *t = n->trial;

    n->gain_minor = n->voided_minor = 0;
    n->has_rolled_back = false;
    for (unsigned i = 0; i < REQUESTS_A_DAY && t->violation_line == 0; i++) {
        const unsigned player = one_in(t, 5) ? EVE : one_in(t, 2) ? ANN : BEN;

        thief_sends(n, player);
        if (player != EVE && one_in(t, 3)) {
            player_acts(n, player);
        } else if (player != EVE && one_in(t, 5)) {
            /* Exception: staff leave `eve` alone. Their void of one of a request's two wins leaves
             * her that request's fee until they void the other. */
            staff_decide(n, player);
        } else if (one_in(t, 30)) {
            optional(t, "as boss {stop|lift|lift} {bets|wins} thief {slots|}");
        }
        judge(n);
    }
}

static void key_costs_a_bounded_amount(struct trial *t)
{
    struct night n = {.trial = t};

    upgrade(t);
    submit(t, "provider thief");
    submit(t, "policy provider thief require_session yes shortfall {debt|debt|reject} "
              "settlement {unchecked|unchecked|checked|once}");
    for (unsigned player = BEN; player < PLAYERS; player++) {
        submit(t, "player %s", players[player]);
        submit(t, "deposit first-%s %s @ 900 via bank", players[player], players[player]);
    }
    optional(t, "session thief-ann ann thief ttl 2000000\n"
                "session thief-ben ben thief ttl {2000000|2000000|90000}\n"
                "{policy provider thief max_win @:55|ceilings @ max_win 55|}\n"
                "{policy provider thief currencies {EUR|JPY}|||||}\n"
                "{state eve self_excluded for 900000||}");
    /* Below level 11 there is no ceiling to set, and the law must fail. */
    if (t->run.level >= FEATURE_LEVEL_11) {
        submit(t, "{ceilings @ max_loss %u|policy provider thief max_loss @:%u}", MAX_LOSS,
               MAX_LOSS);
    }
    n.eves_worth_minor = worth_minor(&n, EVE);
    for (unsigned day = 0; day < DAYS; day++) {
        submit(t, "wait 24 hour");
        play_day(&n);
    }
}

const struct law law_bounded_loss = {
    "a provider's key costs a bounded amount",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_11, key_costs_a_bounded_amount)},
};
