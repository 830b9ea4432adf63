/* Dialect settings and grants of free spins. */
#include "statemachine/rules/dialect/rules_dialect.h"
#include "statemachine/rules/shard/rules_shard.h"

void rules_dialect_change(struct state *s, const struct command *c, const struct policy *policy,
                          enum verdict *verdict)
{
    struct dialect_settings settings = {0};
    struct dialect_change change;

    if (c->payload.len == 0) {
        return;
    }
    if (dialect_change_decode(c->payload, &change) != 0) {
        EXIT_FAIL(s, "state machine: a dialect change was not validated");
    }
    /* A principal's dialect never changes, because another dialect would map the retries of old
     * transactions to other ids. */
    if (TRY(state_dialect, s, c->name, &settings) && !slice_equal(settings.name, change.to.name)) {
        *verdict = VERDICT_ALREADY_EXISTS;
        return;
    }
    /* A gateway's ids cannot be per player, because its events need not name a player. */
    if (c->role == ROLE_GATEWAY && policy->ids_scope == IDS_PER_PLAYER) {
        *verdict = VERDICT_IDS_SCOPE_FIXED;
        return;
    }
    if (!is_legacy(s, LEGACY_CUTS_OVERLAPS) &&
        dialect_change_cuts_overlap(&settings, &change, s->clock_ms)) {
        *verdict = VERDICT_OVERLAP_RUNNING;
        return;
    }
    dialect_settings_apply(&settings, &change, s->clock_ms,
                           !is_legacy(s, LEGACY_FORGETS_ENDED_KEYS));
    state_put_dialect(s, c->name, &settings);
}

static void create_grant(struct state *s, const struct command *c, struct decision *d)
{
    struct principal provider;
    struct currency *currency;
    struct player player;

    if (!TRY(state_principal, s, c->principal, &provider) || provider.role != ROLE_PROVIDER) {
        d->verdict = VERDICT_UNKNOWN_PROVIDER;
    } else if (!TRY(state_currency, s, c->currency, &currency)) {
        d->verdict = VERDICT_UNKNOWN_CURRENCY;
    } else if (!TRY(state_player, s, c->player, &player)) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
    } else if (!player_may_hold(&player, c->currency)) {
        d->verdict = VERDICT_CURRENCY_MISMATCH;
    } else if (player_status_at(&player, s->clock_ms) != PLAYER_ACTIVE) {
        d->verdict = VERDICT_PLAYER_BLOCKED;
    } else {
        state_put_grant(s, c->principal, c->id,
                        &(struct grant){GRANT_OPEN, c->player, c->currency, .game = c->game});
    }
}

/* Creates a grant or, with `disabled`, cancels it. Both may be repeated. */
void rules_grant(struct state *s, const struct command *c, struct decision *d)
{
    struct grant grant;
    bool found = TRY(state_grant, s, c->principal, c->id, &grant);

    rules_check_suspension(s, found ? grant.player : c->player, &d->verdict);
    if (d->verdict == VERDICT_MERGING) {
        return;
    }
    if (!found && !c->disabled) {
        create_grant(s, c, d);
    } else if (!found) {
        d->verdict = VERDICT_UNKNOWN_GRANT;
    } else if (!c->disabled) {
        d->conflicts |= slice_equal(c->player, grant.player) ? 0 : CONFLICT_PLAYER;
        d->conflicts |= slice_equal(c->currency, grant.currency) ? 0 : CONFLICT_CURRENCY;
        d->conflicts |= slice_equal(c->game, grant.game) ? 0 : CONFLICT_GAME;
        d->verdict = d->conflicts == 0 ? VERDICT_APPLIED : VERDICT_IDEMPOTENCY_CONFLICT;
        d->repeats = true;
    } else if (grant.status == GRANT_PAID) {
        d->verdict = VERDICT_ALREADY_SETTLED;
    } else {
        grant.status = GRANT_CANCELLED;
        state_put_grant(s, c->principal, c->id, &grant);
    }
}
