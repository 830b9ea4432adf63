/* Level 11: a bet releases the wins that have overtaken it during a bonus. */
#include "tests/model/bonus/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

bool model_is_awaited(struct model *m, const struct command *bet)
{
    return m->level_11 && bet->type == COMMAND_BET &&
           (model_is_overtaken(m, bet) ||
            (model_round(m, bet->principal, bet->player, bet->round)->exists &&
             model_leg(m, bet->principal, bet->player, bet->round).first_bet == 0));
}

static bool has_had_settle(struct model *m, const struct record *member)
{
    for (const struct record *r = newest_of(m, member->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_SETTLE && slice_equal(r->principal, member->principal) &&
            slice_equal(r->round, member->round)) {
            return true;
        }
    }
    return false;
}

/* Whether the win waits for this bet, and for nothing else. */
static bool awaits(struct model *m, const struct record *win, const struct record *bet)
{
    return m->notes[win->seq - 1].cause == HOLD_CAUSE_BET_UNKNOWN && model_win_is_held(m, win) &&
           slice_equal(win->principal, bet->principal) && slice_equal(win->player, bet->player) &&
           slice_equal(win->currency, bet->currency) &&
           (win->bet.len > 0 ? slice_equal(win->bet, bet->id)
                             : slice_equal(win->round, bet->round)) &&
           win->win_kind == WIN_PLAIN && win->spins.len == 0 &&
           !model_principal(m, win->principal)->policy.review_settles && !has_had_settle(m, win) &&
           !has_had_settle(m, bet);
}

/* The win is judged as a new one, and may stay held for another cause. */
static void release(struct model *m, const struct record *win, uint64_t bet_seq)
{
    const struct command names = {.principal = win->principal,
                                  .player = win->player,
                                  .currency = win->currency,
                                  .round = win->round,
                                  .bet = win->bet};
    struct m_note *note = &m->notes[win->seq - 1];
    const bool is_large = model_above_max_win(m, &names, win->amount_minor);

    m->call.late_bet_seq = bet_seq;
    if (is_large || model_is_foreign(m, &names)) {
        model_split_held(m, win);
        note->cause = is_large ? HOLD_CAUSE_MAX_WIN : HOLD_CAUSE_CURRENCY;
    } else {
        model_try_release(m, win);
    }
}

/* The wins that name the bet go first. */
static void release_wins_of(struct model *m, uint64_t bet_seq)
{
    for (unsigned turn = 0; turn < 2; turn++) {
        for (uint64_t seq = 1; seq <= m->seq; seq++) {
            const struct record *win = &m->records[seq - 1];

            if ((win->bet.len > 0) == (turn == 0) && awaits(m, win, &m->records[bet_seq - 1])) {
                release(m, win, bet_seq);
            }
        }
    }
}

void model_release_early_wins(struct model *m)
{
    const struct m_context call = m->call;

    m->call = (struct m_context){.type = COMMAND_WIN_RELEASE, .seq_before = call.seq_before};
    for (uint64_t seq = call.awaited_seq; seq != 0 && seq <= m->seq; seq++) {
        const struct record *bet = &m->records[seq - 1];

        if (bet->type == COMMAND_BET && model_stands(m, bet) &&
            transaction_of(m, bet)->play == NULL) {
            release_wins_of(m, seq);
        }
    }
    m->call = call;
}
