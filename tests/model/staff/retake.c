/* Staff undo a void, or void again. At level 10, a release looks for the stakes of its win. */
#include "tests/model/dialect/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

enum verdict model_move_again(struct model *m, const struct command *c, uint64_t seq,
                              struct outcome *o)
{
    const struct record entry = m->records[seq - 1];
    const bool retakes = transaction_of(m, &entry)->rolled_by != 0;
    const char *category = retakes ? "retake" : "void_again";
    const struct command step = {.type = COMMAND_ROLLBACK,
                                 .origin = c->origin,
                                 .principal = entry.principal,
                                 .id = model_numbered_id(m, entry.id, category),
                                 .player = entry.player,
                                 .currency = entry.currency,
                                 .original = entry.id,
                                 .key = c->key,
                                 .reason = c->reason,
                                 .category = slice_of(category)};
    struct deed d = {.c = &step,
                     .own = model_transaction(m, entry.principal, entry.player, step.id),
                     .currency = entry.currency,
                     .scale = entry.scale,
                     .asked = entry.amount_minor,
                     .debit = entry.credit,
                     .credit = entry.debit,
                     .marks = retakes ? NULL : transaction_of(m, &entry),
                     .round = entry.round,
                     .game = entry.game,
                     .actor = c->principal};
    struct policy *policy = &model_principal(m, entry.principal)->policy;
    const enum shortfall shortfall = policy->shortfall;

    policy->shortfall = retakes ? SHORTFALL_DEBT : shortfall;
    o->verdict = !retakes                    ? model_reverse(m, &d, &m->records[seq - 1])
                 : entry.type == COMMAND_BET ? model_take_stake(m, &d, &m->records[seq - 1])
                                             : model_book_again(m, &d, &m->records[seq - 1]);
    policy->shortfall = shortfall;
    if (o->verdict != VERDICT_APPLIED) { /* only level 10 records the rejection */
        d.marks = NULL;
        d.round = d.game = slice_of("");
        (m->phase == CLUSTER_OPEN && !m->level_11 ? model_write_down
                                                  : model_decline)(m, &d, o->verdict, o);
        return o->verdict;
    }
    if (retakes) {
        model_touch(m, transaction_of(m, &entry), sizeof(struct m_transaction));
        transaction_of(m, &entry)->rolled_by = 0;
        transaction_of(m, &entry)->retaken_by = entry.type != COMMAND_BET ? m->seq + 1 : 0;
    }
    model_write_down(m, &d, VERDICT_APPLIED, o);
    return VERDICT_APPLIED;
}

/* For a win that names only its round. */
static bool was_held_for_stake(struct model *m, const struct record *win)
{
    const enum hold_cause cause = m->notes[win->seq - 1].cause;
    const struct command names = {.principal = win->principal,
                                  .player = win->player,
                                  .currency = win->currency,
                                  .round = win->round};

    if (cause == HOLD_CAUSE_ROUND_VOIDED) {
        return model_lost_stake(m, &names, 0) != NULL;
    }
    return cause == HOLD_CAUSE_STAKE_VOIDED || cause == HOLD_CAUSE_STAKE_RETURNED ||
           cause == HOLD_CAUSE_BET_REJECTED;
}

/* Whether the win lacks its stake. *voided gets the bounds of the bets that may be taken again. */
static bool lacks_stake(struct model *m, const struct record *win, struct m_stakes *voided)
{
    const struct m_note *note = &m->notes[win->seq - 1];
    const struct record *bet = model_bet_of(m, win);

    if (win->bet.len == 0) {
        if (win->round.len == 0 || win->win_kind == WIN_PROMO) {
            return false;
        }
        *voided = model_stakes_of_play(m, win);
        const bool has_loss = voided->voided + voided->returned > 0;

        return voided->standing == 0 ? has_loss || was_held_for_stake(m, win)
                                     : has_loss && was_held_for_stake(m, win);
    }
    if (bet == NULL ||
        (model_stands(m, bet) && !(note->is_for_round && note->cause == HOLD_CAUSE_STAKE_VOIDED))) {
        return bet == NULL;
    }
    if (note->is_for_round && win->round.len > 0) {
        *voided = model_stakes_of_play(m, win);
    }
    if (voided->voided == 0 && model_fate_of(m, bet) == HOLD_CAUSE_STAKE_VOIDED) {
        *voided = (struct m_stakes){bet->seq, bet->seq + 1, .voided = 1};
    }
    return voided->voided > 0 || !model_stands(m, bet);
}

static bool is_retaken(struct model *m, const struct m_stakes *play, const struct record *win,
                       const struct record *r)
{
    return r->seq >= play->from && r->seq < play->to &&
           (play->to == play->from + 1 || model_is_stake_beside(r, win)) &&
           model_fate_of(m, r) == HOLD_CAUSE_STAKE_VOIDED;
}

static bool has_voided_win(struct model *m, const struct record *bet)
{
    for (const struct record *r = newest_of(m, bet->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_WIN && model_is_voided(m, r) &&
            slice_equal(r->principal, bet->principal) && slice_equal(r->currency, bet->currency) &&
            (slice_equal(r->bet, bet->id) ||
             (bet->round.len > 0 && slice_equal(r->round, bet->round)))) {
            return true;
        }
    }
    return false;
}

/* Whether staff have also voided a win, or the play may be several. */
static bool is_doubtful(struct model *m, const struct m_stakes *play, const struct record *win)
{
    for (const struct record *r = newest_of(m, win->player); r != NULL; r = older_than(m, r)) {
        if (is_retaken(m, play, win, r) && has_voided_win(m, r)) {
            return true;
        }
    }
    return !play->is_current && play->voided + play->returned + play->standing > 1;
}

enum verdict model_restore_stake(struct model *m, const struct command *c, uint64_t win_seq,
                                 bool *is_stakeless)
{
    const struct record win = m->records[win_seq - 1];
    struct m_stakes play = {0};
    enum verdict verdict = VERDICT_APPLIED;

    *is_stakeless = win.type != COMMAND_ADJUST && lacks_stake(m, &m->records[win_seq - 1], &play);
    if (!*is_stakeless || play.voided == 0 || c->without_stake || win.win_kind == WIN_PROMO ||
        is_doubtful(m, &play, &win)) {
        return VERDICT_APPLIED;
    }
    *is_stakeless = false;
    for (uint64_t seq = play.from; seq < play.to && verdict == VERDICT_APPLIED; seq++) {
        if (is_retaken(m, &play, &win, &m->records[seq - 1])) {
            verdict = model_move_again(m, c, seq, &(struct outcome){0});
        }
    }
    return verdict;
}
