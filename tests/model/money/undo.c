/* Reversals start from the postings of what they undo (law 1). */
#include "tests/model/bonus/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"

/* The newest rollback that reversed or reinstated the bet, or else the bet. */
static const struct record *last_movement(struct model *m, const struct record *bet)
{
    const struct record *r = newest_of(m, bet->player);

    while (r != bet &&
           (r->verdict != VERDICT_APPLIED || m->notes[r->seq - 1].subject_seq != bet->seq)) {
        r = older_than(m, r);
    }
    return r;
}

int64_t model_own_stake(struct model *m, const struct record *bet)
{
    const struct record *stake = last_movement(m, bet);

    return stake->amount_minor + model_owed(stake);
}

enum verdict model_undo_bet(struct model *m, struct deed *d, const struct record *bet)
{
    const struct record *stake = last_movement(m, bet);
    int64_t own = model_own_stake(m, bet);
    enum verdict verdict = model_move(m, d, d->debit, d->credit, own);

    model_move(m, d, d->debit, shortfall_account(), d->asked - own);
    return verdict == VERDICT_APPLIED
               ? model_pay_bonus(
                     m, d, own,
                     (struct m_claim){stake->seq, .repaid_minor = stake->reinstates
                                                                      ? model_repaid_by(m, stake)
                                                                      : 0})
               : verdict;
}

enum verdict model_undo_win(struct model *m, struct deed *d, const struct record *win)
{
    uint64_t seq = win->held ? model_end(m, win, "release")->transaction.seq : win->seq;
    const uint64_t retaken_by = transaction_of(m, win)->retaken_by;

    if (retaken_by != 0 && win->credit.kind == ACCOUNT_PLAYER) { /* it came back in full */
        return model_take_credit(m, d, &m->records[retaken_by - 1],
                                 m->records[retaken_by - 1].amount_minor);
    }
    if (win->type == COMMAND_SETTLE || m->notes[win->seq - 1].settle_seq != 0) {
        return model_undo_settled(m, d, win);
    }
    if (win->debit.kind == ACCOUNT_PLAYER) { /* a negative adjustment */
        return model_move(m, d, d->debit, d->credit, d->asked);
    }
    if (seq == 0) {
        d->review_minor = -d->asked;
        return model_move(m, d, d->debit, d->credit, d->asked);
    }
    return model_take_credit(m, d, &m->records[seq - 1], d->asked);
}

bool model_keeps_reversed(struct model *m, const struct record *r, const struct record *original)
{
    uint64_t first = transaction_of(m, original)->rolled_by;

    return first != 0 && r->seq >= first && r->type == COMMAND_ROLLBACK &&
           r->verdict == VERDICT_APPLIED && slice_equal(r->principal, original->principal) &&
           slice_equal(r->original, original->id) &&
           (r->actor.len > 0 || transaction_of(m, r)->rolled_by == 0);
}

/* Level 2 accepted the undoing of a repeated rollback, but left no mark. */
static bool undone_at_level_2(struct model *m, const struct record *rollback)
{
    for (const struct record *r = newest_of(m, rollback->player); r != rollback;
         r = older_than(m, r)) {
        if (is_old(m, r->seq) && r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED &&
            slice_equal(r->principal, rollback->principal) &&
            slice_equal(r->original, rollback->id)) {
            return rollback->actor.len == 0;
        }
    }
    return false;
}

enum verdict model_undo_rollback(struct model *m, struct deed *d, const struct record *rollback)
{
    const struct record *bet = model_record(m, d->c, rollback->original);
    unsigned standing = 0;

    if (model_fee_bars_rollback(m, rollback)) {
        return VERDICT_NOT_REVERSIBLE;
    }
    if (bet == NULL || !model_keeps_reversed(m, rollback, bet)) {
        return VERDICT_APPLIED;
    }
    if (bet->type != COMMAND_BET) { /* a repeated rollback did nothing that could be undone */
        return transaction_of(m, bet)->rolled_by == rollback->seq ? VERDICT_NOT_REVERSIBLE
                                                                  : VERDICT_APPLIED;
    }
    d->marks = transaction_of(m, rollback);
    for (const struct record *r = newest_of(m, bet->player); r != bet; r = older_than(m, r)) {
        standing += r == rollback || (model_keeps_reversed(m, r, bet) && !undone_at_level_2(m, r));
    }
    if (standing > 1 || model_round(m, bet->principal, bet->player, bet->round)->voided) {
        return VERDICT_APPLIED;
    }
    return model_take_stake(m, d, bet);
}

enum verdict model_take_stake(struct model *m, struct deed *d, const struct record *bet)
{
    const struct record *refund = last_movement(m, bet);

    model_reinstate(d, bet);
    model_split_undo(m, d, bet);
    int64_t freed = model_bonus_pays(m, d);

    d->bonus.from_house =
        -smaller(m->notes[refund->seq - 1].bonus.from_house, freed > 0 ? freed : 0);
    return model_take_credit(m, d, refund, refund->amount_minor);
}

enum verdict model_book_again(struct model *m, struct deed *d, const struct record *entry)
{
    const struct record *undo = &m->records[transaction_of(m, entry)->rolled_by - 1];
    int64_t written_off = 0;

    model_reinstate(d, entry);
    if (entry->debit.kind == ACCOUNT_PLAYER) {
        return model_take_credit(m, d, undo, d->asked);
    }
    for (const struct posting *p = undo->postings; p < undo->postings + undo->n_postings; p++) {
        if (p->debit.kind == ACCOUNT_HOUSE && p->credit.kind == ACCOUNT_PROVIDER) {
            written_off = p->amount_minor;
        }
    }
    const enum verdict verdict = model_move(m, d, d->debit, d->credit, d->asked - written_off);

    model_move(m, d, d->debit, shortfall_account(), written_off);
    model_split_retake(m, d, entry);
    return verdict == VERDICT_APPLIED ? model_pay_bonus(m, d, d->asked - written_off,
                                                        (struct m_claim){.credit_seq = undo->seq})
                                      : verdict;
}
