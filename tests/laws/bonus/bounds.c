#include "tests/laws/bonus/bounds.h"

#include <assert.h>
#include <sys/param.h>

#include "statemachine/machine_private.h"
#include "statemachine/features/bonus/bonus.h"

struct range {
    int64_t low, high;
};

static struct entry *end_of(struct bounds *b)
{
    return b->entries + b->n;
}

static struct entry *find(struct bounds *b, struct slice principal, struct slice id)
{
    for (struct entry *e = b->entries; e < end_of(b); e++) {
        if (slice_is(id, e->id) && slice_is(principal, e->principal)) {
            return e;
        }
    }
    return NULL;
}

static bool is_in_round(const struct entry *e, const struct entry *of)
{
    return e->type != COMMAND_ROLLBACK && e->round[0] != '\0' && strcmp(e->round, of->round) == 0 &&
           strcmp(e->principal, of->principal) == 0;
}

struct entry *bounds_active(struct bounds *b, uint64_t now_ms)
{
    for (struct entry *e = b->entries; e < end_of(b); e++) {
        if (e->type == COMMAND_BONUS_GRANT && !e->ended && !e->met && now_ms < e->expires_at_ms) {
            return e;
        }
    }
    return NULL;
}

/* ---- Reading the ledger ---- */

static void check_wagering(struct bounds *b, struct entry *bonus)
{
    int64_t lacking = bonus->amount * bonus->terms.wagering;

    for (const struct entry *e = bonus; e < end_of(b); e++) {
        if (e->bonus == bonus && e->stands && !e->held) {
            lacking += e->type == COMMAND_BET ? -e->wagered : e->amount * bonus->terms.wagering;
        }
    }
    bonus->met |= lacking <= 0;
}

static void read_bet(struct trial *t, struct bounds *b, struct entry *bet, const struct record *r)
{
    struct entry *bonus = bounds_active(b, r->at_ms);
    struct fixture *f = &t->run.memory;
    struct bonus_leg leg;
    int rc = state_leg_of_bet(&f->machine->state, r->seq, &leg, &bet->is_late, &f->fault);

    assert(rc == 0);
    bet->leg = leg.first_bet;
    bet->part = r->bonus.amount_minor;
    bet->bonus = bonus != NULL && bonus->seq < bet->leg && b->debt == 0 ? bonus : NULL;
    if (bet->bonus == NULL) {
        expect(t, bet->part == 0, "a bet outside a bonus's legs, or in debt, needs cash");
        return;
    }
    const struct bonus_terms *terms = &bonus->terms;
    int64_t percent = terms->weights.len > 0 ? weight_of(r->principal, r->game) : 100;
    int64_t most = terms->max_bet.digits > 0 ? terms->max_bet.digits : bet->amount;

    expect(t, bet->part == 0 || (percent > 0 && bet->amount <= most),
           "a bet that breaches the terms needs cash");
    bool is_required = bonus->amount > 0;

    for (const struct entry *e = bonus; e < bet; e++) {
        is_required |=
            e->bonus == bonus && e->type == COMMAND_WIN && e->stands && !e->held && e->amount > 0;
    }
    percent = is_required ? percent : 0;
    bet->wagered = (terms->counts_all ? MIN(bet->amount, most) : bet->part) * percent / 100;
    if (bet->wagered > 0) {
        check_wagering(b, bonus);
    }
}

/* What the round of a win or settle is taken from. */
static const struct entry *anchor_of(const struct entry *win)
{
    return win->named != NULL && win->named->round[0] != '\0' ? win->named : win;
}

static bool is_stake_of(const struct entry *e, const struct entry *win)
{
    return e->type == COMMAND_BET && e->amount > 0 &&
           (e == win->named || (e->leg == win->leg && is_in_round(e, anchor_of(win))));
}

static bool is_held_for_bet(struct trial *t, const struct record *win)
{
    struct fixture *f = &t->run.memory;
    struct transaction row;
    const int rc = state_transaction_of(&f->machine->state, win, &row, &f->fault);

    assert(rc == 1);
    return win->held && row.hold_cause == HOLD_CAUSE_BET_UNKNOWN;
}

static void read_win(struct trial *t, struct bounds *b, struct entry *win, const struct record *r)
{
    struct entry *bet = find(b, r->principal, r->bet), *spins = NULL;
    bool staked = false;

    win->named = bet != NULL && bet->type == COMMAND_BET ? bet : NULL;
    win->replaced = record_provisional_minor(r);
    win->promo = r->win_kind == WIN_PROMO;
    win->awaits_bet = is_held_for_bet(t, r);
    bool names_stake = win->named != NULL && bet->amount > 0 && bet->round[0] != '\0';

    win->by_own_bet =
        names_stake && (bet->is_late || (slice_is(r->principal, "game") &&
                                         policy_of(t, "game").settlement == SETTLEMENT_ONCE));
    for (struct entry *e = b->entries; e < win; e++) {
        if (names_stake
                ? e == bet
                : e->type == COMMAND_BET && e->amount > 0 && is_in_round(e, anchor_of(win))) {
            win->leg = e->leg;
        }
    }
    for (struct entry *e = b->entries; e < win; e++) {
        staked |= is_stake_of(e, win);
        spins = e->terms.spins_provider.len > 0 && e->reference[0] == '\0' ? e : spins;
        win->bonus = r->spins.len > 0 && slice_is(r->spins, e->reference) ? e : win->bonus;
    }
    if (staked || win->bonus != NULL) {
        return;
    }
    if (r->win_kind == WIN_FREESPIN && spins != NULL && r->at_ms < spins->expires_at_ms &&
        slice_is(r->principal, "game") &&
        (spins->terms.spins_game.len == 0 || slice_is(r->game, "slots"))) {
        win->bonus = spins;
    }
    /* Exception: a win without a stake is cash. The exceptions report lists it. */
    if (sometimes(t,
                  r->type == COMMAND_WIN && r->win_kind == WIN_PLAIN && win->amount > 0 &&
                      bounds_active(b, r->at_ms) != NULL,
                  "a win without a stake during a bonus")) {
        expect(t,
               r->bonus.exception == BONUS_UNMATCHED_WIN ||
                   (r->held && t->run.level >= FEATURE_LEVEL_11),
               "an unmatched win is marked, or held for its bet");
    }
}

/* A provider reinstates a bet by naming its rollback. Staff's retake names the voided entry. */
static void read_rollback(struct bounds *b, struct entry *rollback, const struct record *r)
{
    struct entry *original = find(b, r->principal, r->original);

    if (original == NULL) {
        return;
    }
    if (r->reinstates) {
        struct entry *e = original->type == COMMAND_ROLLBACK ? original->named : original;

        e->stands = true;
        if (e->bonus != NULL && e->wagered > 0 && e->bonus == bounds_active(b, r->at_ms)) {
            check_wagering(b, e->bonus);
        }
    } else if (original->type != COMMAND_ROLLBACK) {
        rollback->named = original;
        original->stands = false;
    }
}

/* A win that was held for its bet is split like the first standing bet after it in its round. */
static void read_release(struct bounds *b, struct entry *win)
{
    win->held = false;
    for (const struct entry *e = win; win->awaits_bet && e < end_of(b); e++) {
        if (e->type == COMMAND_BET && e->stands && is_in_round(e, win)) {
            win->overtaken = e->amount > 0 ? e : NULL;
            return;
        }
    }
}

static void copy_name(char name[static BOUNDS_NAME_MAX], struct slice text)
{
    assert(text.len < BOUNDS_NAME_MAX);
    snprintf(name, BOUNDS_NAME_MAX, "%.*s", (int)text.len, text.len > 0 ? text.base : "");
}

static void read_record(struct trial *t, struct bounds *b, const struct record *r)
{
    struct entry *e = end_of(b), *active = bounds_active(b, r->at_ms);
    struct entry *original = find(b, r->principal, r->original);

    assert(b->n < BOUNDS_ENTRIES_MAX);
    *e = (struct entry){r->type, .seq = r->seq, .amount = r->requested_minor, .stands = true,
                        .held = r->held};
    copy_name(e->principal, r->principal);
    copy_name(e->id, r->id);
    copy_name(e->round, r->round);
    b->n++;
    if (r->type == COMMAND_BET) {
        read_bet(t, b, e, r);
    } else if (r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) {
        read_win(t, b, e, r);
    } else if (r->type == COMMAND_ROLLBACK) {
        read_rollback(b, e, r);
    } else if (r->type == COMMAND_BONUS_GRANT) {
        e->terms = r->terms;
        copy_name(e->reference, r->terms.spins_reference);
        e->expires_at_ms = r->at_ms + UINT64_C(1000) * r->terms.expires_s;
        e->met = r->terms.wagering == 0;
    } else {
        b->n--;
    }
    if (r->type == COMMAND_WIN_RELEASE && original != NULL) {
        read_release(b, original);
    } else if (r->type == COMMAND_BONUS_END && original != NULL) {
        original->ended = true;
    } else if (r->type == COMMAND_WITHDRAW && active != NULL) {
        active->ended = !active->terms.keeps_on_withdrawal;
    }
}

/* ---- The bounds ---- */

static struct range widen(struct range r, int64_t minor)
{
    return (struct range){MIN(r.low, minor), MAX(r.high, minor)};
}

/* How much of a win or settle the player has received. Which of them is held decides that in a
 * round with a settle, so any amount is allowed there. A win may leave a settle alone, and a
 * rollback may not restore it. */
static struct range received(struct bounds *b, const struct entry *win)
{
    struct range got = {win->amount, win->amount};
    bool held = win->held, settled = false;

    for (const struct entry *e = b->entries; e < end_of(b); e++) {
        if (e->type == COMMAND_BET || !is_in_round(anchor_of(e), anchor_of(win))) {
            continue;
        }
        settled |= e->type == COMMAND_SETTLE;
        held |= e->held;
        if (win->type == COMMAND_SETTLE && e > win && e->type == COMMAND_WIN &&
            (e->bonus != NULL || e->leg < win->seq)) {
            got.low = MAX(got.low - e->amount, 0);
            got.high = MAX(got.high - (e->stands ? e->replaced : 0), 0);
        }
    }
    if (settled && held) {
        return (struct range){0, win->amount};
    }
    return win->held ? (struct range){0, 0} : got;
}

/* The part of a standing win that belongs to the bonus. */
static struct range share_of(struct bounds *b, const struct entry *win, const struct entry *bonus)
{
    struct range got = received(b, win), any = {INT64_MAX, 0};
    int64_t stakes = 0, parts = 0;

    if (win->bonus != NULL || win->promo) { /* Exception: a promo win is cash. */
        return win->bonus == bonus ? got : (struct range){0, 0};
    }
    if (win->overtaken != NULL) {
        stakes = win->overtaken->amount;
        parts = win->overtaken->bonus == bonus ? win->overtaken->part : 0;
    }
    for (const struct entry *e = b->entries; e < win; e++) {
        if (is_stake_of(e, win) && (!win->by_own_bet || e == win->named)) {
            int64_t part = e->bonus == bonus ? e->part : 0;

            any = widen(widen(any, got.low * part / e->amount), got.high * part / e->amount);
            stakes += e->stands ? e->amount : 0;
            parts += e->stands ? part : 0;
        }
    }
    if (stakes == 0) {
        return (struct range){MIN(any.low, any.high), any.high};
    }
    return (struct range){got.low * parts / stakes, got.high * parts / stakes};
}

/* What the bonus may have paid: its stakes, less its share of the wins, plus a conversion. */
static struct range payments_of(struct trial *t, struct bounds *b, const struct entry *bonus)
{
    struct range paid = {0, 0};

    /* An early win may be older than the bonus of its bet. */
    for (const struct entry *e = b->entries; e < end_of(b); e++) {
        struct range share = {0, 0};

        if (e->stands && (e->type == COMMAND_WIN || e->type == COMMAND_SETTLE)) {
            share = share_of(b, e, bonus);
        } else if (e->stands && e->type == COMMAND_BET && e->bonus == bonus) {
            share = (struct range){-e->part, -e->part};
        }
        paid = (struct range){paid.low - share.high, paid.high - share.low};
    }
    int64_t value = bonus->amount - paid.high, cap = bonus->terms.max_conversion.digits;

    sometimes(t, value < 0, "the house covers spent bonus funds");
    if (bonus->met) {
        paid.high +=
            sometimes(t, cap > 0 && value > cap, "a cap limits a conversion") ? cap : MAX(value, 0);
    }
    return paid;
}

static bool is_bonus_money(struct account a)
{
    return a.kind == ACCOUNT_BONUS || (a.kind == ACCOUNT_HOUSE && slice_is(a.name, "bonus"));
}

void bounds_check(struct trial *t, struct bounds *b)
{
    struct fixture *f = &t->run.memory;
    struct range allowed = {0, 0};
    struct record r;

    while (b->seq < machine_sequence(f->machine)) {
        int rc = state_record(&f->machine->state, ++b->seq, &r, &f->fault);

        assert(rc == 0);
        if (r.verdict != VERDICT_APPLIED || !slice_is(r.currency, t->currency) ||
            !slice_is(r.player, "ann")) {
            continue;
        }
        for (const struct posting *p = r.postings; p < r.postings + r.n_postings; p++) {
            b->paid += (is_bonus_money(p->debit) - is_bonus_money(p->credit)) * p->amount_minor;
        }
        read_record(t, b, &r);
        b->debt = r.debt_minor;
    }
    for (const struct entry *e = b->entries; e < end_of(b); e++) {
        if (e->type == COMMAND_BONUS_GRANT) {
            struct range paid = payments_of(t, b, e);

            allowed = (struct range){allowed.low + paid.low, allowed.high + paid.high};
        }
    }
    expect(t, b->paid <= allowed.high, "bonus funds become cash only when wagered, up to the cap");
    expect(t, b->paid >= allowed.low, "what cash has won stays cash");
}
