/* What an operation's new wins and stakes have to do with the wins that it rolls back. */
#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"

void model_expect_rollback(struct model *m, const struct command *c, struct slice original)
{
    const struct record *old = model_record(m, c, original);

    if (!m->level_7 || old == NULL || !slice_equal(old->id, original) || old->type != COMMAND_WIN) {
        return;
    }
    for (unsigned i = 0; i < m->call.n_old_wins; i++) {
        if (m->call.old_wins[i] == old->seq) {
            return;
        }
    }
    m->call.old_wins[m->call.n_old_wins++] = old->seq;
}

bool model_is_named_like(const struct record *r, const struct command *win)
{
    return r->type == COMMAND_WIN && slice_equal(r->player, win->player) &&
           slice_equal(r->currency, win->currency) && slice_equal(r->bet, win->bet) &&
           (win->bet.len > 0 || slice_equal(r->round, win->round)) &&
           r->win_kind == win->win_kind && slice_equal(r->spins, win->spins);
}

const struct record *model_corrected(struct model *m, const struct command *credit)
{
    const struct record *found = NULL;
    unsigned earlier = 0; /* wins of the operation with these names */

    if (credit->type != COMMAND_WIN || m->call.n_old_wins == 0) {
        return NULL;
    }
    for (uint64_t i = m->call.seq_before; i < m->seq; i++) {
        if (m->records[i].type == COMMAND_BET && credit->bet.len == 0) {
            return NULL;
        }
        earlier += model_is_named_like(&m->records[i], credit);
    }
    for (unsigned i = 0, n = 0; i < m->call.n_old_wins && n <= earlier; i++) {
        const struct record *old = &m->records[m->call.old_wins[i] - 1];

        if (model_is_named_like(old, credit)) {
            found = old;
            n++;
        }
    }
    return found;
}

bool model_has_split(const struct model *m, const struct record *win)
{
    return win != NULL && (win->amount_minor > 0 || m->notes[win->seq - 1].keeps_split);
}

bool model_corrects_earlier_leg(struct model *m, const struct command *win, struct slice round)
{
    const struct record *old = model_corrected(m, win);

    if (old == NULL || round.len == 0 || !slice_equal(old->round, round)) {
        return false;
    }
    const struct record *bet = model_named_bet(m, win);
    const uint64_t since = model_round(m, win->principal, win->player, round)->leg_since;

    return (bet == NULL || bet->seq < since) &&
           (old->seq < since || m->notes[old->seq - 1].of_earlier_leg);
}

wide_sum model_reserved(struct model *m)
{
    bool has_credit = false;
    wide_sum minor = 0;

    for (unsigned i = 0; i < m->call.n_old_wins; i++) {
        const struct record *old = &m->records[m->call.old_wins[i] - 1];

        minor += model_stands(m, old) ? old->amount_minor : 0;
    }
    for (uint64_t i = m->call.seq_before; minor > 0 && i < m->seq; i++) {
        const struct record *r = &m->records[i];

        has_credit |= r->type == COMMAND_WIN ||
                      (r->type == COMMAND_ADJUST && r->credit.kind == ACCOUNT_PLAYER);
    }
    return has_credit ? minor : 0;
}

bool model_corrects_void(struct model *m, const struct command *win)
{
    bool found = false;

    for (unsigned i = 0; m->level_8 && !m->level_11 && i < m->call.n_old_wins; i++) {
        const struct record *old = &m->records[m->call.old_wins[i] - 1];

        found |= (m->level_9 || model_is_named_like(old, win)) &&
                 (model_end(m, old, "void")->transaction.seq != 0 ||
                  (m->notes[old->seq - 1].corrects_void &&
                   model_end(m, old, "release")->transaction.seq == 0));
    }
    return found && (m->level_9 ? win->type == COMMAND_WIN : model_corrected(m, win) != NULL);
}
