/* Staff take a version of a play, or release one of its credits. */
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

/* The settle that stands in the entry's round, or else in that of its bet; or NULL. */
static const struct record *settle_near(struct model *m, const struct record *r)
{
    const struct command names = {
        .principal = r->principal, .player = r->player, .currency = r->currency};
    const struct record *bet = model_linked_bet(m, r);
    const struct record *settle = model_standing_settle(m, &names, r->round);

    return settle != NULL || bet == NULL ? settle : model_standing_settle(m, &names, bet->round);
}

/* Credits first, and of each kind the entry that has joined last. */
static enum verdict undo_voids(struct model *m, const struct command *c,
                               const struct m_changed_play *play)
{
    enum verdict verdict = VERDICT_APPLIED;

    for (unsigned turn = 0; play != NULL && turn < 2; turn++) {
        for (unsigned i = play->n; i-- > 0 && verdict == VERDICT_APPLIED;) {
            const struct record *r = model_member(m, play, i);
            const bool credits = r != NULL && r->credit.kind == ACCOUNT_PLAYER;

            if (r != NULL && credits == (turn == 0) && model_void_is_open(m, r)) {
                verdict = credits && r->amount_minor > 0 && settle_near(m, r) != NULL
                              ? VERDICT_SETTLE_STANDS
                              : model_move_again(m, c, r->seq, &(struct outcome){0});
            }
        }
    }
    return verdict;
}

static void mark_decided(struct model *m, struct m_changed_play *play, uint64_t seq)
{
    model_touch(m, &play->decided_seq, sizeof play->decided_seq);
    play->decided_seq = seq;
}

/* The rounds stay closed. */
static void unvoid_rounds(struct model *m, const struct m_changed_play *play)
{
    for (unsigned i = 0; i < play->n; i++) {
        const struct record *r = model_member(m, play, i);
        struct m_round *round =
            r != NULL ? model_round(m, r->principal, r->player, r->round) : NULL;

        if (round != NULL && round->play == play) {
            model_touch(m, round, sizeof *round);
            round->voided = false;
        }
    }
}

static bool lacks_stake(struct model *m, const struct record *win)
{
    const enum hold_cause cause = m->notes[win->seq - 1].cause;
    const struct command names = {.principal = win->principal,
                                  .player = win->player,
                                  .currency = win->currency,
                                  .round = win->round};

    if (win->bet.len > 0) {
        const struct record *bet = model_linked_bet(m, win);

        return bet == NULL || !model_stands(m, bet);
    }
    return win->type == COMMAND_WIN && win->round.len > 0 && win->win_kind != WIN_PROMO &&
           (cause == HOLD_CAUSE_STAKE_RETURNED || cause == HOLD_CAUSE_BET_REJECTED ||
            (model_round(m, win->principal, win->player, win->round)->bets == 0 &&
             (cause == HOLD_CAUSE_BET_UNKNOWN || model_lost_stake(m, &names, 0) != NULL)));
}

enum verdict model_before_release(struct model *m, const struct command *c, uint64_t seq,
                                  bool *is_stakeless, bool *has_retake)
{
    struct m_changed_play *play = model_awaits_version(m, &m->records[seq - 1])
                                      ? model_play_of(m, &m->records[seq - 1])
                                      : NULL;
    const struct m_versions v = model_versions(m, play);
    const bool undoes = !c->without_stake && m->records[seq - 1].win_kind != WIN_PROMO;

    if (undoes && (v.has_voided_credit || v.has_kept_void)) {
        return VERDICT_WHICH_VERSION;
    }
    const enum verdict verdict = undoes ? undo_voids(m, c, play) : VERDICT_APPLIED;

    if (play != NULL && undoes) {
        unvoid_rounds(m, play);
    }
    if (play != NULL && (undoes || c->without_stake)) {
        mark_decided(m, play, m->seq);
    }
    *has_retake = undoes && v.voided > 0;
    *is_stakeless = lacks_stake(m, &m->records[seq - 1]);
    return verdict;
}

static enum verdict release_holds(struct model *m, const struct command *c,
                                  const struct m_changed_play *play)
{
    const struct command release = {COMMAND_WIN_RELEASE, c->origin,
                                    c->principal,        .key = c->key,
                                    .reason = c->reason, .metadata = c->metadata};

    for (unsigned i = play->n; i-- > 0;) {
        const struct record *r = model_member(m, play, i);

        if (r == NULL || !model_awaits_version(m, r)) {
            continue;
        }
        const struct record *settle = settle_near(m, r);

        if (settle != NULL && settle->seq != m->notes[r->seq - 1].settle_seq) {
            return VERDICT_WHICH_WIN;
        }
        const bool is_stakeless = lacks_stake(m, r);

        model_pay_out(m, &release, r->seq, 0, "", &(struct outcome){0});
        m->notes[m->seq - 1].lacks_stake = is_stakeless;
    }
    return VERDICT_APPLIED;
}

static enum verdict void_later(struct model *m, const struct command *c,
                               struct m_changed_play *play)
{
    const uint64_t seq_before = m->seq;
    uint64_t seqs[MODEL_PLAY_MAX];
    size_t n = 0;

    for (unsigned i = 0; i < play->n; i++) {
        const struct record *r = model_member(m, play, i);
        size_t at = n;

        if (r != NULL && (model_awaits_version(m, r) ||
                          (slice_is(r->category, "after_void") && r->seq > play->decided_seq))) {
            for (n++; at > 0 && seqs[at - 1] > r->seq; at--) {
                seqs[at] = seqs[at - 1];
            }
            seqs[at] = r->seq;
        }
    }
    enum verdict verdict = model_void_entries(m, c, seqs, n);

    for (size_t i = 0; i < n && verdict == VERDICT_APPLIED; i++) {
        const struct record *r = &m->records[seqs[i] - 1];

        if (r->type == COMMAND_BET && transaction_of(m, r)->rolled_by > seq_before &&
            model_has_won(m, r)) {
            verdict = VERDICT_BET_HAS_RESULT;
        }
    }
    mark_decided(m, play, seq_before);
    return verdict;
}

static enum verdict take(struct model *m, const struct command *c, struct m_changed_play *play)
{
    const bool undoes = slice_is(c->category, "provider");

    if (slice_is(c->category, "casino")) {
        return void_later(m, c, play);
    }
    enum verdict verdict = undoes ? undo_voids(m, c, play) : VERDICT_APPLIED;

    verdict = verdict == VERDICT_APPLIED ? release_holds(m, c, play) : verdict;
    if (undoes) {
        unvoid_rounds(m, play);
    }
    mark_decided(m, play, m->seq);
    return verdict;
}

enum verdict model_take_version(struct model *m, const struct command *c, uint64_t row_seq)
{
    const struct record *row = &m->records[row_seq - 1];
    struct m_changed_play *play =
        row->type == COMMAND_ROLLBACK ? model_play_of_row(m, row) : model_play_of(m, row);
    const uint64_t open_seq = model_versions(m, play).open_seq;
    /* Any hold from below level 11 stands for its play. */
    const bool is_old = open_seq != 0 && open_seq <= m->level_10_seq;

    if (is_old ? !model_awaits_version(m, row) : open_seq != row_seq) {
        return open_seq == 0 && play != NULL && row_seq <= play->decided_seq
                   ? VERDICT_ALREADY_RESOLVED
                   : VERDICT_OTHER_ROW;
    }
    const struct m_mark mark = model_try(m);
    const enum verdict verdict = take(m, c, play);

    if (verdict == VERDICT_APPLIED) {
        model_keep(m);
    } else {
        model_undo(m, mark);
    }
    return verdict;
}
