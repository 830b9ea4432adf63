/* Which wins replace a settle.
 *
 * A settle is for the bet that it names, or else for the bets of its round before it. A win is for
 * the bet that it names, and pays only what exceeds a settle for that bet. A win that names none
 * meets any settle of its round that no bet has followed. Amounts never decide, and no other round
 * is touched.
 *
 * A win that corrects another (rules/netting.h) replaces a settle exactly if the old win did.
 *
 * Any other credit of the round may be the same money, unless it is a win for another known bet. It
 * is held until staff say which it is (resolve.c). */
#include <sys/param.h>

#include "statemachine/features/bonus/bonus.h"
#include "statemachine/features/settle/settle.h"
#include "statemachine/rules/related.h"
#include "statemachine/state/settlement.h"

bool settle_of_round(const struct state *s, const struct record *win, struct slice name,
                     struct settle *settle)
{
    struct round round;

    if (name.len == 0 || !TRY(state_round, s, win->principal, win->player, name, &round) ||
        round.provisional.amount_minor == 0 || !slice_equal(round.currency, win->currency)) {
        return false;
    }
    TRY(state_settle, s, round.provisional.seq, settle);
    return true;
}

/* Finds the settle of the round of the win's bet, or else of its own round. */
static bool find_settle(const struct money *m, struct settle *settle)
{
    return settle_of_round(m->state, &m->record,
                           m->has_bet ? m->original.record.round : m->record.round, settle);
}

void hook_stake_counted(const struct state *s, struct round *round, uint64_t seq, int change)
{
    struct provisional *p = &round->provisional;

    if (p->seq == 0) {
        return;
    }
    if (is_legacy(s, LEGACY_GUESSES_SETTLES)) {
        legacy_count_stake(p, seq != s->seq, change);
    } else if (p->amount_minor != 0 && seq > p->seq &&
               !was_legacy(s, seq, LEGACY_GUESSES_SETTLES)) {
        p->later_bets += (uint32_t)change;
    }
}

/* Whether a standing bet of the round is newer than the settle or, at level 4, than the bet that it
 * names. The row counts those that have followed it from level 4 on, and the index has the others.
 */
static bool has_later_bet(const struct state *s, const struct settle *settle)
{
    const struct record *paid = &settle->entry.record;
    const uint64_t counted_from = MAX(paid->seq + 1, s->level_4_seq);
    struct transaction covered = {.seq = paid->seq};
    struct related related;
    struct record r;
    bool found = settle->provisional.later_bets > 0;

    if (paid->bet.len > 0 && is_legacy(s, LEGACY_UNNAMED_WINS)) {
        TRY(state_transaction, s, settle->entry.ids, paid->bet, &covered);
    }
    if (found || covered.seq + 1 == counted_from) {
        return found;
    }
    related_open(&related, s, paid->principal, paid->player);
    related_seek(&related, INDEX_ROUND, paid->round);
    related.after_seq = covered.seq;
    while (!found && related_next(&related, &r) && r.seq < counted_from) {
        found = r.type == COMMAND_BET && related.rolled_by == 0;
    }
    related_close(&related);
    return found;
}

static bool is_for(const struct money *m, const struct settle *settle)
{
    const struct record *win = &m->record, *paid = &settle->entry.record;

    if (win->win_kind == WIN_PROMO) { /* a prize may come on top of any play */
        return false;
    }
    if (m->options.is_only_win && win_settles(win)) { /* it is for all bets, whichever it names */
        return true;
    }
    if (win->bet.len == 0) {
        return !has_later_bet(m->state, settle);
    }
    return m->has_bet && (paid->bet.len > 0 ? slice_equal(win->bet, paid->bet)
                                            : m->original.record.seq < paid->seq);
}

/* Whether a win can be told from the missing one by its bet. The only win of a round cannot. */
static bool names_known_bet(const struct money *m)
{
    return m->has_bet && !m->options.is_only_win;
}

static bool old_win_replaced(const struct money *m, const struct settle *settle)
{
    struct transaction row = {0};
    struct record old;

    TRY(state_record, m->state, m->corrected_seq, &old);
    TRY(state_transaction_of, m->state, &old, &row);
    return row.settle_seq == settle->provisional.seq;
}

static bool replaces(const struct money *m, const struct settle *settle)
{
    if (m->corrected_seq != 0) {
        return old_win_replaced(m, settle) && settle->provisional.takes != SETTLE_TAKES_FINAL;
    }
    if (is_legacy(m->state, LEGACY_GUESSES_SETTLES)) {
        return legacy_win_is_for(m, settle);
    }
    /* Nothing is left to replace, so this win is paid in full. It may still be the missing one, so
     * it counts: the rollback of an earlier win must not bring the settle back beside it. */
    if (!is_legacy(m->state, LEGACY_PAYS_BESIDE_SETTLES) && m->record.win_kind != WIN_PROMO &&
        provisional_left(settle->provisional) == 0 && !names_known_bet(m)) {
        return true;
    }
    return !m->principal.policy.review_settles && settle->provisional.takes != SETTLE_TAKES_FINAL &&
           is_for(m, settle);
}

/* Staff have said that this win would never come. It is paid, and its reason lets reports and
 * reconciliations list it. From level 6 it is held instead. */
static void mark_after_final(struct money *m, const struct settle *settle)
{
    const struct slice id = settle->entry.record.id;

    if (is_legacy(m->state, LEGACY_UNMARKED_REPEATS) || m->record.amount_minor == 0 ||
        !is_for(m, settle)) {
        return;
    }
    struct bytes *reason = exit_buffer(m->state);

    assert(m->record.type == COMMAND_WIN && m->record.reason.len == 0);
    bytes_append(reason, REASON_AFTER_FINAL, strlen(REASON_AFTER_FINAL));
    bytes_append(reason, id.base, id.len);
    m->record.reason = slice_of_bytes(reason);
}

/* Plans the return of what the win replaces. That is netted within the win's record, so a player
 * who has spent the settle gets neither debt nor a shortfall. */
static void replace(struct money *m, enum verdict *verdict)
{
    struct record *win = &m->record;
    struct settle settle;

    if (!find_settle(m, &settle)) {
        return;
    }
    if (settle.provisional.takes == SETTLE_TAKES_FINAL &&
        is_legacy(m->state, LEGACY_PAYS_BESIDE_SETTLES)) {
        mark_after_final(m, &settle);
    }
    if (!replaces(m, &settle) ||
        (m->purse.has_had_bonus && !bonus_may_follow(m, settle.provisional.seq))) {
        return;
    }
    int64_t replaced = MIN(win->amount_minor, provisional_left(settle.provisional));

    m->transaction.settle_seq = settle.provisional.seq;
    m->is_netted = true;
    if (entry_is_held(&settle.entry)) {
        m->purse.review_minor -= replaced;
    } else {
        m->transaction.prepaid_minor = replaced;
    }
    money_plan(m, win->credit, win->debit, replaced, verdict);
    m->withheld = record_provisional_minor(win) > 0;
}

/* Under review_settles, staff compare each of the provider's credits with the open settles. */
static bool awaits_review(const struct money *m)
{
    struct settles settles;

    return m->principal.policy.review_settles && m->record.amount_minor > 0 &&
           TRY(state_settles, m->state, &m->record, SETTLES_ALL, &settles) && settles.n_open > 0;
}

/* A replaced settle counts too, because the rollback of its win brings it back. */
static bool is_beside(const struct money *m, struct slice round, struct settle *settle)
{
    return settle_of_round(m->state, &m->record, round, settle) &&
           settle->provisional.seq != m->transaction.settle_seq;
}

/* Whether the credit may be the money of a settle that it has not replaced. */
static bool may_pay_twice(const struct money *m)
{
    const struct record *credit = &m->record;
    const bool is_prize = credit->win_kind == WIN_PROMO;
    struct settle settle;

    if (is_legacy(m->state, LEGACY_PAYS_BESIDE_SETTLES) || credit->amount_minor == 0 ||
        MUTANT(m->state, MUTANT_PASS_SETTLE)) {
        return false;
    }
    if (m->has_bet && is_beside(m, m->original.record.round, &settle) &&
        (is_prize || is_for(m, &settle))) {
        return true;
    }
    return (is_prize || !names_known_bet(m)) && is_beside(m, credit->round, &settle);
}

bool hook_win_planned(struct money *m, enum verdict *verdict)
{
    if (!m->purse.has_had_settle) {
        return false;
    }
    if (m->bet_in_other_round || (m->has_round && m->round.provisional.amount_minor != 0)) {
        replace(m, verdict);
    }
    return is_legacy(m->state, LEGACY_GUESSES_SETTLES) ? legacy_match_credit(m)
                                                       : may_pay_twice(m) || awaits_review(m);
}
