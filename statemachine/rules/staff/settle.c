#include "statemachine/rules/staff/settle.h"

#include <sys/param.h>

#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/staff/round_guard.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/related.h"

/* ---- Paying ---- */

static int find_names(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct command *c = m->command;
    struct record *r = &m->record;

    if (money_currency(m, c->currency, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED &&
        (decimal_to_minor(c->amount, m->currency->scale, &r->requested_minor) != 0 ||
         r->requested_minor == 0)) {
        *verdict = VERDICT_BAD_AMOUNT;
    }
    if (*verdict == VERDICT_APPLIED &&
        (money_player(m, verdict, fault) != 0 || rules_find_round(m, fault) != 0)) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED && !m->has_round) {
        *verdict = VERDICT_UNKNOWN_ROUND;
    }
    return 0;
}

/* Reports count the settle under the game of its round's first record. Returns whether the settle
 * needs a review: 1, 0 or -1. */
static int read_round(struct money *m, struct fault *fault)
{
    struct record *r = &m->record, first;
    struct related related;

    related_open(&related, m->state, r->principal, r->player);
    related_seek(&related, INDEX_ROUND, r->round);
    int rc = related_next(&related, &first, fault);

    related_close(&related);
    if (rc < 1) { /* a tombstone has closed the round, which has no entry */
        return rc < 0 ? -1 : settle_is_doubtful(m, 0, fault);
    }
    r->game = first.game;
    return settle_is_doubtful(m, first.seq, fault);
}

static int check(struct money *m, enum verdict *verdict, struct fault *fault)
{
    if (!slice_equal(m->round.currency, m->record.currency)) {
        *verdict = VERDICT_CURRENCY_MISMATCH;
    } else if (rules_eligible(m, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED && m->round.provisional.amount_minor != 0) {
        *verdict = VERDICT_SETTLE_STANDS;
    }
    return *verdict == VERDICT_APPLIED && !settle_is_rebooked(m)
               ? round_guard_check(m->state, m->command, verdict, fault)
               : 0;
}

/* The record is the provider's, so that staff release and void it like any win. Its id has a
 * suffix, because staff may well choose the id of the missing win. A rejection leaves the id free.
 */
int rules_settle(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct command as_provider = *c;
    char id[RECORD_ID_MAX];
    struct money m;

    if (money_begin(&m, s, c, fault) != 0 || money_principal(&m, &d->verdict, fault) != 0) {
        return -1;
    }
    as_provider.principal = c->provider;
    as_provider.id = id_with_suffix(c->id, ':', SETTLE_ID_SUFFIX, id);
    int rc = d->verdict != VERDICT_APPLIED
                 ? 1
                 : money_begin_new(&m, s, &as_provider, find_names, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    m.effect = COMMAND_WIN;
    m.record.actor = c->principal;
    rc = read_round(&m, fault);
    as_provider.needs_review = rc == 1;
    if (rc < 0 || check(&m, &verdict, fault) != 0 ||
        (verdict == VERDICT_APPLIED && rules_win(&m, &verdict, fault) != 0)) {
        return -1;
    }
    if (verdict == VERDICT_APPLIED) {
        return state_count_open_settle(s, &m.record, 1, fault) != 0
                   ? -1
                   : money_book(&m, verdict, d, fault);
    }
    d->verdict = verdict;
    return 0;
}

/* ---- Replacing ---- */

/* Takes the settle of this round unless *best has something left to replace. */
static int consider_round(const struct money *m, struct slice name, struct provisional *best,
                          struct fault *fault)
{
    const struct record *win = &m->record;
    struct round round;
    int rc = name.len == 0 || provisional_left(*best) > 0
                 ? 0
                 : state_round(m->state, win->principal, win->player, name, &round, fault);

    if (rc == 1 && round.provisional.amount_minor != 0 &&
        slice_equal(round.currency, win->currency)) {
        *best = round.provisional;
    }
    return rc < 0 ? -1 : 0;
}

/* Whether the win may be for a play that began after the settle, under a reused round id. A round
 * from below level 3 has no legs, so only its reopening shows that. */
static bool may_be_of_later_play(const struct money *m, uint64_t settle_seq)
{
    return (m->has_bet ? m->original.record.seq : MAX(m->round.leg.since, m->round.reopened_by)) >
           settle_seq;
}

int settle_replace(struct money *m, enum verdict *verdict, struct fault *fault)
{
    struct record *win = &m->record;
    struct provisional best = {0};
    struct settle settle;

    if (consider_round(m, m->has_bet ? m->original.record.round : slice_of(""), &best, fault) !=
            0 ||
        consider_round(m, win->round, &best, fault) != 0) {
        return -1;
    }
    if (best.seq == 0 || may_be_of_later_play(m, best.seq)) {
        return 0;
    }
    int follows = m->purse.has_had_bonus ? bonus_may_follow(m, best.seq, fault) : 1;

    if (follows < 1) {
        return follows;
    }
    int64_t replaced = MIN(win->amount_minor, provisional_left(best));

    if (state_settle(m->state, best.seq, &settle, fault) != 0 ||
        money_plan(m, win->credit, win->debit, replaced, verdict, fault) != 0) {
        return -1;
    }
    m->transaction.settle_seq = best.seq;
    if (entry_is_held(&settle.entry)) {
        m->purse.review_minor -= replaced;
    } else {
        m->transaction.prepaid_minor = replaced;
    }
    return 0;
}

/* ---- Undoing ---- */

/* Adds the debt that an entry repaid when it became available, up to `most_minor`. */
static int add_repaid(const struct state *s, const struct entry_ref *entry, int64_t most_minor,
                      int64_t *repaid_minor, struct fault *fault)
{
    const struct transaction *row = &entry->transaction;
    int64_t paid = entry->record.amount_minor - row->prepaid_minor, repaid;
    struct record credit = entry->record;

    if (entry_is_held(entry) || most_minor <= 0) {
        return 0;
    }
    if (row->released_by != 0) {
        if (state_record(s, row->released_by, &credit, fault) != 0) {
            return -1;
        }
        paid = credit.requested_minor;
    }
    if (money_repaid(s, &credit, paid, &repaid, fault) != 0) {
        return -1;
    }
    *repaid_minor += MIN(repaid, most_minor);
    return 0;
}

/* What a reversal takes from the player's holds and available money. */
struct undoing {
    int64_t restored_minor; /* of the provisional win */
    int64_t held_minor;     /* negative if more is held afterwards */
    struct claim_back claim;
};

static int measure_void(struct money *m, const struct settle *settle, struct undoing *u,
                        struct fault *fault)
{
    int64_t left = provisional_left(settle->provisional);

    m->record.requested_minor = left;
    u->held_minor = entry_is_held(&settle->entry) ? left : 0;
    u->claim.owed_minor = left - u->held_minor;

    /* If the house wrote it off, the win or a new settle would pay it again, so it becomes debt. */
    if (m->principal.policy.shortfall == SHORTFALL_CLAMP) {
        u->claim.repaid_minor = u->claim.owed_minor;
        return 0;
    }
    return add_repaid(m->state, &settle->entry, left, &u->claim.repaid_minor, fault);
}

/* What the reversal of a win takes from the wins that count against its settle: nothing if an
 * unmatched credit has followed it (provisional.h). Returns that amount, or -1. */
static int64_t withdrawn_minor(const struct money *m, struct fault *fault)
{
    const struct record *win = &m->original.record;
    struct settles settles;

    if (state_settles(m->state, win, &settles, fault) < 0) {
        return -1;
    }
    return settles.unmatched_seq > win->seq ? 0 : win->amount_minor;
}

static int measure_rollback(const struct money *m, const struct settle *settle, struct undoing *u,
                            struct fault *fault)
{
    const struct entry_ref *win = &m->original;
    int64_t amount = win->record.amount_minor, added = amount - win->transaction.prepaid_minor;
    int64_t own_held = entry_is_held(win) ? added : 0;
    int64_t gained = win->record.held ? 0 : added, repaid;
    int64_t withdrawn = withdrawn_minor(m, fault);
    struct provisional after = settle->provisional;

    if (withdrawn < 0) {
        return -1;
    }
    after.won_minor -= after.seq != 0 ? withdrawn : 0;
    u->restored_minor = provisional_left(after) - provisional_left(settle->provisional);
    u->held_minor = own_held - (entry_is_held(&settle->entry) ? u->restored_minor : 0);
    u->claim.owed_minor = amount - u->restored_minor - u->held_minor;

    /* A win that turned the settle's bonus funds into cash may have repaid more than it added. */
    if (money_repaid(m->state, &win->record, gained, &repaid, fault) != 0) {
        return -1;
    }
    u->claim.repaid_minor = MAX(repaid - gained, 0);

    /* What is owed beyond the win's own part reached the player with the settle. */
    int64_t own = MIN(MAX(u->claim.owed_minor, 0), added - own_held);

    return add_repaid(m->state, win, own, &u->claim.repaid_minor, fault) != 0
               ? -1
               : add_repaid(m->state, &settle->entry, u->claim.owed_minor - own,
                            &u->claim.repaid_minor, fault);
}

int settle_undo(struct money *m, enum verdict *verdict, struct fault *fault)
{
    const struct entry_ref *original = &m->original;
    bool voids = original->record.type == COMMAND_SETTLE;
    uint64_t seq = voids ? original->record.seq : original->transaction.settle_seq;
    struct undoing u = {.claim.seq = original->record.seq};
    struct record *r = &m->record;
    struct settle settle;

    if (state_settle(m->state, seq, &settle, fault) != 0 ||
        (voids ? measure_void(m, &settle, &u, fault) : measure_rollback(m, &settle, &u, fault)) !=
            0 ||
        (m->purse.has_had_bonus &&
         bonus_undo_win(m, entry_is_held(&settle.entry) ? 0 : u.restored_minor, verdict, fault) !=
             0) ||
        money_plan(m, r->credit, r->debit, u.restored_minor, verdict, fault) != 0 ||
        money_take_back(m, &u.claim, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED) {
        m->purse.review_minor -= u.held_minor;
        m->transaction.settle_seq = seq;
        m->lost_minor = r->amount_minor + m->borrowed_minor - u.restored_minor - u.held_minor;
    }
    return 0;
}

/* ---- Booking ---- */

static int mark_bets_round(const struct money *m, struct fault *fault)
{
    const struct record *bet = &m->original.record;
    struct round round;
    int rc = state_round(m->state, bet->principal, bet->player, bet->round, &round, fault);

    if (rc == 1) {
        round.changed_by = m->record.seq;
        state_put_round(m->state, bet->principal, bet->player, bet->round, &round);
    }
    return rc < 0 ? -1 : 0;
}

int settle_count(struct money *m, struct fault *fault)
{
    const struct record *r = &m->record;
    struct settle settle = {.provisional.seq = 0};
    struct provisional *p = &settle.round.provisional;

    if ((m->bet_in_other_round && mark_bets_round(m, fault) != 0) ||
        (m->transaction.settle_seq != 0 &&
         state_settle(m->state, m->transaction.settle_seq, &settle, fault) != 0)) {
        return -1;
    }
    if (settle.provisional.seq == 0) {
        return 0;
    }
    if (m->reverses && m->original.record.type == COMMAND_SETTLE) {
        *p = (struct provisional){.seq = p->seq};
    } else if (m->reverses) {
        int64_t withdrawn = withdrawn_minor(m, fault);

        if (withdrawn < 0) {
            return -1;
        }
        p->won_minor -= withdrawn;
    } else {
        p->won_minor += r->requested_minor;
    }
    if (!slice_equal(r->round, settle.entry.record.round)) {
        settle.round.changed_by = r->seq;
    }
    state_put_round(m->state, r->principal, r->player, settle.entry.record.round, &settle.round);
    int change = (provisional_left(*p) > 0) - (provisional_left(settle.provisional) > 0);

    return change == 0 ? 0 : state_count_open_settle(m->state, r, change, fault);
}
