/* Law 5: protection follows the effect, not the command's type. Money that is held is not yet
 * won. */
#include "statemachine/machine_private.h"
#include "tests/laws/laws.h"

/* Each is a pattern that takes the amount. The first of a table is the reference for the others. */
static const char *const stakes[] = {
    "bet x game ann @ %u",
    "together game ann @ : bet x %u",
    "play game ann @ : bet x %u {kind freespin|}",
    "play game ann @ : bet x %u ; win y 0",
    "together game ann @ : adjust x -%u",
};

static const char *const prizes[] = {
    "win x game ann @ %u",
    "together game ann @ : win x %u kind {win|jackpot|promo|freespin}",
    "play game ann @ {settles_round|} : win x %u kind {win|jackpot|promo|freespin}",
    "play game - - pays_grant : win x %u ref g kind freespin",
    "together game ann @ : adjust x %u", /* must be last */
};

static const char *const deposits[] = {
    "deposit x ann @ %u via psp",
    "deposit x ann @ %u via psp by office",
    "payment psp received x @ %u player ann",
    "payment psp staff_assign p%u player ann key k",
};

/* Exception: the win of a bonus's free spin is bonus funds. Tells if the last record is one. */
static bool is_bonus_spin(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    uint64_t seq = machine_sequence(f->machine);
    struct record r;

    return seq > 0 && state_record(&f->machine->state, seq, &r, &f->fault) == 0 &&
           r.type == COMMAND_WIN && r.win_kind == WIN_FREESPIN && r.bonus.amount_minor > 0 &&
           slice_is(r.id, "x");
}

/* Returns the verdict of the first command. */
static enum verdict expect_same_effect(struct trial *t, const char *const *commands, unsigned n,
                                       unsigned amount)
{
    upgrade(t);
    unsigned start = t->n_lines;

    submit(t, commands[0], amount);
    enum verdict verdict = last_verdict(t);
    struct books first = books_now(t);

    for (unsigned i = 1; i < n; i++) {
        rewind_to(t, start);
        submit(t, commands[i], amount);
        expect_books(t, &first, is_bonus_spin(t) ? OF_PLAYER & ~BY_SPLIT : OF_PLAYER);
    }
    return verdict;
}

static void stakes_are_alike(struct trial *t)
{
    restrict_player(t);
    enum verdict verdict = expect_same_effect(t, stakes, COUNT_OF(stakes), any_amount(t));

    sometimes(t, verdict == VERDICT_APPLIED, "a stake is accepted");
    sometimes(t, verdict == VERDICT_LIMIT_REACHED, "a limit stops a stake");
    sometimes(t, verdict == VERDICT_PLAYER_BLOCKED, "a block stops a stake");
    sometimes(t, verdict == VERDICT_SESSION_REQUIRED, "require_session stops a stake");
}

static void prizes_are_alike(struct trial *t)
{
    struct books before = books_now(t);

    if (submit(t, "grant game g ann @")) {
        restrict_player(t);
        /* Exception: these two policies let a win pass because it may be owed for an earlier bet.
         * An adjustment is never owed. */
        bool only_if_owed =
            policy_of(t, "game").n_currencies > 0 || policy_of(t, "game").require_session;

        expect_same_effect(t, prizes, COUNT_OF(prizes) - only_if_owed, any_amount(t));
        sometimes(t, rise(t, &before, HELD_WINS) > 0, "max_win holds a prize");
    }
}

static void deposits_are_alike(struct trial *t)
{
    unsigned amount = any_amount(t);

    submit(t, "payment psp received p%u @ %u", amount, amount);
    restrict_player(t);
    enum verdict verdict = expect_same_effect(t, deposits, COUNT_OF(deposits), amount);

    sometimes(t, verdict == VERDICT_LIMIT_REACHED, "a limit stops a deposit");
    sometimes(t, verdict == VERDICT_SELF_EXCLUDED, "a self-exclusion stops a deposit");
}

/* Exception: a negative adjustment that a win covers is a fee. No limit stops it, because that
 * would stop the win too, and it is no stake. */
static void fee_is_a_loss(struct trial *t)
{
    upgrade(t);
    struct books after = books_now(t);

    if (submit(t,
               "together game ann @ : {win w 20 ; adjust f -{1|20}|adjust f -{1|20} ; win w 20}")) {
        for (unsigned period = 0; period < LIMIT_PERIODS; period++) {
            after.of[LOST + period] -= rise(t, &after, NET);
        }
        expect_books(t, &after, USAGE(LOST) | USAGE(STAKED));
    }
}

/* What a provider may not take as a stake, it cannot take as a fee of money that is held or that it
 * takes back later. */
static void fee_takes_only_what_was_paid(struct trial *t)
{
    unsigned amount = any_amount(t);
    bool refunds = one_in(t, 3) && submit(t, "bet b game ann @ %u", amount);

    restrict_player(t);
    upgrade(t);
    if (submit(t, "together game ann @ dry run : adjust f -%u", amount) ||
        last_verdict(t) == VERDICT_INSUFFICIENT_FUNDS) {
        return;
    }
    struct books before = books_now(t);
    struct text credit = expand(t, refunds ? "rollback w of b" : "{win|win|adjust} w {20|60|300}");
    bool as_bet = submit(t, "together game ann @ dry run : %s ; bet f %u", credit.chars, amount);
    bool paid = submit(t, "together game ann @ : %s ; adjust f -%u", credit.chars, amount);

    /* An adjustment above the credit is a bet, for which the credit may have made room. */
    if (as_bet && rise(t, &before, NET) < 0) {
        return;
    }
    deliver(t, refunds ? undo_rollback(t, "u", "w") : rollback(t, any_route(t), "u", "w"));
    sometimes(t, paid && last_verdict(t) == VERDICT_NOT_REVERSIBLE, "a fee binds its win");
    expect(t, rise(t, &before, NET) >= rise(t, &before, HELD_WINS), "the player has lost nothing");
    if (paid && !refunds &&
        submit(t, "together game ann @ : rollback v of w ; adjust g %u", amount)) {
        sometimes(t, true, "a win is rolled back with its fee");
        expect_books(t, &before, ONLY(NET));
    }
}

/* A win that has made room for a bet does not also cover a fee. */
static void fee_keeps_the_loss_limit(struct trial *t)
{
    upgrade(t);
    submit(t, "limit ann loss day @ 20");
    submit(t, "bet b game ann @ {1|10|20}");
    struct books before = books_now(t);
    int64_t limit_minor = strcmp(t->currency, "EUR") == 0 ? 20 * 100 : 20;
    bool paid = submit(t, "together game ann @ : win w 20 ; bet d {5|20} ; adjust f -{5|20}");
    bool lost = rise(t, &before, LOST) > 0;

    sometimes(t, paid && lost, "a call with a win, a bet and a fee adds to the loss");
    expect(t, !lost || books_now(t).of[LOST] <= limit_minor, "the loss stays within its limit");
}

/* The fee stays within the limit when the win that covered it is rolled back. */
static void fee_keeps_the_loss_limit_without_its_win(struct trial *t)
{
    int64_t limit_minor = strcmp(t->currency, "EUR") == 0 ? 20 * 100 : 20;

    upgrade(t);
    submit(t, "limit ann loss day @ 20");
    struct books before = books_now(t);
    bool paid = submit(t, "together game ann @ : {win v 10 ; |adjust v 10 ; |}bet d {10|20|30} ; "
                          "win w 20 ; adjust f -{5|20}");

    submit(t, "rollback u game ann @ of w");
    sometimes(t, paid && last_verdict(t) == VERDICT_NOT_REVERSIBLE, "a bet leaves a fee no room");
    expect(t, rise(t, &before, LOST) <= 0 || books_now(t).of[LOST] <= limit_minor,
           "the loss stays within its limit");
}

/* However the transaction ended, returning its fee with its rollback gives the player nothing. */
static void fee_returns_only_if_taken(struct trial *t)
{
    upgrade(t);
    struct books before = books_now(t);

    optional(t, "{together game ann @ : win w 20 ; adjust f -5|}");
    for (unsigned i = 0; i < 2; i++) {
        submit(t, "together game ann @ : rollback u%u of w ; adjust g%u 5", i, i);
    }
    expect(t, rise(t, &before, NET) <= rise(t, &before, HELD_WINS) + rise(t, &before, SHORTFALL),
           "what was not taken is held");
}

/* Whatever follows a held win goes as it would without the win. Its release then acts as a win of
 * that moment, and its void as if it had never come. */
static void held_is_not_won(struct trial *t)
{
    upgrade(t);
    submit(t, "policy provider game max_win @:25");
    optional(t, "grant game g ann @\n{limit ann loss {day|week|month} @ $|}");
    /* Opens the balance in both runs. */
    submit(t, "do office correction id=o player=ann currency=@ amount=1 reason=x");
    unsigned won_at = t->n_lines;

    if (!submit(t, prizes[chance_below(&t->chance, COUNT_OF(prizes))], 300)) {
        return;
    }
    bool of_bonus = is_bonus_spin(t);

    history(t, 4);
    submit(t, "{bet y game ann @ $|withdraw y ann @ $ via bank}");
    sometimes(t, last_verdict(t) == VERDICT_LIMIT_REACHED, "a limit stops a bet beside a held win");
    struct books held = books_now(t);
    bool released = one_in(t, 2);

    expect(t, deliver(t, released ? release(t, "x") : staff_void(t, "x")), "staff can decide");
    struct books decided = books_now(t);

    rewind_to(t, t->n_lines - 1);
    forget(t, won_at, won_at + 1);
    expect_books(t, &held, OF_PLAYER & ~(ONLY(NET) | ONLY(WORTH) | ONLY(HELD_WINS)));
    if (released) {
        submit(t, "win x other ann @ 300");
    }
    expect_books(t, &decided, of_bonus && released ? OF_PLAYER & ~BY_SPLIT : OF_PLAYER);
}

const struct law law_protection = {
    "protection follows the effect",
    {MUTANT_COUNT_HELD, MUTANT_EXCLUDE_ONE},
    {PROPERTY(stakes_are_alike), PROPERTY(prizes_are_alike), PROPERTY(deposits_are_alike),
     PROPERTY(fee_is_a_loss), PROPERTY(fee_takes_only_what_was_paid),
     PROPERTY(fee_keeps_the_loss_limit), PROPERTY(fee_keeps_the_loss_limit_without_its_win),
     PROPERTY(fee_returns_only_if_taken), PROPERTY(held_is_not_won),
     PROPERTY_AT(FEATURE_LEVEL_4, paid_out_stays_held),
     PROPERTY_AT(FEATURE_LEVEL_6, exclusion_covers_the_person)},
};
