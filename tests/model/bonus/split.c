/* How much of a bet or win belongs to a bonus, and what a reversal does to that. */
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/staff/rules.h"

static const struct m_note *note_of(const struct model *m, const struct record *r)
{
    return &m->notes[r->seq - 1];
}

/* Whether the contribution of a bet completes the wagering. */
static void try_to_convert(struct model *m, struct m_shift *s)
{
    const struct m_bonus *b = model_bonus(m, s->seq);

    if (s->wagered > 0 && b->wagered + s->wagered >= b->required &&
        model_live_bonus(m, b->player, b->currency) == b->seq) {
        s->ends = BONUS_CONVERTED;
    }
}

/* The basis of the round's newest stake. */
static struct m_basis last_leg(struct model *m, const struct command *c, struct slice round)
{
    if (round.len == 0 ||
        !slice_equal(model_round(m, c->principal, c->player, round)->currency, c->currency)) {
        return (struct m_basis){0};
    }
    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_BET && r->amount_minor > 0 && slice_equal(r->round, round) &&
            slice_equal(r->principal, c->principal) && slice_equal(r->currency, c->currency)) {
            return note_of(m, r)->basis;
        }
    }
    return (struct m_basis){0};
}

static bool is_stake_of(const struct model *m, const struct record *r, uint64_t leg)
{
    return r->type == COMMAND_BET && r->amount_minor > 0 && leg != 0 &&
           note_of(m, r)->basis.leg == leg;
}

static bool has_bonus_stake(struct model *m, struct slice player, uint64_t leg)
{
    for (const struct record *r = newest_of(m, player); r != NULL; r = older_than(m, r)) {
        if (is_stake_of(m, r, leg) && note_of(m, r)->bonus.part > 0 && model_stands(m, r)) {
            return true;
        }
    }
    return false;
}

static bool is_in_doubt(struct model *m, struct slice player, uint64_t leg)
{
    for (const struct record *r = newest_of(m, player); r != NULL; r = older_than(m, r)) {
        if (is_stake_of(m, r, leg) && note_of(m, r)->basis.in_doubt) {
            return true;
        }
    }
    return false;
}

static struct m_basis join_leg(struct model *m, const struct deed *d, uint64_t live)
{
    const struct command *c = d->c;
    const struct m_round *round = model_round(m, c->principal, c->player, c->round);

    if (m->bonuses.n == 0 || d->asked == 0 || c->round.len == 0 ||
        (round->exists && (round->leg_since == 0 || !slice_equal(round->currency, c->currency)))) {
        return (struct m_basis){0};
    }
    const struct m_leg leg = model_leg(m, c->principal, c->player, c->round);
    struct m_basis basis = last_leg(m, c, c->round);
    bool at_stake = has_bonus_stake(m, c->player, basis.leg);
    bool unclosed = basis.leg != 0 && !round->closed && round->reopened_by <= basis.leg;

    if ((unclosed && (at_stake || basis.bonus_seq == live)) ||
        (round->exists && !(leg.first_bet != 0 && (leg.settled || round->closed)) &&
         (basis.leg >= round->leg_since || leg.stake_minor > 0))) {
        basis.in_doubt |= at_stake && basis.bonus_seq != live;
    } else {
        uint64_t spins = model_spins_bonus(m, c->player, c->currency);

        basis.in_doubt = false;
        basis.bonus_seq = basis.bonus_seq != 0 ? basis.bonus_seq : live != 0 ? live : spins;
        basis.leg = basis.bonus_seq != 0 ? m->seq + 1 : 0;
    }
    basis.by_own_bet = basis.bonus_seq != live;
    return basis;
}

void model_split_bet(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    uint64_t seq = model_live_bonus(m, c->player, d->currency);

    d->basis = join_leg(m, d, seq);
    if (seq == 0 || d->basis.bonus_seq != seq || m->call.adopts ||
        model_debt(m, c->player, d->currency) > 0) {
        return;
    }
    const struct m_bonus *b = model_bonus(m, seq);
    int64_t weight = model_weight(m, &b->terms, c);
    wide_sum stakes = m->level_4 && m->call.stakes_minor > 0 ? m->call.stakes_minor : d->asked;
    bool too_high = b->terms.max_bet.digits > 0 && stakes > b->terms.max_bet.digits;
    int64_t cash = b->terms.bonus_first ? 0 : model_available(m, c->player, d->currency);
    int64_t part = smaller(d->asked - smaller(d->asked, cash),
                           model_bonus_balance(m, c->player, d->currency).funds_minor);

    part = weight > 0 && !too_high ? part : 0;
    wide_sum counted = !b->terms.counts_all ? part
                       : too_high           ? (wide_sum)d->asked * b->terms.max_bet.digits / stakes
                                            : d->asked;

    d->bonus = (struct m_shift){seq, .part = part, .staked = part,
                                .wagered = b->required > 0 ? (int64_t)(counted * weight / 100) : 0};
    try_to_convert(m, &d->bonus);
}

bool model_wants_funds(struct model *m, const struct deed *d)
{
    const struct bonus_terms *terms =
        d->bonus.seq != 0 ? &model_bonus(m, d->bonus.seq)->terms : NULL;

    return terms != NULL && terms->bonus_first && model_weight(m, terms, d->c) > 0;
}

void model_split_withdrawal(struct model *m, struct deed *d)
{
    uint64_t seq = model_live_bonus(m, d->c->player, d->currency);
    bool is_repeated = m->level_4 && m->phase != CLUSTER_OPEN && seq > m->closed_seq;

    if (seq != 0 && !is_repeated && !model_bonus(m, seq)->terms.keeps_on_withdrawal) {
        d->bonus =
            (struct m_shift){seq, BONUS_FORFEITED,
                             .part = model_bonus_balance(m, d->c->player, d->currency).funds_minor};
    }
}

/* ---- Wins ---- */

static void add_stake(const struct model *m, struct m_ratio *ratio, const struct record *bet)
{
    ratio->part += note_of(m, bet)->bonus.part;
    ratio->whole += bet->amount_minor;
}

/* `win` need not be recorded yet. `turned` is a bet that is about to be reversed or reinstated. */
static struct m_ratio ratio_of(struct model *m, const struct record *win,
                               const struct m_basis *basis, const struct record *turned)
{
    struct m_ratio standing = {.bonus = basis->bonus_seq}, all = standing, own = standing;

    if (basis->leg == 0) {
        return basis->fixed;
    }
    if (basis->bet_seq != 0) {
        add_stake(m, &own, &m->records[basis->bet_seq - 1]);
    }
    win = basis->place != 0 ? &m->records[basis->place - 1] : win;
    for (const struct record *r = older_than(m, win); r != NULL; r = older_than(m, r)) {
        if (is_stake_of(m, r, basis->leg)) {
            add_stake(m, &all, r);
            if (model_stands(m, r) != (r == turned)) {
                add_stake(m, &standing, r);
            }
        }
    }
    if (own.whole > 0 && (basis->by_own_bet || standing.whole == 0)) {
        return own;
    }
    return standing.whole > 0 ? standing : all;
}

static int64_t part_of(int64_t minor, struct m_ratio ratio)
{
    return ratio.whole == 0 ? 0 : (int64_t)((wide_sum)minor * ratio.part / ratio.whole);
}

/* The release of the missing win, or of one that overtook its bet, gives the win a new basis. */
static const struct m_basis *basis_of(struct model *m, const struct record *win)
{
    const uint64_t seq =
        win->type == COMMAND_WIN ? model_end(m, win, "release")->transaction.seq : 0;
    const bool is_new = seq != 0 && (slice_is(m->records[seq - 1].category, "missing_win") ||
                                     m->notes[seq - 1].splits_anew);

    return &note_of(m, is_new ? &m->records[seq - 1] : win)->basis;
}

static struct m_ratio ratio_now(struct model *m, const struct record *win)
{
    return ratio_of(m, win, basis_of(m, win), NULL);
}

/* What a standing win or settle has made available. */
static int64_t available_of(struct model *m, const struct record *r)
{
    if (r->type == COMMAND_SETTLE) {
        return model_win_is_held(m, r) ? 0 : model_unreplaced(m, r, NULL);
    }
    return model_win_is_held(m, r) ? note_of(m, r)->prepaid_minor : r->amount_minor;
}

/* Adds to the deed that the available amount of a win or settle changes. */
static void count_as(struct model *m, struct deed *d, bool is_spin, struct m_ratio ratio,
                     int64_t from, int64_t to)
{
    int64_t change = part_of(to, ratio) - part_of(from, ratio);

    if (ratio.bonus != 0) {
        d->bonus.seq = ratio.bonus;
        d->bonus.won += change;
        d->bonus.required += is_spin ? change * model_bonus(m, ratio.bonus)->terms.wagering : 0;
    }
}

static void count(struct model *m, struct deed *d, struct m_ratio ratio, int64_t from, int64_t to)
{
    count_as(m, d, d->basis.is_spin, ratio, from, to);
}

/* The same for a settle of which `left` will be unreplaced. */
static void count_settle(struct model *m, struct deed *d, const struct record *settle, int64_t left)
{
    const struct m_ratio ratio = ratio_now(m, settle);
    int64_t before = model_unreplaced(m, settle, NULL);

    if (!model_win_is_held(m, settle) && left != before) {
        count_as(m, d, note_of(m, settle)->basis.is_spin, ratio, before, left);
    }
}

static uint64_t matching_spins(struct model *m, const struct command *c, struct slice game)
{
    uint64_t seq = c->win_kind == WIN_FREESPIN || m->call.settles_spin
                       ? model_spins_bonus(m, c->player, c->currency)
                       : 0;
    const struct bonus_terms *terms = seq != 0 ? &model_bonus(m, seq)->terms : NULL;

    return terms != NULL && slice_equal(terms->spins_provider, c->principal) &&
                   (terms->spins_game.len == 0 || slice_equal(terms->spins_game, game))
               ? seq
               : 0;
}

static struct slice round_of(struct model *m, const struct command *win)
{
    const struct record *bet = model_named_bet(m, win);

    return bet != NULL && bet->round.len > 0 ? bet->round : win->round;
}

/* Sets d->basis. Returns the bonus that may be owed some of the win's cash part, or 0. */
static uint64_t choose_own_basis(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct record *bet = model_named_bet(m, c);
    struct slice name = round_of(m, c);
    const struct m_round *round = model_round(m, c->principal, c->player, name);
    bool has_stake = bet != NULL && bet->amount_minor > 0;
    bool is_for_round = m->level_4 && (m->call.flags & PLAY_SETTLES_ROUND);
    bool named = has_stake && !is_for_round && slice_equal(bet->round, name);
    bool once = named && model_principal(m, c->principal)->policy.settlement == SETTLEMENT_ONCE;
    bool staked = has_stake || (slice_equal(round->currency, c->currency) &&
                                (model_leg(m, c->principal, c->player, name).stake_minor > 0 ||
                                 (round->leg_since == 0 && round->bets > 0)));
    uint64_t spins =
        has_stake ? 0 : matching_spins(m, c, c->type == COMMAND_SETTLE ? d->game : c->game);
    uint64_t suspected = staked ? 0 : model_suspected_spins(m, c);

    if (model_spins_of(m, c) != 0) {
        d->basis = (struct m_basis){.fixed = {model_spins_of(m, c), 1, 1}, .is_spin = true};
        return 0;
    }
    if (c->win_kind == WIN_PROMO) {
        return model_suspected_spins(m, c); /* it has no stake */
    }
    d->basis = named                     ? note_of(m, bet)->basis
               : m->call.rebooks != NULL ? note_of(m, m->call.rebooks)->basis
                                         : last_leg(m, c, name);
    d->basis.bet_seq = named ? bet->seq : 0;
    d->basis.by_own_bet |= once;
    if (spins != 0 && !staked && d->basis.leg < spins) {
        d->basis = (struct m_basis){.fixed = {spins, 1, 1}, .is_spin = true};
    }
    if (spins != 0) {
        return spins;
    }
    if (d->basis.leg != 0) {
        return !once && is_in_doubt(m, c->player, d->basis.leg) ? d->basis.bonus_seq : 0;
    }
    uint64_t live = model_live_bonus(m, c->player, d->currency);

    return !staked && c->win_kind == WIN_PLAIN && live != 0 ? live : suspected;
}

/* The win whose basis this one takes, or NULL. A zero has only what it took from another. */
static const struct record *lender_of(struct model *m, const struct deed *d)
{
    const struct record *old = model_corrected(m, d->c);

    return model_has_split(m, old) ? old : NULL;
}

static uint64_t choose_basis(struct model *m, struct deed *d)
{
    const struct record *old = lender_of(m, d);
    const uint64_t doubted = d->asked > 0 ? choose_own_basis(m, d) : 0;

    if (old != NULL) {
        d->basis = *basis_of(m, old);
        d->basis.place = d->basis.place != 0 ? d->basis.place : old->seq;
    }
    return doubted;
}

static uint64_t bonus_of_basis(const struct m_basis *basis)
{
    return basis->leg != 0 ? basis->bonus_seq : basis->fixed.bonus;
}

/* A bonus that is involved in a correction whose split is uncertain, or 0. */
static uint64_t guessed_bonus(struct model *m, const struct deed *d)
{
    struct deed late = *d;
    unsigned doubts = d->c->bet.len == 0, n = 0;
    uint64_t seq = 0;

    if (model_corrected(m, d->c) == NULL) {
        return 0;
    }
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        doubts += model_is_named_like(&m->records[i], d->c);
    }
    for (unsigned i = 0; i < m->call.n_old_wins; i++) {
        const struct record *old = &m->records[m->call.old_wins[i] - 1];
        const struct m_shift *shift = &note_of(m, old)->bonus;

        if (model_is_named_like(old, d->c)) {
            seq = seq != 0 ? seq : bonus_of_basis(basis_of(m, old));
            seq = seq == 0 && shift->unmatched ? shift->seq : seq;
            doubts += n++ > 0 || shift->unmatched || (d->asked > 0 && !model_has_split(m, old));
        }
    }
    choose_own_basis(m, &late);
    seq = seq != 0 ? seq : bonus_of_basis(&late.basis);
    return doubts == 0 ? 0 : seq != 0 ? seq : model_suspected_spins(m, d->c);
}

static bool is_plain_cash(struct model *m, const struct deed *d)
{
    return m->bonuses.n == 0 || (d->asked == 0 && lender_of(m, d) == NULL);
}

uint64_t model_spins_taking(struct model *m, const struct deed *d)
{
    struct deed win = *d;

    if (is_plain_cash(m, d)) {
        return 0;
    }
    choose_basis(m, &win);
    return win.basis.is_spin ? win.basis.fixed.bonus : 0;
}

bool model_may_follow(struct model *m, const struct deed *d, const struct record *settle)
{
    const struct m_basis *paid = &note_of(m, settle)->basis;
    struct deed win = *d;

    if (is_plain_cash(m, d)) {
        return true;
    }
    choose_basis(m, &win);
    if (win.basis.is_spin) {
        return (paid->leg == 0 || paid->bonus_seq == win.basis.fixed.bonus) &&
               win.basis.fixed.bonus < settle->seq &&
               (!paid->is_spin || paid->fixed.bonus == win.basis.fixed.bonus);
    }
    return win.basis.leg == 0 || (win.basis.leg < settle->seq &&
                                  (paid->leg == 0 || paid->bonus_seq == win.basis.bonus_seq) &&
                                  (!paid->is_spin || paid->fixed.bonus == win.basis.bonus_seq));
}

void model_split_win(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct record *settle = d->settle_seq != 0 ? &m->records[d->settle_seq - 1] : NULL;
    const struct record win = {.previous = model_player(m, c->player)->last_seq};
    bool held = settle != NULL ? d->is_held : d->review_minor > 0;

    if (m->bonuses.n == 0) {
        return;
    }
    const uint64_t guessed = guessed_bonus(m, d);

    d->bonus.seq = is_plain_cash(m, d) ? 0 : choose_basis(m, d);
    if (m->level_11 && held && d->cause == HOLD_CAUSE_BET_UNKNOWN) { /* its bet will tell */
        d->bonus.seq = 0;
    }
    bool doubted = d->bonus.seq != 0;
    struct m_ratio ratio = ratio_of(m, &win, &d->basis, NULL);

    d->bonus.seq = guessed != 0 ? guessed : d->bonus.seq;
    count(m, d, ratio, 0, held ? d->prepaid_minor : d->asked);
    d->bonus.part = part_of(d->asked, ratio);
    if (settle != NULL) {
        int64_t left = model_unreplaced(m, settle, NULL);

        count_settle(m, d, settle, left - smaller(left, d->asked));
    }
    d->bonus.unmatched = guessed != 0 || (doubted && d->bonus.part < d->asked);

    /* The settle that it replaces may have paid more in cash, which may be spent. */
    int64_t cash =
        model_available(m, c->player, d->currency) + model_debt(m, c->player, d->currency) -
        model_deficit(m, c->player, d->currency) + (held ? 0 : d->asked - d->prepaid_minor);
    int64_t due = -model_bonus_pays(m, d);

    d->bonus.from_debt = due - smaller(due, cash);
}

/* Level 11: the first standing bet that has followed the win in its round; or NULL. */
static const struct record *next_bet_of_round(struct model *m, const struct record *win)
{
    const struct record *bet = NULL;

    for (const struct record *r = newest_of(m, win->player);
         m->level_11 && r != NULL && r->seq > win->seq; r = older_than(m, r)) {
        if (r->type == COMMAND_BET && slice_equal(r->principal, win->principal) &&
            slice_equal(r->round, win->round) && slice_equal(r->currency, win->currency) &&
            model_stands(m, r)) {
            bet = r;
        }
    }
    return bet;
}

/* The bet by which a win is split that was held until that bet came; or NULL. */
static const struct record *awaited_bet(struct model *m, const struct record *win)
{
    const struct m_note *note = note_of(m, win);
    const uint64_t late_seq = m->call.late_bet_seq;
    const struct record *bet = late_seq != 0      ? &m->records[late_seq - 1]
                               : win->bet.len > 0 ? model_bet_of(m, win)
                                                  : next_bet_of_round(m, win);

    return m->call.type != COMMAND_RESOLVE && note->cause == HOLD_CAUSE_BET_UNKNOWN &&
                   win->win_kind != WIN_PROMO && note->settle_seq == 0 && !note->basis.is_spin &&
                   bet != NULL && bet->amount_minor > 0 &&
                   (note_of(m, bet)->basis.leg != 0 || note_of(m, bet)->bonus.seq != 0)
               ? bet
               : NULL;
}

static struct m_basis basis_of_bet(struct model *m, const struct record *bet)
{
    const struct m_note *stake = note_of(m, bet);

    return (struct m_basis){
        .fixed = {stake->basis.leg != 0 ? stake->basis.bonus_seq : stake->bonus.seq,
                  stake->bonus.part, bet->amount_minor}};
}

void model_split_held(struct model *m, const struct record *win)
{
    const struct record *bet = awaited_bet(m, win);

    if (bet != NULL) {
        m->notes[win->seq - 1].basis = basis_of_bet(m, bet);
    }
}

void model_split_release(struct model *m, struct deed *d, const struct record *win,
                         const struct record *settle)
{
    if (m->bonuses.n > 0 && settle != NULL && note_of(m, win)->prepaid_minor == 0) {
        d->basis = (struct m_basis){.fixed = ratio_now(m, settle),
                                    .is_spin = note_of(m, settle)->basis.is_spin};
        count(m, d, d->basis.fixed, 0, d->asked);
        d->bonus.part = d->bonus.won;
    } else if (awaited_bet(m, win) != NULL) {
        d->splits_anew = true;
        d->basis = basis_of_bet(m, awaited_bet(m, win));
        count(m, d, d->basis.fixed, 0, d->asked);
        d->bonus.part = d->bonus.won;
    } else if (m->bonuses.n > 0 && win->type != COMMAND_ADJUST) {
        int64_t before = available_of(m, win);

        d->basis = note_of(m, win)->basis;
        count(m, d, ratio_now(m, win), before, before + d->asked);
        d->bonus.part = d->bonus.won;
    }
}

void model_split_retake(struct model *m, struct deed *d, const struct record *win)
{
    if (m->bonuses.n > 0 && win->type == COMMAND_WIN) {
        d->basis = *basis_of(m, win);
        count(m, d, ratio_now(m, win), 0, d->asked);
        d->bonus.part = d->bonus.won;
    }
}

/* ---- Reversals ---- */

static void turn_stake(struct model *m, struct deed *d, const struct record *bet)
{
    const struct m_shift *stake = &note_of(m, bet)->bonus;
    int sign = d->reinstates ? 1 : -1;

    d->bonus = (struct m_shift){stake->seq, .part = stake->part, .staked = sign * stake->part,
                                .wagered = sign * stake->wagered};
    for (const struct record *r = newest_of(m, bet->player); r != bet; r = older_than(m, r)) {
        const struct m_basis *basis = basis_of(m, r);

        if ((r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) && basis->leg != 0 &&
            basis->leg == note_of(m, bet)->basis.leg && model_stands(m, r)) {
            count(m, d, ratio_now(m, r), available_of(m, r), 0);
            count(m, d, ratio_of(m, r, basis, bet), 0, available_of(m, r));
        }
    }
    if (d->bonus.seq != 0) {
        try_to_convert(m, &d->bonus);
    }
}

void model_split_undo(struct model *m, struct deed *d, const struct record *original)
{
    uint64_t settle_seq = note_of(m, original)->settle_seq;

    if (m->bonuses.n == 0 || original->type == COMMAND_ADJUST) {
        return;
    }
    if (original->type == COMMAND_BET) {
        turn_stake(m, d, original);
        return;
    }
    struct m_ratio ratio = ratio_now(m, original);
    bool voids = original->type == COMMAND_SETTLE;

    d->basis = *basis_of(m, original);
    count(m, d, ratio, available_of(m, original), 0);
    d->bonus.part =
        part_of(voids ? model_unreplaced(m, original, NULL) : original->amount_minor, ratio);
    if (settle_seq != 0 && !voids && transaction_of(m, original)->retaken_by == 0) {
        const struct record *settle = &m->records[settle_seq - 1];

        count_settle(m, d, settle, model_unreplaced(m, settle, original));
    }
}
