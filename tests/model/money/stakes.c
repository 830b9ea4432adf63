/* Level 10: what has become of the stake behind a win. */
#include "tests/model/bonus/rules.h"
#include "tests/model/payment/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

static bool is_in_round(const struct record *r, struct slice provider, struct slice round)
{
    return round.len > 0 && slice_equal(r->round, round) && slice_equal(r->principal, provider);
}

enum hold_cause model_fate_of(struct model *m, const struct record *bet)
{
    if (bet->verdict != VERDICT_APPLIED) {
        return HOLD_CAUSE_BET_REJECTED;
    }
    if (model_stands(m, bet)) {
        return HOLD_CAUSE_NONE;
    }
    const uint64_t first = transaction_of(m, bet)->rolled_by;

    for (const struct record *r = newest_of(m, bet->player); r != bet; r = older_than(m, r)) {
        /* The rollback that moved the stake counts even if it was undone in a voided round. */
        const bool counts =
            r->seq == first || (!is_old(m, r->seq) && model_keeps_reversed(m, r, bet));

        if (counts && (r->actor.len == 0 || r->imported)) {
            return HOLD_CAUSE_STAKE_RETURNED;
        }
    }
    return HOLD_CAUSE_STAKE_VOIDED;
}

bool model_is_voided(struct model *m, const struct record *r)
{
    const uint64_t by = transaction_of(m, r)->rolled_by;

    return r->verdict == VERDICT_APPLIED && by != 0 && m->records[by - 1].actor.len > 0 &&
           !m->records[by - 1].imported;
}

/* The stake that the record has rejected or reversed, or NULL. */
static const struct record *stake_lost_by(struct model *m, const struct record *r)
{
    const uint64_t subject = m->notes[r->seq - 1].subject_seq;
    const bool reverses = r->verdict == VERDICT_APPLIED && subject != 0 && !r->reinstates;
    const struct record *bet = reverses                        ? &m->records[subject - 1]
                               : r->verdict != VERDICT_APPLIED ? r
                                                               : NULL;

    return bet != NULL && bet->type == COMMAND_BET && bet->requested_minor > 0 ? bet : NULL;
}

const struct record *model_lost_stake(struct model *m, const struct command *credit, uint64_t from)
{
    const struct record *newest = NULL;

    for (const struct record *r = newest_of(m, credit->player);
         r != NULL && r->seq > m->level_9_seq; r = older_than(m, r)) {
        const struct record *bet = stake_lost_by(m, r);

        if (bet != NULL && bet->seq >= from && is_in_round(bet, credit->principal, credit->round) &&
            slice_equal(bet->currency, credit->currency)) {
            newest = bet;
            from = bet->seq;
        }
    }
    return newest;
}

enum hold_cause model_fate_of_round(struct model *m, const struct command *credit)
{
    const struct m_round *round = model_round(m, credit->principal, credit->player, credit->round);
    const struct m_leg leg = model_leg(m, credit->principal, credit->player, credit->round);

    if (leg.stake_minor > 0 || (round->leg_since == 0 && round->bets > 0)) {
        return HOLD_CAUSE_NONE;
    }
    const struct record *lost = model_lost_stake(m, credit, leg.first_bet);

    if (lost != NULL) {
        return model_fate_of(m, lost);
    }
    /* Of the time before level 10, only the play's first bet tells. */
    return leg.first_bet != 0 && m->records[leg.first_bet - 1].amount_minor > 0
               ? model_fate_of(m, &m->records[leg.first_bet - 1])
               : HOLD_CAUSE_NONE;
}

bool model_has_voided_stake(struct model *m, const struct command *win)
{
    const uint64_t since = model_round(m, win->principal, win->player, win->round)->leg_since;

    for (const struct record *r = newest_of(m, win->player); since != 0 && r != NULL;
         r = older_than(m, r)) {
        const struct record *bet = stake_lost_by(m, r);

        if (bet != NULL && bet != r && r->actor.len > 0 && !r->imported && bet->seq >= since &&
            is_in_round(bet, win->principal, win->round)) {
            return model_stakes_of_play(m, bet).voided > 0;
        }
    }
    return false;
}

/* During a bonus, only the round's bet tells how much of a plain win is cash. */
static bool awaits_first_bet(struct model *m, const struct command *win)
{
    const struct m_round *round = model_round(m, win->principal, win->player, win->round);

    return win->win_kind == WIN_PLAIN && win->spins.len == 0 &&
           model_live_bonus(m, win->player, win->currency) != 0 &&
           (!round->exists || round->leg_since != 0) &&
           model_leg(m, win->principal, win->player, win->round).first_bet == 0;
}

enum hold_cause model_fate_of_stake(struct model *m, const struct deed *d)
{
    const struct command *win = d->c;
    const struct record *bet = model_named_bet(m, win);

    if (model_round(m, win->principal, win->player, win->round)->voided ||
        (bet != NULL && model_round(m, win->principal, win->player, bet->round)->voided)) {
        return HOLD_CAUSE_ROUND_VOIDED;
    }
    if (bet != NULL || win->bet.len == 0) {
        const bool needs_play = win->round.len > 0 && win->win_kind != WIN_PROMO && d->asked > 0 &&
                                !m->call.has_new_stake &&
                                (bet == NULL || (m->call.flags & PLAY_SETTLES_ROUND));
        const enum hold_cause fate = bet != NULL  ? model_fate_of(m, bet)
                                     : needs_play ? model_fate_of_round(m, win)
                                                  : HOLD_CAUSE_NONE;

        if (fate != HOLD_CAUSE_NONE || !needs_play) {
            return fate;
        }
        if (m->level_11) {
            return bet == NULL && awaits_first_bet(m, win) ? HOLD_CAUSE_BET_UNKNOWN : fate;
        }
        return model_has_voided_stake(m, win) ? HOLD_CAUSE_STAKE_VOIDED : fate;
    }
    const struct m_transaction *named = model_transaction(m, win->principal, win->player, win->bet);
    const struct record *other = model_record(m, win, win->bet);

    if (named->seq == 0 && named->rolled_by != 0) {
        return HOLD_CAUSE_STAKE_RETURNED;
    }
    return other != NULL && other->verdict != VERDICT_APPLIED ? HOLD_CAUSE_BET_REJECTED
                                                              : HOLD_CAUSE_BET_UNKNOWN;
}

/* ---- Plays ---- */

static bool is_unnamed_win(const struct record *r)
{
    return r->type == COMMAND_WIN && r->bet.len == 0 && r->win_kind != WIN_PROMO &&
           r->amount_minor > 0;
}

static bool is_of_play(const struct record *r, const struct record *member)
{
    return r->verdict == VERDICT_APPLIED && is_in_round(r, member->principal, member->round) &&
           slice_equal(r->player, member->player) && slice_equal(r->currency, member->currency);
}

/* Whether the play from record `from` on had a bet and a standing result when `bet` came. */
static bool was_over(struct model *m, uint64_t from, const struct record *bet)
{
    bool has_bet = false, has_result = false;

    for (const struct record *r = older_than(m, bet); r != NULL && r->seq >= from;
         r = older_than(m, r)) {
        if (!is_of_play(r, bet)) {
            continue;
        }
        const uint64_t reversed_by = r->type == COMMAND_WIN || r->type == COMMAND_SETTLE
                                         ? transaction_of(m, r)->rolled_by
                                         : 1;

        has_bet |= r->type == COMMAND_BET;
        has_result |= (reversed_by == 0 || reversed_by > bet->seq) &&
                      (r->bet.len > 0 || r->win_kind == WIN_PLAIN || r->win_kind == WIN_FREESPIN);
    }
    return has_bet &&
           (has_result ||
            bet->seq == model_round(m, bet->principal, bet->player, bet->round)->leg_since);
}

struct m_stakes model_stakes_of_play(struct model *m, const struct record *member)
{
    const uint64_t since =
        model_round(m, member->principal, member->player, member->round)->leg_since;
    const bool is_current = since != 0 && member->seq >= since;
    struct m_stakes play = {
        .from = is_current ? since : 1, .to = m->seq + 1, .is_current = is_current};

    for (uint64_t seq = 1; !is_current && seq < play.to; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_BET && is_of_play(r, member) && was_over(m, play.from, r)) {
            *(seq > member->seq ? &play.to : &play.from) = seq;
        }
    }
    for (uint64_t seq = play.from; seq < play.to; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (model_is_stake_beside(r, member)) {
            const enum hold_cause fate = model_fate_of(m, r);

            play.standing += fate == HOLD_CAUSE_NONE;
            play.voided += fate == HOLD_CAUSE_STAKE_VOIDED;
            play.returned += fate == HOLD_CAUSE_STAKE_RETURNED;
        } else if (is_of_play(r, member) && model_stands(m, r)) {
            play.has_paid |= is_unnamed_win(r) || (r->type == COMMAND_SETTLE && r->bet.len == 0) ||
                             (r->type == COMMAND_WIN && r->bet.len > 0 && r->amount_minor > 0 &&
                              m->notes[seq - 1].is_for_round);
        }
    }
    return play;
}

bool model_is_stake_beside(const struct record *r, const struct record *member)
{
    return r->type == COMMAND_BET && r->amount_minor > 0 && is_of_play(r, member);
}

/* Level 11: whether a payment for the whole play stands. An earlier play of the round reaches from
 * the bet to the first bet after a result. */
static bool play_has_paid(struct model *m, const struct record *bet)
{
    const uint64_t since = model_round(m, bet->principal, bet->player, bet->round)->leg_since;
    bool has_result = false;

    for (uint64_t seq = bet->seq < since || since == 0 ? bet->seq : since; seq <= m->seq; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED && has_result &&
            bet->seq < since && is_in_round(r, bet->principal, bet->round) &&
            slice_equal(r->player, bet->player)) {
            return false;
        }
        if (r->type == COMMAND_WIN && is_of_play(r, bet) && model_is_voided(m, r)) {
            has_result |= model_is_result(r->bet, r->win_kind);
        }
        if ((r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) && is_of_play(r, bet) &&
            model_stands(m, r)) {
            has_result |= model_is_result(r->bet, r->win_kind);
            if (r->amount_minor > 0 &&
                (r->bet.len > 0 ? m->notes[seq - 1].is_for_round : r->win_kind != WIN_PROMO)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_unnamed_result(const struct record *r)
{
    return r->type == COMMAND_WIN && r->bet.len == 0 && r->round.len > 0 &&
           r->win_kind != WIN_PROMO;
}

/* Level 11: whether the provider has rolled an earlier result back before the bet's first one. It
 * may book that result anew even if the rollback moved nothing, because staff had voided it. */
static bool has_unclear_result(struct model *m, const struct record *bet)
{
    bool is_reopened = false;

    for (const struct record *r = m->records; r < m->records + m->seq; r++) {
        if (r->verdict != VERDICT_APPLIED || !is_in_round(r, bet->principal, bet->round) ||
            !slice_equal(r->player, bet->player)) {
            continue;
        }
        if (r > bet && is_unnamed_result(r) && (model_stands(m, r) || model_is_voided(m, r))) {
            return is_reopened;
        }
        if (r->type == COMMAND_ROLLBACK && r->actor.len == 0) {
            const uint64_t seq = model_transaction(m, r->principal, r->player, r->original)->seq;

            is_reopened |= seq != 0 && seq < bet->seq && is_unnamed_result(&m->records[seq - 1]);
        }
    }
    return false;
}

bool model_has_won(struct model *m, const struct record *bet)
{
    for (const struct record *r = newest_of(m, bet->player); r != NULL; r = older_than(m, r)) {
        if ((r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) && r->amount_minor > 0 &&
            model_bet_of(m, r) == bet && model_stands(m, r)) {
            return true;
        }
    }
    if (!model_is_stake_beside(bet, bet)) {
        return false;
    }
    return m->level_11 ? play_has_paid(m, bet) || has_unclear_result(m, bet)
                       : model_stakes_of_play(m, bet).has_paid;
}

/* ---- What reports list ---- */

/* Whether a win of level 10 stands that names only this round. The ledger cannot tell which wins
 * are older, so the reversal of an older one cancels a newer one too. */
bool model_has_unnamed_win(struct model *m, struct slice provider, struct slice player,
                           struct slice round)
{
    unsigned reversals = 0;

    for (const struct record *r = newest_of(m, player); r != NULL && r->seq > m->level_9_seq;
         r = older_than(m, r)) {
        const uint64_t subject = r->type == COMMAND_ROLLBACK ? m->notes[r->seq - 1].subject_seq : 0;
        const struct record *win = subject != 0 ? &m->records[subject - 1] : r;

        if (r->verdict != VERDICT_APPLIED || !is_unnamed_win(win) ||
            !is_in_round(win, provider, round)) {
            continue;
        }
        const bool pays = r == win || r->reinstates;

        if (pays && reversals == 0) {
            return true;
        }
        reversals = pays ? reversals - 1 : reversals + 1;
    }
    return false;
}

bool model_strands_unnamed_win(struct model *m, const struct record *bet)
{
    const struct m_round *round = model_round(m, bet->principal, bet->player, bet->round);
    const struct command names = {
        .principal = bet->principal, .player = bet->player, .currency = round->currency};

    if (!m->level_10 || !model_is_stake_beside(bet, bet) ||
        !(model_has_unnamed_win(m, bet->principal, bet->player, bet->round) ||
          model_standing_settle(m, &names, bet->round) != NULL)) {
        return false;
    }
    const struct m_leg leg = model_leg(m, bet->principal, bet->player, bet->round);

    return bet->seq < round->leg_since ||
           (leg.stake_minor == bet->amount_minor && (leg.settled || leg.bets == round->bets));
}

bool model_rejects_paid_bet(struct model *m, const struct deed *d)
{
    const struct command *bet = d->c;

    return (model_is_overtaken(m, bet) && !model_has_tombstone(m, d)) ||
           (d->asked > 0 && model_has_unnamed_win(m, bet->principal, bet->player, bet->round) &&
            model_leg(m, bet->principal, bet->player, bet->round).first_bet == 0);
}

bool model_cancels_paid_bet(struct model *m, const struct deed *d)
{
    const struct command bet = {.principal = d->c->principal,
                                .id = d->c->original,
                                .player = d->c->player,
                                .currency = d->currency};
    const struct m_transaction *named = model_transaction(m, bet.principal, bet.player, bet.id);

    return !d->imported && named->seq == 0 &&
           (named->rolled_by == 0 || named->rolled_by > m->seq) && model_is_overtaken(m, &bet);
}
