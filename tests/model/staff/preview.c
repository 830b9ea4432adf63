/* Dry runs and max_write_off: the command is decided in a trial that is undone. */
#include "statemachine/types/command_spec.h"
#include "statemachine/types/staff/effects.h"
#include "tests/model/bonus/rules.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/settle/rules.h"
#include "tests/model/staff/rules.h"

struct m_preview {
    struct effect_on_funds of[BALANCES_MAX];
    unsigned n;
    struct slice player;
};

static void read_funds(struct model *m, struct m_preview *p, bool is_after)
{
    for (struct effect_on_funds *e = p->of; e < p->of + p->n; e++) {
        const struct slice currency = slice_of(e->currency);
        int64_t *minor = is_after ? e->after_minor : e->before_minor;

        minor[FUND_AVAILABLE] = model_available(m, p->player, currency);
        minor[FUND_HELD] = model_held(m, p->player, currency, &(unsigned){0}) +
                           model_account(m, player_account(p->player), currency)->review_minor;
        minor[FUND_BONUS] = model_bonus_balance(m, p->player, currency).funds_minor;
        minor[FUND_DEBT] = model_debt(m, p->player, currency);
    }
}

static bool is_shortfall(struct account a)
{
    return a.kind == ACCOUNT_HOUSE && slice_is(a.name, "shortfall");
}

static void add_record(struct m_preview *p, const struct record *r)
{
    struct effect_on_funds *e = p->of;

    if (r->player.len == 0) {
        return;
    }
    while (e < p->of + p->n && !slice_is(r->currency, e->currency)) {
        e++;
    }
    p->n += e == p->of + p->n;
    p->player = r->player;
    memcpy(e->currency, r->currency.base, r->currency.len);
    e->scale = r->scale;
    for (const struct posting *v = r->postings; v < r->postings + r->n_postings; v++) {
        e->written_off_minor +=
            (wide_sum)v->amount_minor * (is_shortfall(v->debit) - is_shortfall(v->credit));
    }
}

static bool exceeds(const struct m_preview *p, struct decimal most)
{
    bool found = false;

    for (const struct effect_on_funds *e = p->of; e < p->of + p->n; e++) {
        found |= e->written_off_minor * decimal_at_largest_scale((struct decimal){1, e->scale}) >
                 decimal_at_largest_scale(most);
    }
    return found && decimal_is_given(most);
}

static void answer(struct model *m, const struct m_preview *p, bool waits, struct outcome *o)
{
    o->dry_run = true;
    if (o->has_record && o->record.seq > m->seq) {
        o->record.seq = o->record.previous = o->record.action = 0;
        memset(o->record.prev_hash, 0, HASH_BYTES);
        memset(o->record.hash, 0, HASH_BYTES);
    }
    if (verdict_is_success(o->verdict)) {
        bytes_clear(&m->payload);
        bytes_append_u8(&m->payload, waits);
        for (unsigned i = 0; i < p->n; i++) {
            effect_append(&m->payload, &p->of[i]);
        }
        o->payload = slice_of_bytes(&m->payload);
    }
}

bool model_preview(m_rule *decide, m_rule *execute, struct model *m, const struct command *c,
                   struct m_outcome *out)
{
    if (!command_has_preview(c, m->level) || !(c->dry_run || decimal_is_given(c->max_write_off))) {
        return false;
    }
    const struct outcome blank = {.at_ms = m->clock_ms};
    const struct m_context call = m->call;
    const struct m_mark mark = model_try(m);
    struct m_preview p = {.n = 0};

    for (uint64_t number = 1; number <= m->approvals.n; number++) {
        model_touch(m, model_approval(m, number), sizeof(struct m_approval));
    }
    if (c->type == COMMAND_PAYMENT) { /* its rules do not prepare an undo of these */
        const struct table_key key =
            table_key2(c->principal, c->original.len > 0 ? c->original : c->id);

        model_touch(m, table_at(&m->captures, &key), sizeof(struct capture));
        model_touch(m, table_at(&m->unallocated, &key), sizeof(struct unallocated));
    }
    m->call.previews = true;
    decide(m, c, out);
    const bool waits = out->outcome.verdict == VERDICT_PENDING;
    const bool is_retry = waits && out->outcome.payload.len > 0; /* the id of its approval */

    if (waits) {
        struct command approved;

        memcpy(&approved, c, offsetof(struct command, currencies));
        approved.if_revision = 0;
        out->outcome = blank;
        execute(m, &approved, out);
    }
    model_hold_deferred(m, c->origin);
    for (uint64_t seq = mark.seq; seq < m->seq; seq++) {
        add_record(&p, &m->records[seq]);
    }
    read_funds(m, &p, true);
    model_undo(m, mark);
    m->call = call;
    read_funds(m, &p, false);
    const bool is_stale = !is_retry && exceeds(&p, c->max_write_off);

    if (is_stale || !c->dry_run) {
        out->outcome = blank;
        out->outcome.verdict = is_stale ? VERDICT_WRITES_OFF_MORE : VERDICT_APPLIED;
    }
    if (c->dry_run) {
        answer(m, &p, waits, &out->outcome);
    }
    return is_stale || c->dry_run;
}
