/* What ties money to a bonus at level 4: a reference, a deposit, and the request of a stake. */
#include "tests/laws/laws.h"

enum { STEPS = 16, GRANTS = 3 };

/* The player's own money, held wins aside. */
static int64_t cash_since(struct trial *t, const struct books *before)
{
    return rise(t, before, NET) - rise(t, before, HELD_WINS);
}

static void end_bonuses(struct trial *t)
{
    for (unsigned i = 0; t->has_bonuses && i <= t->n_events; i++) {
        submit(t, "forfeit h%u office ann", i);
    }
    t->has_bonuses = true;
}

struct spins {
    unsigned cap; /* in whole units; 0 before the grant */
    bool converted, reviews;
    int64_t cash_minor; /* that its wins have paid */
};

/* With `has_collector`, a bonus without a reference may take the wins of unknown spins. */
static void win_spins(struct trial *t, struct spins *s, unsigned number, bool has_collector)
{
    const struct books before = books_now(t);

    if (t->run.level >= FEATURE_LEVEL_5 && one_in(t, 3)
            ? !submit(t, "bet z& game ann @ 0 kind freespin round z& spins own%u", number) ||
                  !submit(t, "do office settle id=w& provider=game player=ann currency=@ amount=$ "
                             "round=z& {bet=z&|} reason=x")
            : !submit(t,
                      "{win w& game ann @ $ spins own%u {round {r|q&}|} {game cards|}|"
                      "{together|play} game ann @ spins own%u round {r|q&} : win w& $} "
                      "{|kind {freespin|promo|jackpot}}",
                      number, number)) {
        return;
    }
    expect(t, !s->reviews || cash_since(t, &before) <= 0,
           "under late_spins, no spin is cash before staff release it");
    optional(t, "%s", release(t, "w&").chars);
    if (s->cap == 0) {
        expect(t, has_collector || !bonuses_changed(t, &before) || rise(t, &before, TO_WAGER) == 0,
               "a win is no free spin of a bonus with another reference");
        return;
    }
    s->cash_minor += cash_since(t, &before);
    expect(t, s->cash_minor <= (s->converted ? s->cap * minor_per_unit(t) : 0),
           "a win with a reference pays no more cash than its bonus allows");
    sometimes(t, s->cash_minor > 0, "a late free spin of a converted bonus pays cash");
}

void spins_follow_their_reference(struct trial *t)
{
    struct spins spins[GRANTS] = {0};
    const bool had_bonuses = t->has_bonuses;
    unsigned newest = 0;

    upgrade(t);
    end_bonuses(t);
    /* So that only these bonuses can have a win without a known reference. A player in debt gets no
     * grant, and keeps the history's bonus for such wins. */
    const bool has_collector =
        !submit(t, "bonus plain office ann @ 0 wagering 1 cap 1 spins other") && had_bonuses;

    submit(t, "forfeit plain office ann");
    for (unsigned step = 0; step < STEPS; step++) {
        const unsigned number = chance_below(&t->chance, GRANTS), cap = any_amount(t);
        const struct books before = books_now(t);

        t->n_events++;
        if (one_in(t, 4) && spins[number].cap == 0) {
            const bool reviews = t->run.level >= FEATURE_LEVEL_5 && one_in(t, 2);

            if (submit(t,
                       "bonus g%u office ann @ {0|$} wagering 1 cap %u counts all for 7200 spins "
                       "game reference own%u {game slots|} %s",
                       number, cap, number, reviews ? "late_spins review" : "")) {
                spins[newest = number] = (struct spins){cap, .reviews = reviews};
            }
        } else if (one_in(t, 4)) {
            optional(t, "{forfeit g%u office ann|wait {1|750} hour}", number);
        } else if (one_in(t, 3)) {
            optional(t, "{bet b& game ann @ $ round r|bet b& other ann @ $ round o&}");
            spins[newest].converted |= rise(t, &before, CONVERSIONS) > 0;
        } else {
            win_spins(t, &spins[number], number, has_collector);
        }
    }
}

/* Whether the win has Florin's reference or the provider's id, and however the rounds end. */
void free_rounds_pay_their_bonus(struct trial *t)
{
    const struct text offer =
        expand(t, "free-rounds f office ann @ 1 game 10 wagering 1 cap 5 %s",
               t->plan->level >= FEATURE_LEVEL_5 ? "{amount 5|} {late_spins review|}" : "");

    upgrade(t);
    end_bonuses(t);
    if (!deliver(t, offer)) {
        return;
    }
    const struct books granted = books_now(t);

    expect(t, submit(t, "free-rounds-step f ann unconfirmed 0"), "the first attempt is taken");
    expect(t, !submit(t, "free-rounds-step f ann {unconfirmed|cancelled} 0"),
           "whoever has not seen that attempt loses the race");
    submit(t, "free-rounds-step f ann issued proven reward");
    expect(t, deliver(t, offer), "the grant can be repeated");
    expect_books(t, &granted, EVERYTHING);
    for (unsigned step = 0; step < 4; step++) {
        const struct books before = books_now(t);

        t->n_events++;
        if (one_in(t, 4)) {
            optional(t, "free-rounds-step f ann cancelled proven");
            expect(t, rise(t, &before, BONUS_FUNDS) == 0, "a cancel takes nothing that was won");
        } else {
            submit(t, "win w& game ann @ $ spins {ref-f|reward} {kind freespin|}");
        }
        expect(t, cash_since(t, &before) <= 0, "their wins are not cash");
    }
    sometimes(t, rise(t, &granted, BONUS_FUNDS) > 0, "free rounds win bonus funds");
}

void bonus_ends_with_its_deposit(struct trial *t)
{
    const bool is_event = one_in(t, 2);
    static const char take[] = "do bank {chargeback|refund} id=%s player=ann currency=@ "
                               "gateway=bank original=%s {amount=1|}";

    upgrade(t);
    end_bonuses(t);
    submit(t, "deposit other ann @ $ via bank");
    submit(t, is_event ? "payment psp received d @ $ player ann" : "deposit d ann @ $ via bank");
    optional(t, "{withdraw x ann @ 1 via bank|||}");
    const bool is_withdrawing = books_now(t).of[WITHDRAWING] > 0;

    if (!submit(t, "bonus g office ann @ $ wagering 10 deposit d via %s",
                is_event ? "psp" : "bank")) {
        sometimes(t, last_verdict(t) == VERDICT_WITHDRAWAL_PENDING, "a withdrawal stops a grant");
        return;
    }
    expect(t, !is_withdrawing, "a deposit that may be on its way out earns no bonus");
    const struct books granted = books_now(t);

    optional(t, take, "k", "other");
    expect(t, !bonuses_changed(t, &granted), "another deposit does not concern the bonus");
    optional(t, "{bet b game ann @ 1 round r|}");
    if (is_event ? submit(t, "payment psp {disputed|refunded} c of d @ 1")
                 : submit(t, take, "c", "d")) {
        expect(t, books_now(t).of[BONUS_FUNDS] == 0, "the bonus ends with its deposit");
        optional(t, "do %s reversal original=c player=ann", is_event ? "psp" : "bank");
        expect(t, books_now(t).of[BONUS_FUNDS] == 0, "a reversal does not bring it back");
    }
}

/* Splitting a stake within one request, or leaving its game to the session, gains nothing. */
void stakes_count_together(struct trial *t)
{
    const unsigned n = 2 + chance_below(&t->chance, 3), stake = 1 + chance_below(&t->chance, 4);
    const struct text game = expand(t, "{slots|slots|dice|cards}");

    upgrade(t);
    end_bonuses(t);
    submit(t, "weights together 100 game/dice:10 game/cards:0");
    submit(t, "session table ann game game %s", game.chars);
    if (!submit(t, "bonus g office ann @ 100 wagering 10 spend bonus_first max_bet {5|8} "
                   "weights together {counts all|}")) {
        return;
    }
    const struct books before = books_now(t);
    const unsigned mark = t->n_lines;

    if (!submit(t, "bet whole game ann @ %u round r game %s session table", n * stake,
                game.chars)) {
        return;
    }
    const struct books whole = books_now(t);
    struct text line =
        expand(t, "{together game ann @ session|play game ann @ token} table round r {game %s|}",
               game.chars);

    for (unsigned i = 0; i < n; i++) {
        line = expand(t, "%s %c bet part%u %u", line.chars, i == 0 ? ':' : ';', i, stake);
    }
    rewind_to(t, mark);
    expect(t, deliver(t, line), "the parts of an accepted stake are accepted");
    expect_books(t, &whole, EVERYTHING & ~ONLY(TO_WAGER));
    expect(t, rise(t, &whole, TO_WAGER) >= 0, "the parts count no more than the whole");
    sometimes(t, rise(t, &before, BONUS_FUNDS) < 0, "several stakes use bonus funds");
}
