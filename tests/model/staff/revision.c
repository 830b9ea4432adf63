/* A player's revision, and the requests that name one. */
#include "statemachine/types/bonus/free_rounds.h"
#include "tests/model/dialect/rules.h"
#include "tests/model/staff/rules.h"

uint64_t model_revision(struct model *m, struct slice player)
{
    const uint64_t revised = model_player(m, player)->revised;

    return revised == 0 && m->level_9 ? 1 : revised;
}

void model_revise(struct model *m, struct slice player)
{
    if (!m->level_9 || player.len == 0) {
        return;
    }
    struct m_player *p = model_player(m, player);

    model_touch(m, p, sizeof *p);
    p->revised = p->revised < m->clock_ms ? m->clock_ms : p->revised + 1;
}

static bool is_staff_action(const struct command *c)
{
    switch (c->type) {
    case COMMAND_CORRECTION:
    case COMMAND_WIN_RELEASE:
    case COMMAND_VOID:
    case COMMAND_RESOLVE:
    case COMMAND_ROUND_VOID:
    case COMMAND_SETTLE:
    case COMMAND_SETTLE_FINAL:
    case COMMAND_BONUS_GRANT:
    case COMMAND_BONUS_END:
        return true;
    case COMMAND_OPENING_BALANCE:
        return false;
    default:
        return c->staff || c->if_revision != 0;
    }
}

static bool has_new_rounds(struct model *m, const struct command *c)
{
    return c->type == COMMAND_FREE_ROUNDS &&
           model_grant(m, slice_of(FREE_ROUNDS_OWNER), c->id)->player.len == 0;
}

static bool is_stale(m_rule *rule, struct model *m, const struct command *c)
{
    if (c->if_revision == 0 || !model_player(m, c->player)->exists ||
        c->if_revision == model_revision(m, c->player)) {
        return false;
    }
    if (c->type == COMMAND_PLAYER_UPDATE) {
        return true;
    }
    const struct m_effect e = model_effect(rule, m, c);

    if (has_new_rounds(m, c) && e.verdict == VERDICT_APPLIED) {
        return true;
    }
    return !e.is_settled && verdict_status(e.verdict) < 500;
}

void model_with_revision(m_rule *rule, struct model *m, const struct command *c,
                         struct m_outcome *out)
{
    const bool needs_no_record = c->type == COMMAND_PLAYER_UPDATE || has_new_rounds(m, c);
    struct slice player = needs_no_record ? c->player : slice_of("");
    const uint64_t seq_before = m->seq;

    if (is_stale(rule, m, c)) {
        out->outcome.verdict = VERDICT_PLAYER_CHANGED;
        return;
    }
    rule(m, c, out);
    for (uint64_t i = seq_before; i < m->seq && player.len == 0 && is_staff_action(c); i++) {
        player = m->records[i].player;
    }
    if (verdict_is_success(out->outcome.verdict)) {
        model_revise(m, player);
    }
}
