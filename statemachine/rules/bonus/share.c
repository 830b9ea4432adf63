/* Wins and settles: their bonus parts, and what a release or reversal does to those.
 *
 * A share keeps its stakes and how much of the amount has reached the player. Every step changes
 * that amount, and the bonus moves by the difference in its part.
 *
 * A settle never decides how a win is split. The split decides whether the win follows it. */
#include "statemachine/rules/bonus/rules_bonus.h"

#include "statemachine/rules/staff/settle.h"

/* Adds the share to the plan, with `more_minor` paid. */
static int pay(struct money *m, struct share share, int64_t more_minor, struct bonus_change *change,
               struct fault *fault)
{
    struct bonus_plan *p = &m->bonus;
    wide_sum won = -(wide_sum)share_part(&share, share.paid_minor);

    if (bonus_load(m, share.bonus_seq, fault) != 0) {
        return -1;
    }
    share.paid_minor += more_minor;
    won += share_part(&share, share.paid_minor);
    change->won += won;
    change->required += share.is_free_spin ? won * p->bonus.terms.wagering : 0;
    p->shares[p->n_shares++] = share;
    return 0;
}

static int pay_settle(struct money *m, uint64_t seq, int64_t more_minor,
                      struct bonus_change *change, struct fault *fault)
{
    struct share share;
    int rc = more_minor == 0 ? 0 : state_share(m->state, seq, &share, fault);

    if (rc < 1) {
        return rc;
    }
    if (m->bonus.n_shares > 0 && share.bonus_seq != m->bonus.shares[0].bonus_seq) {
        return fault_set(fault, "state: a win follows a settle of another bonus");
    }
    return pay(m, share, more_minor, change, fault);
}

/* ---- New wins ---- */

/* Whose money a new win or settle is. */
struct basis {
    struct share share; /* its fallback is zero if the win is all cash and stays so */
    uint64_t
        since; /* the seq at which its leg began or its spins were granted; 0 without a bonus */
    uint64_t doubted; /* a bonus that may be owed some of its cash part, or 0 */
};

/* The round of the win's bet, else its own. */
static int find_round(const struct money *m, struct slice *name, struct round *round,
                      struct fault *fault)
{
    const struct record *r = &m->record;

    *name = m->has_bet && m->original.record.round.len > 0 ? m->original.record.round : r->round;
    int rc =
        name->len == 0 ? 0 : state_round(m->state, r->principal, r->player, *name, round, fault);

    if (rc != 1 || !slice_equal(round->currency, r->currency)) {
        *round = (struct round){0};
    }
    return rc < 0 ? -1 : 0;
}

static void split_by_leg(struct money *m, struct bonus_leg leg, bool names_stake,
                         struct share *share)
{
    const struct record *bet = &m->original.record;

    share->bonus_seq = leg.bonus_seq;
    share->fallback =
        names_stake ? (struct stakes){bet->amount_minor, bet->bonus.amount_minor} : leg.placed;
    if (names_stake && (m->bonus.is_late || m->principal.policy.settlement == SETTLEMENT_ONCE)) {
        return;
    }
    share->standing = leg.standing;
    share->previous = leg.last_share;
    leg.last_share = share->seq;
    m->bonus.leg = leg;
}

/* Whether the win is one of the player's free spins, going by its kind, provider and game. 1, 0 or
 * -1. */
static int matches_spins(struct money *m, struct fault *fault)
{
    const struct purse_bonus *p = &m->purse.bonus;
    const struct bonus_terms *terms = &m->bonus.bonus.terms;

    if (m->record.win_kind != WIN_FREESPIN || p->spins_seq == 0 ||
        state_is_past(m->state, p->spins_until_ms)) {
        return 0;
    }
    if (bonus_load(m, p->spins_seq, fault) != 0) {
        return -1;
    }
    return slice_equal(terms->spins_provider, m->record.principal) &&
           (terms->spins_game.len == 0 || slice_equal(terms->spins_game, m->record.game));
}

static int find_basis(struct money *m, struct basis *basis, struct fault *fault)
{
    const struct record *bet = &m->original.record;
    const struct purse_bonus *p = &m->purse.bonus;
    const bool has_stake = m->has_bet && bet->amount_minor > 0;
    struct share *share = &basis->share;
    struct bonus_leg leg;
    struct slice name;
    struct round round;

    bonus_begin(m);
    *basis = (struct basis){.share.seq = money_seq(m)};
    if (m->record.amount_minor == 0 || m->record.win_kind == WIN_PROMO) {
        return 0;
    }
    const int is_spin = has_stake ? 0 : matches_spins(m, fault);

    if (is_spin < 0 || find_round(m, &name, &round, fault) != 0) {
        return -1;
    }
    bool names_stake = has_stake && slice_equal(bet->round, name);
    bool is_staked =
        has_stake || round.leg.stake_minor > 0 || (round.leg.since == 0 && round.bets > 0);

    if (names_stake ? state_leg_of_bet(m->state, bet->seq, &leg, &m->bonus.is_late, fault)
                    : state_bonus_leg(m->state, settle_bonus_leg(m, &round), &leg, fault)) {
        return -1;
    }
    if (is_spin && !is_staked && leg.first_bet < p->spins_seq) {
        *share = (struct share){share->seq, p->spins_seq, .fallback = {1, 1}, .is_free_spin = true};
        basis->since = p->spins_seq;
    } else if (leg.first_bet != 0) {
        split_by_leg(m, leg, names_stake, share);
        basis->since = leg.first_bet;
    } else if (!is_staked && m->record.win_kind == WIN_PLAIN &&
               purse_has_live_bonus(m->state, &m->purse)) {
        basis->doubted = p->seq;
    }
    if (is_spin) {
        basis->doubted = p->spins_seq;
    } else if (leg.in_doubt &&
               !(names_stake && m->principal.policy.settlement == SETTLEMENT_ONCE)) {
        basis->doubted = leg.bonus_seq;
    }
    return 0;
}

int bonus_may_follow(struct money *m, uint64_t settle_seq, struct fault *fault)
{
    struct share settle;
    struct basis win;
    int rc = state_share(m->state, settle_seq, &settle, fault);

    if (rc < 0 || find_basis(m, &win, fault) != 0) {
        return -1;
    }
    return win.since == 0 ||
           (win.since <= settle_seq && (rc == 0 || settle.bonus_seq == win.share.bonus_seq));
}

int bonus_win(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct record *r = &m->record;
    const int64_t prepaid = m->transaction.prepaid_minor;
    struct bonus_change change = {0};
    struct basis basis;

    if (find_basis(m, &basis, fault) != 0 ||
        (basis.doubted != 0 && bonus_load(m, basis.doubted, fault) != 0)) {
        return -1;
    }
    if (basis.share.fallback.all_minor > 0) {
        change.amount_minor = share_part(&basis.share, r->amount_minor);
        if (pay(m, basis.share, r->held ? prepaid : r->amount_minor, &change, fault) != 0) {
            return -1;
        }
    }
    if (basis.doubted != 0 && change.amount_minor < r->amount_minor) {
        change.exception = BONUS_UNMATCHED_WIN;
    }
    if (pay_settle(m, m->transaction.settle_seq, -prepaid, &change, fault) != 0 ||
        bonus_plan(m, &change, verdict, fault) != 0) {
        return -1;
    }
    return bonus_collect(m, verdict, fault);
}

/* ---- Releases and reversals ---- */

int bonus_release(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct bonus_change change = {0};
    struct share share;
    int rc = state_share(m->state, m->original.record.seq, &share, fault);

    if (rc < 1) {
        return rc;
    }
    bonus_begin(m);
    if (pay(m, share, m->record.requested_minor, &change, fault) != 0) {
        return -1;
    }
    change.amount_minor = (int64_t)change.won;
    return bonus_plan(m, &change, verdict, fault) != 0 ? -1 : bonus_collect(m, verdict, fault);
}

int bonus_undo_win(struct money *m, int64_t restored_minor, enum verdict *verdict,
                   struct fault *fault)
{
    const struct entry_ref *win = &m->original;
    const int64_t gained =
        win->record.held ? 0 : win->record.amount_minor - win->transaction.prepaid_minor;
    struct bonus_change change = {0};
    struct share share;
    int rc = state_share(m->state, win->record.seq, &share, fault);

    bonus_begin(m);
    if (rc == 1) {
        change.amount_minor = share_part(&share, m->record.requested_minor);
        rc = pay(m, share, -share.paid_minor, &change, fault);
    }
    /* A win without a share has moved bonus funds too if it replaced a settle that had one. */
    if (rc < 0 ||
        money_repaid(m->state, &win->record, gained, &m->bonus.repaid_minor, fault) != 0 ||
        pay_settle(m, win->transaction.settle_seq, restored_minor, &change, fault) != 0) {
        return -1;
    }
    return bonus_plan(m, &change, verdict, fault);
}
