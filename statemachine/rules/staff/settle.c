#include "statemachine/rules/staff/settle.h"

#include <sys/param.h>

#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/staff/round_guard.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/related.h"
#include "statemachine/state/settlement.h"

/* ---- Paying ---- */

static int find_names(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct command *c = m->command;
    struct record *r = &m->record;

    if (money_currency(m, c->currency, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED &&
        (decimal_to_minor(c->amount, m->currency->scale, &r->requested_minor) != 0 ||
         r->requested_minor == 0)) {
        *verdict = VERDICT_BAD_AMOUNT;
    }
    if (*verdict == VERDICT_APPLIED &&
        (money_player(m, verdict, fault) != 0 || rules_find_round(m, fault) != 0)) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED && !m->has_round) {
        *verdict = VERDICT_UNKNOWN_ROUND;
    }
    int rc = *verdict == VERDICT_APPLIED
                 ? settlement_find_bet(m->state, m->ids, r, &m->original, fault)
                 : 0;

    m->has_bet = rc == 1 && slice_equal(m->original.record.round, c->round);
    return rc < 0 ? -1 : 0;
}

/* A merge books a settle whatever has become of its bet. */
static bool has_invalid_bet(const struct money *m)
{
    return m->record.bet.len > 0 && m->state->adoption == NULL &&
           (!m->has_bet || m->original.transaction.rolled_by != 0);
}

/* Reports count the settle under the game of its bet, or else of its round's first record. */
static int read_round(struct money *m, struct settle_doubts *doubts, struct fault *fault)
{
    struct record *r = &m->record, first;
    struct related related;

    related_open(&related, m->state, r->principal, r->player);
    related_seek(&related, INDEX_ROUND, r->round);
    int rc = related_next(&related, &first, fault);

    related_close(&related);
    if (rc < 1) { /* a tombstone has closed the round, which has no entry */
        return rc < 0 ? -1 : settle_find_doubts(m, 0, doubts, fault);
    }
    r->game = m->has_bet && m->original.record.game.len > 0 ? m->original.record.game : first.game;
    return settle_find_doubts(m, first.seq, doubts, fault);
}

static int check(struct money *m, enum verdict *verdict, struct fault *fault)
{
    if (!slice_equal(m->round.currency, m->record.currency)) {
        *verdict = VERDICT_CURRENCY_MISMATCH;
    } else if (rules_eligible(m, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED && has_invalid_bet(m)) {
        *verdict = VERDICT_INVALID_BET;
    }
    if (*verdict == VERDICT_APPLIED && m->round.provisional.amount_minor != 0) {
        *verdict = VERDICT_SETTLE_STANDS;
    }
    return *verdict == VERDICT_APPLIED && !settle_is_rebooked(m)
               ? round_guard_check(m->state, m->command, verdict, fault)
               : 0;
}

/* Decides which wins will replace the settle. */
static int begin_provisional(struct money *m, enum settle_takes takes, struct fault *fault)
{
    struct round *round = &m->round;
    struct provisional p = {
        .seq = money_seq(m), .amount_minor = m->record.amount_minor, .takes = (uint8_t)takes};

    /* A round from below level 3 has no legs, so each of its bets may be a play of its own. */
    if (m->record.bet.len == 0) {
        p.takes_any_bet = round->leg.since != 0 ? round->bets == round->leg.bets : round->bets <= 1;
    }
    p.takes_unnamed = p.takes_any_bet || (m->has_bet && round->bets <= 1);
    round->provisional = p;
    m->purse.has_had_settle = true;
    return state_add_settle(m->state, &m->record, settle_bonus_leg(m, round), fault);
}

/* The record is the provider's, so that staff release and void it like any win. Its id has a
 * suffix, because staff may well choose the id of the missing win. A rejection leaves the id free.
 */
int rules_settle(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct command as_provider = *c;
    struct settle_doubts doubts;
    char id[RECORD_ID_MAX];
    struct money m;

    if (money_begin(&m, s, c, fault) != 0 || money_principal(&m, &d->verdict, fault) != 0) {
        return -1;
    }
    as_provider.principal = c->provider;
    as_provider.id = id_with_suffix(c->id, ':', SETTLE_ID_SUFFIX, id);
    int rc = d->verdict != VERDICT_APPLIED
                 ? 1
                 : money_begin_new(&m, s, &as_provider, find_names, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    m.effect = COMMAND_WIN;
    m.record.actor = c->principal;
    if (read_round(&m, &doubts, fault) != 0) {
        return -1;
    }
    as_provider.needs_review = doubts.takes == SETTLE_TAKES_NONE || doubts.split;
    if (check(&m, &verdict, fault) != 0 ||
        (verdict == VERDICT_APPLIED && rules_win(&m, &verdict, fault) != 0)) {
        return -1;
    }
    if (verdict == VERDICT_APPLIED) {
        return begin_provisional(&m, doubts.takes, fault) != 0 ? -1
                                                               : money_book(&m, verdict, d, fault);
    }
    d->verdict = verdict;
    return 0;
}

/* ---- Replacing ---- */

/* Finds the settle of the round of the win's bet, or else of its own round. 1, 0 or -1. */
static int find_settle(const struct money *m, struct settle *settle, struct fault *fault)
{
    const struct record *win = &m->record;
    struct slice name = m->has_bet ? m->original.record.round : win->round;
    struct round round;
    int rc =
        name.len == 0 ? 0 : state_round(m->state, win->principal, win->player, name, &round, fault);

    if (rc < 1 || round.provisional.amount_minor == 0 ||
        !slice_equal(round.currency, win->currency)) {
        return rc < 0 ? -1 : 0;
    }
    return state_settle(m->state, round.provisional.seq, settle, fault) != 0 ? -1 : 1;
}

/* Whether the win is for what the settle has paid. A prize may come on top of any play. */
static bool is_for(const struct money *m, const struct settle *settle)
{
    const struct record *win = &m->record;
    const struct provisional *p = &settle->provisional;

    if (win->win_kind == WIN_PROMO || m->principal.policy.review_settles ||
        p->takes == SETTLE_TAKES_NONE ||
        (p->takes == SETTLE_TAKES_EQUAL && win->amount_minor != p->amount_minor)) {
        return false;
    }
    if (win->bet.len == 0) {
        return p->takes_unnamed;
    }
    return m->has_bet && (p->takes_any_bet ? m->original.record.seq < p->seq
                                           : slice_equal(win->bet, settle->entry.record.bet));
}

/* Whether the win has the amount of another settle, and so may be the money of that one. That does
 * no harm yet if it takes the place of an equal, available settle. 1, 0 or -1. */
static int fits_another(const struct money *m, const struct settle *settle, struct fault *fault)
{
    const int64_t amount = m->record.amount_minor;
    const struct provisional *p = &settle->provisional;
    const bool fits_own = amount == p->amount_minor;
    struct settles equal;

    if (amount == 0 || (fits_own && p->won_minor == 0 && !entry_is_held(&settle->entry))) {
        return 0;
    }
    return state_settles(m->state, &m->record, amount, &equal, fault) < 0
               ? -1
               : equal.n_standing > fits_own;
}

int settle_replace(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct record *win = &m->record;
    struct settle settle;
    int rc = find_settle(m, &settle, fault);

    if (rc < 1 || !is_for(m, &settle) || (rc = fits_another(m, &settle, fault)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    if (m->purse.has_had_bonus && (rc = bonus_may_follow(m, settle.provisional.seq, fault)) < 1) {
        return rc;
    }
    int64_t replaced = MIN(win->amount_minor, provisional_left(settle.provisional));

    m->transaction.settle_seq = settle.provisional.seq;
    if (entry_is_held(&settle.entry)) {
        m->purse.review_minor -= replaced;
    } else {
        m->transaction.prepaid_minor = replaced;
    }
    return money_plan(m, win->credit, win->debit, replaced, verdict, fault);
}

/* ---- Undoing ---- */

/* What an entry paid when it became available. All zero while it is held. */
struct payout {
    int64_t amount_minor;
    wide_sum cash_minor;  /* the amount less its bonus part */
    int64_t repaid_minor; /* of debt */
};

static int find_payout(const struct state *s, const struct entry_ref *entry, struct payout *payout,
                       struct fault *fault)
{
    const struct transaction *row = &entry->transaction;
    struct record credit = entry->record;

    *payout = (struct payout){0};
    if (entry_is_held(entry)) {
        return 0;
    }
    if (row->released_by != 0 && state_record(s, row->released_by, &credit, fault) != 0) {
        return -1;
    }
    payout->amount_minor =
        row->released_by != 0 ? credit.requested_minor : credit.amount_minor - row->prepaid_minor;
    payout->cash_minor = (wide_sum)payout->amount_minor + bonus_paid_to_player(&credit);
    return money_repaid(s, &credit, payout->amount_minor, &payout->repaid_minor, fault);
}

/* The debt that is owed again once `taken_minor` of a payout is gone. What it repaid goes last. */
static int64_t debt_after(const struct payout *p, int64_t taken_minor)
{
    if (taken_minor <= 0 || taken_minor >= p->amount_minor) {
        return taken_minor <= 0 ? 0 : p->repaid_minor;
    }
    wide_sum kept = p->cash_minor * (p->amount_minor - taken_minor) / p->amount_minor;

    return (int64_t)MAX(p->repaid_minor - MAX(kept, 0), 0);
}

/* Several reversals may each take a part of a settle. Together they bring back its repayment once.
 */
static int take_from_settle(struct money *m, const struct settle *settle, int64_t minor,
                            struct claim_back *claim, struct fault *fault)
{
    struct payout payout;

    if (find_payout(m->state, &settle->entry, &payout, fault) != 0) {
        return -1;
    }
    m->settle_taken_minor = settle->taken_minor + minor;
    claim->repaid_minor +=
        debt_after(&payout, m->settle_taken_minor) - debt_after(&payout, settle->taken_minor);
    return 0;
}

/* What a reversal takes from the player's holds and available money. */
struct undoing {
    int64_t restored_minor; /* of the provisional win */
    int64_t held_minor;     /* negative if more is held afterwards */
    struct claim_back claim;
};

static int measure_void(struct money *m, const struct settle *settle, struct undoing *u,
                        struct fault *fault)
{
    int64_t left = provisional_left(settle->provisional);

    m->record.requested_minor = left;
    u->held_minor = entry_is_held(&settle->entry) ? left : 0;
    u->claim.owed_minor = left - u->held_minor;
    if (take_from_settle(m, settle, u->claim.owed_minor, &u->claim, fault) != 0) {
        return -1;
    }
    /* If the house wrote it off, the win or a new settle would pay it again, so it becomes debt. */
    if (m->principal.policy.shortfall == SHORTFALL_CLAMP) {
        u->claim.repaid_minor = u->claim.owed_minor;
    }
    return 0;
}

/* Whether the reversal of a win that followed the settle is deferred (provisional.h): 1, 0 or -1.
 * While a part of the settle is unreplaced, the credit that may repeat the win is held instead. */
static int is_deferred(const struct money *m, const struct settle *settle, struct fault *fault)
{
    uint64_t unmatched_seq;

    if (settle->provisional.seq == 0 || provisional_left(settle->provisional) > 0) {
        return settle->is_suspended;
    }
    return state_last_unmatched(m->state, &settle->entry.record, &unmatched_seq, fault) != 0
               ? -1
               : unmatched_seq > m->original.record.seq;
}

static int measure_rollback(struct money *m, const struct settle *settle, struct undoing *u,
                            struct fault *fault)
{
    const struct entry_ref *win = &m->original;
    int64_t amount = win->record.amount_minor, added = amount - win->transaction.prepaid_minor;
    int64_t own_held = entry_is_held(win) ? added : 0;
    int deferred = is_deferred(m, settle, fault);
    struct settle after = *settle;
    struct payout own;

    if (deferred < 0) {
        return -1;
    }
    after.deferred_minor += deferred ? amount : 0;
    after.provisional.won_minor -= after.provisional.seq != 0 && !deferred ? amount : 0;
    u->restored_minor = provisional_left(after.provisional) - provisional_left(settle->provisional);
    u->held_minor = own_held - (entry_is_held(&settle->entry) ? u->restored_minor : 0);
    u->claim.owed_minor = amount - u->restored_minor - u->held_minor;
    u->claim.held_minor = own_held;

    /* Even a held win repays debt if it turns the settle's bonus funds into cash. */
    if (find_payout(m->state, win, &own, fault) != 0 ||
        (win->record.held &&
         money_repaid(m->state, &win->record, 0, &u->claim.repaid_minor, fault) != 0)) {
        return -1;
    }
    u->claim.repaid_minor += own.repaid_minor;
    const int64_t own_repaid = u->claim.repaid_minor;

    /* What is owed beyond the win's own part reached the player with the settle. */
    if (take_from_settle(m, settle, u->claim.owed_minor - (added - own_held), &u->claim, fault) !=
        0) {
        return -1;
    }
    /* As in a void: a held settle would pay a write-off again. */
    int64_t to_hold = settle_deferred_minor(&after) - settle_deferred_minor(settle);

    if (to_hold > 0 && m->principal.policy.shortfall == SHORTFALL_CLAMP) {
        u->claim.repaid_minor =
            MAX(u->claim.repaid_minor, own_repaid + MIN(to_hold, u->claim.owed_minor - own_repaid));
    }
    return 0;
}

int settle_undo(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct entry_ref *original = &m->original;
    bool voids = original->record.type == COMMAND_SETTLE;
    uint64_t seq = voids ? original->record.seq : original->transaction.settle_seq;
    struct undoing u = {.claim.seq = original->record.seq};
    struct record *r = &m->record;
    struct settle settle;

    if (state_settle(m->state, seq, &settle, fault) != 0 ||
        (voids ? measure_void(m, &settle, &u, fault) : measure_rollback(m, &settle, &u, fault)) !=
            0 ||
        (m->purse.has_had_bonus &&
         bonus_undo_win(m, entry_is_held(&settle.entry) ? 0 : u.restored_minor, verdict, fault) !=
             0) ||
        money_plan(m, r->credit, r->debit, u.restored_minor, verdict, fault) != 0 ||
        money_take_back(m, &u.claim, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED) {
        m->purse.review_minor -= u.held_minor;
        m->transaction.settle_seq = seq;
        m->lost_minor = r->amount_minor + m->borrowed_minor - u.restored_minor - u.held_minor;
    }
    return 0;
}

/* ---- Booking ---- */

static int mark_bets_round(const struct money *m, struct fault *fault)
{
    const struct record *bet = &m->original.record;
    struct round round;
    int rc = state_round(m->state, bet->principal, bet->player, bet->round, &round, fault);

    if (rc == 1) {
        round.changed_by = m->record.seq;
        state_put_round(m->state, bet->principal, bet->player, bet->round, &round);
    }
    return rc < 0 ? -1 : 0;
}

/* Returns as is_deferred does. */
static int count_reversal(struct money *m, struct settle *settle, struct fault *fault)
{
    const struct record *original = &m->original.record;
    struct state *s = m->state;
    int deferred = original->type == COMMAND_SETTLE ? 0 : is_deferred(m, settle, fault);

    settle->taken_minor = m->settle_taken_minor;
    settle->deferred_minor += deferred == 1 ? original->amount_minor : 0;
    if (original->type == COMMAND_SETTLE && s->adoption != NULL &&
        s->adoption->held) { /* settle_suspend */
        settle->is_suspended = true;
        settle->deferred_minor -= MAX(settle->provisional.won_minor - original->amount_minor, 0);
    }
    if (settle->deferred_minor != 0 && (s->deferred_from == 0 || s->deferred_from > s->seq)) {
        s->deferred_from = s->seq;
    }
    state_put_settle(s, settle);
    return deferred;
}

int settle_count(struct money *m, struct fault *fault)
{
    const struct record *r = &m->record;
    struct settle settle = {.provisional.seq = 0};
    struct provisional *p = &settle.round.provisional;

    if ((m->bet_in_other_round && mark_bets_round(m, fault) != 0) ||
        (m->transaction.settle_seq != 0 &&
         state_settle(m->state, m->transaction.settle_seq, &settle, fault) != 0)) {
        return -1;
    }
    int deferred =
        m->reverses && m->transaction.settle_seq != 0 ? count_reversal(m, &settle, fault) : 0;

    if (deferred < 0 || settle.provisional.seq == 0) {
        return deferred < 0 ? -1 : 0;
    }
    if (m->reverses && m->original.record.type == COMMAND_SETTLE) {
        *p = (struct provisional){.seq = p->seq};
    } else if (m->reverses) {
        p->won_minor -= deferred ? 0 : m->original.record.amount_minor;
    } else {
        p->won_minor += r->requested_minor;
    }
    if (!slice_equal(r->round, settle.entry.record.round)) {
        settle.round.changed_by = r->seq;
    }
    state_put_round(m->state, r->principal, r->player, settle.entry.record.round, &settle.round);
    return state_recount_settle(m->state, &settle.entry.record, settle.provisional, *p, fault);
}
