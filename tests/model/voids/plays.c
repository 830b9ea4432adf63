/* Which entries belong to a play in which staff have voided something. */
#include <assert.h>
#include <sys/param.h>

#include "tests/model/money/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/voids/rules.h"

/* ---- Lists ---- */

static struct m_changed_play *new_play(struct model *m)
{
    model_touch(m, &m->n_plays, sizeof m->n_plays);
    m->n_plays++;
    const struct table_key key =
        table_key1((struct slice){(const char *)&m->n_plays, sizeof m->n_plays});

    return table_at(&m->plays, &key);
}

static void set_result(struct model *m, struct m_changed_play *play, bool has_result)
{
    model_touch(m, &play->has_result, sizeof play->has_result);
    play->has_result = has_result;
}

static void add(struct model *m, struct m_changed_play *play, struct m_transaction *t, uint64_t seq)
{
    model_touch(m, t, sizeof *t);
    t->play = play;
    for (unsigned i = 0; i < play->n; i++) {
        if (play->seqs[i] == seq) {
            return;
        }
    }
    assert(play->n < MODEL_PLAY_MAX);
    model_touch(m, &play->n, sizeof play->n);
    play->seqs[play->n++] = seq;
}

static void add_record(struct model *m, struct m_changed_play *play, const struct record *r)
{
    add(m, play, transaction_of(m, r), r->seq);
}

/* For an entry that is not voided itself, so that a request which names it finds the play. */
static void add_link(struct model *m, struct m_changed_play *play, const struct record *r)
{
    if (transaction_of(m, r)->play == NULL) {
        add_record(m, play, r);
    }
}

const struct record *model_member(struct model *m, const struct m_changed_play *play, unsigned i)
{
    const struct record *r = &m->records[play->seqs[i] - 1];

    return transaction_of(m, r)->play == play ? r : NULL;
}

/* The round's new entries continue the play, unless they continue another. */
static void offer(struct model *m, struct m_round *round, struct m_changed_play *play)
{
    if (round->exists && round->play == NULL) {
        model_touch(m, round, sizeof *round);
        round->play = play;
        round->has_old_void = false;
    }
}

static struct m_round *round_of(struct model *m, const struct record *member, struct slice name)
{
    return model_round(m, member->principal, member->player, name);
}

bool model_round_is_over(struct model *m, const struct record *member)
{
    const struct m_leg leg = model_leg(m, member->principal, member->player, member->round);

    return leg.first_bet != 0 && !round_of(m, member, member->round)->voided &&
           (leg.settled || round_of(m, member, member->round)->closed);
}

const struct record *model_linked_bet(struct model *m, const struct record *win)
{
    const struct record *bet = model_bet_of(m, win);

    return bet != NULL && bet->seq > win->seq && is_old(m, win->seq) ? NULL : bet;
}

/* ---- The two versions ---- */

bool model_void_is_open(struct model *m, const struct record *entry)
{
    if (!model_is_voided(m, entry)) {
        return false;
    }
    if (entry->type == COMMAND_BET) {
        return model_fate_of(m, entry) == HOLD_CAUSE_STAKE_VOIDED;
    }
    for (const struct record *r = newest_of(m, entry->player); r != entry; r = older_than(m, r)) {
        if (r->type == COMMAND_ROLLBACK && r->verdict == VERDICT_APPLIED && r->actor.len == 0 &&
            slice_equal(r->principal, entry->principal) && slice_equal(r->original, entry->id)) {
            return false;
        }
    }
    return true;
}

/* A hold from below level 10 has no cause. */
bool model_awaits_version(struct model *m, const struct record *r)
{
    const enum hold_cause cause = m->notes[r->seq - 1].cause;

    return r->type != COMMAND_SETTLE && model_win_is_held(m, r) &&
           (cause == HOLD_CAUSE_AFTER_VOID || cause == HOLD_CAUSE_STAKE_VOIDED ||
            cause == HOLD_CAUSE_ROUND_VOIDED || cause == HOLD_CAUSE_CORRECTS_VOID ||
            r->seq <= m->level_9_seq);
}

struct m_versions model_versions(struct model *m, const struct m_changed_play *play)
{
    struct m_versions v = {0};
    uint64_t newest = 0, newest_void = 0;

    for (unsigned i = 0; play != NULL && i < play->n; i++) {
        const struct record *r = model_member(m, play, i);

        if (r == NULL) {
            continue;
        }
        const uint64_t reversed_by = transaction_of(m, r)->rolled_by;
        const bool credits = r->credit.kind == ACCOUNT_PLAYER, is_held = model_awaits_version(m, r);

        if (model_void_is_open(m, r) && (r->amount_minor > 0 || r->type == COMMAND_BET)) {
            v.voided++;
            newest_void = MAX(newest_void, reversed_by);
            v.has_kept_void |= reversed_by <= play->decided_seq;
            v.has_voided_credit |= credits;
            v.has_voided_stake |= r->type == COMMAND_BET && r->amount_minor > 0;
        } else if (model_is_voided(m, r) && credits && r->amount_minor > 0) {
            v.is_disputed |= reversed_by > play->decided_seq; /* the provider may book it anew */
        } else if (is_held) {
            v.held++;
        }
        if ((is_held || (slice_is(r->category, "after_void") && !model_is_voided(m, r))) &&
            r->seq > newest) {
            newest = r->seq;
        }
    }
    v.is_disputed |= v.voided + v.held > 0;
    if (v.held > 0 || (v.voided > 0 && newest > play->decided_seq)) {
        v.open_seq = MAX(newest, newest_void);
    }
    return v;
}

/* ---- Voids from below level 11 ---- */

/* Adds an entry that may have been voided long ago, and the voided adjustments of its request. */
static void add_earlier(struct model *m, struct m_changed_play *play, const struct record *entry)
{
    add_record(m, play, entry);
    for (const struct record *r = model_next_of_request(m, entry, NULL); r != NULL;
         r = model_next_of_request(m, entry, r)) {
        if (r->type == COMMAND_ADJUST && model_is_voided(m, r)) {
            add_record(m, play, r);
        }
    }
}

struct found {
    const struct record *entries[MODEL_PLAY_MAX];
    unsigned n;
    bool has_void;
};

/* Finds the voided and held entries of a round that no play has, or else those that name a bet. */
static void find_old(struct model *m, const struct record *member, uint64_t from,
                     struct slice round, struct slice bet, struct found *found)
{
    for (uint64_t seq = from; seq <= m->level_10_seq && round.len + bet.len > 0; seq++) {
        const struct record *r = &m->records[seq - 1];

        if (model_is_item(r) && slice_equal(r->principal, member->principal) &&
            slice_equal(r->player, member->player) &&
            (round.len > 0 ? slice_equal(r->round, round) : slice_equal(r->bet, bet)) &&
            transaction_of(m, r)->play == NULL &&
            (model_is_voided(m, r) || model_awaits_version(m, r))) {
            assert(found->n + 2 < MODEL_PLAY_MAX);
            found->entries[found->n++] = r;
            found->has_void |= model_is_voided(m, r);
        }
    }
}

/* Adds the old voids near `member` to `play`, or else to their round's play or a new one. `member`
 * has the names of the round, and is an entry if it has a seq. */
static struct m_changed_play *adopt(struct model *m, struct m_changed_play *play,
                                    const struct record *member)
{
    const struct record *bet = model_linked_bet(m, member), *first = bet != NULL ? bet : member;
    const struct slice name = first->round.len > 0 ? first->round : member->round;
    struct m_round *round = round_of(m, member, name);
    const uint64_t since = round->voided || round->leg_since == 0 ? 1 : round->leg_since;
    const bool is_current = member->seq == 0 || first->seq >= since;
    struct found found = {.n = 0};

    if (is_current) {
        find_old(m, member, since, name, slice_of(""), &found);
    }
    for (unsigned i = 0, n = found.n; i < n; i++) {
        if (found.entries[i]->type == COMMAND_BET) {
            find_old(m, member, 1, slice_of(""), found.entries[i]->id, &found);
        }
    }
    if (member->seq != 0) {
        find_old(m, member, 1, slice_of(""), first->id, &found);
        found.has_void |= member->seq > m->level_9_seq || model_is_voided(m, member) ||
                          (bet != NULL && model_void_is_open(m, bet));
        found.entries[found.n++] = first;
        found.entries[found.n++] = member;
    }
    play = play == NULL && is_current ? round->play : play;
    if (play == NULL && !found.has_void && !round->voided) {
        return NULL;
    }
    if (play == NULL) { /* a close is no result, because it may be due to the void */
        play = new_play(m);
        set_result(m, play,
                   !is_current || model_leg(m, member->principal, member->player, name).settled);
    }
    for (unsigned i = 0; i < found.n; i++) {
        add_earlier(m, play, found.entries[i]);
    }
    if (is_current) {
        offer(m, round, play);
    }
    return play;
}

struct m_changed_play *model_play_of(struct model *m, const struct record *entry)
{
    struct m_changed_play *play = transaction_of(m, entry)->play;

    return play == NULL && entry->seq <= m->level_10_seq && model_is_item(entry) &&
                   (model_is_voided(m, entry) || model_awaits_version(m, entry))
               ? adopt(m, NULL, entry)
               : play;
}

struct m_changed_play *model_play_of_row(struct model *m, const struct record *row)
{
    if (row->type == COMMAND_ROLLBACK && row->actor.len > 0) {
        return model_transaction(m, row->principal, row->player, row->original)->play;
    }
    return transaction_of(m, row)->play;
}

struct m_changed_play *model_play_of_round(struct model *m, struct slice provider,
                                           struct slice player, struct slice name)
{
    const struct m_round *round = model_round(m, provider, player, name);
    const uint64_t first_bet = model_leg(m, provider, player, name).first_bet;
    const bool may_have_void =
        round->voided || round->has_old_void || (first_bet != 0 && first_bet <= m->level_9_seq);

    return round->play == NULL && may_have_void
               ? adopt(m, NULL,
                       &(struct record){.principal = provider, .player = player, .round = name})
               : round->play;
}

/* ---- The provider goes on ---- */

static bool has_voided_adjustment(struct model *m, const struct record *member)
{
    const struct record *r = model_next_of_request(m, member, NULL);

    while (r != NULL && !(r->type == COMMAND_ADJUST && model_is_voided(m, r))) {
        r = model_next_of_request(m, member, r);
    }
    return r != NULL;
}

/* The first play counts, or rather one with a voided adjustment, which the request may return. */
void model_expect_entry(struct model *m, const struct command *c, struct slice id)
{
    const struct record *named = m->level_11 && id.len > 0 ? model_record(m, c, id) : NULL;

    if (named == NULL || !slice_equal(named->id, id) || !slice_equal(named->player, c->player)) {
        return;
    }
    struct m_changed_play *play = model_play_of(m, named);

    if (play != NULL && (m->call.play == NULL || has_voided_adjustment(m, named))) {
        m->call.play = play;
    }
}

static struct m_changed_play *if_disputed(struct model *m, struct m_changed_play *play)
{
    return model_versions(m, play).is_disputed ? play : NULL;
}

static struct m_changed_play *continued_in(struct model *m, struct deed *d, struct slice name)
{
    const struct command *c = d->c;
    struct m_changed_play *play = model_play_of_round(m, c->principal, c->player, name);

    if (model_round(m, c->principal, c->player, name)->voided) {
        return play;
    }
    d->leaves_play = play != NULL && c->type == COMMAND_BET && play->has_result;
    return d->leaves_play ? NULL : if_disputed(m, play);
}

/* A void from below level 10 has left no mark. A bet, and a win of a standing bet, do not look for
 * one. */
static bool looks_for_voids(struct model *m, const struct command *c, const struct record *bet)
{
    const struct slice name = bet != NULL && c->round.len == 0 ? bet->round : c->round;
    const struct m_round *round = model_round(m, c->principal, c->player, name);

    if (round->play != NULL || round->voided || round->has_old_void || m->call.play != NULL) {
        return true;
    }
    return bet == NULL ? c->type != COMMAND_BET
                       : transaction_of(m, bet)->play != NULL || !model_stands(m, bet) ||
                             (bet->round.len > 0 && !slice_equal(bet->round, name));
}

static bool is_unnamed_result(const struct record *r)
{
    return r->type == COMMAND_WIN && r->verdict == VERDICT_APPLIED && r->bet.len == 0 &&
           r->round.len > 0 && r->win_kind != WIN_PROMO;
}

/* The rollback of such a result continues its play, while a stake of that play is void. */
static struct m_changed_play *corrected_by(struct model *m, const struct command *c)
{
    const struct record *win = model_record(m, c, c->original);

    if (win == NULL || !slice_equal(win->id, c->original) || !is_unnamed_result(win)) {
        return NULL;
    }
    struct m_changed_play *play = transaction_of(m, win)->play;

    return model_versions(m, play).has_voided_stake ? play : NULL;
}

void model_find_play(struct model *m, struct deed *d)
{
    const struct command *c = d->c;

    d->has_sought_play = true;
    if (m->level_11 && c->provider.len == 0 && c->type == COMMAND_ROLLBACK) {
        d->play = corrected_by(m, c);
        return;
    }
    if (!m->level_11 || c->provider.len > 0 ||
        (c->type != COMMAND_BET && c->type != COMMAND_WIN && c->type != COMMAND_ADJUST &&
         c->type != COMMAND_ROUND_CLOSE)) {
        return;
    }
    const struct record *bet = model_named_bet(m, c);

    if (!looks_for_voids(m, c, bet)) {
        return;
    }
    d->play = bet != NULL ? if_disputed(m, model_play_of(m, bet)) : NULL;
    d->play = d->play != NULL ? d->play : if_disputed(m, m->call.play);
    d->play = d->play != NULL || bet == NULL ? d->play : continued_in(m, d, bet->round);
    d->play = d->play != NULL ? d->play : continued_in(m, d, c->round);
}

bool model_continue_play(struct model *m, const struct deed *d)
{
    const struct command *c = d->c;
    struct m_changed_play *play = d->play;

    if (d->leaves_play) {
        struct m_round *round = model_round(m, c->principal, c->player, c->round);

        model_touch(m, round, sizeof *round);
        round->play = NULL;
    }
    if (play == NULL) {
        return false;
    }
    if (c->type == COMMAND_ROLLBACK) {
        model_expect_rebooking(m, model_record(m, c, c->original));
    }
    const struct m_versions v = model_versions(m, play);
    const bool is_win = c->type == COMMAND_WIN, closes = c->type == COMMAND_ROUND_CLOSE;
    const bool says_nothing =
        closes ? play->has_result || v.open_seq != 0
               : is_win && d->asked == 0 && play->has_result && !v.has_voided_stake;

    if (!says_nothing || (is_win && m->call.play == play)) { /* it may be corrected again */
        add(m, play, d->own, m->seq + 1);
    }
    if (closes || (is_win && model_is_result(c->bet, c->win_kind))) {
        set_result(m, play, true);
    }
    return !says_nothing;
}

void model_expect_rebooking(struct model *m, const struct record *win)
{
    struct m_changed_play *play = model_play_of(m, win);
    struct m_round *round = round_of(m, win, win->round);

    if (play == NULL) {
        return;
    }
    if (if_disputed(m, model_play_of_round(m, win->principal, win->player, win->round)) == NULL &&
        !round->voided) {
        model_touch(m, round, sizeof *round);
        round->play = NULL;
    }
    offer(m, round, play);
}

/* ---- Staff void ---- */

/* An adjustment has the bet of the last bet or win of its request. */
static const struct record *bet_behind(struct model *m, const struct record *entry)
{
    const struct record *last = NULL;

    if (entry->type != COMMAND_ADJUST) {
        return model_linked_bet(m, entry);
    }
    for (const struct record *r = model_next_of_request(m, entry, NULL); r != NULL;
         r = model_next_of_request(m, entry, r)) {
        last = r->type != COMMAND_ADJUST ? r : last;
    }
    return last == NULL || last->type == COMMAND_BET ? last : model_bet_of(m, last);
}

/* The wins and losses without a bet that follow `bet` in its round, up to the first bet after a
 * result. Those that the provider has rolled back do not count. Returns whether there is a result.
 */
static bool find_results(struct model *m, const struct record *bet, struct found *found)
{
    bool has_result = false;

    for (const struct record *r = bet + 1; r < m->records + m->seq; r++) {
        if (!model_is_item(r) || !slice_equal(r->principal, bet->principal) ||
            !slice_equal(r->player, bet->player) || !slice_equal(r->round, bet->round)) {
            continue;
        }
        if (r->type == COMMAND_BET && has_result) {
            break;
        }
        if (r->type == COMMAND_WIN && (model_stands(m, r) || model_is_voided(m, r))) {
            has_result |= model_is_result(r->bet, r->win_kind);
            assert(found->n < MODEL_PLAY_MAX);
            found->entries[found->n] = r;
            found->n += is_unnamed_result(r);
        }
    }
    return has_result;
}

void model_join_void(struct model *m, uint64_t seq, struct m_voiding *voiding)
{
    const struct record *r = &m->records[seq - 1], *bet = bet_behind(m, r);
    const struct record *first = bet != NULL ? bet : r;
    const struct slice name = bet != NULL && bet->round.len > 0 ? bet->round : r->round;
    struct m_round *round = round_of(m, r, name);
    const bool is_finished = !voiding->is_whole && !round->voided && first->seq < round->leg_since;
    struct m_changed_play *play = transaction_of(m, r)->play;
    struct found results = {.n = 0};

    play = play != NULL ? play : transaction_of(m, first)->play;
    const bool awaits_result = r->type == COMMAND_BET && r->round.len > 0 && !voiding->is_whole &&
                               !find_results(m, r, &results);

    for (unsigned i = 0; i < results.n && play == NULL; i++) {
        play = transaction_of(m, results.entries[i])->play;
    }
    play = play != NULL ? play : voiding->play;
    if (play == NULL && !is_finished) {
        play = model_play_of_round(m, r->principal, r->player, name);
    }
    if (play != NULL && if_disputed(m, play) == NULL) {
        model_touch(m, &play->decided_seq, sizeof play->decided_seq);
        play->decided_seq = voiding->seq_before;
    }
    play = play != NULL ? play : new_play(m);
    set_result(m, play, (play->has_result && !awaits_result) || voiding->was_over || is_finished);
    add_record(m, play, r);
    add_link(m, play, first);
    for (unsigned i = 0; i < results.n; i++) {
        (model_stands(m, results.entries[i]) ? add_link : add_earlier)(m, play, results.entries[i]);
    }
    /* The provider returns a fee when it rolls one of these back. */
    for (const struct record *item = model_next_of_request(m, r, NULL);
         r->type == COMMAND_ADJUST && item != NULL; item = model_next_of_request(m, r, item)) {
        if (item->type != COMMAND_ADJUST && model_stands(m, item)) {
            add_link(m, play, item);
        }
    }
    if (voiding->play == NULL &&
        (first->seq <= m->level_10_seq || (round->exists && round->leg_since <= m->level_10_seq))) {
        adopt(m, play, r);
    }
    if (!is_finished) {
        offer(m, round, play);
        offer(m, round_of(m, r, r->round), play);
    }
    voiding->play = play;
}

void model_join_round_void(struct model *m, const struct command *c)
{
    struct m_round *round = model_round(m, c->provider, c->player, c->round);
    struct m_changed_play *play = round->play != NULL ? round->play : new_play(m);

    for (const struct record *r = m->records; r < m->records + m->seq; r++) {
        if (model_is_item(r) && slice_equal(r->principal, c->provider) &&
            slice_equal(r->player, c->player) && model_is_voided(m, r) &&
            (slice_equal(r->round, c->round) ||
             (model_bet_of(m, r) != NULL && slice_equal(model_bet_of(m, r)->round, c->round)))) {
            add_earlier(m, play, r);
        }
    }
    offer(m, round, play);
}
