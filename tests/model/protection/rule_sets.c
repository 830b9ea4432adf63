/* Rule sets. A player keeps pointers to every set that still binds, not a copy of their terms. */
#include <sys/param.h>

#include "tests/model/protection/rules.h"

struct m_rule_set *model_rule_set(struct model *m, struct slice id)
{
    struct table_key key = table_key1(id);

    return table_at(&m->rule_sets, &key);
}

enum verdict model_create_rule_set(struct model *m, const struct command *c)
{
    struct m_rule_set *set = model_rule_set(m, c->name);
    struct m_rule_set made = {
        .exists = true, .origin = c->origin, .id = c->name, .n_limits = c->n_limits};

    if (set->exists) {
        return set->origin == c->origin ? VERDICT_APPLIED : VERDICT_ALREADY_EXISTS;
    }
    enum verdict verdict = model_limits_fit(m, c, made.minor);

    terms_decode(c->payload, &made.terms);
    for (unsigned i = 0; i < c->n_limits; i++) {
        made.limits[i] = c->limits[i];
        made.limits[i].set_by = SET_BY_RULE_SET;
    }
    if (verdict == VERDICT_APPLIED) {
        *set = made;
    }
    return verdict;
}

static struct terms terms_of(const struct m_rule_set *set)
{
    return set != NULL ? set->terms : terms_default();
}

struct terms model_terms(const struct model *m, const struct m_player *p)
{
    struct terms t = terms_of(p->rule_set);

    for (unsigned i = 0; i < p->n_former && p->former_until_ms > m->clock_ms; i++) {
        struct terms old = terms_of(p->former[i]);

        t.cooling_off_s = MAX(t.cooling_off_s, old.cooling_off_s);
        t.return_wait_s = MAX(t.return_wait_s, old.return_wait_s);
        t.max_wagering = MIN(t.max_wagering, old.max_wagering);
        t.confirm_increase |= old.confirm_increase;
        t.return_on_request |= old.return_on_request;
        t.withdrawals_no_expiry |= old.withdrawals_no_expiry;
    }
    return t;
}

static void leave_set(struct model *m, struct m_player *p, struct terms before)
{
    unsigned i = 0;

    p->n_former = p->former_until_ms > m->clock_ms ? p->n_former : 0;
    while (i < p->n_former && p->former[i] != p->rule_set) {
        i++;
    }
    p->former[i] = p->rule_set;
    p->n_former = MAX(p->n_former, i + 1);
    p->former_until_ms = m->clock_ms + 1000ULL * before.cooling_off_s;
}

static bool has_default(const struct m_rule_set *set, const struct limit_change *name)
{
    for (unsigned i = 0; set != NULL && i < set->n_limits; i++) {
        if (set->limits[i].kind == name->kind && set->limits[i].period == name->period &&
            slice_equal(set->limits[i].currency, name->currency)) {
            return true;
        }
    }
    return false;
}

static void review_limit(struct model *m, struct slice player, const struct limit_change *name,
                         struct terms before)
{
    const struct m_rule_set *set = model_player(m, player)->rule_set;
    struct m_limit *limit = model_limit(m, player, name);

    if (name->set_by == SET_BY_RULE_SET && !has_default(set, name)) {
        model_change_limit(m, player, name, 0, before);
    } else if (name->set_by != SET_BY_RULE_SET && limit->pending) {
        limit->effective_at_ms = MAX(
            limit->effective_at_ms, limit->requested_at_ms + 1000ULL * terms_of(set).cooling_off_s);
        limit->needs_confirmation |= terms_of(set).confirm_increase;
    }
}

void model_assign(struct model *m, const struct command *c)
{
    struct m_player *p = model_player(m, c->player);
    const struct m_rule_set *set = c->rule_set.len > 0 ? model_rule_set(m, c->rule_set) : NULL;
    struct terms before = model_terms(m, p);

    if (set != p->rule_set) {
        leave_set(m, p, before);
    }
    p->rule_set = set;
    p->had_rule_set |= set != NULL;
    if (terms_equal(model_terms(m, p), terms_of(set))) {
        p->n_former = 0;
    }
    for (unsigned i = 0; set != NULL && i < set->n_limits; i++) {
        model_change_limit(m, c->player, &set->limits[i], set->minor[i], before);
    }
    for (size_t at = 0; at < m->currencies.n; at++) {
        for (unsigned i = 0; i < LIMIT_KINDS * LIMIT_PERIODS * MODEL_SETTERS; i++) {
            struct limit_change name = model_nth_limit(i, table_part(m->currencies.list[at], 0));

            name.none = true;
            review_limit(m, c->player, &name, before);
        }
    }
}
