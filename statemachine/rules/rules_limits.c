/* The rules of players' limits: what may still be used of them, and how they are changed.
 *
 * They are data: every limit names a kind, a period and a currency, and all that apply are asked,
 * so the lowest decides. */
#include <sys/param.h>

#include "statemachine/rules/netting.h"
#include "statemachine/rules/rules_money.h"

/* purse_used shows a profit as zero, but the profit offsets the wins that are reserved. */
static wide_sum used_minor(const struct money *m, const struct limit *l, wide_sum reserved_minor)
{
    return reserved_minor == 0 ? purse_used(m->state, &m->purse, l->kind, l->period)
                               : MAX(m->purse.used[LIMIT_LOSS][l->period] + reserved_minor, 0);
}

struct reached_limit rules_limit(const struct money *m, enum limit_kind kind)
{
    const struct record *r = &m->record;
    int64_t minor = r->requested_minor - (kind == LIMIT_LOSS ? m->bonus.covered_minor : 0);
    struct limits limits;

    if (minor == 0) {
        return (struct reached_limit){0};
    }
    const wide_sum reserved_minor =
        kind == LIMIT_LOSS ? netting_reserved_minor(m->options.netting, m->state) : 0;

    TRY(state_limits, m->state, r->player, &limits);
    for (const struct limit *l = limits.of; l < limits.of + limits.n; l++) {
        if (l->kind == kind && slice_equal(l->currency, r->currency) && limit_applies(&limits, l) &&
            minor > l->amount_minor - used_minor(m, l, reserved_minor)) {
            return (struct reached_limit){true, l->kind, l->period};
        }
    }
    return (struct reached_limit){0};
}

/* ---- changing them ---- */

const struct limit *rules_current_limit(const struct limits *l, const struct limit_change *change)
{
    struct limit_change name = *change;
    int i = limits_find(l, &name);

    if (i < 0 && name.set_by == SET_BY_PLAYER) {
        name.set_by = SET_BY_RULE_SET;
        i = limits_find(l, &name);
    }
    return i < 0 ? NULL : &l->of[i];
}

static void set_amount(struct limit *l, int64_t minor)
{
    *l = (struct limit){l->kind,
                        l->period,
                        l->currency,
                        .has_amount = true,
                        .amount_minor = minor,
                        .set_by = l->set_by};
}

static void loosen(struct limit *l, bool none, int64_t minor, struct terms terms, uint64_t clock_ms)
{
    bool same = l->pending && l->pending_amount == !none && l->pending_minor == minor;

    if (!same) {
        l->pending = true;
        l->pending_amount = !none;
        l->pending_minor = minor;
        l->wait_s = terms.cooling_off_s;
        l->effective_at_ms = clock_ms + 1000 * (uint64_t)l->wait_s;
        l->needs_confirmation = terms.confirm_increase && l->set_by != SET_BY_RULE_SET;
    } else if (l->effective_at_ms <= clock_ms) {
        l->needs_confirmation = false; /* the next read applies it */
    }
}

/* The amount is at its currency's scale. */
static enum verdict change_one(struct limits *l, const struct limit_change *change,
                               struct terms terms, uint64_t clock_ms)
{
    const struct limit *current = rules_current_limit(l, change);
    int64_t minor = change->amount.digits;
    int i = limits_find(l, change);

    if (i < 0 && change->none) {
        return VERDICT_APPLIED;
    }
    if (i < 0) {
        if (l->n == LIMITS_PER_PLAYER) {
            return VERDICT_LIMIT_REACHED;
        }
        i = l->n++;
        l->of[i] = (struct limit){change->kind, change->period, change->currency,
                                  .set_by = change->set_by};
        set_amount(&l->of[i], current != NULL ? current->amount_minor : minor);
    }
    if (change->none || minor > l->of[i].amount_minor) {
        loosen(&l->of[i], change->none, minor, terms, clock_ms);
    } else {
        set_amount(&l->of[i], minor);
    }
    return VERDICT_APPLIED;
}

void rules_scale_limit(struct state *s, struct limit_change *change, enum verdict *verdict)
{
    struct currency *currency;
    int64_t minor = 0;

    if (!TRY(state_currency, s, change->currency, &currency)) {
        *verdict = VERDICT_UNKNOWN_CURRENCY;
        return;
    }
    if (!change->none && decimal_to_minor(change->amount, currency->scale, &minor) != 0) {
        *verdict = VERDICT_BAD_AMOUNT;
    }
    change->amount = (struct decimal){minor, currency->scale};
}

void rules_change_limits(struct state *s, const struct command *c, struct terms terms,
                         struct limits *l, enum verdict *verdict)
{
    for (uint8_t i = 0; i < c->n_limits && *verdict == VERDICT_APPLIED; i++) {
        struct limit_change change = c->limits[i];

        rules_scale_limit(s, &change, verdict);
        if (*verdict == VERDICT_APPLIED) {
            *verdict = change_one(l, &change, terms, s->clock_ms);
        }
    }
}

static void tighten_pending(struct limit *l, struct terms terms)
{
    if (terms.cooling_off_s > l->wait_s) {
        l->effective_at_ms += 1000 * (uint64_t)(terms.cooling_off_s - l->wait_s);
        l->wait_s = terms.cooling_off_s;
    }
    l->needs_confirmation |= terms.confirm_increase;
}

enum verdict rules_change_defaults(struct limits *l, const struct rule_set *set, struct terms terms,
                                   uint64_t clock_ms)
{
    bool kept[LIMITS_PER_PLAYER] = {false};

    for (uint8_t i = 0; i < set->n_limits; i++) {
        if (change_one(l, &set->limits[i], terms, clock_ms) != VERDICT_APPLIED) {
            return VERDICT_LIMIT_REACHED;
        }
        kept[limits_find(l, &set->limits[i])] = true;
    }
    for (uint8_t i = 0; i < l->n; i++) {
        if (l->of[i].set_by == SET_BY_RULE_SET && !kept[i]) {
            loosen(&l->of[i], true, 0, terms, clock_ms);
        } else if (l->of[i].set_by != SET_BY_RULE_SET && l->of[i].pending) {
            tighten_pending(&l->of[i], set->terms);
        }
    }
    return VERDICT_APPLIED;
}
