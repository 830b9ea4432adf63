/* No order of calls turns bonus funds into cash before wagering is met, or above the cap, and the
 * player's own cash is never locked. */
#include "tests/laws/bonus/bounds.h"
#include "tests/laws/laws.h"

enum { STEPS = 24, ROUNDS = 3 };

/* The provider's transactions are t0, t1 and so on; the rollback of tN is un-tN. */
struct table {
    struct text ids[STEPS];
    unsigned round_of[STEPS];
    unsigned n, last_bet; /* last_bet is one more than its index */
};

static const struct text *any_id(struct trial *t, const struct table *s)
{
    return &s->ids[chance_below(&t->chance, s->n)];
}

static unsigned small_amount(struct trial *t)
{
    return 1 + chance_below(&t->chance, one_in(t, 2) ? 10 : 40);
}

static void place_bet(struct trial *t, struct table *s, struct text line, unsigned round)
{
    const unsigned before = t->n_lines;

    optional(t, "%s", line.chars); /* shrinking may leave it out */
    s->round_of[s->n++] = round;
    s->last_bet = t->n_lines > before && last_verdict(t) == VERDICT_APPLIED ? s->n : s->last_bet;
    sometimes(t, last_verdict(t) == VERDICT_BONUS_RESTRICTED, "the terms stop a bet");
}

/* A rollback, void, release or settle of anything, alone or in a list. */
static void revise(struct trial *t, const struct table *s)
{
    const struct text ids[] = {*any_id(t, s), *any_id(t, s)};
    const char *id = ids[0].chars;
    unsigned round = chance_below(&t->chance, ROUNDS), kind = chance_below(&t->chance, 10);

    t->n_events++;
    if (kind < 4) {
        optional(t, "%s", rollback(t, any_route(t), expand(t, "un-%s", id).chars, id).chars);
        optional(t, "{play game ann @ reverses_rollbacks : rollback re& of un-%s||}", id);
    } else if (kind < 6 && strcmp(id, ids[1].chars) != 0) {
        optional(t, "%s", rollback_list(t, one_in(t, 2) ? PLAY : ATOMIC, ids, 2).chars);
    } else if (kind < 7) {
        optional(t,
                 "do office {void reason=x|win_release|win_release} provider=game player=ann "
                 "original={%s|%s|m%u:settle}",
                 id, id, round);
    } else if (kind < 8) {
        optional(t,
                 "{do office round_void id=v& provider=game player=ann round=r%u reason=x|"
                 "play game ann @ reverses_rollbacks : rollback re& of un-%s}",
                 round, id);
    } else {
        optional(t,
                 "do office settle id=m%u provider=game player=ann currency=@ amount=$ "
                 "round=r%u reason=x",
                 round, round);
    }
}

/* Unless `stray_wins`, every win has a stake and none is a promotion. */
static void play(struct trial *t, struct table *s, bool may_bet, bool stray_wins)
{
    unsigned round = chance_below(&t->chance, ROUNDS), kind = chance_below(&t->chance, 10);

    s->ids[s->n] = expand(t, "t%u", s->n);
    const char *id = s->ids[s->n].chars;
    struct text place = expand(t, "round r%u {game {slots|slots|dice|cards}|}", round);

    if (may_bet && (kind < 4 || s->last_bet == 0)) {
        place_bet(t, s, bet(t, any_route(t), id, small_amount(t), place.chars), round);
    } else if (kind >= 7 && s->n > 0) {
        revise(t, s);
    } else if (stray_wins && one_in(t, 4)) {
        place = expand(t, "%s %s", place.chars, any_spins(t));
        optional(t, "%s", win(t, any_route(t), id, any_amount(t), place.chars, "").chars);
        s->n++;
    } else if (s->last_bet > 0) {
        const char *b = s->ids[s->last_bet - 1].chars;

        round = s->round_of[s->last_bet - 1];
        optional(t,
                 "{win %s game ann @ $ {round r%u|bet %s}|"
                 "{together|play} game ann @ round r%u : win %s $ {bet %s|}} "
                 "{||kind {jackpot|freespin}}",
                 id, round, b, round, id, b);
        s->n++;
    }
}

static void move_cash(struct trial *t)
{
    t->n_events++;
    optional(t, "{deposit d{1|2} ann @ $ via bank|withdraw x& ann @ $ via bank|"
                "{do bank chargeback id=c& player=ann currency=@ gateway=bank original=d{1|2}}|"
                "together game ann @ : {win f& 20 ; |}adjust a& {-|}$|"
                "forfeit g{0|1} office ann|wait {1|5} hour\nexpire|"
                "policy provider game shortfall {clamp|reject|debt}}");
}

static void expect_free_cash(struct trial *t, bool withdraws)
{
    struct books now = books_now(t);
    int64_t own = now.of[NET] - now.of[WITHDRAWING] - now.of[HELD_WINS];
    char amount[AMOUNT_TEXT_MAX];

    expect(t, now.of[AVAILABLE] == (own > 0 ? own : 0), "all unheld cash is available");
    if (own <= 0 || !(withdraws || one_in(t, 4))) {
        return;
    }
    money_format(own, minor_per_unit(t) == 1 ? 0 : 2, amount);
    submit(t,
           withdraws ? "withdraw all ann @ %s via bank"
                     : "bet all game ann @ %s {round r0|} {game cards|} dry run",
           amount);
    expect(t,
           last_verdict(t) != VERDICT_INSUFFICIENT_FUNDS &&
               last_verdict(t) != VERDICT_BONUS_RESTRICTED,
           "all cash can be withdrawn or staked");
    sometimes(t, last_verdict(t) == VERDICT_APPLIED && now.of[BONUS_FUNDS] > 0,
              "cash is free beside bonus funds");
}

/* Leaves the player with about this many units. */
static void keep_only(struct trial *t, unsigned units)
{
    int64_t excess = books_now(t).of[AVAILABLE] - units * minor_per_unit(t);
    char amount[AMOUNT_TEXT_MAX];

    money_format(excess, minor_per_unit(t) == 1 ? 0 : 2, amount);
    if (excess > 0) {
        submit(t, "do office correction id=less player=ann currency=@ amount=-%s reason=x", amount);
    }
}

static void cash_within_bounds(struct trial *t)
{
    struct bounds b = {0};
    struct table s = {0};

    upgrade(t);
    keep_only(t, small_amount(t));
    optional(t, "{%s|}", bet(t, NATIVE, "older", 1, "round r0").chars);
    deliver(t, any_grant(t, "g0"));
    for (unsigned step = 0; step < STEPS; step++) {
        if (one_in(t, 5)) {
            move_cash(t);
        } else if (one_in(t, 20)) {
            optional(t, "%s", any_grant(t, "g1").chars);
        } else {
            play(t, &s, true, true);
        }
        bounds_check(t, &b);
        expect_free_cash(t, step == STEPS - 1);
    }
}

/* Needs no split: whatever cash a player without any gains has come from the bonus. */
static void no_cash_from_bonus_alone(struct trial *t)
{
    struct bounds b = {0};
    struct table s = {0};

    upgrade(t);
    keep_only(t, 0);
    struct books before = books_now(t);

    if (before.of[NET] != before.of[HELD_WINS] || !deliver(t, any_grant(t, "g0"))) {
        return;
    }
    bounds_check(t, &b);
    const struct entry *bonus = &b.entries[b.n - 1];
    int64_t cap = bonus->terms.max_conversion.digits;

    for (unsigned step = 0; step < STEPS; step++) {
        optional(t, "%s", one_in(t, 24) ? "{forfeit g0 office ann|wait 5 hour}" : "");
        play(t, &s, !bonus->met, false);
        bounds_check(t, &b);
        int64_t gain = rise(t, &before, NET) - rise(t, &before, HELD_WINS);

        expect(t, gain == 0 || bonus->met, "there is neither cash nor debt before wagering is met");
        expect(t, gain <= cap || cap == 0, "the cash stays within the cap");
        sometimes(t, gain > 0, "a bonus alone is wagered into cash");
    }
}

/* Law 1. Exception: an end is final, and so is the conversion of a bonus without wagering. */
static void undo_grant(struct trial *t)
{
    upgrade(t);
    struct books before = books_now(t);

    if (deliver(t, any_grant(t, "g")) && rise(t, &before, CONVERSIONS) == 0) {
        expect(t, submit(t, "forfeit g office ann"), "the bonus can be forfeited");
        expect_books(t, &before, EVERYTHING & ~(ONLY(BONUS_VALUE) | ONLY(TO_WAGER) | ONLY(WORTH)));
    }
}

const struct law law_wagering = {
    "bonus funds must be wagered",
    {MUTANT_KEEP_SPLIT, MUTANT_SKIP_CAP},
    {PROPERTY(cash_within_bounds),
     PROPERTY(no_cash_from_bonus_alone),
     PROPERTY(undo_grant),
     PROPERTY(reused_round),
     {"reused_round_with_settles", reused_round, FEATURE_LEVEL_3},
     PROPERTY_AT(FEATURE_LEVEL_4, spins_follow_their_reference),
     PROPERTY_AT(FEATURE_LEVEL_4, bonus_ends_with_its_deposit),
     PROPERTY_AT(FEATURE_LEVEL_4, stakes_count_together),
     PROPERTY_AT(FEATURE_LEVEL_4, free_rounds_pay_their_bonus)},
};
