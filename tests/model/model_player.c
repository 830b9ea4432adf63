/* A player's state and limits. What a limit has used is counted anew from the player's records of
 * the period, every time. */
#include "tests/model/level2/rules.h"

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

/* What one record adds to what is used of a limit. */
static int64_t counts(struct model *m, const struct record *r, enum limit_kind kind,
                      enum limit_period period)
{
    const struct m_note *note = &m->notes[r->seq - 1];
    const struct record *original;

    if (r->verdict != VERDICT_APPLIED) {
        return 0;
    }
    if (kind == LIMIT_DEPOSIT) {
        return r->type == COMMAND_DEPOSIT ? r->amount_minor : 0;
    }
    if (r->type == COMMAND_BET) {
        return r->amount_minor;
    }
    if (r->type == COMMAND_WIN && kind == LIMIT_LOSS) {
        return -r->amount_minor;
    }
    if (r->type != COMMAND_ROLLBACK || note->subject_seq == 0) {
        return 0;
    }
    original = &m->records[note->subject_seq - 1];
    if (model_period(note->original_day, period) != model_period(note->day, period)) {
        return 0;
    }
    if (original->type == COMMAND_BET) {
        return r->reinstates ? r->amount_minor + model_owed(r) : -r->amount_minor;
    }
    return kind == LIMIT_LOSS ? r->amount_minor + model_owed(r) : 0;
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
        if (c->type != (kind == LIMIT_DEPOSIT ? COMMAND_DEPOSIT : COMMAND_BET)) {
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
