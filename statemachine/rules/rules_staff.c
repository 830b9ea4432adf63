/* What staff do to a provider's transactions: release a held win, void a bet or win, void a round.
 *
 * A void is recorded as an ordinary rollback of the provider, with the actor, key and reason, so
 * reports and limits treat both alike and the provider's own later rollback moves nothing. */
#include <stdlib.h>

#include "statemachine/rules/bonus/rules_bonus.h"
#include "statemachine/rules/netting.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/staff/round_guard.h"
#include "statemachine/rules/staff/settle.h"
#include "statemachine/state/provisional.h"
#include "statemachine/state/related.h"

enum { ROUND_RECORDS_MAX = 1000 }; /* bounds the time of one apply */

/* Finds the provider's transaction and begins the record. 0, or 1 with *d final. */
static int begin(struct money *m, struct state *s, const struct command *c, struct decision *d,
                 struct fault *fault)
{
    struct id_space ids;
    int rc;

    if (money_begin(m, s, c, fault) != 0 || money_principal(m, &d->verdict, fault) != 0 ||
        state_id_space(s, c->provider, c->player, &ids, fault) != 0) {
        return -1;
    }
    if (d->verdict != VERDICT_APPLIED) {
        return 1;
    }
    rc = state_entry(s, ids, c->original, &m->original, fault);
    if (rc == 0) {
        d->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return 1;
    }
    return rc < 0 ? -1 : money_begin_derived(m, d, fault);
}

int rules_win_release(struct state *s, const struct command *c, struct decision *d,
                      struct fault *fault)
{
    struct money m;
    struct transaction *win = &m.original.transaction;
    int rc = begin(&m, s, c, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    if (state_held_minor(s, &m.original.record, win, &m.record.requested_minor, fault) != 0) {
        return -1;
    }
    rc = money_is_counted_elsewhere(&m) ? settle_doubts_release(&m, fault) : 0;
    if (rc != 0 || m.record.requested_minor == 0 || win->rolled_by != 0) {
        d->verdict = VERDICT_WIN_NOT_HELD;
        return rc < 0 ? -1 : 0;
    }
    m.purse.review_minor -= m.record.requested_minor;
    if (m.purse.has_had_bonus && bonus_release(&m, &d->verdict, fault) != 0) {
        return -1;
    }
    if (d->verdict != VERDICT_APPLIED) {
        return 0;
    }
    m.holds_changed = true;
    win->released_by = money_seq(&m);
    money_put_original(&m);
    return money_book(&m, VERDICT_APPLIED, d, fault);
}

/* Whether a merge has given effect to a rejected transaction: 1, 0 or -1. */
static int was_decided(const struct state *s, const struct record *r, struct fault *fault)
{
    return decided_find(s, decided_id_of(r), fault);
}

int rules_void(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct money m;
    const struct record *original = &m.original.record;
    int rc = begin(&m, s, c, d, fault);

    if (rc != 0 || (rc = decided_stops(s, decided_id(&m, c->original), &d->verdict, fault)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    rc = original->verdict == VERDICT_APPLIED ? m.original.transaction.rolled_by == 0
                                              : was_decided(s, original, fault);
    if (rc < 0) {
        return -1;
    }
    if (rc == 0 || (original->type != COMMAND_BET && original->type != COMMAND_WIN &&
                    original->type != COMMAND_SETTLE && !entry_is_held(&m.original))) {
        d->verdict = VERDICT_INVALID_STATE;
        return 0;
    }
    if (round_guard_check(s, c, &d->verdict, fault) != 0) {
        return -1;
    }
    if (d->verdict != VERDICT_APPLIED) {
        return 0;
    }
    m.record.type = COMMAND_ROLLBACK;
    money_turn_around(&m);
    if (original->verdict != VERDICT_APPLIED) { /* only the decision had moved money */
        m.record.requested_minor = 0;
        return money_book(&m, VERDICT_TOMBSTONE, d, fault);
    }
    if (rules_reverse(&m, &verdict, fault) != 0) {
        return -1;
    }
    if (verdict != VERDICT_APPLIED) {
        money_decline(&m, verdict, d);
        return 0;
    }
    return money_book(&m, verdict, d, fault);
}

/* The transactions to void, by seq. */
struct round_records {
    uint64_t seqs[ROUND_RECORDS_MAX];
    size_t n;
};

static int compare_seqs(const void *a, const void *b)
{
    const uint64_t *x = a, *y = b;

    return (*x > *y) - (*x < *y);
}

/* A win belongs to the round of its bet, even if its record names no round or another one. */
static int list_wins_of_bets(const struct state *s, const struct command *c,
                             struct round_records *list, enum verdict *verdict, struct fault *fault)
{
    struct related related;
    struct record bet, win;
    int rc = 0;

    related_open(&related, s, c->provider, c->player);
    for (size_t i = 0; i < list->n && rc == 0; i++) {
        rc = state_record(s, list->seqs[i], &bet, fault);
        if (rc != 0 || bet.type != COMMAND_BET ||
            (bet.verdict != VERDICT_APPLIED && (rc = was_decided(s, &bet, fault)) != 1)) {
            continue;
        }
        related_seek(&related, INDEX_REFERENCE, bet.id);
        while ((rc = related_next(&related, &win, fault)) == 1) {
            if (win.type != COMMAND_WIN || slice_equal(win.round, c->round) ||
                !slice_equal(win.currency, bet.currency)) {
                continue;
            }
            if (list->n == ROUND_RECORDS_MAX) {
                *verdict = VERDICT_ROUND_TOO_LARGE;
                break;
            }
            list->seqs[list->n++] = win.seq;
        }
    }
    related_close(&related);
    qsort(list->seqs, list->n, sizeof *list->seqs, compare_seqs);
    return rc < 0 ? -1 : 0;
}

/* An adopted round void of level 2 leaves what it left on its own shard. Staff may have corrected
 * that. */
static bool is_old_void(const struct state *s)
{
    return s->adoption != NULL && s->adoption->old;
}

static int list_round(const struct state *s, const struct command *c, struct round_records *list,
                      enum verdict *verdict, struct fault *fault)
{
    struct index_key start = index_key(INDEX_ROUND, c->round, c->player, 0);
    struct index_progress progress;
    struct slice key, value;
    struct record r;
    struct scan scan;
    size_t n_read = 0;
    int rc;

    list->n = 0;
    if (index_progress(s, &progress, fault) != 0) {
        return -1;
    }
    if (!index_is_complete(&progress)) {
        *verdict = VERDICT_INDEXING;
        return 0;
    }
    scan_open_part(&scan, &s->layers, TABLE_INDEX, (struct slice){start.bytes, INDEX_NAMES_BYTES},
                   slice_of(NULL), ROUND_RECORDS_MAX + 1);
    while ((rc = scan_next(&scan, &key, &value, fault)) == 1 && n_read++ < ROUND_RECORDS_MAX &&
           (rc = state_record(s, index_position(key), &r, fault)) == 0) {
        if (slice_equal(r.principal, c->provider) && slice_equal(r.player, c->player) &&
            slice_equal(r.round, c->round) && !(r.adopted && is_old_void(s))) {
            list->seqs[list->n++] = r.seq;
        }
    }
    scan_close(&scan);
    if (rc == 1) {
        *verdict = VERDICT_ROUND_TOO_LARGE;
    } else if (rc == 0 && s->level >= FEATURE_LEVEL_3 && !is_old_void(s)) {
        return list_wins_of_bets(s, c, list, verdict, fault);
    }
    return rc < 0 ? -1 : 0;
}

struct round_void {
    struct state *state;
    struct command step;
    struct fault *fault;
    enum verdict verdict;
    bool had_settle;
    struct round_records list;
};

/* Voids the round's standing transactions of one type, until one is rejected. Wins that followed
 * a settle go newest first, so that each takes back what it added. */
static int void_all(struct round_void *v, enum command_type type)
{
    bool newest_first = type == COMMAND_WIN && v->had_settle;

    for (size_t i = 0; i < v->list.n && v->verdict == VERDICT_APPLIED; i++) {
        struct decision d = {.verdict = VERDICT_APPLIED};
        struct record r;

        if (state_record(v->state, v->list.seqs[newest_first ? v->list.n - 1 - i : i], &r,
                         v->fault) != 0) {
            return -1;
        }
        v->step.original = r.id;
        if ((r.type == COMMAND_SETTLE ? COMMAND_WIN : r.type) == type &&
            rules_void(v->state, &v->step, &d, v->fault) != 0) {
            return -1;
        }
        if (d.verdict != VERDICT_INVALID_STATE && d.verdict != VERDICT_TOMBSTONE) {
            v->verdict = d.verdict;
        }
    }
    return 0;
}

/* Stakes go back first, so that they help to cover the wins. */
static int void_steps(void *context, struct netting *netting)
{
    struct round_void *v = context;

    v->step.type = COMMAND_VOID;
    v->step.netting = netting;
    if (void_all(v, COMMAND_BET) != 0 || void_all(v, COMMAND_WIN) != 0) {
        return -1;
    }
    return v->verdict == VERDICT_APPLIED;
}

static int void_transactions(struct state *s, const struct command *c, const struct round *round,
                             enum verdict *verdict, struct fault *fault)
{
    struct round_void v = {s, *c, fault, .verdict = VERDICT_APPLIED,
                           .had_settle = round->provisional.seq != 0};
    struct draft draft;
    int rc;

    if (list_round(s, c, &v.list, &v.verdict, fault) != 0) {
        return -1;
    }
    rc = netting_decide(s, &draft, void_steps, &v);
    if (rc == 1) {
        draft_keep(s);
    } else {
        draft_drop(s, &draft);
    }
    *verdict = v.verdict;
    return rc < 0 ? -1 : 0;
}

int rules_round_void(struct state *s, const struct command *c, struct decision *d,
                     struct fault *fault)
{
    enum verdict verdict = VERDICT_APPLIED;
    struct money m;
    int rc = rules_round_begin(&m, s, c, d, fault);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    /* Its own steps change the round. */
    struct command unguarded = *c;

    unguarded.if_seq = 0;
    if (void_transactions(s, &unguarded, &m.round, &verdict, fault) != 0) {
        return -1;
    }
    if (!verdict_is_recorded(verdict)) {
        d->verdict = verdict;
        return 0;
    }
    /* Begin again: the voids have changed the player. */
    if (rules_round_begin(&m, s, &unguarded, d, fault) != 0 ||
        money_book(&m, verdict, d, fault) != 0) {
        return -1;
    }
    return verdict == VERDICT_APPLIED ? rules_round_end(s, c, fault) : 0;
}
