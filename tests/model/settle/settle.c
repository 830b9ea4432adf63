/* A missing win that staff pay, the wins that replace it, and if_seq. */
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

static bool is_of_round(const struct record *r, struct slice provider, struct slice round)
{
    return slice_equal(r->round, round) && slice_equal(record_provider(r), provider);
}

const struct record *model_standing_settle(struct model *m, const struct command *c,
                                           struct slice round)
{
    for (const struct record *r = newest_of(m, c->player); r != NULL && !is_old(m, r->seq);
         r = older_than(m, r)) {
        if (r->type == COMMAND_SETTLE && is_of_round(r, provider_of(c), round) &&
            slice_equal(r->currency, c->currency) && model_stands(m, r)) {
            return r;
        }
    }
    return NULL;
}

/* Whether the credit may be the money of this settle, which it does not follow. */
static bool may_be_of(const struct m_unmatched *credit, const struct record *settle)
{
    return credit->is_stray || credit->amounts[0] == settle->amount_minor ||
           credit->amounts[1] == settle->amount_minor || credit->amounts[2] == settle->amount_minor;
}

bool model_is_suspended(struct model *m, const struct record *settle)
{
    uint64_t voided_by = transaction_of(m, settle)->rolled_by;

    return voided_by != 0 && m->notes[voided_by - 1].suspends;
}

/* Whether the reversal of the win restores nothing by itself. */
static bool defers(struct model *m, const struct record *win, const struct record *settle)
{
    if (m->level_4 || !model_stands(m, settle) || model_unreplaced(m, settle, NULL) > 0) {
        return model_is_suspended(m, settle);
    }
    for (const struct record *r = newest_of(m, win->player); r != win; r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && may_be_of(&m->notes[r->seq - 1].unmatched, settle) &&
            slice_equal(r->principal, win->principal) && slice_equal(r->currency, win->currency)) {
            return true;
        }
    }
    return false;
}

/* A win does unless it is reversed, or is `without` and about to be, and that is not deferred. */
static bool counts_against_settle(struct model *m, const struct record *win,
                                  const struct record *settle, const struct record *without)
{
    uint64_t reversed_by = transaction_of(m, win)->rolled_by;

    return win == without ? defers(m, win, settle)
                          : reversed_by == 0 || m->notes[reversed_by - 1].deferred_minor > 0;
}

int64_t model_unreplaced(struct model *m, const struct record *settle, const struct record *without)
{
    int64_t left = settle != NULL && model_stands(m, settle) ? settle->amount_minor : 0;

    for (const struct record *r = left == 0 ? NULL : newest_of(m, settle->player);
         left > 0 && r->seq > settle->seq; r = older_than(m, r)) {
        if (r->type == COMMAND_WIN && r->verdict == VERDICT_APPLIED &&
            m->notes[r->seq - 1].settle_seq == settle->seq &&
            counts_against_settle(m, r, settle, without)) {
            left -= smaller(left, r->amount_minor);
        }
    }
    return left;
}

int64_t model_under_review(struct model *m, const struct record *r)
{
    if (!model_win_is_held(m, r)) {
        return 0;
    }
    return r->type == COMMAND_SETTLE ? model_unreplaced(m, r, NULL)
                                     : r->amount_minor - m->notes[r->seq - 1].prepaid_minor;
}

/* --- if_seq --- */

/* Whether an applied record of another round pays a bet of this one, or touches its settle. */
static bool reaches_round(struct model *m, const struct record *r, struct slice provider,
                          struct slice round)
{
    uint64_t seq = m->notes[r->seq - 1].settle_seq;
    const struct record *settle = seq == 0 ? NULL : &m->records[seq - 1];
    const struct record *bet = r->type == COMMAND_WIN ? model_bet_of(m, r) : NULL;

    if (r->verdict != VERDICT_APPLIED || is_old(m, r->seq) || is_of_round(r, provider, round)) {
        return false;
    }
    if (settle != NULL && is_of_round(settle, provider, round)) {
        uint64_t voided_by = transaction_of(m, settle)->rolled_by;

        return voided_by == 0 || voided_by > r->seq;
    }
    return bet != NULL && bet->seq < r->seq && is_of_round(bet, provider, round);
}

static bool shows_in_round(struct model *m, const struct record *r, struct slice round)
{
    uint64_t subject = m->notes[r->seq - 1].subject_seq;

    /* Only level 1 left the round out of an applied rollback. */
    subject = r->seq <= m->level_1_seq ? subject : 0;
    return slice_equal(r->round, round) ||
           (r->round.len == 0 && subject != 0 && slice_equal(m->records[subject - 1].round, round));
}

static bool is_stale(struct model *m, uint64_t seen, struct slice provider, struct slice player,
                     struct slice name)
{
    const struct m_round *round = model_round(m, provider, player, name);
    uint64_t closed_by = round->closed ? round->closed_by : 0;
    bool known = seen == closed_by;

    for (const struct record *r = newest_of(m, player); r != NULL && r->seq >= seen;
         r = older_than(m, r)) {
        bool reaches = reaches_round(m, r, provider, name);

        if (r->seq == seen) {
            known |= reaches || shows_in_round(m, r, name);
        } else if (reaches || (r->verdict == VERDICT_APPLIED && slice_equal(r->round, name) &&
                               slice_equal(r->principal, provider))) {
            return true;
        }
    }
    return !known || closed_by > seen;
}

static bool has_paid_win(struct model *m, const struct command *c)
{
    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        bool paid = r->type == COMMAND_WIN && r->amount_minor > 0 && model_stands(m, r);

        if (reaches_round(m, r, c->provider, c->round) ||
            (is_of_round(r, c->provider, c->round) &&
             (paid || (r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED &&
                       model_had_early_win(m, r))))) {
            return true;
        }
    }
    return false;
}

enum verdict model_guard(struct model *m, const struct command *c, struct slice player,
                         struct slice round)
{
    if (c->if_seq == 0 && c->type != COMMAND_SETTLE) {
        return VERDICT_APPLIED;
    }
    if (m->indexing) {
        return VERDICT_INDEXING;
    }
    return (c->if_seq == 0 ? has_paid_win(m, c)
                           : is_stale(m, c->if_seq, provider_of(c), player, round))
               ? VERDICT_STALE
               : VERDICT_APPLIED;
}

/* --- doubt --- */

static bool reviews_all(struct model *m, struct slice provider)
{
    return model_principal(m, provider)->policy.review_settles;
}

static bool belongs_to_no_play(struct model *m, const struct record *credit, bool has_bet)
{
    const struct m_round *round = model_round(m, credit->principal, credit->player, credit->round);
    const struct command names = {
        .principal = credit->principal, .player = credit->player, .currency = credit->currency};

    if (credit->bet.len > 0) {
        return !has_bet;
    }
    return !(round->bets > 0 && slice_equal(round->currency, credit->currency)) &&
           model_standing_settle(m, &names, credit->round) == NULL;
}

/* The amount that a win needs to replace a new settle: 0 for any, or -1 if its win may have come.
 */
static int64_t only_for(struct model *m, const struct command *c, int64_t minor, uint64_t opened_by,
                        uint64_t since)
{
    unsigned n_before = 0;
    bool had_win = false;

    for (const struct record *r = newest_of(m, c->player); r != NULL && n_before < 100;
         r = older_than(m, r)) {
        if (m->call.adopts || (r->adopted && slice_equal(r->round, c->round) &&
                               slice_equal(r->principal, c->provider))) {
            since = opened_by = 0;
        }
        n_before += r->seq < opened_by;
        if (r->type == COMMAND_CORRECTION && r->seq > since && r->amount_minor == minor &&
            r->credit.kind == ACCOUNT_PLAYER && slice_equal(r->currency, c->currency)) {
            return -1;
        }
        if ((r->type != COMMAND_WIN && r->type != COMMAND_ADJUST) || r->amount_minor == 0 ||
            r->debit.kind == ACCOUNT_PLAYER || !slice_equal(r->principal, c->provider) ||
            !slice_equal(r->currency, c->currency) || transaction_of(m, r)->rolled_by != 0) {
            continue;
        }
        const struct record *bet = r->type == COMMAND_WIN ? model_bet_of(m, r) : NULL;

        bet = bet != NULL && is_old(m, r->seq) && bet->seq > r->seq ? NULL : bet;
        bool in_round = slice_equal(r->round, c->round), is_recent = r->seq > since;
        bool may_be_it = ((is_recent || in_round) &&
                          (r->amount_minor == minor || reviews_all(m, c->provider))) ||
                         (in_round      ? r->type == COMMAND_ADJUST
                          : bet != NULL ? slice_equal(bet->round, c->round)
                                        : is_recent && belongs_to_no_play(m, r, false));

        if (may_be_it) {
            return -1;
        }
        had_win |= in_round;
    }
    return had_win ? minor : 0;
}

static bool is_bet_of_round(const struct record *r, const struct command *c)
{
    return r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED &&
           is_of_round(r, c->provider, c->round) && slice_equal(r->currency, c->currency);
}

/* Whether it matters to a bonus which bet of the round the settle is for. */
static bool has_unlike_bets(struct model *m, const struct command *c)
{
    bool has_spins = !m->call.adopts && model_spins_bonus(m, c->player, c->currency) != 0;
    const struct record *stake = NULL;

    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        if (!is_bet_of_round(r, c)) {
            continue;
        }
        stake = stake == NULL && r->amount_minor != 0 ? r : stake;
        if (r->amount_minor == 0
                ? has_spins
                : (wide_sum)m->notes[r->seq - 1].bonus.part * stake->amount_minor !=
                      (wide_sum)m->notes[stake->seq - 1].bonus.part * r->amount_minor) {
            return true;
        }
    }
    return has_spins && stake == NULL;
}

static bool is_stray(struct model *m, const struct command *c)
{
    const struct record credit = {.principal = c->principal,
                                  .player = c->player,
                                  .currency = c->currency,
                                  .round = c->round,
                                  .bet = c->bet,
                                  .win_kind = c->win_kind};

    return belongs_to_no_play(m, &credit, model_named_bet(m, c) != NULL);
}

/* Sets d->unmatched. Returns whether an unreplaced settle may have paid the credit. */
static bool note_doubts(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct record *bet = model_named_bet(m, c);
    const struct record *followed = d->settle_seq == 0 ? NULL : &m->records[d->settle_seq - 1];
    int64_t amount = followed != NULL && model_unreplaced(m, followed, NULL) == 0
                         ? followed->amount_minor
                         : d->asked;
    bool in_doubt = false;

    d->unmatched.is_stray = reviews_all(m, c->principal) || is_stray(m, c);
    for (const struct record *r = newest_of(m, c->player); r != NULL && !is_old(m, r->seq);
         r = older_than(m, r)) {
        if (r->seq == d->settle_seq || r->type != COMMAND_SETTLE || !model_stands(m, r) ||
            !slice_equal(r->principal, c->principal) || !slice_equal(r->currency, c->currency)) {
            continue;
        }
        const bool by[] = {r->amount_minor == amount, slice_equal(r->round, c->round),
                           bet != NULL && slice_equal(r->round, bet->round)};

        for (unsigned i = 0; i < 3; i++) {
            d->unmatched.amounts[i] = by[i] ? r->amount_minor : d->unmatched.amounts[i];
        }
    }
    for (const struct record *r = newest_of(m, c->player); r != NULL && !is_old(m, r->seq);
         r = older_than(m, r)) {
        in_doubt |= r->type == COMMAND_SETTLE && slice_equal(r->principal, c->principal) &&
                    slice_equal(r->currency, c->currency) && may_be_of(&d->unmatched, r) &&
                    model_unreplaced(m, r, NULL) > 0;
    }
    return in_doubt;
}

bool model_lends_fee(struct model *m, const struct command *c)
{
    bool withheld = false;

    for (uint64_t seq = m->call.seq_before; seq < m->seq; seq++) {
        withheld |= m->notes[seq].withheld;
    }
    return c->type == COMMAND_ADJUST && m->call.has_fees && withheld;
}

bool model_may_owe_fee(struct model *m, const struct command *c)
{
    return model_lends_fee(m, c) || (m->level_11 && c->type == COMMAND_ADJUST && m->call.has_fees);
}

/* --- settling --- */

static bool is_sole_play(struct model *m, const struct command *c, const struct record *bet)
{
    const struct m_round *round = model_round(m, c->provider, c->player, c->round);
    struct m_leg leg = model_leg(m, c->provider, c->player, c->round);

    return round->leg_since == 0 || bet != NULL ? round->bets <= 1 : leg.bets == round->bets;
}

/* Whether the credit counts as paid for the round, or the bet, that the settle `c` names. */
static bool pays_for(struct model *m, const struct record *r, const struct command *c)
{
    if ((r->type != COMMAND_WIN && r->type != COMMAND_ADJUST) || r->debit.kind == ACCOUNT_PLAYER ||
        r->verdict != VERDICT_APPLIED || !slice_equal(r->principal, c->provider) ||
        !slice_equal(r->currency, c->currency) || transaction_of(m, r)->rolled_by != 0) {
        return false;
    }
    const struct record *bet = r->type == COMMAND_WIN ? model_bet_of(m, r) : NULL;
    const bool is_early_and_old = bet != NULL && is_old(m, r->seq) && bet->seq > r->seq;
    const bool names_other = bet != NULL && c->bet.len > 0 && !slice_equal(bet->id, c->bet);

    return slice_equal(r->round, c->round)
               ? !names_other || is_early_and_old
               : bet != NULL && !names_other && slice_equal(bet->round, c->round);
}

static enum verdict check_total(struct model *m, const struct command *c, int64_t minor)
{
    const enum verdict guard = model_guard(m, c, c->player, c->round);
    const bool is_stated = decimal_is_given(c->total_win);
    int64_t total = minor;
    wide_sum sum = minor;

    if (!m->level_10 || m->call.adopts || guard == VERDICT_INDEXING ||
        (guard == VERDICT_STALE && c->if_seq != 0)) {
        return guard;
    }
    if (is_stated &&
        decimal_to_minor(c->total_win, model_currency(m, c->currency)->scale, &total) != 0) {
        return VERDICT_BAD_AMOUNT;
    }
    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        sum += pays_for(m, r, c) ? r->requested_minor : 0;
    }
    return sum != total ? VERDICT_TOTAL_DIFFERS : is_stated ? VERDICT_APPLIED : guard;
}

static enum verdict decide(struct model *m, struct deed *d, const struct command *c)
{
    const struct record *bet = model_named_bet(m, d->c);
    bool names_stake = bet != NULL && bet->amount_minor > 0;
    const struct m_round *round = model_round(m, c->provider, c->player, c->round);
    bool may_hold = model_allows_currency(model_player(m, c->player), c->currency) ||
                    model_account(m, player_account(c->player), c->currency)->used;
    uint64_t opened_by = 0;
    enum verdict verdict;

    if (!round->exists) {
        return VERDICT_UNKNOWN_ROUND;
    }
    if (!slice_equal(round->currency, c->currency) || !may_hold) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (round->voided) {
        return VERDICT_ROUND_CLOSED;
    }
    if (c->bet.len > 0 && m->call.rebooks == NULL &&
        (bet == NULL || !slice_equal(bet->round, c->round) || !model_stands(m, bet))) {
        return VERDICT_INVALID_BET;
    }
    if (model_standing_settle(m, c, c->round) != NULL) {
        return VERDICT_SETTLE_STANDS;
    }
    if (m->level_10 && c->bet.len == 0 && !m->call.has_waiver &&
        (model_fate_of_round(m, d->c) != HOLD_CAUSE_NONE ||
         (m->level_11 ? model_versions(m, model_play_of_round(m, c->provider, c->player, c->round))
                            .has_voided_stake
                      : d->asked > 0 && model_has_voided_stake(m, d->c)))) {
        return VERDICT_INVALID_BET;
    }
    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && slice_equal(r->principal, c->provider) &&
            slice_equal(r->round, c->round)) {
            d->game = r->game;
            opened_by = r->seq;
        }
    }
    d->game = bet != NULL && bet->game.len > 0 ? bet->game : d->game;
    d->only_for_minor =
        m->call.rebooks != NULL ? -1
        : m->level_4            ? 0
                     : only_for(m, c, d->asked, opened_by, names_stake ? bet->seq : opened_by);
    if (d->only_for_minor < 0 || model_above_max_win(m, d->c, d->asked) ||
        model_spins_mismatch(m, d->c) || model_is_late_spin(m, d) ||
        (!m->level_4 && !names_stake && has_unlike_bets(m, c))) {
        d->review_minor = d->asked;
    }
    d->is_sole_play = is_sole_play(m, c, bet);
    verdict = m->call.rebooks != NULL ? VERDICT_APPLIED : check_total(m, c, d->asked);
    return verdict != VERDICT_APPLIED ? verdict : model_move(m, d, d->debit, d->credit, d->asked);
}

void model_settle(struct model *m, const struct command *c, struct outcome *o)
{
    const struct record named = {.principal = c->provider, .player = c->player, .id = c->id};
    struct command full;
    struct deed d = {.c = c,
                     .debit = {ACCOUNT_PROVIDER, c->provider},
                     .credit = player_account(c->player),
                     .actor = c->principal};

    if (!model_staff_known(m, c)) {
        o->verdict = VERDICT_UNKNOWN_PROVIDER;
        return;
    }
    memcpy(&full, c, offsetof(struct command, currencies)); /* a script keeps no unused lists */
    full.principal = c->provider;
    full.id = slice_of(model_end(m, &named, "settle")->id);
    d.own = model_transaction(m, c->provider, c->player, full.id);
    if (d.own->seq != 0) {
        full.game = m->records[d.own->seq - 1].game;
        model_again(m, d.own, &full, o);
        return;
    }
    o->verdict = model_named(m, &d);
    d.c = &full;
    const struct record *bet = model_settled_bet(m, &full);

    full.spins = bet != NULL ? bet->spins : slice_of("");
    m->call.settles_spin = bet != NULL && bet->win_kind == WIN_FREESPIN;
    if (o->verdict == VERDICT_APPLIED && model_overtakes_spins(m, &full)) {
        o->verdict = VERDICT_UNKNOWN_BONUS;
    }
    if (o->verdict == VERDICT_APPLIED) {
        o->verdict = decide(m, &d, c);
    }
    if (o->verdict == VERDICT_APPLIED) {
        model_split_win(m, &d);
        model_write_down(m, &d, VERDICT_APPLIED, o);
    }
}

/* --- replacing and undoing --- */

static bool is_for(struct model *m, const struct deed *d, const struct record *settle)
{
    const struct command *win = d->c;
    int64_t needed = m->notes[settle->seq - 1].only_for_minor;
    const struct record *bet = model_named_bet(m, win);
    bool sole = m->notes[settle->seq - 1].is_sole_play;

    if (win->type != COMMAND_WIN || win->win_kind == WIN_PROMO || reviews_all(m, win->principal) ||
        (needed != 0 && needed != d->asked)) {
        return false;
    }
    for (const struct record *r = newest_of(m, win->player); r != settle; r = older_than(m, r)) {
        const struct record *stake =
            r->reinstates ? &m->records[m->notes[r->seq - 1].subject_seq - 1] : r;

        if (r->verdict == VERDICT_APPLIED && stake->type == COMMAND_BET &&
            is_of_round(stake, settle->principal, settle->round)) {
            sole &= win->bet.len > 0 && !r->reinstates;
        }
    }
    if (win->bet.len == 0) {
        return sole;
    }
    return bet != NULL && bet->seq < settle->seq &&
           (settle->bet.len > 0 ? slice_equal(settle->bet, win->bet) : sole);
}

static bool fits_another(struct model *m, const struct deed *d, const struct record *settle)
{
    if (d->asked == settle->amount_minor && d->asked == model_unreplaced(m, settle, NULL) &&
        !model_win_is_held(m, settle)) {
        return false;
    }
    for (const struct record *r = newest_of(m, settle->player); r != NULL; r = older_than(m, r)) {
        if (r != settle && r->type == COMMAND_SETTLE &&
            slice_equal(r->principal, settle->principal) &&
            slice_equal(r->currency, settle->currency) && r->amount_minor == d->asked &&
            model_stands(m, r)) {
            return true;
        }
    }
    return false;
}

enum verdict model_replace(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct record *bet = model_named_bet(m, c);
    const struct record *settle = model_standing_settle(m, c, bet != NULL ? bet->round : c->round);
    const struct record *old = model_corrected(m, c);
    bool follows =
        settle != NULL &&
        (old != NULL
             ? m->notes[old->seq - 1].settle_seq == settle->seq && !model_is_final(m, settle)
         : m->level_4 ? model_is_settled_win(m, c, settle) || model_joins_replaced(m, c, settle)
                      : is_for(m, d, settle) && !fits_another(m, d, settle)) &&
        model_may_follow(m, d, settle);
    int64_t replaced = follows ? smaller(d->asked, model_unreplaced(m, settle, NULL)) : 0;

    d->reason = settle != NULL ? model_after_final(m, d, settle) : d->reason;
    d->settle_seq = follows ? settle->seq : 0;
    d->prepaid_minor = follows && model_win_is_held(m, settle) ? 0 : replaced;
    bool in_doubt = d->asked > d->prepaid_minor &&
                    (m->level_4 ? model_awaits_review(m, c) || model_corrects_void(m, c) ||
                                      model_is_beside_settle(m, c, d->settle_seq)
                                : note_doubts(m, d));

    if (in_doubt) {
        d->cause = model_corrects_void(m, c) ? HOLD_CAUSE_CORRECTS_VOID : HOLD_CAUSE_SETTLE;
    }
    /* An unknown bet matters only to a bonus. */
    if (d->asked > d->prepaid_minor && d->stake_fate != HOLD_CAUSE_NONE &&
        (d->stake_fate != HOLD_CAUSE_BET_UNKNOWN ||
         model_live_bonus(m, c->player, c->currency) != 0)) {
        in_doubt = true;
        d->cause = d->stake_fate;
    }
    if (m->level_11 && (d->play != NULL || d->stake_fate == HOLD_CAUSE_STAKE_VOIDED)) {
        in_doubt = true;
        d->cause = HOLD_CAUSE_AFTER_VOID;
    }
    d->withheld = in_doubt || replaced > 0;
    d->review_minor = in_doubt ? d->asked : d->review_minor;
    if (!follows) {
        return VERDICT_APPLIED;
    }
    d->is_held = d->review_minor > d->prepaid_minor;
    d->review_minor = (d->is_held ? d->asked : d->prepaid_minor) - replaced;
    return model_move(m, d, d->credit, d->debit, replaced);
}

/* Of the debt that a win or settle repaid when it became available, what is owed again once
 * `taken` of it is gone. */
static int64_t debt_after(struct model *m, const struct record *r, int64_t taken)
{
    uint64_t seq = r->held ? model_end(m, r, "release")->transaction.seq : r->seq;

    if (seq == 0 || taken <= 0) {
        return 0;
    }
    int64_t paid = m->records[seq - 1].requested_minor - m->notes[seq - 1].prepaid_minor;
    int64_t cash = paid + m->notes[seq - 1].bonus_paid_minor;
    int64_t kept =
        taken >= paid || cash < 0 ? 0 : (int64_t)((wide_sum)cash * (paid - taken) / paid);

    return cash - kept - smaller(cash - kept, m->notes[seq - 1].available_minor);
}

static int64_t taken_of(struct model *m, const struct record *settle)
{
    int64_t taken = 0;

    for (const struct record *r = newest_of(m, settle->player); r != settle; r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && m->notes[r->seq - 1].settle_seq == settle->seq) {
            taken += m->notes[r->seq - 1].taken_minor;
        }
    }
    return taken;
}

enum verdict model_undo_settled(struct model *m, struct deed *d, const struct record *original)
{
    const struct m_note *note = &m->notes[original->seq - 1];
    bool voids = original->type == COMMAND_SETTLE;
    const struct record *settle = voids ? original : &m->records[note->settle_seq - 1];
    int64_t left = model_unreplaced(m, settle, NULL);
    int64_t restored = voids ? 0 : model_unreplaced(m, settle, original) - left;

    d->asked = voids ? left : d->asked;
    d->settle_seq = settle->seq;
    d->deferred_minor = !voids && defers(m, original, settle) ? original->amount_minor : 0;
    d->review_minor =
        (model_win_is_held(m, settle) ? restored : 0) - model_under_review(m, original);

    int64_t owed = d->asked - restored + d->review_minor;
    int64_t own =
        voids || model_win_is_held(m, original) ? 0 : original->amount_minor - note->prepaid_minor;
    int64_t before = taken_of(m, settle);

    d->taken_minor = owed - own;
    const int64_t gained = owed < 0 ? -owed : 0;

    owed += gained;
    int64_t repaid = debt_after(m, settle, before + d->taken_minor) - debt_after(m, settle, before);
    int64_t own_repaid = voids ? 0
                               : debt_after(m, original, INT64_MAX) +
                                     (original->held ? model_repaid_by(m, original) : 0);
    enum verdict verdict = model_move(m, d, d->credit, d->debit, restored);

    if (model_shortfall(m, settle->principal) == SHORTFALL_CLAMP && !voids) {
        int64_t to_hold = model_owed_of(m, settle, original) - model_owed_of(m, settle, NULL);

        to_hold = smaller(to_hold, owed - own_repaid);
        repaid = to_hold > 0 && to_hold > repaid ? to_hold : repaid;
    } else if (model_shortfall(m, settle->principal) == SHORTFALL_CLAMP) {
        repaid = owed;
    }
    repaid += own_repaid;
    return verdict != VERDICT_APPLIED
               ? verdict
               : model_take(
                     m, d,
                     (struct m_claim){original->seq, owed, 0, d->asked - owed, repaid, gained});
}
