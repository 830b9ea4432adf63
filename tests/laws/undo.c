/* Law 1: an operation followed at once by its reversal leaves balance, debt, holds and limit usage
 * as before. The upgrade may come between the two. */
#include <sys/param.h>

#include "tests/laws/laws.h"

static void expect_undo(struct trial *t, struct text reversal, const struct books *before,
                        unsigned figures)
{
    sometimes(t, t->run.level < t->plan->level, "undo of an operation from level 2");
    sometimes(t, rise(t, before, DEBT) < 0, "undo of a debt repayment");
    sometimes(t, bonuses_changed(t, before), "undo of bonus play");
    upgrade(t);
    /* Exception: a conversion is final, also when the bet that completed it is rolled back. */
    if (sometimes(t, rise(t, before, CONVERSIONS) > 0, "undo of a bet that converted a bonus")) {
        figures &= ~BY_SPLIT | ONLY(BONUS_VALUE) | ONLY(TO_WAGER) | USAGE(LOST);
    }
    expect(t, deliver(t, reversal), "the reversal succeeds");
    expect_books(t, before, figures);
    deliver(t, reversal);
    expect_books(t, before, figures);
}

static struct text any_reversal(struct trial *t, const char *id)
{
    return one_in(t, 4) ? staff_void(t, id)
                        : rollback(t, any_route(t), expand(t, "un-%s", id).chars, id);
}

static void undo_bet(struct trial *t)
{
    struct books before = books_now(t);
    unsigned amount = any_amount(t);

    if (one_in(t, 4) && submit(t, "play game ann @ token s needs_token : bet b $ ref x")) {
        expect_undo(t, expand(t, "play game ann @ reverses_bets_only : rollback u of y ref x"),
                    &before, EVERYTHING);
    } else if (deliver(t, bet(t, any_route(t), "b", amount, "{round r|}"))) {
        expect_undo(t, any_reversal(t, "b"), &before, EVERYTHING);
    }
}

static void undo_win(struct trial *t)
{
    struct books before = books_now(t);
    unsigned amount = any_amount(t);
    bool granted = one_in(t, 5) && submit(t, "grant game g ann @");

    if (!deliver(t, granted ? expand(t, "play game - - pays_grant : win w $ ref g kind freespin")
                            : win(t, any_route(t), "w", amount, "{round r|}", ""))) {
        return;
    }
    if (one_in(t, 2)) {
        upgrade(t);
    }
    sometimes(t, one_in(t, 2) && deliver(t, release(t, "w")), "undo of a released win");
    sometimes(t, rise(t, &before, HELD_WINS) > 0, "undo of a held win");
    expect_undo(t, any_reversal(t, "w"), &before, EVERYTHING);
}

/* Exception: staff cannot void a bet while a win stands that may have overtaken that bet. The
 * provider can still roll the bet back. */
static void reverse_in_round(struct trial *t, const char *id, bool follows_win)
{
    if (!deliver(t, any_reversal(t, id)) && follows_win &&
        last_verdict(t) == VERDICT_BET_HAS_RESULT) {
        deliver(t, rollback(t, any_route(t), expand(t, "un-%s", id).chars, id));
    }
}

static void undo_round(struct trial *t)
{
    struct books before = books_now(t);
    struct text ids[6], of_bet = {""};
    unsigned n = 0, first_win = COUNT_OF(ids);

    for (unsigned i = 0; i < COUNT_OF(ids); i++) {
        unsigned amount = any_amount(t);
        enum route route = any_route(t);
        const char *round = of_bet.chars[0] == '\0' ? "round r" : "{round r|round q|}";

        ids[n] = expand(t, "t%u", i);
        if (one_in(t, 2) && deliver(t, bet(t, route, ids[n].chars, amount, "round r"))) {
            of_bet = expand(t, "bet %s", ids[n++].chars);
        } else if (one_in(t, 2) &&
                   deliver(t, win(t, route, ids[n].chars, amount, round, of_bet.chars))) {
            first_win = MIN(first_win, n);
            optional(t, "{%s|}", release(t, ids[n++].chars).chars);
        }
    }
    if (n == 0) {
        return;
    }
    if (one_in(t, 3)) {
        submit(t, "close c game ann r");
    }
    if (one_in(t, 3)) {
        upgrade(t);
        while (n > 1) {
            n--;
            reverse_in_round(t, ids[n].chars, first_win < n);
        }
    }
    shuffle(t, ids, n);
    expect_undo(t, one_in(t, 2) ? round_void(t) : rollback_list(t, PLAY, ids, n), &before,
                EVERYTHING);
}

/* A bet is refunded and reinstated in turns. Each turn reverses the one before. */
static struct text turn(struct trial *t, unsigned i)
{
    struct text id = expand(t, "u%u", i);

    return i % 2 == 0 ? rollback(t, any_route(t), id.chars, "b")
                      : undo_rollback(t, id.chars, expand(t, "u%u", i - 1).chars);
}

static void undo_refund_of_bet(struct trial *t)
{
    unsigned amount = any_amount(t), turns = 1 + chance_below(&t->chance, 4);
    struct books before = books_now(t);
    bool ok = deliver(t, bet(t, any_route(t), "b", amount, "{round r|}"));

    for (unsigned i = 0; ok && i < turns; i++) {
        history(t, 3);
        if (one_in(t, 3)) {
            spend(t);
        }
        before = books_now(t);
        ok = deliver(t, turn(t, i));
    }
    if (ok) {
        sometimes(t, rise(t, &before, SHORTFALL) != 0, "undo of what the house covered");
        /* Exception: after a time zone move, level 2 may have left the usage unchanged by mistake.
         */
        bool uncounted = t->run.level < t->plan->level && rise(t, &before, STAKED) == 0;
        unsigned figures = uncounted ? EVERYTHING & ~(USAGE(STAKED) | USAGE(LOST)) : EVERYTHING;

        /* Exception: a stake that is taken again is also a loss of a later period than its bet's,
         * and a rollback lowers the loss only in the bet's period. */
        const bool is_retaken = turns % 2 == 0 && t->run.level >= FEATURE_LEVEL_8;

        for (unsigned period = 0; is_retaken && period < LIMIT_PERIODS; period++) {
            if (rise(t, &before, LOST + period) > 0 && rise(t, &before, STAKED + period) == 0) {
                figures &= ~ONLY(LOST + period);
            }
        }
        expect_undo(t, turn(t, turns), &before, figures);
    }
}

static void undo_withdrawal(struct trial *t)
{
    struct books before = books_now(t);
    const char *sender = one_in(t, 2) ? "bank" : "office";

    if (submit(t, "withdraw x ann @ $ via bank by %s", sender)) {
        /* Exception: cancelling does not restore a bonus that the withdrawal has forfeited. */
        if (t->run.memory.outcome.record.bonus.state == BONUS_FORFEITED) {
            before.of[BONUS_FUNDS] = 0;
        }
        expect_undo(t, expand(t, "cancel x %s player ann", sender), &before, EVERYTHING);
    }
}

/* These have no reversal. Their opposite is new business, which never creates debt. */
static void undo_by_opposite(struct trial *t)
{
    struct books before = books_now(t);
    unsigned amount = any_amount(t);
    bool credit = before.of[DEBT] == 0 && one_in(t, 2);

    if (submit(t, "do office %s id=x player=ann currency=@ amount=%s%u reason=x",
               credit ? "{correction|opening_balance}" : "correction", credit ? "" : "-", amount)) {
        expect_undo(t,
                    expand(t,
                           "do office correction id=y player=ann currency=@ amount=%s%u reason=x",
                           credit ? "-" : "", amount),
                    &before, EVERYTHING);
    }
}

static void undo_deposit(struct trial *t)
{
    /* Deposit limits stay gross, and a refund offsets its deposit as a payout. */
    const unsigned figures = EVERYTHING & ~USAGE(DEPOSITED) & ~USAGE(PAID_OUT);
    struct books before = books_now(t);
    struct text reversal = expand(t, "payment psp {refunded|disputed} c of p @ 60");

    if (one_in(t, 2)) {
        const char *gateway = one_in(t, 2) ? "bank" : "psp";

        reversal = expand(t,
                          "do {office|%s} {refund|chargeback} id=c player=ann currency=@ "
                          "gateway=%s original=p {amount=60|}",
                          gateway, gateway);
        if (!submit(t, "deposit p ann @ 60 via %s", gateway)) {
            return;
        }
    } else {
        submit(t, "payment psp received p @ 60 {player ann|}");
        optional(t, "{payment psp staff_assign p player ann key k|}");
    }
    expect_undo(t, reversal, &before, figures);
}

static void undo_chargeback(struct trial *t)
{
    unsigned amount = any_amount(t);
    bool disputed = one_in(t, 2);
    struct text reversal =
        disputed ? expand(t, "payment psp reinstated c of p")
                 : expand(t, "payment psp {reinstated c of p|refund_failed c of p @ %u}", amount);

    submit(t, "payment psp received p @ {100|150} {player ann|}");
    optional(t, "{payment psp refunded c0 of p @ 30||}");
    bool assigned = one_in(t, 2) && submit(t, "payment psp staff_assign p player ann key k");
    struct books rest = books_now(t);

    optional(t, "{payment psp reinstated c0 of p|}");
    /* Exception: a reversal also pays out what an assigned payment still has with the house. */
    bool waiting = assigned && rise(t, &rest, UNALLOCATED) > 0;

    history(t, 4);
    struct books before = books_now(t);

    if (one_in(t, 2) &&
        submit(t, "do psp %s id=n player=ann currency=@ gateway=psp original=p {amount=$|}",
               disputed ? "chargeback" : "refund")) {
        reversal = expand(t, "{do {psp|office} reversal original=n gateway=psp|"
                             "payment psp reinstated n of p}");
    } else if (!submit(t, "payment psp %s c of p @ %u", disputed ? "disputed" : "refunded",
                       amount)) {
        return;
    } else if (disputed) {
        optional(t, "{payment psp partly_reinstated c of p @ $|}");
    }
    sometimes(t, rise(t, &before, DEBT) > 0, "undo of a chargeback that left debt");
    sometimes(t, rise(t, &before, UNALLOCATED) < 0, "undo of a chargeback that the house bore");
    expect_undo(t, reversal, &before, waiting ? ONLY(GATEWAY) : EVERYTHING);
}

static void reverse_staff_refund(struct trial *t)
{
    upgrade(t);
    submit(t, "payment psp received p @ 200");
    optional(t, "{payment psp {refunded|disputed} x of p @ $|}");
    const struct books before = books_now(t);

    submit(t, "payment psp staff_refund p key k");
    const struct text undo =
        expand(t, "do office reversal gateway=psp key=k original=p:refund:%llu",
               (unsigned long long)machine_sequence(t->run.memory.machine));

    for (unsigned i = 0; i < 2; i++) {
        expect(t, deliver(t, undo), "staff can reverse their own refund");
        expect_books(t, &before, EVERYTHING);
    }
}

static void undo_staff_refund(struct trial *t)
{
    submit(t, "payment psp received p @ 100");
    struct books before = books_now(t);

    submit(t, "payment psp staff_refund p key k");
    optional(t, "{payment psp refunded c of p @ 100|}");
    expect_undo(t, expand(t, "payment psp refund_failed c of p @ 100"), &before, EVERYTHING);
}

const struct law law_undo = {
    "undo restores",
    {MUTANT_FORGIVE_DEBT},
    {PROPERTY(undo_bet), PROPERTY(undo_win), PROPERTY(undo_round), PROPERTY(undo_refund_of_bet),
     PROPERTY(undo_withdrawal), PROPERTY(undo_by_opposite), PROPERTY(undo_deposit),
     PROPERTY(undo_chargeback), PROPERTY(undo_staff_refund),
     PROPERTY_AT(FEATURE_LEVEL_8, reverse_staff_refund), PROPERTY(undo_settle),
     PROPERTY(undo_replaced_settle)},
};
