/* Which win a settle has paid, and the settle whose win will never come. */
#include <stdio.h>

#include "statemachine/types/dialect/play.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

bool model_is_final(struct model *m, const struct record *settle)
{
    return model_end(m, settle, "final")->transaction.seq != 0;
}

static bool has_bet_after(struct model *m, const struct record *settle, uint64_t seq)
{
    for (const struct record *r = newest_of(m, settle->player); r != NULL && r->seq > seq;
         r = older_than(m, r)) {
        if (r->type == COMMAND_BET && slice_equal(r->principal, settle->principal) &&
            slice_equal(r->round, settle->round) && model_stands(m, r)) {
            return true;
        }
    }
    return false;
}

bool model_is_win_of(struct model *m, const struct command *credit, const struct record *settle)
{
    if (credit->type != COMMAND_WIN || credit->win_kind == WIN_PROMO) {
        return false;
    }
    if ((m->call.flags & PLAY_SETTLES_ROUND) &&
        (credit->bet.len > 0 || credit->win_kind != WIN_JACKPOT)) {
        return true;
    }
    const struct record *named = model_named_bet(m, credit);
    const struct record *paid = settle->bet.len > 0 ? model_record(m, credit, settle->bet) : NULL;

    if (credit->bet.len == 0) {
        return !has_bet_after(m, settle, paid != NULL && !m->level_5 ? paid->seq : settle->seq);
    }
    return named != NULL && (paid != NULL ? named == paid : named->seq < settle->seq);
}

bool model_is_settled_win(struct model *m, const struct command *credit,
                          const struct record *settle)
{
    return !model_is_final(m, settle) &&
           !model_principal(m, credit->principal)->policy.review_settles &&
           model_is_win_of(m, credit, settle);
}

bool model_awaits_review(struct model *m, const struct command *credit)
{
    if (!model_principal(m, credit->principal)->policy.review_settles) {
        return false;
    }
    for (const struct record *r = newest_of(m, credit->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_SETTLE && slice_equal(r->principal, credit->principal) &&
            slice_equal(r->currency, credit->currency) && !model_is_final(m, r) &&
            model_unreplaced(m, r, NULL) > 0) {
            return true;
        }
    }
    return false;
}

static const struct record *newest_settle(struct model *m, const struct command *c)
{
    const struct record *r = newest_of(m, c->player);

    while (r != NULL && !(r->type == COMMAND_SETTLE && slice_equal(r->principal, c->provider) &&
                          slice_equal(r->round, c->round))) {
        r = older_than(m, r);
    }
    return r;
}

void model_settle_final(struct model *m, const struct command *c, struct outcome *o)
{
    const struct record *settle = newest_settle(m, c);
    struct command full;

    if (!model_staff_known(m, c) || !model_player(m, c->player)->exists) {
        o->verdict = model_staff_known(m, c) ? VERDICT_UNKNOWN_PLAYER : VERDICT_UNKNOWN_PROVIDER;
        return;
    }
    if (settle == NULL) {
        o->verdict = model_round(m, c->provider, c->player, c->round)->exists
                         ? VERDICT_INVALID_STATE
                         : VERDICT_UNKNOWN_ROUND;
        return;
    }
    struct deed d = model_follow_up(c, settle, model_end(m, settle, "final"), &full);

    if (d.own->seq != 0) {
        model_first_answer(m, d.own, c->origin, o);
        return;
    }
    d.asked = model_unreplaced(m, settle, NULL);
    o->verdict = d.asked != settle->amount_minor ? VERDICT_INVALID_STATE
                                                 : model_guard(m, c, c->player, c->round);
    if (o->verdict == VERDICT_APPLIED) {
        model_write_down(m, &d, VERDICT_APPLIED, o);
    }
}

const struct record *model_settled_bet(struct model *m, const struct command *settle)
{
    const struct record *named = model_named_bet(m, settle);
    uint64_t first = model_leg(m, settle->principal, settle->player, settle->round).first_bet;

    if (!m->level_5 || m->call.rebooks != NULL) {
        return NULL;
    }
    if (named != NULL && slice_equal(named->round, settle->round)) {
        return named;
    }
    return first != 0 ? &m->records[first - 1] : NULL;
}

struct slice model_after_final(struct model *m, const struct deed *win, const struct record *settle)
{
    if (m->level != FEATURE_LEVEL_5 || win->asked == 0 || !model_is_final(m, settle) ||
        !model_is_win_of(m, win->c, settle)) {
        return slice_of("");
    }
    struct m_end *final = model_end(m, settle, "final");

    snprintf(final->reason, sizeof final->reason, "paid again after the final settle %.*s",
             (int)settle->id.len, settle->id.base);
    return slice_of(final->reason);
}

/* The bet by which a credit can be told from the round's other wins, or NULL. */
static const struct record *telling_bet(struct model *m, const struct command *credit)
{
    return m->call.flags & PLAY_SETTLES_ROUND ? NULL : model_named_bet(m, credit);
}

bool model_joins_replaced(struct model *m, const struct command *win, const struct record *settle)
{
    return m->level_6 && win->type == COMMAND_WIN && win->win_kind != WIN_PROMO &&
           telling_bet(m, win) == NULL && model_unreplaced(m, settle, NULL) == 0;
}

bool model_is_beside_settle(struct model *m, const struct command *credit, uint64_t follows_seq)
{
    const struct record *bet = model_named_bet(m, credit);

    for (const struct record *r = newest_of(m, credit->player); m->level_6 && r != NULL;
         r = older_than(m, r)) {
        if (r->type != COMMAND_SETTLE || r->seq == follows_seq ||
            !slice_equal(r->principal, credit->principal) ||
            !slice_equal(r->currency, credit->currency) || !model_stands(m, r)) {
            continue;
        }
        const bool in_round = slice_equal(r->round, credit->round);
        const bool by_bet = bet != NULL && slice_equal(r->round, bet->round);

        if (credit->win_kind == WIN_PROMO ? in_round || by_bet
                                          : (in_round && telling_bet(m, credit) == NULL) ||
                                                (by_bet && model_is_win_of(m, credit, r))) {
            return true;
        }
    }
    return false;
}

const struct record *model_settle_beside(struct model *m, const struct record *credit)
{
    const struct command names = {
        .principal = credit->principal, .player = credit->player, .currency = credit->currency};

    if (!m->level_6 || credit->type == COMMAND_SETTLE) {
        return NULL;
    }
    const struct record *bet = model_bet_of(m, credit);
    const bool is_linked = bet != NULL && (bet->seq < credit->seq || !is_old(m, credit->seq));
    const struct record *settle = is_linked ? model_standing_settle(m, &names, bet->round) : NULL;

    return settle != NULL ? settle : model_standing_settle(m, &names, credit->round);
}
