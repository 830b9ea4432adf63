/* A player's state and limits. What a limit has used is counted anew from the player's records of
 * the period, every time. */
#include "statemachine/types/dialect/foreign_id.h"
#include "statemachine/types/zone_rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/protection/rules.h"

static bool lasts(const struct model *m, const struct m_player *p)
{
    uint64_t end_ms = p->awaits_return ? p->returns_at_ms : p->until_ms;

    return end_ms == 0 || end_ms > m->clock_ms;
}

enum player_status model_status(const struct model *m, const struct m_player *p)
{
    if (lasts(m, p)) {
        return p->status;
    }
    return p->block_comes_back && (p->block_until_ms == 0 || p->block_until_ms > m->clock_ms)
               ? PLAYER_BLOCKED
               : PLAYER_ACTIVE;
}

uint64_t model_until(const struct model *m, const struct m_player *p)
{
    bool first = lasts(m, p);

    return model_status(m, p) == PLAYER_ACTIVE ? 0 : first ? p->until_ms : p->block_until_ms;
}

/* --- limits --- */

struct m_limit *model_limit(struct model *m, struct slice player, const struct limit_change *name)
{
    char which[] = {(char)('0' + name->kind), (char)('0' + name->period),
                    (char)('0' + name->set_by)};
    struct table_key key = table_key3(player, name->currency, (struct slice){which, sizeof which});
    struct m_limit *limit = table_at(&m->limits, &key);

    if (limit->pending && !limit->needs_confirmation && limit->effective_at_ms <= m->clock_ms) {
        limit->pending = false;
        limit->exists = !limit->pending_none;
        limit->minor = limit->pending_minor;
    }
    return limit;
}

static struct m_limit *limit_set_by(struct model *m, struct slice player, struct limit_change name,
                                    enum limit_setter setter)
{
    name.set_by = setter;
    return model_limit(m, player, &name);
}

bool model_limit_applies(struct model *m, struct slice player, const struct limit_change *name)
{
    return model_limit(m, player, name)->exists &&
           (name->set_by != SET_BY_RULE_SET ||
            !limit_set_by(m, player, *name, SET_BY_PLAYER)->exists);
}

void model_change_limit(struct model *m, struct slice player, const struct limit_change *change,
                        int64_t minor, struct terms terms)
{
    struct m_limit *limit = model_limit(m, player, change);
    const struct m_limit *preset = limit_set_by(m, player, *change, SET_BY_RULE_SET);

    if (!limit->exists && change->none) {
        return;
    }
    if (!limit->exists) {
        bool replaces = change->set_by == SET_BY_PLAYER && preset->exists;

        *limit = (struct m_limit){
            .exists = true, .number = ++m->n_limits, .minor = replaces ? preset->minor : minor};
    }
    if (!change->none && minor <= limit->minor) {
        *limit = (struct m_limit){.exists = true, .number = limit->number, .minor = minor};
        return;
    }
    if (limit->pending && limit->pending_none == change->none &&
        (change->none || limit->pending_minor == minor)) {
        limit->needs_confirmation &= limit->effective_at_ms > m->clock_ms;
        return; /* it is on its way */
    }
    limit->pending = true;
    limit->pending_none = change->none;
    limit->pending_minor = change->none ? 0 : minor;
    limit->needs_confirmation = terms.confirm_increase && change->set_by != SET_BY_RULE_SET;
    limit->requested_at_ms = m->clock_ms;
    limit->effective_at_ms = m->clock_ms + 1000ULL * terms.cooling_off_s;
}

/* The record with which a bet or win counts towards limits; 0 while it is held. */
static uint64_t counted_with(struct model *m, const struct record *r)
{
    return r->held && !is_old(m, r->seq) ? model_end(m, r, "release")->transaction.seq : r->seq;
}

static bool was_counted(const struct model *m, const struct record *r, enum limit_period period)
{
    return !r->imported || (m->notes[r->seq - 1].imported_in & 1U << period) != 0;
}

/* Whether the newest record, a rollback, falls into the period in which its original counts. Below
 * level 3 nothing says when a period began, so in such a period the original's date decides. */
static bool shares_period(struct model *m, const struct record *original, enum limit_period period)
{
    const struct m_account *account =
        model_account(m, player_account(original->player), original->currency);
    struct slice zone = model_player(m, original->player)->zone_rules;
    uint32_t now = m->notes[m->seq - 1].periods[period];
    uint32_t by_date = model_period(zone_rules_day(zone, original->at_ms), period);
    uint64_t seq = counted_with(m, original);

    seq = seq == 0 && m->notes[m->seq - 1].settle_seq != 0 ? original->seq : seq;
    if (m->level_7 && original->type == COMMAND_WIN &&
        (!original->held || transaction_of(m, original)->retaken_by != 0 ||
         model_end(m, original, "release")->transaction.seq != 0)) {
        return true;
    }
    if (!m->level_3) {
        return by_date == now;
    }
    if (is_old(m, original->seq) && account->old_periods[period] == now) {
        return by_date == now || by_date == model_period(zone_rules_day(zone, m->clock_ms), period);
    }
    return seq != 0 && m->notes[seq - 1].periods[period] == now && was_counted(m, original, period);
}

/* Whether the newest record, which takes a stake again, falls into the period of the refund. */
static bool shares_refunds_period(struct model *m, enum limit_period period)
{
    const struct m_note *note = &m->notes[m->seq - 1];
    uint64_t seq = m->seq - 1;

    while (m->notes[seq - 1].subject_seq != note->subject_seq ||
           m->records[seq - 1].verdict != VERDICT_APPLIED) {
        seq--;
    }
    return !is_old(m, seq) && m->notes[seq - 1].periods[period] == note->periods[period] &&
           was_counted(m, &m->records[seq - 1], period) &&
           (m->notes[seq - 1].regained_in & 1U << period) == 0;
}

/* Whether the newest record refunds a stake whose retake at level 10 was a loss of this period. */
static bool regains(struct model *m, enum limit_period period)
{
    const struct m_note *note = &m->notes[m->seq - 1];

    for (const struct record *r = older_than(m, &m->records[m->seq - 1]);
         r != NULL && r->seq > note->subject_seq; r = older_than(m, r)) {
        const struct m_note *retake = &m->notes[r->seq - 1];

        if (r->verdict == VERDICT_APPLIED && retake->subject_seq == note->subject_seq) {
            return r->seq > m->level_9_seq && (retake->lost_again_in & 1U << period) != 0 &&
                   retake->periods[period] == note->periods[period];
        }
    }
    return false;
}

void model_note_usage(struct model *m)
{
    const struct record *r = &m->records[m->seq - 1];
    struct m_note *note = &m->notes[m->seq - 1];
    bool changes_funds =
        r->amount_minor > 0 || model_owed(r) > 0 || r->type == COMMAND_BET ||
        r->type == COMMAND_WITHDRAW || r->type == COMMAND_WITHDRAW_CANCEL ||
        r->type == COMMAND_WIN_RELEASE ||
        (r->n_postings > 0 && posting_repays_debt(&r->postings[r->n_postings - 1]));

    note->is_fee = r->type == COMMAND_ADJUST && m->call.has_fees;
    for (int period = 0; period < LIMIT_PERIODS; period++) {
        if (r->type == COMMAND_ROLLBACK && note->subject_seq != 0 &&
            shares_period(m, &m->records[note->subject_seq - 1], period)) {
            note->undoes_in |= 1U << period;
        } else if (m->level_8 && r->reinstates && !note->follows_retake &&
                   !shares_refunds_period(m, period)) {
            note->lost_again_in |= 1U << period;
        } else if (m->level_10 && r->type == COMMAND_ROLLBACK && !r->reinstates &&
                   note->subject_seq != 0 && regains(m, period)) {
            note->regained_in |= 1U << period;
        }
        if (!m->level_3 && changes_funds) {
            model_account(m, player_account(r->player), r->currency)->old_periods[period] =
                note->periods[period];
        }
    }
}

static int64_t pays_out(struct model *m, const struct record *r, enum limit_period period)
{
    if (r->verdict != VERDICT_APPLIED || is_old(m, r->seq)) {
        return 0;
    }
    const struct m_note *note = &m->notes[r->seq - 1];
    char id[ID_MAX + 1];

    if (r->type == COMMAND_REFUND &&
        slice_equal(r->id, foreign_id_derive(r->original, slice_of("replaced"), id)) &&
        m->notes[note->deposit_seq - 1].periods[period] != note->periods[period]) {
        return 0;
    }
    if (r->type == COMMAND_WITHDRAW_RETURN) {
        return !is_old(m, note->deposit_seq) &&
                       m->notes[note->deposit_seq - 1].periods[period] == note->periods[period]
                   ? -r->requested_minor
                   : 0;
    }
    if (r->type != COMMAND_REVERSAL) {
        return r->type == COMMAND_WITHDRAW_CONFIRM || r->type == COMMAND_REFUND ? r->requested_minor
                                                                                : 0;
    }
    uint64_t seq = model_transaction(m, r->principal, r->player, r->original)->seq;

    return m->records[seq - 1].type == COMMAND_REFUND && !is_old(m, seq) &&
                   was_counted(m, &m->records[seq - 1], period) &&
                   m->notes[seq - 1].periods[period] == m->notes[r->seq - 1].periods[period]
               ? -r->requested_minor
               : 0;
}

/* What one record adds to what is used of a limit. */
static int64_t counts(struct model *m, const struct record *r, enum limit_kind kind,
                      enum limit_period period)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *subject = note->subject_seq == 0 ? r : &m->records[note->subject_seq - 1];
    bool is_stake = subject->debit.kind == ACCOUNT_PLAYER;
    bool is_play = subject->type == COMMAND_BET || subject->type == COMMAND_WIN ||
                   subject->type == COMMAND_SETTLE ||
                   (subject->type == COMMAND_ADJUST && !is_old(m, r->seq));

    if (r->imported) {
        return 0;
    }
    if (kind == PAID_OUT) {
        return pays_out(m, r, period);
    }
    if (kind == LIMIT_DEPOSIT) {
        return r->type == COMMAND_DEPOSIT ? r->amount_minor : 0;
    }
    if (r->reinstates && subject->type != COMMAND_BET) { /* a win or loss of today, however old */
        return kind != LIMIT_LOSS ? 0
               : is_stake         ? note->bonus.won + r->requested_minor
                                  : smaller(note->bonus.won - r->amount_minor, 0);
    }
    if (r->verdict != VERDICT_APPLIED || !is_play ||
        (kind == LIMIT_STAKE &&
         (!is_stake || note->is_fee || (subject->type == COMMAND_ADJUST && r != subject)))) {
        return 0;
    }
    int64_t of_bonus = kind == LIMIT_LOSS ? note->bonus.won - note->bonus.staked : 0;

    if (note->settle_seq != 0) {
        return note->lost_minor + note->bonus_paid_minor - note->bonus.from_debt + of_bonus;
    }
    if (counted_with(m, subject) == r->seq) {
        return of_bonus + (is_stake ? subject->amount_minor : -r->requested_minor);
    }
    const bool is_lost_again = kind == LIMIT_LOSS && (note->lost_again_in & 1U << period) != 0;
    const bool is_regained = kind == LIMIT_LOSS && (note->regained_in & 1U << period) != 0;

    if ((note->undoes_in & 1U << period) == 0 && !is_lost_again && !is_regained) {
        return 0;
    }
    int64_t minor = of_bonus + (r->debit.kind == ACCOUNT_PLAYER ? r->amount_minor + model_owed(r)
                                                                : -r->amount_minor);

    if (is_regained) {
        return smaller(minor, 0);
    }
    /* The house may have covered converted cash, but taking back a win is never a gain. */
    return (is_stake && !is_lost_again) || minor > 0 ? minor : 0;
}

/* What the end of a hold adds to the loss again. */
static int64_t ended_offset(struct model *m, const struct record *r)
{
    const uint64_t seq = m->notes[r->seq - 1].subject_seq;

    if (seq == 0 || r->verdict != VERDICT_APPLIED || m->notes[seq - 1].offset_minor == 0 ||
        m->notes[r->seq - 1].follows_retake) {
        return 0;
    }
    const uint64_t release = model_end(m, &m->records[seq - 1], "release")->transaction.seq;

    return release == 0 || release == r->seq ? m->notes[seq - 1].offset_minor : 0;
}

void model_offset_loss(struct model *m, uint64_t seq)
{
    wide_sum lost = 0;

    for (const struct record *r = &m->records[seq]; r < m->records + m->seq; r++) {
        const uint64_t subject = m->notes[r->seq - 1].subject_seq;

        if ((subject != 0 ? &m->records[subject - 1] : r)->credit.kind == ACCOUNT_PLAYER) {
            lost += (wide_sum)counts(m, r, LIMIT_LOSS, PERIOD_DAY) + ended_offset(m, r);
        }
    }
    for (const struct record *r = &m->records[seq]; lost > 0 && r < m->records + m->seq; r++) {
        const int64_t held = model_under_review(m, r), offset = lost < held ? (int64_t)lost : held;

        m->notes[r->seq - 1].offset_minor = offset;
        if (!money_add(m->notes[m->seq - 1].offsets_minor, offset,
                       &m->notes[m->seq - 1].offsets_minor)) {
            m->notes[m->seq - 1].offsets_minor = INT64_MAX;
        }
        lost -= offset;
    }
}

static int64_t add_up_to_end(int64_t used, int64_t change)
{
    return money_add(used, change, &used) ? used : change > 0 ? INT64_MAX : INT64_MIN;
}

/* Newest first the player's link shows them, oldest first they are counted: a sum that an int64
 * does not hold stops at its end, and goes on from there. */
int64_t model_counted(struct model *m, struct slice player, struct slice currency,
                      enum limit_kind kind, enum limit_period period)
{
    uint32_t begin = model_period(model_today(m, player, currency), period);
    uint64_t seq = model_player(m, player)->last_seq;
    struct bytes *seqs = &m->scratch;
    const struct m_brought *brought =
        &model_account(m, player_account(player), currency)->brought[period];
    int64_t used = brought->period == begin ? brought->minor[kind] : 0;

    bytes_clear(seqs);
    while (seq != 0) {
        const struct record *r = &m->records[seq - 1];

        if (slice_equal(r->currency, currency)) {
            if (m->notes[seq - 1].periods[period] != begin) {
                break;
            }
            bytes_append(seqs, &seq, sizeof seq);
        }
        seq = r->previous;
    }
    while (seqs->len > 0) {
        const bool is_loss = kind == LIMIT_LOSS;

        seqs->len -= sizeof seq;
        memcpy(&seq, seqs->base + seqs->len, sizeof seq);
        used = add_up_to_end(used, is_loss ? ended_offset(m, &m->records[seq - 1]) : 0);
        used = add_up_to_end(used, counts(m, &m->records[seq - 1], kind, period));
        used = add_up_to_end(used, is_loss ? -m->notes[seq - 1].offsets_minor : 0);
    }
    return used;
}

int64_t model_used(struct model *m, struct slice player, struct slice currency,
                   enum limit_kind kind, enum limit_period period)
{
    const bool is_net = kind == LIMIT_NET_DEPOSIT;
    const int64_t paid_out = is_net ? model_counted(m, player, currency, PAID_OUT, period) : 0;
    /* From level 6, a payout that an import has left out may come back. */
    const wide_sum used =
        (wide_sum)model_counted(m, player, currency, is_net ? LIMIT_DEPOSIT : kind, period) -
        (m->level_6 || paid_out > 0 ? paid_out : 0);

    return used < 0 ? 0 : used > INT64_MAX ? INT64_MAX : (int64_t)used;
}

bool model_over_limit(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    uint64_t oldest = UINT64_MAX; /* of several that are exceeded, that one is named */

    for (unsigned i = 0; i < LIMIT_KINDS * LIMIT_PERIODS * MODEL_SETTERS && d->asked > 0; i++) {
        const struct limit_change name = model_nth_limit(i, c->currency);
        bool of_deposits = name.kind == LIMIT_DEPOSIT || name.kind == LIMIT_NET_DEPOSIT;

        if ((of_deposits ? c->type != COMMAND_DEPOSIT : !acts_as_bet(m, c)) ||
            (d->limit.known && d->limit.kind != name.kind) ||
            !model_limit_applies(m, c->player, &name)) {
            continue;
        }
        const struct m_limit *limit = model_limit(m, c->player, &name);
        int64_t minor = d->asked - (name.kind == LIMIT_LOSS ? d->bonus.staked : 0);
        const wide_sum used =
            name.kind == LIMIT_LOSS
                ? model_counted(m, c->player, c->currency, name.kind, name.period) +
                      model_reserved(m)
                : model_used(m, c->player, c->currency, name.kind, name.period);

        if (limit->number < oldest && minor > 0 && minor > limit->minor - (used > 0 ? used : 0)) {
            d->limit = (struct reached_limit){true, name.kind, name.period};
            oldest = limit->number;
        }
    }
    return d->limit.known;
}

/* --- updates --- */

/* A self-exclusion may only be prolonged. */
static bool forbidden(const struct model *m, const struct m_player *p, const struct command *c)
{
    if (!(c->sets & SET_STATUS) || c->status == PLAYER_CLOSED ||
        (m->level_9 && c->status == PLAYER_BLOCKED) || model_status(m, p) != PLAYER_SELF_EXCLUDED) {
        return false;
    }
    if (m->level_7 && (c->sets & SET_LAPSES)) {
        const uint64_t asks_ms = p->until_ms > m->clock_ms ? p->until_ms : m->clock_ms;

        return p->until_ms == 0 ||
               c->until_ms <= (p->returns_at_ms != 0 ? p->returns_at_ms
                               : p->awaits_return    ? asks_ms + 1000ULL * p->return_wait_s
                                                     : p->until_ms);
    }
    if (c->status != PLAYER_SELF_EXCLUDED || (c->sets & SET_LAPSES)) {
        return c->status != PLAYER_ACTIVE || !p->awaits_return || p->until_ms > m->clock_ms;
    }
    return c->until_ms != 0 && (p->until_ms == 0 || c->until_ms < p->until_ms);
}

/* Whether the update lifts or shortens a block that its sender may not have seen. */
static bool unblocks_unseen(const struct model *m, const struct m_player *p,
                            const struct command *c)
{
    if (!m->level_10 || c->if_revision != 0 || !(c->sets & SET_STATUS) ||
        model_status(m, p) != PLAYER_BLOCKED) {
        return false;
    }
    const uint64_t until_ms = model_until(m, p);
    const bool is_shorter = c->until_ms != 0 && (until_ms == 0 || c->until_ms < until_ms);

    return c->status == PLAYER_ACTIVE || (c->status == PLAYER_BLOCKED && is_shorter);
}

enum verdict model_limits_fit(struct model *m, const struct command *c,
                              int64_t minor[static LIMIT_CHANGES_MAX])
{
    unsigned i;

    for (i = 0; i < c->n_limits; i++) {
        const struct limit_change *change = &c->limits[i];
        const struct m_currency *currency = model_currency(m, change->currency);

        minor[i] = 0;
        if (!currency->exists) {
            return VERDICT_UNKNOWN_CURRENCY;
        }
        if (!change->none && decimal_to_minor(change->amount, currency->scale, &minor[i]) != 0) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    return VERDICT_APPLIED;
}

static void change_status(struct model *m, struct m_player *p, const struct command *c)
{
    enum player_status now = model_status(m, p);
    uint64_t until_ms = model_until(m, p);
    const bool is_break = (c->sets & SET_LAPSES) != 0;
    struct terms terms = is_break ? terms_default() : model_terms(m, p);
    bool awaited = p->awaits_return && now == PLAYER_SELF_EXCLUDED;

    if (now == PLAYER_SELF_EXCLUDED && c->status == PLAYER_BLOCKED) {
        if (!p->block_comes_back || c->until_ms == 0 ||
            (p->block_until_ms != 0 && p->block_until_ms < c->until_ms)) {
            p->block_until_ms = c->until_ms;
        }
        p->block_comes_back = m->call.block_waits = true;
        return;
    }
    if (awaited && c->status == PLAYER_ACTIVE) {
        p->returns_at_ms =
            p->returns_at_ms != 0 ? p->returns_at_ms : m->clock_ms + 1000ULL * p->return_wait_s;
        return;
    }
    p->awaits_return =
        c->status == PLAYER_SELF_EXCLUDED && c->until_ms != 0 &&
        (is_break ? awaited && p->returns_at_ms == 0 : awaited || terms.return_on_request);
    p->only_breaks = m->level_7 && is_break && (p->only_breaks || now != PLAYER_SELF_EXCLUDED);
    p->return_wait_s =
        awaited && p->return_wait_s > terms.return_wait_s ? p->return_wait_s : terms.return_wait_s;
    p->returns_at_ms = 0;
    if (!(c->sets & SET_KEEPS_BLOCK)) {
        p->block_comes_back = false;
    } else if (now != PLAYER_SELF_EXCLUDED) {
        p->block_comes_back = now == PLAYER_BLOCKED;
        p->block_until_ms = until_ms;
    }
    p->status = c->status;
    p->until_ms = c->until_ms;
}

void model_player_update(struct model *m, const struct command *c, struct outcome *o)
{
    struct m_player *p = model_player(m, c->player);
    int64_t minor[LIMIT_CHANGES_MAX];
    unsigned i;

    if (!p->exists) {
        o->verdict = VERDICT_UNKNOWN_PLAYER;
        return;
    }
    if (forbidden(m, p, c)) {
        o->verdict = VERDICT_FORBIDDEN_CHANGE;
        return;
    }
    if (unblocks_unseen(m, p, c)) {
        o->verdict = VERDICT_REVISION_REQUIRED;
        return;
    }
    o->verdict = (c->sets & SET_LAPSES) && c->until_ms > m->clock_ms + 42 * 86400000ULL
                     ? VERDICT_BREAK_TOO_LONG
                     : model_check_controls(m, c);
    if ((o->verdict == VERDICT_APPLIED || o->verdict == VERDICT_UNKNOWN_CURRENCY ||
         o->verdict == VERDICT_METADATA_FULL) &&
        model_check_link(m, c) != VERDICT_APPLIED) {
        o->verdict = model_check_link(m, c);
    }
    if (o->verdict == VERDICT_APPLIED && c->rule_set.len > 0 &&
        !model_rule_set(m, c->rule_set)->exists) {
        o->verdict = VERDICT_UNKNOWN_RULE_SET;
    }
    if (o->verdict == VERDICT_APPLIED) {
        o->verdict = model_limits_fit(m, c, minor);
    }
    if (o->verdict != VERDICT_APPLIED) {
        return;
    }
    model_set_controls(m, c);
    if (c->sets & SET_RULE_SET) {
        model_assign(m, c);
    }
    if ((c->sets & SET_STATUS) && c->status != PLAYER_CLOSED) {
        change_status(m, p, c);
    }
    if (c->status == PLAYER_SELF_EXCLUDED || c->status == PLAYER_CLOSED) {
        model_forfeit_all(m, c);
    }
    if (c->sets & SET_REMINDER) {
        p->reminder_s = c->reminder_s;
    }
    for (i = 0; i < c->n_limits; i++) {
        model_change_limit(m, c->player, &c->limits[i], minor[i], model_terms(m, p));
    }
    model_update_person(m, c);
}
