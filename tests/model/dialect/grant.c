/* Grants of free spins. */
#include "tests/model/dialect/rules.h"
#include "tests/model/records.h"

struct grant *model_grant(struct model *m, struct slice provider, struct slice id)
{
    struct table_key key = table_key2(provider, id);

    return table_at(&m->grants, &key);
}

static enum verdict create(struct model *m, const struct command *c, struct grant *grant)
{
    const struct m_player *player = model_player(m, c->player);

    if (model_principal(m, c->principal)->role != ROLE_PROVIDER) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    if (!model_currency(m, c->currency)->exists) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    if (!player->exists) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    if (!model_allows_currency(player, c->currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (player->closed || model_status(m, player) != PLAYER_ACTIVE) {
        return VERDICT_PLAYER_BLOCKED;
    }
    *grant = (struct grant){.player = c->player, .currency = c->currency, .game = c->game};
    return VERDICT_APPLIED;
}

static enum verdict cancel(struct grant *grant)
{
    if (grant->status == GRANT_PAID) {
        return VERDICT_ALREADY_SETTLED;
    }
    grant->status = GRANT_CANCELLED;
    return VERDICT_APPLIED;
}

void model_grant_command(struct model *m, const struct command *c, struct outcome *o)
{
    struct grant *grant = model_grant(m, c->principal, c->id);

    if (grant->player.len == 0) {
        o->verdict = c->disabled ? VERDICT_UNKNOWN_GRANT : create(m, c, grant);
    } else if (c->disabled) {
        o->verdict = cancel(grant);
    } else {
        o->conflicts = (slice_equal(c->player, grant->player) ? 0 : CONFLICT_PLAYER) |
                       (slice_equal(c->currency, grant->currency) ? 0 : CONFLICT_CURRENCY) |
                       (slice_equal(c->game, grant->game) ? 0 : CONFLICT_GAME);
        o->verdict = o->conflicts != 0 ? VERDICT_IDEMPOTENCY_CONFLICT : VERDICT_APPLIED;
    }
}
