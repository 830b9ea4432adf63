/* The rules of rollbacks.
 *
 * Guarantees: an original is reversed once, whatever id its rollback comes under; a rollback of
 * something that never moved leaves a tombstone, so that it can't move later; a win that is gone
 * already is made up by house:shortfall or debt, so that the player stays at zero and the books
 * balance.
 *
 * What is found under the original's id, in the order of the questions:
 *   the rollback itself, or neither bet nor win   not_reversible
 *   a call of several items that was applied      not_reversible: each item is, by its own id
 *   nothing                                       tombstone, and its place is marked
 *   a tombstone                                   tombstone, again
 *   another player's, or in another currency      player_mismatch, currency_mismatch: no mark
 *   a win with a fee bound to it (rules_fee.c)    not_reversible, unless that fee is returned
 *   a refusal                                     tombstone, and its place is marked
 *   a bet that has ended, under settlement once   already_settled
 *   reversed before                               applied, nothing moves
 *   a win, of which too little is available, by a
 *     provider whose policy is reject             insufficient_funds: no mark
 *   a bet or a win that moved                     reversed, and its place is marked
 *
 * What is held for a withdrawal is not there to be taken. Where ids are unique per player, another
 * player's transaction is nothing under that id: a rollback that names the wrong player leaves a
 * tombstone, at that player's. */
#include <sys/param.h>

#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/reopening/state_reopening.h"
#include "statemachine/state/settlement.h"

/* Marks the original's id as reversed by this rollback, unless an earlier one did. */
static void mark_original(struct money *m)
{
    struct transaction *t = &m->original.transaction;

    if (t->rolled_by == 0 || MUTANT(m->state, MUTANT_ROLLBACK_TWICE)) {
        t->rolled_by = money_seq(m);
        state_put_transaction(m->state, m->ids, m->record.original, t);
    }
}

/* The record that last moved the original's money, or made it available. Level 2 did not note a
 * reinstatement in the bet's row; it differs from the bet only if it was clamped. */
static int find_movement(const struct state *s, const struct entry_ref *entry, uint64_t *seq,
                         struct fault *fault)
{
    const struct record *original = &entry->record;
    const struct transaction *t = &entry->transaction;
    const struct account house = {ACCOUNT_HOUSE, slice_of("shortfall")};
    wide_sum written_off = 0;

    *seq = MAX(original->seq, MAX(t->released_by, t->reinstated_by));
    if (original->type == COMMAND_BET && s->level >= FEATURE_LEVEL_3 &&
        !state_is_level_3(s, *seq) &&
        state_balance(s, house, original->currency, &written_off, fault) < 0) {
        return -1;
    }
    return written_off == 0 ? 0 : rules_find_old_reinstatement(s, original, seq, fault);
}

int rules_stake_paid(const struct state *s, const struct entry_ref *bet, int64_t *minor,
                     struct fault *fault)
{
    struct record stake;
    uint64_t seq;

    if (find_movement(s, bet, &seq, fault) != 0 || state_record(s, seq, &stake, fault) != 0) {
        return -1;
    }
    *minor = stake.requested_minor - money_house_part(&stake);
    return 0;
}

static int undo_bonus_part(struct money *m, enum verdict *verdict, struct fault *fault)
{
    return m->original.record.type == COMMAND_BET
               ? bonus_return_stake(m, &m->original.record, verdict, fault)
               : bonus_undo_win(m, 0, verdict, fault);
}

int rules_reverse(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct record *original = &m->original.record;
    struct record *r = &m->record;
    int rc;

    if (original->type == COMMAND_SETTLE || m->original.transaction.settle_seq != 0) {
        rc = settle_undo(m, verdict, fault);
    } else if (m->purse.has_had_bonus && undo_bonus_part(m, verdict, fault) != 0) {
        return -1;
    } else if (entry_is_held(&m->original)) {
        /* A held win is all still there, whatever the player has spent or owes. */
        m->purse.review_minor -= r->requested_minor;
        rc = money_take_back(m,
                             &(struct claim_back){original->seq, .held_minor = r->requested_minor},
                             verdict, fault);
    } else {
        uint64_t seq;

        rc = find_movement(m->state, &m->original, &seq, fault) != 0
                 ? -1
                 : money_undo(m, seq, verdict, fault);
    }
    if (rc != 0 || (rc = bonus_collect(m, verdict, fault)) != 0 || *verdict != VERDICT_APPLIED) {
        return rc;
    }
    m->reverses = true;
    mark_original(m);
    return original->type == COMMAND_WIN ? settlement_remove_win(m->state, m->ids, original, fault)
                                         : 0;
}

/* The original is a call's id, and this the record of its first item, or of the one that refused.
 */
static enum verdict of_call(struct money *m, const struct record *item)
{
    enum verdict verdict =
        verdict_is_success(item->verdict) ? VERDICT_NOT_REVERSIBLE : money_check_owner(m);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    mark_original(m);
    return VERDICT_TOMBSTONE;
}

/* Under settlement once, a win or a rollback ends a bet. A protocol that can undo the first
 * rollback needs the second. 1, 0 or -1. */
static int has_ended(const struct money *m, struct fault *fault)
{
    const struct record *original = &m->original.record;
    const struct transaction *row = &m->original.transaction;
    struct bet_standing bet = {original->verdict == VERDICT_APPLIED, .wins = (int64_t)row->wins};

    if (original->type != COMMAND_BET || m->principal.policy.settlement != SETTLEMENT_ONCE ||
        (m->state->adoption != NULL && m->state->adoption->verdict == VERDICT_APPLIED)) {
        return 0;
    }
    if (bet.exists && row->rolled_by != 0) {
        return !m->command->reverses_rollback || m->state->level < FEATURE_LEVEL_3;
    }
    if (decided_amend_bet(m, original->id, &bet, fault) != 0) {
        return -1;
    }
    return bet.exists && bet.wins > 0 && !MUTANT(m->state, MUTANT_SETTLE_TWICE);
}

/* The original is there, as a record. */
static int of_record(struct money *m, const struct record *original, enum verdict *verdict,
                     struct fault *fault)
{
    const struct transaction *t = &m->original.transaction;
    bool undoes = original->type == COMMAND_ROLLBACK && m->command->reverses_rollback;

    if (original->type != COMMAND_BET && original->type != COMMAND_WIN && !undoes) {
        *verdict = VERDICT_NOT_REVERSIBLE;
        return 0;
    }
    if (original->type == COMMAND_WIN) {
        money_turn_around(m);
    }
    *verdict = money_check_owner(m);
    if (*verdict != VERDICT_APPLIED) {
        return 0;
    }
    if (t->fee_minor > 0 && t->rolled_by == 0 && !m->command->returns_fee) {
        *verdict = VERDICT_NOT_REVERSIBLE;
        return 0;
    }
    if (undoes) { /* it would leave out a decision that the rollback has reversed */
        int rc = decided_find(m->state, decided_id(m, original->original), fault);

        *verdict = rc == 1 ? VERDICT_NOT_REVERSIBLE : VERDICT_APPLIED;
        return rc < 0 ? -1 : rc == 1 ? 0 : rules_reinstate(m, verdict, fault);
    }
    m->record.requested_minor = original->amount_minor;
    int ended = has_ended(m, fault);

    if (ended != 0) {
        *verdict = VERDICT_ALREADY_SETTLED;
        return ended < 0 ? -1 : 0;
    }
    if (original->verdict != VERDICT_APPLIED) {
        mark_original(m);
        *verdict = VERDICT_TOMBSTONE;
    } else if (t->rolled_by == 0 || MUTANT(m->state, MUTANT_ROLLBACK_TWICE)) {
        return rules_reverse(m, verdict, fault);
    } else if (original->type == COMMAND_BET && m->state->level >= FEATURE_LEVEL_3) {
        m->original.transaction.repeats++;
        money_put_original(m);
    }
    return 0;
}

static void inherit(struct money *m, struct slice *own, struct slice originals)
{
    if (originals.len > 0 && !slice_equal(*own, originals)) {
        *own = originals;
        m->transaction.inherited = true;
    }
}

/* A tombstone would reject a resent original with all that belongs to it: its win, or the other
 * items of its call. The rollback therefore waits for a waiver, and then for a listed original. */
static int awaits_original(const struct money *m, struct fault *fault)
{
    struct rejection_name name = {m->ids, .id = m->command->original};
    uint64_t number;

    if (!state_is_reopening(m->state) || m->original.transaction.rolled_by != 0 ||
        m->state->adoption != NULL) {
        return 0;
    }
    int rc = m->state->has_waiver ? state_find_rejection(m->state, &name, &number, fault) : 1;

    name.step = STEP_OF_ITEM;
    return rc != 0 ? rc : state_find_rejection(m->state, &name, &number, fault);
}

static int leave_tombstone(struct money *m, enum verdict *verdict, struct fault *fault)
{
    int rc = awaits_original(m, fault);

    if (rc != 0) {
        *verdict = VERDICT_UNKNOWN_TRANSACTION;
        return rc < 0 ? -1 : 0;
    }
    if (!MUTANT(m->state, MUTANT_LOSE_TOMBSTONE)) {
        mark_original(m);
    }
    *verdict = VERDICT_TOMBSTONE;
    return 0;
}

int rules_rollback(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct command *c = m->command;
    const struct record *original = &m->original.record;
    struct transaction *t = &m->original.transaction;
    int rc = decided_stops(m->state, decided_id(m, c->original), verdict, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    *t = (struct transaction){0};
    rc = state_entry(m->state, m->ids, c->original, &m->original, fault);
    if (rc < 0) {
        return -1;
    }
    if (slice_equal(c->id, c->original) || t->seq > m->state->seq) { /* itself, or its own call */
        *verdict = VERDICT_NOT_REVERSIBLE;
    } else if (t->seq == 0) {
        return leave_tombstone(m, verdict, fault);
    } else if (rc == 0) {
        *verdict = of_call(m, original);
    } else if (of_record(m, original, verdict, fault) != 0) {
        return -1;
    } else if (verdict_is_success(*verdict) && m->state->level >= FEATURE_LEVEL_2) {
        inherit(m, &m->record.round, original->round);
        inherit(m, &m->record.game, original->game);
    }
    return 0;
}
