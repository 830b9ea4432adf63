/* Holds: what a withdrawal keeps from being spent, and how it ends. */
#include <stdio.h>

#include "tests/model/reopening/rules.h"
#include "tests/model/staff/rules.h"
#include "tests/model/money/rules.h"
#include "tests/model/payment/rules.h"

static bool holds_now(const struct model *m, const struct m_hold *h)
{
    return h->exists && !h->ended && h->expires_at_ms > m->clock_ms;
}

int64_t model_held(struct model *m, struct slice player, struct slice currency, unsigned *n)
{
    int64_t sum = 0;
    size_t i;

    *n = 0;
    for (i = 0; i < m->holds.n; i++) {
        const struct m_hold *h = m->holds.list[i]->object;

        if (holds_now(m, h) && slice_equal(h->player, player) &&
            slice_equal(h->currency, currency)) {
            sum += h->minor;
            (*n)++;
        }
    }
    return sum;
}

struct m_end *model_end(struct model *m, const struct record *original, const char *how)
{
    struct table_key key =
        table_key4(original->principal, model_ids_of(m, original->principal, original->player),
                   original->id, slice_of(how));
    struct m_end *end = table_at(&m->ends, &key);

    snprintf(end->id, sizeof end->id, "%.*s:%s", (int)original->id.len, original->id.base, how);
    return end;
}

/* None asks for all of it. Zero is an amount, and a bad one; the data can tell it from none only by
 * its digits after the point. */
static bool given(struct decimal amount)
{
    return amount.digits != 0 || amount.after_point != 0;
}

struct deed model_follow_up(const struct command *c, const struct record *original,
                            struct m_end *end, struct command *full)
{
    command_init(full);
    full->type = c->type;
    full->origin = c->origin;
    full->principal = original->principal;
    full->id = slice_of(end->id);
    full->original = original->id;
    full->player = original->player;
    full->currency = original->currency;
    full->gateway = original->gateway;
    full->key = c->key;
    full->reason = c->reason;
    full->metadata = c->metadata;
    return (struct deed){
        .c = full,
        .own = &end->transaction,
        .currency = original->currency,
        .scale = original->scale,
        .asked = original->requested_minor,
        .debit = original->debit,
        .credit = original->credit,
        .round = original->round,
        .game = original->game,
        .actor = slice_equal(c->principal, original->principal) ? slice_of("") : c->principal,
    };
}

static void again(struct model *m, const struct m_end *end, const struct command *c,
                  const struct m_hold *h, struct outcome *o)
{
    const struct record *r = &m->records[end->transaction.seq - 1];
    int64_t minor = h->minor;

    if (c->type == COMMAND_WITHDRAW_CONFIRM &&
        ((given(c->amount) && decimal_to_minor(c->amount, r->scale, &minor) != 0) ||
         minor != r->requested_minor)) {
        o->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        o->conflicts = CONFLICT_AMOUNT;
        return;
    }
    model_first_answer(m, &end->transaction, c->origin, o);
}

static const struct record *named_withdrawal(struct model *m, const struct command *c)
{
    const struct m_transaction *t = model_payment(m, c, c->original, false);

    return t == NULL || t->seq == 0 ? NULL : &m->records[t->seq - 1];
}

struct m_hold *model_named_hold(struct model *m, const struct command *c)
{
    const struct record *w = named_withdrawal(m, c);

    return w == NULL ? NULL : model_hold(m, w->principal, w->player, w->id);
}

static void count_try(struct model *m, struct m_hold *h, const struct command *c)
{
    int64_t minor;

    if (decimal_to_minor(c->amount, model_currency(m, h->currency)->scale, &minor) != 0 ||
        minor == 0 || minor > h->minor || (h->kept && h->n_tries == 0)) {
        minor = h->minor;
    }
    h->most_tried = minor > h->most_tried ? minor : h->most_tried;
    h->by_several |=
        h->kept && !slice_equal(c->principal, h->tried_by.len > 0 ? h->tried_by : h->gateway);
    h->n_tries++;
}

void model_keep_hold(struct model *m, const struct command *confirmation, enum verdict verdict)
{
    struct m_hold *h = model_named_hold(m, confirmation);

    if (!m->level_4 || h == NULL || !holds_now(m, h) ||
        (confirmation->player.len > 0 && !slice_equal(confirmation->player, h->player))) {
        return;
    }
    bool is_open = h->tried_by.len == 0 || h->tried == VERDICT_PENDING ||
                   h->tried == VERDICT_APPROVAL_REJECTED;

    model_touch(m, h, sizeof *h);
    if (m->level_6) {
        count_try(m, h, confirmation);
    }
    if (m->level_5 && is_open &&
        !(verdict == VERDICT_APPROVAL_REJECTED &&
          model_confirmation_waits(m, h->player, confirmation->original))) {
        h->tried_by = confirmation->principal;
        h->tried = verdict;
    }
    h->kept |= h->expires_at_ms != UINT64_MAX || h->tried_by.len > 0;
    h->expires_at_ms = UINT64_MAX;
}

static bool may_be_paid(const struct model *m, const struct m_hold *h, const struct command *cancel)
{
    const bool knows =
        h->tried == VERDICT_APPROVAL_REJECTED ||
        slice_equal(cancel->principal, h->tried_by.len > 0 ? h->tried_by : h->gateway);

    return m->level_5 && h->kept && (h->by_several || !knows) &&
           !(cancel->not_paid && cancel->reason.len > 0);
}

bool model_stops_payouts(struct model *m, struct slice gateway)
{
    return m->level_11 && model_principal(m, gateway)->disabled;
}

static const char *category_of(struct model *m, const struct m_hold *h, const struct command *c,
                               int64_t asked)
{
    const struct m_player *p = model_player(m, h->player);
    const int64_t tried = h->kept && h->n_tries == 0 ? h->minor : h->most_tried;

    if (c->paid && !holds_now(m, h)) {
        return h->ended ? "paid_after_cancel" : "paid_after_expiry";
    }
    if (c->paid && (p->frozen || p->withdrawals_locked || model_stops_payouts(m, h->gateway))) {
        return "paid_under_lock";
    }
    return m->level_6 && tried > (c->type == COMMAND_WITHDRAW_CONFIRM ? asked : 0) ? "in_doubt"
                                                                                   : "";
}

/* Only the first report counts. */
static void note_paid(struct model *m, struct m_hold *h, const struct command *c, uint64_t seq)
{
    if (c->paid && !h->is_reported_paid && m->records[seq - 1].verdict == VERDICT_APPLIED) {
        model_touch(m, h, sizeof *h);
        h->is_reported_paid = true;
        h->paid_after_return =
            model_returned_of(m, &m->records[seq - 1]) == m->records[seq - 1].requested_minor;
    }
}

void model_end_hold(struct model *m, const struct command *c, struct outcome *o)
{
    const struct record *w = named_withdrawal(m, c);
    struct m_hold *h = model_named_hold(m, c);
    const bool confirms = c->type == COMMAND_WITHDRAW_CONFIRM;
    struct m_end *end;
    struct command full;
    struct deed d;

    if (h == NULL || !h->exists || (c->player.len > 0 && !slice_equal(c->player, h->player))) {
        o->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return;
    }
    end = model_end(m, w, confirms ? "confirm" : "cancel");
    if (end->transaction.seq != 0) {
        again(m, end, c, h, o);
        if (o->verdict == VERDICT_APPLIED) {
            note_paid(m, h, c, end->transaction.seq);
        }
        return;
    }
    d = model_follow_up(c, w, end, &full);
    if (given(c->amount) && (decimal_to_minor(c->amount, d.scale, &d.asked) != 0 || d.asked == 0 ||
                             d.asked > h->minor)) {
        o->verdict = VERDICT_BAD_AMOUNT;
        model_keep_hold(m, c, o->verdict);
        return;
    }
    if (!c->paid && (h->ended || (!holds_now(m, h) && m->phase == CLUSTER_OPEN))) {
        o->verdict = VERDICT_HOLD_CLOSED;
        return;
    }
    const struct m_player *p = model_player(m, h->player);

    if (confirms && !c->paid && (p->frozen || p->withdrawals_locked)) {
        model_decline(m, &d, p->frozen ? VERDICT_PLAYER_FROZEN : VERDICT_WITHDRAWALS_LOCKED, o);
        model_keep_hold(m, c, o->verdict);
        return;
    }
    if (confirms && !c->paid && model_stops_payouts(m, h->gateway)) {
        model_decline(m, &d, VERDICT_PAYOUTS_STOPPED, o);
        model_keep_hold(m, c, o->verdict);
        return;
    }
    const bool asks_to_pay = m->level_10 && confirms && !slice_equal(c->principal, h->gateway);

    if ((c->check_debt || asks_to_pay) && !c->paid && !is_resending(m) &&
        model_debt(m, h->player, h->currency) > 0) {
        model_decline(m, &d, VERDICT_PLAYER_IN_DEBT, o);
        model_keep_hold(m, c, o->verdict);
        return;
    }
    if (!confirms && m->call.is_approved && c->if_seq != h->n_tries) {
        o->verdict = VERDICT_APPROVAL_STALE;
        return;
    }
    if (!confirms && m->level_4 &&
        (model_confirmation_waits(m, h->player, w->id) || may_be_paid(m, h, c))) {
        o->verdict = VERDICT_CONFIRMATION_WAITING;
        return;
    }
    if (confirms) {
        o->verdict = holds_now(m, h) ? model_move(m, &d, d.debit, d.credit, d.asked)
                     : c->paid       ? model_take_or_owe(m, &d, d.credit)
                                     : model_pay(m, &d);
    }
    if (o->verdict != VERDICT_APPLIED && m->phase != CLUSTER_OPEN) {
        return;
    }
    model_touch(m, h, sizeof *h);
    full.category = slice_of(o->verdict == VERDICT_APPLIED ? category_of(m, h, c, d.asked) : "");
    h->ended |= o->verdict == VERDICT_APPLIED;
    model_write_down(m, &d, o->verdict, o);
    note_paid(m, h, c, m->seq);
}
