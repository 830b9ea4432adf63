/* What a provider's wins and rollbacks leave the player with under default settings. */
#include <assert.h>

#include "statemachine/machine_private.h"
#include "tests/laws/defaults/story.h"

constexpr int STEPS = 12;

static bool is_applied(const struct entry_ref *entry)
{
    return entry->record.verdict == VERDICT_APPLIED;
}

static bool stands(const struct entry_ref *entry)
{
    return is_applied(entry) && entry->transaction.rolled_by == 0;
}

static bool is_voided(const struct story *x, const struct entry_ref *bet)
{
    struct fixture *f = &x->trial->run.memory;
    struct record undo;

    return is_applied(bet) && bet->transaction.rolled_by != 0 && bet->transaction.repeats == 0 &&
           state_record(&f->machine->state, bet->transaction.rolled_by, &undo, &f->fault) == 0 &&
           undo.actor.len > 0;
}

/* Whether the provider has heard that the bet of win `number` was accepted, and has neither rolled
 * that bet back nor sent it another win. */
static bool is_owed(const struct story *x, unsigned number)
{
    const char *named = strstr(x->wins[number].chars, " bet b");
    struct entry_ref bet;

    if (named == NULL) {
        return true;
    }
    if (!story_find(x, "b%u", (unsigned)(named[strlen(" bet b")] - '0'), &bet) ||
        !is_applied(&bet) || bet.transaction.wins > 0 || bet.transaction.repeats > 0) {
        return false;
    }
    return bet.transaction.rolled_by == 0 || is_voided(x, &bet);
}

static void judge_win(struct story *x, unsigned number, unsigned n_listed_before)
{
    struct trial *t = x->trial;
    const enum verdict verdict = last_verdict(t);
    struct entry_ref win;

    if (verdict == VERDICT_APPLIED) {
        expect(t,
               story_find(x, "w%u", number, &win) &&
                   win.record.amount_minor == win.record.requested_minor,
               "an accepted win is booked in full");
        sometimes(t, win.record.held && x->is_voided, "a win of a voided round is held");
        sometimes(t, win.transaction.hold_cause == HOLD_CAUSE_MAX_LOSS, "a ceiling holds a win");
        sometimes(t, win.transaction.hold_cause == HOLD_CAUSE_STOPPED, "a stop holds a win");
        return;
    }
    /* Exception: its provider has rolled it back. A repeat has been judged the first time. */
    if (verdict == VERDICT_ROLLED_BACK || t->lines[t->n_lines - 1].replayed) {
        return;
    }
    /* Exception: the player may not hold the currency, so there has been no bet. */
    if (verdict != VERDICT_CURRENCY_MISMATCH) {
        expect(t, !is_owed(x, number), "the win of an accepted bet is paid or held");
    }
    if (sometimes(t, story_find(x, "w%u", number, &win), "a win is rejected for good")) {
        expect(t, x->is_strict || verdict == VERDICT_CURRENCY_MISMATCH,
               "only a stricter policy rejects a win for good");
        expect(t, win.record.requested_minor == 0 || story_count_listed(x, true) > n_listed_before,
               "a win that is rejected for good is listed");
    }
}

static void honest_win_is_paid_or_held(struct trial *t)
{
    struct story x;

    story_begin(&x, t, true);
    for (unsigned i = 0; i < STEPS; i++) {
        const unsigned n_listed = story_count_listed(&x, true);
        const int number = story_step(&x);

        if (number >= 0) {
            judge_win(&x, (unsigned)number, n_listed);
        }
    }
}

/* Whether the win has no stake that stands, although one was rejected or returned. The provider
 * knows of no void, so a voided stake before a round's first win is that win's stake too. */
static bool lacks_stake(const struct story *x, const struct record *win, bool is_first)
{
    bool has_lost = false, has_standing = false;

    for (unsigned i = 0; i < x->n_bets; i++) {
        struct entry_ref bet;

        if (win->bet.len > 0 && !x->style.has_one_win &&
            !slice_is(win->bet, expand(x->trial, "b%u", i).chars)) {
            continue;
        }
        if (!story_find(x, "b%u", i, &bet)) {
            has_lost |= win->bet.len > 0 && story_has_tombstone(x, i);
        } else if (is_first && bet.record.seq < win->seq && is_voided(x, &bet)) {
            return true;
        } else {
            has_standing |= stands(&bet);
            has_lost = true;
        }
    }
    return has_lost && !has_standing;
}

static bool is_first_win(const struct story *x, const struct record *win)
{
    struct entry_ref other;

    for (unsigned i = 0; i < x->n_wins; i++) {
        if (story_find(x, "w%u", i, &other) && other.record.seq < win->seq) {
            return false;
        }
    }
    return !story_find(x, "s:settle", 0, &other);
}

static bool names_releaser(const struct story *x, const struct entry_ref *win)
{
    struct fixture *f = &x->trial->run.memory;
    struct record release;

    return state_record(&f->machine->state, win->transaction.released_by, &release, &f->fault) ==
               0 &&
           release.type == COMMAND_WIN_RELEASE && slice_is(release.actor, "office");
}

static bool names_lost_bet(const struct story *x, const struct record *win)
{
    struct entry_ref bet;

    return win->bet.len > 0 &&
           !(story_find(x, "b%u", (unsigned)(win->bet.base[1] - '0'), &bet) && stands(&bet));
}

/* Exception: from level 11, a release with `without_stake`, or of a prize, says that the win is not
 * the voided bet's. Another standing bet then counts as its stake. */
static bool needs_row(const struct story *x, unsigned number, const struct entry_ref *win)
{
    const bool is_chosen = x->trial->run.level >= FEATURE_LEVEL_11 &&
                           win->transaction.released_by != 0 &&
                           (x->keeps_voids[number] || win->record.win_kind == WIN_PROMO) &&
                           !names_lost_bet(x, &win->record);

    if (is_chosen) {
        expect(x->trial, names_releaser(x, win), "a release names who has made it");
    }
    return lacks_stake(x, &win->record, !is_chosen && is_first_win(x, &win->record));
}

static void stakeless_win_is_listed(struct trial *t)
{
    bool has_both = false, has_retake = false;
    struct entry_ref entry;
    struct story x;

    story_begin(&x, t, true);
    for (unsigned i = 0; i < STEPS; i++) {
        story_step(&x);
    }
    story_resolve_holds(&x);
    for (unsigned i = 0; i < x.n_wins; i++) {
        has_both |= story_find(&x, "w%u", i, &entry) && stands(&entry) &&
                    entry.record.amount_minor > 0 && needs_row(&x, i, &entry);
    }
    for (unsigned i = 0; i < x.n_bets; i++) {
        has_retake |= story_find(&x, "b%u", i, &entry) && entry.transaction.reinstated_by != 0;
    }
    sometimes(t, has_retake, "a release takes a voided stake again");
    sometimes(t, has_both, "a player has a win without its stake");
    expect(t, !has_both || story_count_listed(&x, false) > 0, "a win without its stake is listed");
}

static unsigned list_ids(const struct story *x, struct text *ids)
{
    for (unsigned i = 0; i < x->n_bets + x->n_wins; i++) {
        ids[i] =
            i < x->n_bets ? expand(x->trial, "b%u", i) : expand(x->trial, "w%u", i - x->n_bets);
    }
    return x->n_bets + x->n_wins;
}

/* In a random order. Under `once`, the rollback of a bet that has a win must be sent again. */
static void roll_back(struct story *x, struct text *ids, unsigned n)
{
    bool is_done[STORY_BETS + STORY_WINS] = {false};

    shuffle(x->trial, ids, n);
    for (unsigned i = 0; i < 2 * n; i++) {
        is_done[i % n] = is_done[i % n] || deliver(x->trial, story_rollback(x, ids[i % n].chars));
    }
}

static int64_t provider_balance(struct trial *t)
{
    struct fixture *f = &t->run.memory;
    wide_sum minor = 0;
    const int rc =
        state_balance(&f->machine->state, (struct account){ACCOUNT_PROVIDER, slice_of("plain")},
                      slice_of(t->currency), &minor, &f->fault);

    assert(rc >= 0);
    return (int64_t)minor;
}

/* The player has also spent money elsewhere, so the provider's and the house's accounts show what
 * the play has left the player. */
static void full_rollback_restores(struct trial *t)
{
    struct text ids[STORY_BETS + STORY_WINS];
    struct story x;

    story_begin(&x, t, false);
    const struct books before = books_now(t);

    for (unsigned i = 0; i < STEPS; i++) {
        story_step(&x);
    }
    if (one_in(t, 2)) {
        story_resolve_holds(&x);
    }
    roll_back(&x, ids, list_ids(&x, ids));
    submit(t, "do office void provider=plain original=s:settle reason=x"); /* staff's own payment */
    expect(t, provider_balance(t) == 0, "the provider has neither gained nor lost");
    expect_books(t, &before, ONLY(SHORTFALL) | ONLY(HELD_WINS));
}

static void rollbacks_commute(struct trial *t)
{
    struct text ids[STORY_BETS + STORY_WINS];
    struct story x;

    story_begin(&x, t, false);
    for (unsigned i = 0; i < STEPS; i++) {
        story_step(&x);
    }
    story_resolve_holds(&x);
    spend(t);
    const unsigned mark = t->n_lines, n_ids = list_ids(&x, ids);
    const unsigned n = n_ids - chance_below(&t->chance, n_ids - 1);

    shuffle(t, ids, n_ids);
    roll_back(&x, ids, n);
    const struct books first = books_now(t);

    sometimes(t, first.of[DEBT] > 0, "separate rollbacks leave a debt");
    rewind_to(t, mark);
    roll_back(&x, ids, n);
    /* Exception: the order decides which part of the player's money is a bonus's. */
    expect_books(t, &first, ONLY(WORTH) | (t->has_bonuses ? 0 : ONLY(NET)));
}

const struct law law_honest_win = {
    "an honest win is paid or held",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_10, honest_win_is_paid_or_held)},
};

const struct law law_rollback_order = {
    "separate rollbacks may arrive in any order",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_10, rollbacks_commute)},
};

const struct law law_stakeless_win = {
    "a win beside its returned stake is listed",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_10, stakeless_win_is_listed)},
};

const struct law law_full_rollback = {
    "the rollback of a whole play leaves the player as before",
    {MUTANT_NONE},
    {PROPERTY_AT(FEATURE_LEVEL_10, full_rollback_restores)},
};
