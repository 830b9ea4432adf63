/* Decides which wins replace a settle.
 *
 * A settle covers the bet that it names, or else all bets that its round had before the settle. The
 * amount of a win never decides, and only the round of the win or of its bet is considered:
 *   a win that names a bet          replaces a settle that covers that bet
 *   a win that names no bet         replaces the settle, unless a later bet of the round stands
 *   the only win of a round         replaces the settle, whichever bet the win names
 *   a promotional win               replaces nothing
 *   a win that corrects another     replaces the settle if and only if the old win did
 *
 * A correcting win takes the place of the old win (rules/netting.h). If a win of 200 has replaced a
 * settle, so does its correction to 250.
 *
 * No win replaces a final settle, and no new win replaces a settle under the policy review_settles.
 *
 * A credit of the round that replaces nothing may still be the money that the settle has paid,
 * unless it is a win for another known bet. Such a credit is held until staff say which it is
 * (resolve.c). */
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

/* Whether a bet of the round that still stands is newer than the settle. At level 4, a settle that
 * names a bet is dated by that bet. The round's row counts the later bets from level 4 on, and
 * older bets are looked up in the index. */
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
    /* The win covers every bet, whichever it names. */
    if (m->options.is_only_win && win_settles(win)) {
        return true;
    }
    if (win->bet.len == 0) {
        return !has_later_bet(m->state, settle);
    }
    return m->has_bet && (paid->bet.len > 0 ? slice_equal(win->bet, paid->bet)
                                            : m->original.record.seq < paid->seq);
}

/* Whether the win's bet tells it apart from the missing win. That is not so for the only win of a
 * round, which covers all of the round's bets. */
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
    /* Nothing of the settle is left, so this win is paid in full. It may still be the missing win,
     * so it is counted against the settle. Otherwise the rollback of an earlier win would restore
     * the settle, and the player would have both. */
    if (!is_legacy(m->state, LEGACY_PAYS_BESIDE_SETTLES) && m->record.win_kind != WIN_PROMO &&
        provisional_left(settle->provisional) == 0 && !names_known_bet(m)) {
        return true;
    }
    return !m->principal.policy.review_settles && settle->provisional.takes != SETTLE_TAKES_FINAL &&
           is_for(m, settle);
}

/* Marks a win that staff, by making the settle final, have said would never come. At level 5 the
 * win is paid, with a reason by which reports and reconciliations list it. From level 6 the win is
 * held instead. */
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

/* Plans the return to the provider of the part of the settle that the win replaces. The return is
 * netted within the win's record, so a player who has spent the settle gets neither debt nor a
 * shortfall. */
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

/* Whether `round` has a standing settle that this credit does not replace. A settle that other wins
 * have fully replaced counts too, because their rollback would restore it. */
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
