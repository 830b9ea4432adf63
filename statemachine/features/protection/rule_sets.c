#include "statemachine/features/protection/protection.h"

#include "statemachine/state/profile.h"

void rules_rule_set_create(struct state *s, const struct command *c, struct decision *d)
{
    struct rule_set set;

    if (TRY(state_rule_set, s, c->name, &set)) {
        d->verdict = set.origin == c->origin ? VERDICT_APPLIED : VERDICT_ALREADY_EXISTS;
        return;
    }
    set = (struct rule_set){c->origin, .n_limits = c->n_limits};
    terms_decode(c->payload, &set.terms);
    for (uint8_t i = 0; i < c->n_limits; i++) {
        set.limits[i] = c->limits[i];
        rules_scale_limit(s, &set.limits[i], &d->verdict);
        if (d->verdict != VERDICT_APPLIED) {
            return;
        }
    }
    state_put_rule_set(s, c->name, &set);
}

void rules_find_rule_set(const struct state *s, struct slice id, struct rule_set *set,
                         enum verdict *verdict)
{
    *set = (struct rule_set){.terms = terms_default()};
    if (id.len > 0 && !TRY(state_rule_set, s, id, set)) {
        *verdict = VERDICT_UNKNOWN_RULE_SET;
    }
}

void protection_retain(struct protection *p, struct terms terms, uint64_t clock_ms)
{
    if (terms_equal(terms_strictest(p->terms, terms), p->terms)) {
        return;
    }
    /* Terms that are already being retained lose no time: the combined terms have at least their
     * cooling-off period, and that period now starts again. */
    p->former = p->former_until_ms > clock_ms ? terms_strictest(p->former, terms) : terms;
    p->former_until_ms = clock_ms + 1000 * (uint64_t)p->former.cooling_off_s;
}

void protection_assign(struct protection *p, struct slice id, struct terms terms, uint64_t clock_ms)
{
    struct terms before = protection_terms_at(p, clock_ms);

    if (!slice_equal(p->rule_set, id)) {
        p->rule_set = id;
        p->terms = terms;
        p->former_until_ms = 0;
        protection_retain(p, before, clock_ms);
    }
}

struct terms rules_terms_of_update(const struct state *s, const struct command *c,
                                   const struct protection *p)
{
    struct terms terms = protection_terms_at(p, s->clock_ms), carried;

    return terms_decode(c->payload, &carried) ? terms_strictest(terms, carried) : terms;
}

bool rules_allows_wagering(const struct state *s, struct slice player, uint32_t wagering)
{
    struct protection p;

    TRY(state_protection, s, player, &p);
    return wagering <= protection_terms_at(&p, s->clock_ms).max_wagering;
}
