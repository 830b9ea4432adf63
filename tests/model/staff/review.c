/* Staff commands on a provider's transactions: release, void and round void. */
#include "tests/model/bonus/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

constexpr int VOID_ENTRIES_MAX = 1000;

bool model_staff_known(struct model *m, const struct command *c)
{
    return model_principal(m, c->principal)->role == ROLE_PLATFORM &&
           (c->provider.len == 0 || model_principal(m, c->provider)->role == ROLE_PROVIDER);
}

bool model_stands(struct model *m, const struct record *r)
{
    return (r->type == COMMAND_BET || r->type == COMMAND_WIN || r->type == COMMAND_SETTLE ||
            r->held) &&
           r->verdict == VERDICT_APPLIED && transaction_of(m, r)->rolled_by == 0;
}

bool model_win_is_held(struct model *m, const struct record *win)
{
    return win->held && model_stands(m, win) && transaction_of(m, win)->retaken_by == 0 &&
           model_end(m, win, "release")->transaction.seq == 0;
}

/* From level 11, a transaction without a round changes with each rollback that brings it back. */
static uint64_t last_change_of(struct model *m, const struct record *original)
{
    for (const struct record *r = newest_of(m, original->player); m->level_11 && r != original;
         r = older_than(m, r)) {
        if (r->reinstates && r->verdict == VERDICT_APPLIED &&
            m->notes[r->seq - 1].subject_seq == original->seq) {
            return r->seq;
        }
    }
    return original->seq;
}

/* Checks c->if_seq against the round of the transaction. */
static enum verdict guard_of(struct model *m, const struct command *c,
                             const struct record *original)
{
    bool in_round = model_round(m, original->principal, original->player, original->round)->exists;

    return in_round && !m->indexing && m->level_5 && m->call.is_approved &&
                   (original->type == COMMAND_WIN || original->type == COMMAND_SETTLE)
               ? model_guard_of_play(m, original, c->if_seq)
           : in_round || m->indexing ? model_guard(m, c, original->player, original->round)
           : c->if_seq == last_change_of(m, original) ? VERDICT_APPLIED
                                                      : VERDICT_STALE;
}

static bool is_beside(const struct model *m, const struct record *a, const struct record *b)
{
    return m->notes[a->seq - 1].call_seq == m->notes[b->seq - 1].call_seq &&
           a->verdict == VERDICT_APPLIED;
}

/* Whether the provider has rolled back something of the request that took the fee. */
static bool may_be_returned(struct model *m, const struct record *fee)
{
    for (const struct record *r = newest_of(m, fee->player); r != NULL; r = older_than(m, r)) {
        if ((r->type == COMMAND_BET || r->type == COMMAND_WIN || r->type == COMMAND_ADJUST) &&
            is_beside(m, r, fee) && transaction_of(m, r)->rolled_by != 0 &&
            !model_is_voided(m, r)) {
            return fee->debit.kind == ACCOUNT_PLAYER;
        }
    }
    return false;
}

static bool is_voidable(struct model *m, const struct record *r)
{
    if (r->type != COMMAND_ADJUST) {
        return model_stands(m, r);
    }
    return m->level_10 ? r->verdict == VERDICT_APPLIED && transaction_of(m, r)->rolled_by == 0 &&
                             (m->level_11 || !may_be_returned(m, r))
                       : model_win_is_held(m, r);
}

static void void_one(struct model *m, const struct command *c, const struct record *original,
                     struct outcome *o)
{
    struct command full;
    struct deed d = model_follow_up(c, original, model_end(m, original, "void"), &full);
    const bool can_void = is_voidable(m, original);
    const bool is_retaken = d.own->seq != 0 && can_void;

    if (d.own->seq != 0 && !is_retaken) {
        model_first_answer(m, d.own, c->origin, o);
        return;
    }
    if (can_void && c->type == COMMAND_VOID && c->if_seq != 0) {
        o->verdict = guard_of(m, c, original);
        if (o->verdict != VERDICT_APPLIED) {
            return;
        }
    }
    if (m->level_10 && can_void && c->type == COMMAND_VOID && original->type == COMMAND_BET &&
        model_has_won(m, original)) {
        o->verdict = VERDICT_BET_HAS_RESULT;
        return;
    }
    if (is_retaken) {
        model_move_again(m, c, original->seq, o);
        return;
    }
    full.type = COMMAND_ROLLBACK;
    d.debit = original->credit;
    d.credit = original->debit;
    d.marks = transaction_of(m, original);
    o->verdict = can_void ? model_reverse(m, &d, original) : VERDICT_INVALID_STATE;
    if (o->verdict == VERDICT_APPLIED) {
        model_write_down(m, &d, VERDICT_APPLIED, o);
    } else if (o->verdict != VERDICT_INVALID_STATE) {
        model_decline(m, &d, o->verdict, o);
    }
}

/* Level 11: the adjustments that go with the entry are voided before it, all or none. */
static void void_with_adjustments(struct model *m, const struct command *c, uint64_t seq,
                                  struct outcome *o)
{
    const struct outcome blank = {.at_ms = m->clock_ms};
    struct m_voiding voiding = {.was_over = model_round_is_over(m, &m->records[seq - 1]),
                                .seq_before = m->seq};
    uint64_t seqs[ITEMS_MAX];
    unsigned n = 0;
    struct command unguarded;

    for (uint64_t i = 0; i < m->seq; i++) {
        if (model_goes_with(m, &m->records[i], &m->records[seq - 1])) {
            seqs[n++] = i + 1;
        }
    }
    if (c->if_seq == 0 && model_end(m, &m->records[seq - 1], "void")->transaction.seq != 0) {
        o->verdict = VERDICT_VOID_UNDONE;
        return;
    }
    memcpy(&unguarded, c, offsetof(struct command, currencies));
    unguarded.if_seq = 0;
    o->verdict = c->if_seq != 0 ? guard_of(m, c, &m->records[seq - 1]) : VERDICT_APPLIED;
    const struct m_mark mark = model_try(m);

    for (unsigned i = 0; i <= n && o->verdict == VERDICT_APPLIED; i++) {
        *o = blank;
        void_one(m, &unguarded, &m->records[(i < n ? seqs[i] : seq) - 1], o);
    }
    if (o->verdict != VERDICT_APPLIED) {
        model_undo(m, mark);
        return;
    }
    model_keep(m);
    model_join_void(m, seq, &voiding);
    for (unsigned i = 0; i < n; i++) {
        model_join_void(m, seqs[i], &voiding);
    }
}

static bool joins_play(struct model *m, const struct record *r)
{
    return m->level_11 && r->type != COMMAND_SETTLE && is_voidable(m, r);
}

/* A step in the release of the missing win. What the player lacks is lent. */
static enum verdict void_settle(struct model *m, const struct command *c, uint64_t settle_seq)
{
    struct policy *policy = &model_principal(m, c->provider)->policy;
    const enum shortfall shortfall = policy->shortfall;
    struct outcome o = {.verdict = VERDICT_APPLIED};
    struct command undo;

    memcpy(&undo, c, offsetof(struct command, currencies));
    undo.reason = c->reason.len > 0 ? c->reason : slice_of("The missing win has arrived.");
    policy->shortfall = SHORTFALL_DEBT;
    void_one(m, &undo, &m->records[settle_seq - 1], &o);
    policy->shortfall = shortfall;
    return o.verdict;
}

void model_pay_out(struct model *m, const struct command *c, uint64_t seq, uint64_t voided,
                   const char *category, struct outcome *o)
{
    const struct record *win = &m->records[seq - 1];
    struct command full;
    struct deed d = model_follow_up(c, win, model_end(m, win, "release"), &full);

    full.category = slice_of(category);
    d.subject_seq = seq;
    d.asked = model_under_review(m, win);
    d.review_minor = -d.asked;
    model_split_release(m, &d, win, voided != 0 ? &m->records[voided - 1] : NULL);
    model_write_down(m, &d, VERDICT_APPLIED, o);
}

/* The retakes, the void of the settle and the release: all or nothing. */
static void release_in_steps(struct model *m, const struct command *c, uint64_t seq,
                             uint64_t voided, const char *category, struct outcome *o)
{
    const struct m_mark mark = model_try(m);
    bool is_stakeless = false, has_retake = false;

    o->verdict = VERDICT_APPLIED;
    if (m->level_11) {
        o->verdict = model_before_release(m, c, seq, &is_stakeless, &has_retake);
    } else if (m->level_10) {
        o->verdict = model_restore_stake(m, c, seq, &is_stakeless);
        has_retake = m->seq > mark.seq;
    }
    if (o->verdict == VERDICT_APPLIED && voided != 0) {
        o->verdict = void_settle(m, c, voided);
    }
    if (o->verdict != VERDICT_APPLIED) {
        model_undo(m, mark);
        return;
    }
    model_pay_out(m, c, seq, voided, category, o);
    m->notes[m->seq - 1].lacks_stake = is_stakeless;
    m->notes[m->seq - 1].has_retake = has_retake;
    model_keep(m);
}

static bool contradicts(const struct model *m, const struct command *c, uint64_t release_seq)
{
    const bool was_missing = slice_is(m->records[release_seq - 1].category, "missing_win");

    return (c->missing_win && !was_missing) || (c->another_win && was_missing) ||
           (c->without_stake && m->notes[release_seq - 1].has_retake);
}

static void release(struct model *m, const struct command *c, uint64_t seq, struct outcome *o)
{
    const struct record *win = &m->records[seq - 1], *settle = model_settle_beside(m, win);
    const struct m_transaction *own = &model_end(m, win, "release")->transaction;
    const bool is_another = settle != NULL && m->notes[seq - 1].settle_seq != settle->seq;

    if (own->seq != 0 && contradicts(m, c, own->seq)) {
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        o->conflicts = CONFLICT_CATEGORY;
    } else if (own->seq != 0) {
        model_first_answer(m, own, c->origin, o);
    } else if (c->missing_win && model_win_is_held(m, win) && settle == NULL) {
        o->verdict = VERDICT_NO_SETTLE;
    } else if (model_under_review(m, win) == 0) {
        o->verdict = VERDICT_WIN_NOT_HELD;
    } else if (c->missing_win && settle != NULL) {
        o->verdict = c->if_seq != 0 ? guard_of(m, c, win) : VERDICT_APPLIED;
        if (o->verdict == VERDICT_APPLIED) {
            release_in_steps(m, c, seq, settle->seq, "missing_win", o);
        }
    } else if (m->level_10 && is_another && !c->another_win) {
        o->verdict = VERDICT_WHICH_WIN;
    } else {
        release_in_steps(m, c, seq, 0, is_another ? "another_win" : "", o);
    }
}

void model_try_release(struct model *m, const struct record *win)
{
    const struct command c = {COMMAND_WIN_RELEASE, .principal = win->principal,
                              .provider = win->principal, .player = win->player,
                              .original = win->id};

    if (model_under_review(m, win) > 0) {
        model_pay_out(m, &c, win->seq, 0, "", &(struct outcome){0});
    }
}

void model_review(struct model *m, const struct command *c, struct outcome *o)
{
    const struct m_transaction *t = model_transaction(m, c->provider, c->player, c->original);
    const struct record *original = t->seq == 0 || t->items > 0 ? NULL : &m->records[t->seq - 1];

    if (!model_staff_known(m, c)) {
        o->verdict = VERDICT_UNKNOWN_PROVIDER;
    } else if (original == NULL ||
               (c->player.len > 0 && !slice_equal(c->player, original->player))) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
    } else if (c->type == COMMAND_VOID && joins_play(m, original)) {
        void_with_adjustments(m, c, original->seq, o);
    } else if (c->type == COMMAND_VOID) {
        void_one(m, c, original, o);
    } else {
        release(m, c, original->seq, o);
    }
}

struct round_void {
    const struct command *c;
    uint64_t seqs[VOID_ENTRIES_MAX];
    size_t n;
    bool had_settle; /* its wins then go newest first */
    struct outcome last;
};

static bool is_in_round(const struct record *r, const struct command *c)
{
    return r != NULL && slice_equal(r->round, c->round) && slice_equal(r->player, c->player) &&
           slice_equal(record_provider(r), c->provider);
}

static bool is_of_round(struct model *m, const struct round_void *v, const struct record *win)
{
    return is_in_round(win, v->c) || is_in_round(model_bet_of(m, win), v->c);
}

/* Whether the record is a standing fee, and its request has a standing win of the round. The void
 * is refused if the fee may not be that win's. */
static bool is_fee_of_win(struct model *m, struct round_void *v, const struct record *fee)
{
    if (!m->level_10 || fee->type != COMMAND_ADJUST || fee->debit.kind != ACCOUNT_PLAYER ||
        transaction_of(m, fee)->rolled_by != 0) {
        return false;
    }
    bool has_standing = false, is_unclear = may_be_returned(m, fee);

    for (const struct record *r = newest_of(m, fee->player); r != NULL; r = older_than(m, r)) {
        if (r->type == COMMAND_WIN && is_beside(m, r, fee)) {
            has_standing |= is_of_round(m, v, r) && model_stands(m, r);
            is_unclear |= !is_of_round(m, v, r);
        }
    }
    if (has_standing && is_unclear && fee->verdict == VERDICT_APPLIED) {
        v->last.verdict = VERDICT_FEE_UNCLEAR;
    }
    return has_standing && !is_unclear;
}

static void void_as_step(struct model *m, struct round_void *v, const struct record *r)
{
    struct m_voiding voiding = {m->call.play, true, m->level_11 && model_round_is_over(m, r),
                                m->seq};
    const bool joins = joins_play(m, r);
    const uint64_t seq = r->seq;

    void_one(m, v->c, r, &v->last);
    if (joins && v->last.verdict == VERDICT_APPLIED) {
        model_join_void(m, seq, &voiding);
        m->call.play = voiding.play;
    }
}

/* Bets and fees first: what they return helps to pay the wins back. */
static bool void_each(struct model *m, void *context)
{
    enum { BETS, FEES, ADJUSTMENTS, WINS };
    struct round_void *v = context;

    v->last.verdict = VERDICT_APPLIED;
    m->call.play = NULL;
    for (unsigned turn = BETS; turn <= WINS; turn++) {
        const bool searches = turn == FEES && !m->level_11; /* a fee may name no round */
        const size_t n = searches ? m->seq : v->n;

        for (size_t i = 0; i < n && v->last.verdict == VERDICT_APPLIED; i++) {
            const size_t at = turn == WINS && v->had_settle ? n - 1 - i : i;
            const struct record *r = &m->records[searches ? i : v->seqs[at] - 1];
            const bool adjusts = m->level_11 && r->type == COMMAND_ADJUST;
            const bool is_due[] = {
                [BETS] = r->type == COMMAND_BET,
                [FEES] =
                    searches ? is_fee_of_win(m, v, r) : adjusts && r->debit.kind == ACCOUNT_PLAYER,
                [ADJUSTMENTS] = adjusts && r->credit.kind == ACCOUNT_PLAYER,
                [WINS] = r->type == COMMAND_WIN || r->type == COMMAND_SETTLE,
            };

            if (is_due[turn] && is_voidable(m, r)) {
                void_as_step(m, v, r);
            }
        }
    }
    return v->last.verdict == VERDICT_APPLIED;
}

static enum verdict void_together(struct model *m, struct round_void *v)
{
    const struct m_mark mark = model_try(m);

    if (model_net(m, v->c->player, void_each, v)) {
        model_keep(m);
    } else {
        model_undo(m, mark);
    }
    return v->last.verdict;
}

enum verdict model_void_entries(struct model *m, const struct command *c, const uint64_t *seqs,
                                size_t n)
{
    struct round_void v = {.c = c, .n = n, .had_settle = true};

    memcpy(v.seqs, seqs, n * sizeof *seqs);
    return void_together(m, &v);
}

enum verdict model_void_round(struct model *m, const struct command *c)
{
    struct round_void v = {.c = c};

    if (m->indexing) {
        return VERDICT_INDEXING;
    }
    for (uint64_t i = 0; i < m->seq; i++) {
        const struct record *r = &m->records[i];

        if (is_in_round(r, c) || (m->level_3 && is_in_round(model_bet_of(m, r), c))) {
            if (v.n == VOID_ENTRIES_MAX) {
                return VERDICT_ROUND_TOO_LARGE;
            }
            v.seqs[v.n++] = r->seq;
            v.had_settle |= r->type == COMMAND_SETTLE;
        }
    }
    const enum verdict verdict =
        m->level_11 ? model_add_adjustments(m, v.seqs, &v.n, VOID_ENTRIES_MAX) : VERDICT_APPLIED;

    return verdict == VERDICT_APPLIED ? void_together(m, &v) : verdict;
}

enum verdict model_guard_of_play(struct model *m, const struct record *win, uint64_t seen)
{
    for (const struct record *r = newest_of(m, win->player); r != NULL && r->seq > seen;
         r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && slice_equal(r->principal, win->principal) &&
            slice_equal(r->round, win->round) &&
            (r->type == COMMAND_ROLLBACK || r->type == COMMAND_SETTLE ||
             r->type == COMMAND_SETTLE_FINAL)) {
            return VERDICT_STALE;
        }
    }
    return VERDICT_APPLIED;
}
