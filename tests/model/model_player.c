/* A player's state and limits. What a limit has used is counted anew from the player's records of
 * the period, every time. */
#include "statemachine/types/zone_rules.h"
#include "tests/model/level3/rules.h"

enum player_status model_status(const struct model *m, const struct m_player *p)
{
    if (p->until_ms == 0 || p->until_ms > m->clock_ms) {
        return p->status;
    }
    return p->block_comes_back && (p->block_until_ms == 0 || p->block_until_ms > m->clock_ms)
               ? PLAYER_BLOCKED
               : PLAYER_ACTIVE;
}

uint64_t model_until(const struct model *m, const struct m_player *p)
{
    bool first = p->until_ms == 0 || p->until_ms > m->clock_ms;

    return model_status(m, p) == PLAYER_ACTIVE ? 0 : first ? p->until_ms : p->block_until_ms;
}

/* --- limits --- */

struct m_limit *model_limit(struct model *m, struct slice player, struct slice currency,
                            enum limit_kind kind, enum limit_period period)
{
    char which[2] = {(char)('0' + (int)kind), (char)('0' + (int)period)};
    struct table_key key = table_key3(player, currency, (struct slice){which, sizeof which});
    struct m_limit *limit = table_at(&m->limits, &key);

    if (limit->pending && limit->effective_at_ms <= m->clock_ms) {
        limit->pending = false;
        limit->exists = !limit->pending_none;
        limit->minor = limit->pending_minor;
    }
    return limit;
}

static void change_limit(struct model *m, struct slice player, const struct limit_change *change,
                         int64_t minor)
{
    struct m_limit *limit = model_limit(m, player, change->currency, change->kind, change->period);
    bool looser = limit->exists && (change->none || minor > limit->minor);

    if (!limit->exists && change->none) {
        return;
    }
    if (!looser) {
        uint64_t number = limit->exists ? limit->number : ++m->n_limits;

        *limit = (struct m_limit){.exists = true, .number = number, .minor = minor};
        return;
    }
    if (limit->pending && limit->pending_none == change->none &&
        (change->none || limit->pending_minor == minor)) {
        return; /* it is on its way */
    }
    limit->pending = true;
    limit->pending_none = change->none;
    limit->pending_minor = change->none ? 0 : minor;
    limit->effective_at_ms = m->clock_ms + COOLING_OFF_MS;
}

/* The record with which a bet or win counts towards limits; 0 while it is held. */
static uint64_t counted_with(struct model *m, const struct record *r)
{
    return r->held && !is_old(m, r->seq) ? model_end(m, r, "release")->transaction.seq : r->seq;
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
    if (!m->level_3) {
        return by_date == now;
    }
    if (is_old(m, original->seq) && account->old_periods[period] == now) {
        return by_date == now || by_date == model_period(zone_rules_day(zone, m->clock_ms), period);
    }
    return seq != 0 && m->notes[seq - 1].periods[period] == now;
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
        }
        if (!m->level_3 && changes_funds) {
            model_account(m, player_account(r->player), r->currency)->old_periods[period] =
                note->periods[period];
        }
    }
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
                   (subject->type == COMMAND_ADJUST && !is_old(m, subject->seq));

    if (kind == LIMIT_DEPOSIT) {
        return r->type == COMMAND_DEPOSIT ? r->amount_minor : 0;
    }
    if (r->verdict != VERDICT_APPLIED || !is_play ||
        (kind == LIMIT_STAKE && (!is_stake || note->is_fee))) {
        return 0;
    }
    if (note->settle_seq != 0) {
        return r == subject || (note->undoes_in & 1U << period) != 0 ? note->lost_minor : 0;
    }
    if (counted_with(m, subject) == r->seq) {
        return is_stake ? subject->amount_minor : -r->requested_minor;
    }
    if ((note->undoes_in & 1U << period) == 0) {
        return 0;
    }
    return r->debit.kind == ACCOUNT_PLAYER ? r->amount_minor + model_owed(r) : -r->amount_minor;
}

/* Newest first the player's link shows them, oldest first they are counted: a sum that an int64
 * does not hold stops at its end, and goes on from there. */
int64_t model_used(struct model *m, struct slice player, struct slice currency,
                   enum limit_kind kind, enum limit_period period)
{
    uint32_t begin = model_period(model_today(m, player, currency), period);
    uint64_t seq = model_player(m, player)->last_seq;
    struct bytes *seqs = &m->scratch;
    int64_t used = 0;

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
        int64_t change;

        seqs->len -= sizeof seq;
        memcpy(&seq, seqs->base + seqs->len, sizeof seq);
        change = counts(m, &m->records[seq - 1], kind, period);
        if (!money_add(used, change, &used)) {
            used = change > 0 ? INT64_MAX : INT64_MIN;
        }
    }
    return used > 0 ? used : 0;
}

bool model_over_limit(struct model *m, struct deed *d)
{
    const struct command *c = d->c;
    uint64_t oldest = UINT64_MAX; /* of several that are exceeded, that one is named */
    int kind, period;

    for (kind = 0; kind < LIMIT_KINDS && d->asked > 0 && !d->limit.known; kind++) {
        if (kind == LIMIT_DEPOSIT ? c->type != COMMAND_DEPOSIT : !acts_as_bet(m, c)) {
            continue;
        }
        for (period = 0; period < LIMIT_PERIODS; period++) {
            const struct m_limit *limit = model_limit(m, c->player, c->currency, kind, period);

            if (limit->exists && limit->number < oldest &&
                d->asked > limit->minor - model_used(m, c->player, c->currency, kind, period)) {
                d->limit = (struct reached_limit){true, kind, period};
                oldest = limit->number;
            }
        }
    }
    return d->limit.known;
}

/* --- updates --- */

/* A self-exclusion may only be prolonged. */
static bool forbidden(const struct model *m, const struct m_player *p, const struct command *c)
{
    if (!(c->sets & SET_STATUS) || c->status == PLAYER_CLOSED ||
        model_status(m, p) != PLAYER_SELF_EXCLUDED) {
        return false;
    }
    if (c->status != PLAYER_SELF_EXCLUDED) {
        return true;
    }
    return c->until_ms != 0 && (p->until_ms == 0 || c->until_ms < p->until_ms);
}

static enum verdict limits_fit(struct model *m, const struct command *c,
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

static void change_status(const struct model *m, struct m_player *p, const struct command *c)
{
    enum player_status now = model_status(m, p);
    uint64_t until_ms = model_until(m, p);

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
    o->verdict = model_check_controls(m, c);
    if (o->verdict == VERDICT_APPLIED) {
        o->verdict = limits_fit(m, c, minor);
    }
    if (o->verdict != VERDICT_APPLIED) {
        return;
    }
    model_set_controls(m, c);
    if ((c->sets & SET_STATUS) && c->status != PLAYER_CLOSED) {
        change_status(m, p, c);
    }
    if (c->sets & SET_REMINDER) {
        p->reminder_s = c->reminder_s;
    }
    for (i = 0; i < c->n_limits; i++) {
        change_limit(m, c->player, &c->limits[i], minor[i]);
    }
}
