/* Provider policies: sessions, settlement, currencies and max_win. */
#include "tests/model/reopening/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

enum verdict model_update_policy(struct model *m, const struct command *c, struct policy *p)
{
    struct policy next = *p;

    if ((c->sets & SET_SHARED_IDS) && p->shared_ids && !c->shared_ids) {
        return VERDICT_SHARED_IDS_FIXED;
    }
    for (unsigned i = 0; i < c->n_max_wins; i++) {
        const struct m_currency *currency = model_currency(m, c->max_wins[i].currency);
        struct max_win *max = &next.max_wins[i];

        *max = (struct max_win){.currency = c->max_wins[i].currency, .scale = currency->scale};
        if (!currency->exists) {
            return VERDICT_UNKNOWN_CURRENCY;
        }
        if (decimal_to_minor(c->max_wins[i].amount, max->scale, &max->amount_minor) != 0) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    next.n_max_wins = c->sets & SET_MAX_WINS ? c->n_max_wins : p->n_max_wins;
    next.settlement = c->sets & SET_SETTLEMENT ? c->settlement : p->settlement;
    next.require_session = c->sets & SET_REQUIRE_SESSION ? c->require_session : p->require_session;
    next.deny_adjust = c->sets & SET_DENY_ADJUST ? c->deny_adjust : p->deny_adjust;
    next.review_settles = c->sets & SET_REVIEW_SETTLES ? c->review_settles : p->review_settles;
    next.silent_losses = c->sets & SET_SILENT_LOSSES ? c->silent_losses : p->silent_losses;
    next.shared_ids |= c->shared_ids;
    *p = next;
    return VERDICT_APPLIED;
}

enum shortfall model_shortfall(struct model *m, struct slice principal)
{
    const enum shortfall chosen = model_principal(m, principal)->policy.shortfall;

    return m->level_10 && chosen == SHORTFALL_CLAMP ? SHORTFALL_DEBT : chosen;
}

static bool allows_debit(const struct model *m, const struct session_info *s, struct slice currency)
{
    return s->closed_at_ms == 0 && s->expires_at_ms > m->clock_ms &&
           (s->currency.len == 0 || slice_equal(s->currency, currency));
}

bool model_lacks_session(struct model *m, const struct command *c)
{
    bool debits = c->type == COMMAND_BET || c->negative;

    if (!model_principal(m, c->principal)->policy.require_session) {
        return false;
    }
    for (size_t i = 0; i < m->sessions.n; i++) {
        const struct m_session *s = m->sessions.list[i]->object;

        if (slice_equal(s->info.player, c->player) && slice_equal(s->info.provider, c->principal) &&
            (!debits || allows_debit(m, &s->info, c->currency))) {
            return false;
        }
    }
    return true;
}

bool model_has_standing_win(struct model *m, const struct record *bet)
{
    uint64_t seq = model_player(m, bet->player)->last_seq;

    for (; seq > bet->seq || !is_old(m, seq); seq = m->records[seq - 1].previous) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_WIN && r->verdict == VERDICT_APPLIED &&
            slice_equal(r->bet, bet->id) && slice_equal(r->principal, bet->principal) &&
            slice_equal(r->currency, bet->currency) && transaction_of(m, r)->rolled_by == 0) {
            return true;
        }
    }
    return false;
}

bool model_bet_is_final(struct model *m, const struct record *bet)
{
    return model_principal(m, bet->principal)->policy.settlement == SETTLEMENT_ONCE &&
           bet->type == COMMAND_BET && bet->verdict == VERDICT_APPLIED &&
           (transaction_of(m, bet)->rolled_by != 0 || model_has_standing_win(m, bet));
}

static enum verdict check_named_bet(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    const struct record *bet = model_named_bet(m, c);

    /* The provider knows nothing of a void, so for its policy the bet stands. */
    if (d->stake_fate == HOLD_CAUSE_STAKE_VOIDED || d->stake_fate == HOLD_CAUSE_ROUND_VOIDED) {
        return model_principal(m, c->principal)->policy.settlement == SETTLEMENT_ONCE &&
                       bet != NULL && model_has_standing_win(m, bet)
                   ? VERDICT_ALREADY_SETTLED
                   : VERDICT_APPLIED;
    }
    if (bet != NULL && model_bet_is_final(m, bet)) {
        return VERDICT_ALREADY_SETTLED;
    }
    return bet != NULL && model_stands(m, bet) ? VERDICT_APPLIED : VERDICT_INVALID_BET;
}

bool model_above_max_win(struct model *m, const struct command *c, int64_t minor)
{
    const struct policy *p = &model_principal(m, c->principal)->policy;
    bool above = false;

    for (unsigned i = 0; i < p->n_max_wins; i++) {
        above |= slice_equal(p->max_wins[i].currency, c->currency) &&
                 minor > p->max_wins[i].amount_minor;
    }
    return above;
}

const struct record *model_stake_of(struct model *m, const struct command *win)
{
    const struct record *named = model_named_bet(m, win);
    const uint64_t first = named == NULL && win->round.len > 0
                               ? model_leg(m, win->principal, win->player, win->round).first_bet
                               : 0;

    return first != 0 ? &m->records[first - 1] : named;
}

bool model_is_foreign(struct model *m, const struct command *win)
{
    const struct policy *p = &model_principal(m, win->principal)->policy;
    bool is_allowed = p->n_currencies == 0;

    for (unsigned i = 0; i < p->n_currencies; i++) {
        is_allowed |= slice_equal(p->currencies[i], win->currency);
    }
    if (!m->level_11 || is_allowed) {
        return false;
    }
    const struct record *bet = model_stake_of(m, win);

    return bet == NULL || bet->amount_minor == 0 || !slice_equal(bet->currency, win->currency) ||
           transaction_of(m, bet)->rolled_by != 0;
}

/* Whether require_session stops a win or an adjustment. */
static bool needs_session(struct model *m, const struct command *c)
{
    if (!m->level_10) {
        return model_lacks_session(m, c) &&
               !(m->level_3 && c->type == COMMAND_WIN && model_win_is_owed(m, c));
    }
    if (acts_as_bet(m, c)) {
        return model_lacks_session(m, c);
    }
    /* Below level 11, a fee that is lent takes the player's own money, which any session allows. */
    const struct command any = {.principal = c->principal, .player = c->player};

    return !m->level_11 && c->negative && model_lends_fee(m, c) && model_lacks_session(m, &any);
}

enum verdict model_provider_policy(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct policy *p = &model_principal(m, c->principal)->policy;
    bool pays = c->type == COMMAND_WIN || (m->level_3 && c->type == COMMAND_ADJUST && !c->negative);
    enum verdict verdict;

    if (!is_resending(m) && needs_session(m, c)) {
        return VERDICT_SESSION_REQUIRED;
    }
    const bool in_doubt = c->type == COMMAND_ADJUST && m->call.in_doubt;
    const bool returns_fee = c->type == COMMAND_ADJUST && d->asked <= m->call.returnable_minor;

    if (pays && (in_doubt || (model_above_max_win(m, c, d->asked) && !returns_fee))) {
        d->review_minor = d->asked;
        d->cause = in_doubt ? HOLD_CAUSE_FEE : HOLD_CAUSE_MAX_WIN;
    } else if (c->type == COMMAND_WIN && model_is_foreign(m, c)) {
        d->review_minor = d->asked;
        d->cause = HOLD_CAUSE_CURRENCY;
    }
    if (c->type != COMMAND_WIN) {
        return VERDICT_APPLIED;
    }
    if (model_spins_mismatch(m, c) || model_is_late_spin(m, d)) {
        d->review_minor = d->asked;
        d->cause = HOLD_CAUSE_FREE_SPINS;
    }
    if (m->level_10) {
        d->stake_fate = model_fate_of_stake(m, d);
    } else if (model_round(m, c->principal, c->player, c->round)->voided) {
        return VERDICT_ROUND_CLOSED;
    }
    verdict = m->level_3 ? model_check_win_round(m, d) : VERDICT_APPLIED;
    if (verdict != VERDICT_ROUND_CLOSED && m->call.has_waiver &&
        (c->bet.len == 0 || model_named_bet(m, c) != NULL)) {
        if (verdict != VERDICT_APPLIED && !m->level_11) { /* the stake was not looked at */
            d->stake_fate = HOLD_CAUSE_NONE;
        }
        return VERDICT_APPLIED;
    }
    return verdict != VERDICT_APPLIED || p->settlement == SETTLEMENT_UNCHECKED || c->bet.len == 0
               ? verdict
               : check_named_bet(m, d);
}
