/* Decides a second time which wins are held, and what their release must take.
 *
 * A win is held exactly if its stake does not stand. Its release takes a voided stake again in the
 * entry before it, unless staff take the version `both`, and nothing else takes a stake again. The
 * entry of a version follows its steps, and must find the bet and the win as that version has them.
 *
 * As in the workloads, no provider has a max_win, only STRICT_PROVIDER's wins name their bet, and a
 * win that names only its round finds at most one bet there. */
#include <stdlib.h>

#include "jepsen/checks/check_private.h"
#include "statemachine/base/alloc.h"

enum standing { STANDS, ROLLED_BACK, VOIDED, HELD };

struct reviews {
    struct checking *k;
    enum standing *standings; /* by seq; [0] stands for entries that do not exist */
    uint64_t *decided_by;     /* by the seq of a row: its version's record, or 0 */
    struct record now;
};

static void require(const struct reviews *all, bool ok, uint64_t other_seq, const char *why)
{
    check_require(all->k, &all->now, ok, other_seq, why);
}

/* All zero if there is no such entry. */
static struct record record_at(const struct reviews *all, uint64_t seq)
{
    struct record r = {0};

    if (seq != 0 && seq <= all->k->l->n) {
        ledger_record(all->k->l, seq, &r);
    }
    return r;
}

/* The earlier entry of the same principal with this id. */
static struct record earlier(const struct reviews *all, struct slice id)
{
    size_t slot = 0;
    uint64_t seq = ledger_find(all->k->l, all->now.principal, id, false, &slot);

    return record_at(all, seq < all->now.seq ? seq : 0);
}

static struct record bet_of_round(const struct reviews *all, const struct record *win)
{
    struct record r = *win;

    while (r.previous != 0 && r.previous < r.seq) {
        r = record_at(all, r.previous);
        if (r.type == COMMAND_BET && slice_equal(r.round, win->round) &&
            slice_equal(r.principal, win->principal)) {
            return r;
        }
    }
    return (struct record){0};
}

static struct record bet_of(const struct reviews *all, const struct record *win)
{
    if (win->bet.len > 0) {
        return earlier(all, win->bet);
    }
    return win->round.len > 0 ? bet_of_round(all, win) : (struct record){0};
}

/* This and the next two return the change of the player's held wins. */
static int64_t judge_win(struct reviews *all)
{
    const struct record *r = &all->now, bet = bet_of(all, r);
    const bool lacks_stake =
        bet.seq != 0 && (bet.verdict != VERDICT_APPLIED || all->standings[bet.seq] != STANDS);

    require(all, r->held == lacks_stake, bet.seq,
            r->held ? "it is held for no reason" : "it is paid without its stake");
    require(all, record_is(r, CATEGORY_AFTER_VOID) == (all->standings[bet.seq] == VOIDED), bet.seq,
            "the category after_void belongs to the win of a voided bet");
    all->standings[r->seq] = r->held ? HELD : STANDS;
    return r->held ? r->amount_minor : 0;
}

static int64_t judge_rollback(struct reviews *all)
{
    const struct record *r = &all->now, original = earlier(all, r->original);
    enum standing *standing = &all->standings[original.seq];
    const bool was_held = *standing == HELD;

    if (r->reinstates) {
        const struct record next = record_at(all, r->seq + 1);

        require(all, *standing == VOIDED, original.seq, "staff had not voided that stake");
        require(all,
                next.type == COMMAND_WIN_RELEASE &&
                    slice_equal(earlier(all, next.original).bet, original.id),
                original.seq, "no release of that bet's win follows");
        *standing = STANDS;
    } else if (original.seq != 0 && (*standing == STANDS || was_held)) {
        *standing = r->actor.len > 0 ? VOIDED : ROLLED_BACK;
    }
    return was_held ? -original.amount_minor : 0;
}

static int64_t judge_release(struct reviews *all)
{
    const struct record win = earlier(all, all->now.original), bet = bet_of(all, &win);
    const bool was_held = all->standings[win.seq] == HELD;

    require(all, was_held, win.seq, "its win was not held");
    require(all,
            all->standings[bet.seq] != VOIDED || check_is_step_of_version(all->k, all->now.seq),
            bet.seq, "the voided stake was not taken again");
    all->standings[win.seq] = STANDS;
    return was_held ? -win.amount_minor : 0;
}

static void judge_version(const struct reviews *all)
{
    const struct record *r = &all->now;
    uint64_t seq = 0;

    slice_number(r->original, &seq);
    const struct record win = record_at(all, seq < r->seq ? seq : 0), bet = bet_of(all, &win);

    all->decided_by[win.seq] = r->seq;
    require(all, record_is(&win, CATEGORY_AFTER_VOID), win.seq, "it names no win after a void");
    require(all, all->standings[bet.seq] == (record_is(r, "provider") ? STANDS : VOIDED), bet.seq,
            "the stake is not as in that version");
    require(all, all->standings[win.seq] == (record_is(r, "casino") ? VOIDED : STANDS), win.seq,
            "the win is not as in that version");
}

bool check_is_step_of_version(const struct checking *k, uint64_t seq)
{
    struct record step, next;
    uint64_t row_seq;

    if (seq >= k->l->n) {
        return false;
    }
    ledger_record(k->l, seq, &step);
    ledger_record(k->l, seq + 1, &next);
    return next.type == COMMAND_RESOLVE && slice_number(next.original, &row_seq) == 0 &&
           (step.type == COMMAND_WIN_RELEASE || step.type == COMMAND_ROLLBACK) &&
           step.actor.len > 0 &&
           ledger_find(k->l, step.principal, step.original, false, &(size_t){0}) == row_seq;
}

/* Once a version is taken, the others get already_resolved. No workload releases such a win. */
static void judge_rejected_version(const struct reviews *all, uint32_t call)
{
    const struct history *h = all->k->h;
    const struct call *c = &h->calls[call];
    const struct slice error = history_text(h, c->error);
    uint64_t seq = 0;

    slice_number(history_text(h, h->parts[c->first_part].original), &seq);
    const struct record win = record_at(all, seq);
    const struct record decision = record_at(all, all->decided_by[win.seq]);
    const bool has_lost =
        decision.seq != 0 && !slice_equal(decision.category, history_text(h, c->version));

    if ((slice_is(error, "stale") || (slice_is(error, "already_resolved") && !has_lost)) &&
        record_is(&win, CATEGORY_AFTER_VOID)) {
        anomaly_tell(all->k, ANOMALY_WRONG_REFUSAL, call, NOBODY, seq, 0,
                     "a version for %.*s was rejected although the win came after a void",
                     (int)win.id.len, win.id.base);
    }
}

/* No workload rolls back a win that it releases. */
static void judge_rejected_release(const struct reviews *all, uint32_t call)
{
    const struct history *h = all->k->h;
    const struct call *c = &h->calls[call];
    const struct slice id = history_text(h, h->parts[c->first_part].original);
    size_t slot = 0;
    const uint64_t seq = ledger_find(all->k->l, history_text(h, c->provider), id, false, &slot);

    if (slice_is(history_text(h, c->error), "win_not_held") && record_at(all, seq).held) {
        anomaly_tell(all->k, ANOMALY_WRONG_REFUSAL, call, NOBODY, seq, 0,
                     "the release of %.*s was rejected although the win was held", (int)id.len,
                     id.base);
    }
}

void check_held(struct checking *k)
{
    struct reviews all = {k, xcalloc(k->l->n + 1, sizeof *all.standings),
                          .decided_by = xcalloc(k->l->n + 1, sizeof *all.decided_by)};
    const struct record *r = &all.now;

    for (uint64_t seq = 1; seq <= k->l->n; seq++) {
        int64_t *minor = &k->facts[seq - 1].review_minor;

        ledger_record(k->l, seq, &all.now);
        *minor = r->previous != 0 && r->previous < seq ? k->facts[r->previous - 1].review_minor : 0;
        if (r->verdict != VERDICT_APPLIED) {
            continue;
        }
        if (r->type == COMMAND_WIN) {
            *minor += judge_win(&all);
        } else if (r->type == COMMAND_ROLLBACK) {
            *minor += judge_rollback(&all);
        } else if (r->type == COMMAND_WIN_RELEASE) {
            *minor += judge_release(&all);
        } else if (r->type == COMMAND_RESOLVE) {
            judge_version(&all);
        }
    }
    for (uint32_t i = 0; i < k->h->n_calls; i++) {
        if (k->h->calls[i].f == FN_RELEASE && k->h->calls[i].end == END_FAIL) {
            judge_rejected_release(&all, i);
        } else if (k->h->calls[i].f == FN_RESOLVE && k->h->calls[i].end == END_FAIL) {
            judge_rejected_version(&all, i);
        }
    }
    free(all.standings);
    free(all.decided_by);
}
