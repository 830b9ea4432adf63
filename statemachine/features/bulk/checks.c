/* Which wins, plays and locks a job leaves alone.
 *
 * A job takes only what needs no judgement. Whatever else has happened to a win needs a person who
 * reads its round. Each check returns false once the row has its result. */
#include "statemachine/features/bulk/private.h"

#include <sys/param.h>

#include "statemachine/features/stops/stops.h"
#include "statemachine/rules/fees/request.h"
#include "statemachine/rules/stake/stake.h"
#include "statemachine/state/changed_play.h"
#include "statemachine/state/settlement.h"

static bool refuse(struct row_case *r, enum verdict verdict)
{
    r->result.state = BULK_REFUSED;
    r->result.verdict = verdict;
    return false;
}

static bool is_done(struct row_case *r)
{
    r->result.state = BULK_ALREADY_DONE;
    return false;
}

/* A lock by compliance is stronger, so its rule must run even if the player is locked. */
static bool check_lock(struct row_case *r, const struct player *p)
{
    const struct command *c = &r->step.command;
    const bool strengthens = c->withdrawals_locked && !p->locked_by_compliance &&
                             (rules_sender_rights(r->state, c).scopes & SCOPE_COMPLIANCE) != 0;

    r->was_locked = c->withdrawals_locked && p->withdrawals_locked;
    return p->withdrawals_locked != c->withdrawals_locked || strengthens || is_done(r);
}

/* ---- A void or a release ---- */

/* Whether the win's bet does not stand, or its round has ever lost a stake. */
static bool lacks_stake(const struct state *s, const struct entry_ref *win)
{
    uint64_t lost_seq = 0;
    struct entry_ref bet;

    if (win->record.bet.len > 0) {
        return !TRY(settlement_find_bet, s, win->ids, &win->record, &bet) ||
               bet.transaction.rolled_by != 0;
    }
    if (win->record.round.len > 0) {
        TRY(settlement_lost_stake, s, &win->record, &lost_seq);
    }
    return lost_seq != 0;
}

/* Such a hold says nothing about the credit's own play. */
static bool is_held_by_ceiling(const struct entry_ref *credit)
{
    const enum hold_cause cause = credit->transaction.hold_cause;

    return cause == HOLD_CAUSE_MAX_WIN || cause == HOLD_CAUSE_MAX_LOSS ||
           cause == HOLD_CAUSE_STOPPED || cause == HOLD_CAUSE_CURRENCY;
}

/* A request's adjustments go with its last win, so the void of another win depends on this one.
 * So does the void of an adjustment that pays. */
static bool shares_adjustments(const struct state *s, const struct entry_ref *credit)
{
    struct request_entries request;

    request_read(s, credit, &request);
    bool has_credit = false;
    struct record adjustment;

    for (unsigned i = 0; i < request.adjustments.n; i++) {
        TRY(state_record, s, request.adjustments.seqs[i], &adjustment);
        has_credit |= adjustment.credit.kind == ACCOUNT_PLAYER;
    }
    return has_credit || (request.adjustments.n > 0 && request.paying.n > 1);
}

static bool is_credit_of_row(const struct record *e, const struct bulk_row *row)
{
    return (e->type == COMMAND_WIN || e->type == COMMAND_ADJUST) && e->verdict == VERDICT_APPLIED &&
           e->credit.kind == ACCOUNT_PLAYER && slice_equal(e->player, row->player) &&
           slice_equal(e->currency, row->currency) && e->requested_minor == row->amount_minor;
}

/* A win that its provider has rolled back may have a successor, which staff had voided too. */
static bool check_reversed(struct row_case *r, const struct entry_ref *win)
{
    const struct bulk_order *order = &r->job->order;

    if (order->operation == BULK_RELEASE || (order->include & BULK_RESENT) != 0 ||
        stake_is_void(r->state, win->transaction.rolled_by) ||
        !bulk_play_was_resent(r->state, win)) {
        return is_done(r);
    }
    r->result.state = BULK_SKIPPED;
    r->result.notices = BULK_RESENT;
    return false;
}

static bool check_win(struct row_case *r)
{
    const struct bulk_order *order = &r->job->order;
    const bool releases = order->operation == BULK_RELEASE;
    struct state *s = r->state;
    struct entry_ref win;
    struct id_space ids;

    TRY(state_id_space, s, order->provider, r->row.player, &ids);
    if (!TRY(state_entry, s, ids, r->row.id, &win)) {
        return refuse(r, VERDICT_UNKNOWN_TRANSACTION);
    }
    const struct transaction *t = &win.transaction;

    r->result.win_ms = win.record.at_ms;
    if (!is_credit_of_row(&win.record, &r->row)) {
        return refuse(r, VERDICT_OTHER_WIN);
    }
    if (t->rolled_by != 0) {
        return check_reversed(r, &win);
    }
    if (releases && t->released_by != 0) {
        return is_done(r);
    }
    if ((releases || order->only_held) && !entry_is_held(&win)) {
        return refuse(r, VERDICT_WIN_NOT_HELD);
    }
    if (t->settle_seq != 0 || t->prepaid_minor != 0 ||
        (releases && (!is_held_by_ceiling(&win) || t->in_changed_play || lacks_stake(s, &win)))) {
        return refuse(r, VERDICT_DECIDE_SINGLY);
    }
    if (r->row.is_early &&
        (win.record.bonus.id.len > 0 || (!releases && shares_adjustments(s, &win)))) {
        return refuse(r, VERDICT_TOO_MANY_ROWS);
    }
    r->result.notices |= releases && stop_covers_credit(s, &win) ? BULK_STOP_ACTIVE : 0;
    r->result.notices |= bulk_play_was_resent(s, &win) ? BULK_RESENT : 0;
    return true;
}

/* ---- A version ---- */

static bool has_bonus(const struct state *s, const struct changed_play *play)
{
    struct play_member member;

    for (uint64_t seq = play->last_member; TRY(changed_play_next, s, play, &seq, &member);) {
        if (member.entry.record.bonus.id.len > 0) {
            return true;
        }
    }
    return false;
}

/* A restore can give the row's seq to another entry, so the id must agree. */
static bool find_entry(const struct row_case *r, struct entry_ref *e)
{
    const struct state *s = r->state;
    const struct bulk_row *row = &r->row;

    if (row->seq > s->seq) {
        return false;
    }
    TRY(state_record, s, row->seq, &e->record);
    if (!slice_equal(e->record.id, row->id) || !slice_equal(e->record.player, row->player)) {
        return false;
    }
    TRY(state_id_space, s, e->record.principal, row->player, &e->ids);
    return true;
}

/* The row must be the play's open one, and state its difference as it is now. */
static bool check_play(struct row_case *r)
{
    const struct bulk_order *order = &r->job->order;
    struct entry_ref e = {.transaction.seq = 0};
    struct state *s = r->state;
    struct changed_play play;
    struct record first;
    struct versions v;
    uint64_t member;

    if (!find_entry(r, &e)) {
        return refuse(r, VERDICT_OTHER_ROW);
    }
    if (!slice_equal(e.record.principal, order->provider) ||
        !slice_equal(e.record.currency, r->row.currency)) {
        return refuse(r, VERDICT_OTHER_WIN);
    }
    TRY(changed_play_member_of, s, &e.record, &member);
    TRY(changed_play_of_entry, s, member, &play);
    TRY(changed_play_versions_at, s, &e.record, &v);
    if (v.open_seq != r->row.seq || v.difference_minor != r->row.amount_minor) {
        TRY(changed_play_versions, s, &play, &v);
        return play.id != 0 && v.open_seq == 0 ? is_done(r) : refuse(r, VERDICT_OTHER_ROW);
    }
    if (r->row.is_early && has_bonus(s, &play)) {
        return refuse(r, VERDICT_TOO_MANY_ROWS);
    }
    TRY(state_record, s, MIN(play.id, r->row.seq), &first);
    r->result.win_ms = first.at_ms;
    if (v.has_voided_credit && slice_is(order->category, "provider")) {
        r->result.notices |= BULK_VOIDED_WIN;
    }
    if (!slice_is(order->category, "casino") && stop_covers_credit(s, &e)) {
        r->result.notices |= BULK_STOP_ACTIVE;
    }
    return true;
}

bool bulk_check_row(struct row_case *r, const struct player *player)
{
    switch (r->job->order.operation) {
    case BULK_VOID:
    case BULK_RELEASE:
        return check_win(r);
    case BULK_RESOLVE:
        return check_play(r);
    case BULK_LOCK:
    case BULK_UNLOCK:
        return check_lock(r, player);
    default:
        return true;
    }
}
