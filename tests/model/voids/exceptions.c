/* The rows of the exceptions report, each of which staff close once. */
#include <stdio.h>

#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

/* ---- Which entries have a row ---- */

static bool is_listed_rejection(struct model *m, const struct record *r)
{
    const struct m_transaction *t = transaction_of(m, r);
    const struct command bet = {.principal = r->principal,
                                .id = r->type == COMMAND_BET ? r->id : r->original,
                                .player = r->player,
                                .currency = r->currency};

    if (r->type == COMMAND_CHARGEBACK) {
        return r->verdict != VERDICT_ROLLED_BACK;
    }
    if (slice_is(r->category, "unpaid") && r->type == COMMAND_DEPOSIT) {
        const struct table_key key = table_key2(r->gateway, r->id);
        const struct unallocated *set_aside = table_at(&m->unallocated, &key);

        return (t->is_paired || slice_equal(r->principal, r->gateway)) && set_aside->seq == 0;
    }
    if (slice_is(r->category, "unpaid")) {
        return t->rolled_by == 0;
    }
    return m->notes[r->seq - 1].lacks_stake &&
           (model_is_overtaken(m, &bet) ||
            (r->type == COMMAND_BET &&
             model_has_unnamed_win(m, r->principal, r->player, r->round)));
}

static bool has_standing_settle(struct model *m, const struct record *r, uint64_t before_seq)
{
    for (const struct record *s = newest_of(m, r->player); s != NULL; s = older_than(m, s)) {
        if (s->type == COMMAND_SETTLE && slice_equal(s->principal, r->principal) &&
            slice_equal(s->round, r->round)) {
            return s->seq < before_seq && model_stands(m, s);
        }
    }
    return before_seq <= m->seq; /* a released win's settle is then in the round of its bet */
}

/* For the entry of a win, or its release. */
static bool is_listed_win(struct model *m, const struct record *r, const struct record *win)
{
    const struct m_note *note = &m->notes[win->seq - 1];
    const struct record *bet = model_linked_bet(m, win);

    if (!model_stands(m, win)) {
        return false;
    }
    if (m->notes[r->seq - 1].lacks_stake &&
        (bet == NULL || !model_stands(m, bet) ||
         (note->is_for_round && (note->lacks_stake || note->cause == HOLD_CAUSE_STAKE_VOIDED)))) {
        return true;
    }
    if (slice_is(r->category, "missing_win")) { /* other wins had replaced a part of the settle */
        const struct record *undo = older_than(m, r);
        const uint64_t settle_seq = m->notes[undo->seq - 1].subject_seq;

        return note->settle_seq != settle_seq && undo->requested_minor < r->requested_minor &&
               undo->requested_minor < m->records[settle_seq - 1].amount_minor;
    }
    if (record_final_settle(r).len > 0) {
        return model_transaction(m, r->principal, r->player, record_final_settle(r))->rolled_by ==
               0;
    }
    return slice_is(r->category, "another_win") && has_standing_settle(m, win, r->seq);
}

/* The provider has returned a stake, and the player keeps its win. */
static bool is_listed_rollback(struct model *m, const struct record *r, const struct record *bet)
{
    return m->notes[r->seq - 1].follows_win && transaction_of(m, bet)->rolled_by == r->seq &&
           (model_has_standing_win(m, bet) ||
            model_has_unnamed_win(m, bet->principal, bet->player, bet->round) ||
            has_standing_settle(m, bet, UINT64_MAX));
}

static bool is_listed_payout(struct model *m, const struct record *r)
{
    const struct record *end =
        r->type == COMMAND_WITHDRAW_RETURN ? &m->records[m->notes[r->seq - 1].deposit_seq - 1] : r;
    const struct record withdrawal = {
        .principal = end->principal, .id = end->original, .player = end->player};

    if (r->type == COMMAND_WITHDRAW_RETURN) {
        return model_hold(m, end->principal, end->player, end->original)->paid_after_return;
    }
    return r->category.len > 0 && (r->type == COMMAND_WITHDRAW_CONFIRM ||
                                   model_end(m, &withdrawal, "confirm")->transaction.seq < r->seq);
}

bool model_has_exception(struct model *m, const struct record *r)
{
    const uint64_t subject_seq = m->notes[r->seq - 1].subject_seq;
    const struct record *subject = subject_seq != 0 ? &m->records[subject_seq - 1] : r;

    if (r->imported) {
        return false;
    }
    if (r->verdict != VERDICT_APPLIED) {
        return is_listed_rejection(m, r);
    }
    if (r->bonus.exception != BONUS_NO_EXCEPTION ||
        (r->bonus.state >= BONUS_FORFEITED && r->bonus.won_minor > 0 &&
         r->type != COMMAND_ROLLBACK && transaction_of(m, r)->rolled_by == 0)) {
        return true;
    }
    switch (r->type) {
    case COMMAND_WIN:
    case COMMAND_WIN_RELEASE:
        return is_listed_win(m, r, subject);
    case COMMAND_ROLLBACK:
        return is_listed_rollback(m, r, subject);
    case COMMAND_WITHDRAW_CONFIRM:
    case COMMAND_WITHDRAW_CANCEL:
    case COMMAND_WITHDRAW_RETURN:
        return is_listed_payout(m, r);
    default:
        return false;
    }
}

/* ---- Closing ---- */

/* The entry that a correction or a decision names by its seq, id and player; or NULL. */
static const struct record *named_row(struct model *m, const struct command *c)
{
    uint64_t seq;

    if (slice_number(c->original, &seq) != 0 || seq == 0 || seq > m->seq) {
        return NULL;
    }
    const struct record *r = &m->records[seq - 1];

    return slice_equal(r->id, c->payload) && slice_equal(r->player, c->player) ? r : NULL;
}

static enum verdict check_open(struct model *m, const struct command *c, const struct record *row)
{
    if ((record_is(row, "after_void") || row->type == COMMAND_ROLLBACK) &&
        row->seq > m->level_10_seq &&
        model_versions(m, model_play_of_row(m, row)).open_seq == row->seq) {
        return VERDICT_WHICH_VERSION;
    }
    for (const struct record *r = newest_of(m, row->player); r != row; r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && slice_equal(r->original, c->original) &&
            (r->type == COMMAND_CORRECTION ||
             (r->type == COMMAND_RESOLVE && r->category.len == 0))) {
            return VERDICT_ALREADY_RESOLVED;
        }
    }
    return model_has_exception(m, row) ? VERDICT_APPLIED : VERDICT_OTHER_ROW;
}

enum verdict model_check_resolves(struct model *m, const struct command *c)
{
    const struct record *row = named_row(m, c);

    return row != NULL && slice_equal(row->currency, c->currency) ? check_open(m, c, row)
                                                                  : VERDICT_OTHER_ROW;
}

void model_resolve(struct model *m, const struct command *c, struct outcome *o)
{
    const struct record *row = named_row(m, c);
    struct command full;

    if (row == NULL) {
        o->verdict = VERDICT_OTHER_ROW;
        return;
    }
    struct record named = *row; /* the decision's id is made of the row's seq */
    char stem[sizeof "dismiss-" + ID_MAX];

    snprintf(stem, sizeof stem, "%s%.*s", c->category.len == 0 ? "dismiss-" : "",
             (int)c->original.len, c->original.base);
    named.id = slice_of(stem);
    struct deed d = model_follow_up(c, &named, model_end(m, &named, "resolve"), &full);

    if (d.own->seq != 0 && slice_equal(m->records[d.own->seq - 1].category, c->category)) {
        model_first_answer(m, d.own, c->origin, o);
        return;
    }
    if (d.own->seq != 0) {
        o->verdict = VERDICT_ALREADY_RESOLVED;
        return;
    }
    o->verdict = c->category.len > 0 ? model_take_version(m, c, row->seq) : check_open(m, c, row);
    if (o->verdict == VERDICT_APPLIED) {
        full.gateway = slice_of("");
        full.original = c->original;
        full.category = c->category;
        d.asked = c->category.len > 0 ? 0 : d.asked;
        model_write_down(m, &d, VERDICT_APPLIED, o);
    }
}
