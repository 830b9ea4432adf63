/* How wins, bets and rounds belong together (laws 3, 4 and 6). */
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

constexpr int RECENT_RECORDS = 100;

const struct record *model_bet_of(struct model *m, const struct record *win)
{
    const struct m_transaction *t;
    const struct record *bet;

    if (win->bet.len == 0) {
        return NULL;
    }
    t = model_transaction(m, win->principal, win->player, win->bet);
    bet = t->seq == 0 || t->items > 0 ? NULL : &m->records[t->seq - 1];
    return bet != NULL && bet->type == COMMAND_BET && bet->verdict == VERDICT_APPLIED &&
                   slice_equal(bet->player, win->player) &&
                   slice_equal(bet->currency, win->currency)
               ? bet
               : NULL;
}

const struct record *model_named_bet(struct model *m, const struct command *win)
{
    return model_bet_of(m, &(struct record){.principal = win->principal,
                                            .player = win->player,
                                            .currency = win->currency,
                                            .bet = win->bet});
}

static bool has_recent_bet(struct model *m, const struct command *c)
{
    const struct record *r = newest_of(m, c->player);

    for (unsigned i = 0; i < RECENT_RECORDS && r != NULL; i++, r = older_than(m, r)) {
        if (r->type == COMMAND_BET && r->verdict == VERDICT_APPLIED &&
            slice_equal(r->principal, c->principal) && slice_equal(r->currency, c->currency)) {
            return true;
        }
    }
    return false;
}

bool model_win_is_owed(struct model *m, const struct command *win)
{
    if (win->bet.len == 0 && win->round.len == 0) {
        return has_recent_bet(m, win);
    }
    return model_named_bet(m, win) != NULL ||
           model_round(m, win->principal, win->player, win->round)->bets > 0;
}

/* Whether a standing win named the bet before it arrived. */
static bool has_early_win(struct model *m, const struct record *bet)
{
    for (const struct record *r = older_than(m, bet); r != NULL && !is_old(m, r->seq);
         r = older_than(m, r)) {
        if (r->type == COMMAND_WIN && slice_equal(r->bet, bet->id) &&
            slice_equal(r->principal, bet->principal) && slice_equal(r->currency, bet->currency) &&
            model_stands(m, r)) {
            return true;
        }
    }
    return false;
}

bool model_is_overtaken(struct model *m, const struct command *bet)
{
    return has_early_win(m, &(struct record){.principal = bet->principal,
                                             .id = bet->id,
                                             .currency = bet->currency,
                                             .previous = model_player(m, bet->player)->last_seq});
}

bool model_had_early_win(struct model *m, const struct record *bet)
{
    for (const struct record *r = older_than(m, bet); r != NULL && !is_old(m, r->seq);
         r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && model_bet_of(m, r) == bet) {
            uint64_t rolled_by = transaction_of(m, r)->rolled_by;

            if (rolled_by == 0 || rolled_by > bet->seq) {
                return true;
            }
        }
    }
    return false;
}

bool model_is_result(struct slice bet, enum win_kind kind)
{
    return bet.len > 0 || kind == WIN_PLAIN || kind == WIN_FREESPIN;
}

static bool has_settling_win(struct model *m, const struct command *c, struct slice round)
{
    for (const struct record *r = newest_of(m, c->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_WIN && model_is_result(r->bet, r->win_kind) &&
            slice_equal(r->round, round) && slice_equal(r->principal, c->principal) &&
            model_stands(m, r)) {
            return true;
        }
    }
    return false;
}

enum verdict model_check_win_round(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    const struct record *bet = model_named_bet(m, c);

    d->round = c->round.len == 0 && bet != NULL ? bet->round : c->round;
    if (!m->level_10 && bet != NULL &&
        model_round(m, c->principal, c->player, bet->round)->voided) {
        return VERDICT_ROUND_CLOSED;
    }
    if (!(m->call.flags & PLAY_SETTLES_ROUND) || !model_is_result(c->bet, c->win_kind) ||
        d->round.len == 0) {
        return VERDICT_APPLIED;
    }
    const struct m_round *round = model_round(m, c->principal, c->player, d->round);

    if (m->indexing && round->exists && round->leg_since == 0) {
        return VERDICT_INDEXING;
    }
    return has_settling_win(m, c, d->round) ? VERDICT_ALREADY_SETTLED : VERDICT_APPLIED;
}

struct m_leg model_leg(struct model *m, struct slice provider, struct slice player,
                       struct slice round)
{
    uint64_t since = model_round(m, provider, player, round)->leg_since;
    struct m_leg leg = {0};

    for (const struct record *r = newest_of(m, player); since != 0 && r != NULL && r->seq >= since;
         r = older_than(m, r)) {
        if (r->verdict != VERDICT_APPLIED || !slice_equal(r->round, round) ||
            !slice_equal(r->principal, provider)) {
            continue;
        }
        if (r->type == COMMAND_BET) {
            leg.first_bet = r->seq;
            leg.bets += model_stands(m, r);
            leg.stake_minor += model_stands(m, r) ? r->amount_minor : 0;
            leg.gross_minor += r->amount_minor;
            leg.settled |= has_early_win(m, r);
        } else if (r->type == COMMAND_WIN || r->type == COMMAND_SETTLE) {
            leg.settled |= model_is_result(r->bet, r->win_kind) && model_stands(m, r) &&
                           !m->notes[r->seq - 1].of_earlier_leg;
        }
    }
    return leg;
}

static void reopen(const struct model *m, struct m_round *round)
{
    if (round->closed && m->level_3) {
        round->reopened_by = m->seq + 1;
    }
    round->closed = false;
}

void model_join_leg(struct model *m, struct m_round *round, const struct command *bet)
{
    struct m_leg leg = model_leg(m, bet->principal, bet->player, bet->round);

    if ((leg.settled && leg.first_bet == 0) || model_is_overtaken(m, bet)) {
        return;
    }
    if (leg.first_bet != 0 && (leg.settled || round->closed)) {
        round->leg_since = m->seq + 1;
        round->has_old_void = false;
    }
    /* A native bet finds it closed only when it is resent. */
    if (m->call.type == COMMAND_PLAY || m->call.type == COMMAND_IMPORT) {
        reopen(m, round);
    }
}

void model_rejoin_leg(struct model *m, struct m_round *round, const struct record *bet)
{
    if (!round->voided && round->bets == 0 && round->leg_since != 0 &&
        bet->seq >= round->leg_since &&
        !model_leg(m, bet->principal, bet->player, bet->round).settled) {
        reopen(m, round);
    }
}

bool model_follows_win(struct model *m, const struct deed *d)
{
    if (!m->level_9 || d->c->type != COMMAND_ROLLBACK || d->subject_seq == 0 || d->actor.len > 0) {
        return false;
    }
    const struct record *bet = &m->records[d->subject_seq - 1];

    if (bet->type != COMMAND_BET || !slice_equal(bet->id, d->c->original)) {
        return false;
    }
    for (uint64_t seq = model_player(m, bet->player)->last_seq; seq != 0;
         seq = m->records[seq - 1].previous) {
        const struct record *win = &m->records[seq - 1];

        if (win->type == COMMAND_WIN && slice_equal(win->bet, bet->id) && model_stands(m, win) &&
            model_bet_of(m, win) == bet && (seq > bet->seq || !is_old(m, seq))) {
            return true;
        }
    }
    return model_strands_unnamed_win(m, bet);
}

bool model_unsettle(struct model *m, const struct deed *d)
{
    if (!m->level_7 || m->call.type != COMMAND_PLAY || !(m->call.flags & PLAY_REVERSES_ROLLBACKS) ||
        m->call.has_win || d->c->type != COMMAND_ROLLBACK || d->subject_seq == 0) {
        return false;
    }
    const struct record *win = &m->records[d->subject_seq - 1], *bet = model_bet_of(m, win);

    if (win->type != COMMAND_WIN || bet == NULL || bet->seq > win->seq || !model_stands(m, bet) ||
        win->round.len == 0 || !slice_equal(win->round, bet->round)) {
        return false;
    }
    struct m_round *round = model_round(m, win->principal, win->player, win->round);
    struct m_transaction *row = transaction_of(m, win);

    row->rolled_by = m->seq + 1; /* to see the leg without the win */
    const bool has_result = model_leg(m, win->principal, win->player, win->round).settled;

    row->rolled_by = 0;
    if (has_result || round->voided || round->leg_since == 0 || bet->seq < round->leg_since) {
        return false;
    }
    model_touch(m, round, sizeof *round);
    reopen(m, round);
    return true;
}
