#include "tests/model/level5/rules.h"

#include <stdio.h>

enum verdict model_guard_of_play(struct model *m, const struct record *win, uint64_t seen)
{
    for (const struct record *r = newest_of(m, win->player); r != NULL && r->seq > seen;
         r = older_than(m, r)) {
        if (r->verdict == VERDICT_APPLIED && slice_equal(r->principal, win->principal) &&
            slice_equal(r->round, win->round) &&
            (r->type == COMMAND_ROLLBACK || r->type == COMMAND_SETTLE ||
             r->type == COMMAND_SETTLE_FINAL)) {
            return VERDICT_STALE;
        }
    }
    return VERDICT_APPLIED;
}

const struct record *model_settled_bet(struct model *m, const struct command *settle)
{
    const struct record *named = model_named_bet(m, settle);
    uint64_t first = model_leg(m, settle->principal, settle->player, settle->round).first_bet;

    if (!m->level_5 || m->call.rebooks != NULL) {
        return NULL;
    }
    if (named != NULL && slice_equal(named->round, settle->round)) {
        return named;
    }
    return first != 0 ? &m->records[first - 1] : NULL;
}

bool model_is_late_spin(struct model *m, const struct deed *d)
{
    uint64_t seq = model_spins_taking(m, d);

    return seq != 0 && model_bonus(m, seq)->state == BONUS_CONVERTED &&
           model_bonus(m, seq)->terms.reviews_late_spins;
}

struct slice model_after_final(struct model *m, const struct deed *win, const struct record *settle)
{
    if (m->level != FEATURE_LEVEL_5 || win->asked == 0 || !model_is_final(m, settle) ||
        !model_is_win_of(m, win->c, settle)) {
        return slice_of("");
    }
    struct m_end *final = model_end(m, settle, "final");

    snprintf(final->reason, sizeof final->reason, "paid again after the final settle %.*s",
             (int)settle->id.len, settle->id.base);
    return slice_of(final->reason);
}

static struct rights rights_of(struct model *m, const struct command *c)
{
    if (c->n_by == 0) {
        return (struct rights){0};
    }
    const struct table_key name = table_key1(c->by[0].key);
    const struct m_key *key = table_at(&m->keys, &name);

    return key->rights;
}

bool model_has_compliance(struct model *m, const struct command *c)
{
    return (rights_of(m, c).scopes & SCOPE_COMPLIANCE) != 0;
}

bool model_lacks_compliance(struct model *m, const struct command *c)
{
    return rights_of(m, c).scoped && !model_has_compliance(m, c);
}

bool model_is_service(struct model *m, const struct command *c)
{
    return rights_of(m, c).service;
}
