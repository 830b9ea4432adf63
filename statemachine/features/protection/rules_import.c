/* A player update from an import (SET_TIGHTEN_ONLY). An import may be repeated at any time, so it
 * must not lift a restriction that the player or staff have added since.
 *
 * The status, the rule set and each limit of the update are compared with what the player has. The
 * parts that are no stricter are dropped, and the rest is applied as an ordinary update. If a
 * player has lowered an imported deposit limit from 100 to 50, repeating the import leaves it at
 * 50. */
#include <sys/param.h>

#include "statemachine/features/protection/person.h"
#include "statemachine/features/protection/protection.h"
#include "statemachine/state/profile.h"

static bool tightens_status(struct player p, const struct command *c, uint64_t clock_ms)
{
    p.closed = false; /* compare with the status that reopening would restore */
    enum player_status current = player_status_at(&p, clock_ms);

    if (c->status == PLAYER_ACTIVE || (c->until_ms != 0 && c->until_ms <= clock_ms)) {
        return false;
    }
    if (current == PLAYER_ACTIVE || (current == PLAYER_BLOCKED && c->status != PLAYER_BLOCKED)) {
        return true;
    }
    if (c->status == PLAYER_BLOCKED && p.blocked &&
        !status_ends_later(c->until_ms, p.blocked_until_ms)) {
        return false; /* the block resumes after the current self-exclusion */
    }
    return status_ends_later(c->until_ms, player_until_at(&p, clock_ms));
}

/* An invalid change counts as tightening, so that the update rejects it. */
static bool tightens_limit(struct state *s, const struct limits *limits,
                           const struct limit_change *change)
{
    struct currency *currency;
    int64_t minor;

    if (!TRY(state_currency, s, change->currency, &currency) ||
        decimal_to_minor(change->amount, currency->scale, &minor) != 0) {
        return true;
    }
    const struct limit *current = rules_current_limit(limits, change);

    if (change->none || current == NULL || minor < current->amount_minor) {
        return !change->none;
    }
    /* A default limit does not make the imported limit needless, because the default goes away with
     * its rule set. */
    int64_t later_minor = !current->pending         ? current->amount_minor
                          : current->pending_amount ? current->pending_minor
                                                    : INT64_MAX;

    return current->set_by != change->set_by && minor <= later_minor;
}

/* Whether an imported exclusion that does not lapse restricts the player further. Such an exclusion
 * counts even after its `until`, unless the player has already returned from it. If another
 * exclusion is running, the result has the later `until` and the longer wait, and update->until_ms
 * is raised to match. */
static bool tightens_exclusion(const struct player *p, const struct exclusion *e,
                               struct terms terms, struct command *update, uint64_t clock_ms)
{
    if (player_status_if_open(p, clock_ms) != PLAYER_SELF_EXCLUDED) {
        return update->until_ms > MIN(e->until_ms, clock_ms);
    }
    uint64_t until_ms = e->on_request ? e->until_ms : p->until_ms;

    update->until_ms = MAX(update->until_ms, until_ms);
    return until_ms != 0 && (update->until_ms > until_ms || !e->on_request ||
                             terms.return_wait_s > e->return_wait_s);
}

/* Drops the update's status if it is no stricter than the player's. Drops the update's rule set if
 * the player already has one, because another set may be looser in some field. */
static void filter_controls(struct state *s, struct player p, struct command *update)
{
    enum verdict unknown = VERDICT_APPLIED; /* the update itself rejects an unknown set */
    struct protection protection;
    struct rule_set set;

    TRY(state_protection, s, update->player, &protection);
    if (protection.rule_set.len > 0 || update->rule_set.len == 0) {
        update->sets &= ~(uint32_t)SET_RULE_SET;
        update->rule_set = slice_of("");
    }
    rules_find_rule_set(s, update->rule_set, &set, &unknown);
    struct terms terms = terms_strictest(set.terms, rules_terms_of_update(s, update, &protection));
    const struct exclusion *e = &protection.exclusion;
    bool running = player_returns_on_request(&p, e, s->clock_ms), tightens;

    if (update->status == PLAYER_SELF_EXCLUDED && update->until_ms != 0 &&
        (running || terms.return_on_request)) {
        tightens = tightens_exclusion(&p, e, terms, update, s->clock_ms);
    } else {
        /* An exclusion that ends on request has no end in the row, but must not be compared as a
         * permanent one. */
        if (running) {
            p.until_ms = MAX(e->until_ms, s->clock_ms + 1);
        }
        tightens = tightens_status(p, update, s->clock_ms);
    }
    if (!tightens) {
        update->sets &= ~(uint32_t)(SET_STATUS | SET_KEEPS_BLOCK);
    } else if (update->status == PLAYER_BLOCKED && !is_legacy(s, LEGACY_DROPS_BLOCKS) &&
               player_status_if_open(&p, s->clock_ms) == PLAYER_SELF_EXCLUDED) {
        update->sets |= SET_KEEPS_BLOCK;
    }
}

/* Readers act on the audit event, so it must not have the parts that were dropped. */
static void describe_applied(struct state *s, const struct command *update, struct decision *d)
{
    static const char nothing[] = "unchanged=true";
    struct bytes *detail = exit_buffer(s);

    action_describe(update, detail);
    d->detail = detail->len > 0 ? slice_of_bytes(detail) : slice_of(nothing);
}

void rules_player_tighten(struct state *s, const struct command *c, struct decision *d)
{
    struct command update = *c;
    struct limits limits;
    struct player p;

    if (!TRY(state_player, s, c->player, &p)) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return;
    }
    filter_controls(s, p, &update);
    TRY(state_limits, s, c->player, &limits);
    update.n_limits = 0;
    for (uint8_t i = 0; i < c->n_limits; i++) {
        if (tightens_limit(s, &limits, &c->limits[i])) {
            update.limits[update.n_limits++] = c->limits[i];
        }
    }
    rules_player_update(s, &update, d);
    if (d->verdict == VERDICT_APPLIED && d->detail.len == 0 &&
        !is_legacy(s, LEGACY_AUDITS_DROPPED_PARTS)) {
        describe_applied(s, &update, d);
    }
    /* The link has failed, but the import has already created the account. The account still gets
     * the person's exclusion, so that it is not left free to play. */
    if (d->verdict == VERDICT_TOO_MANY_ACCOUNTS && !is_legacy(s, LEGACY_FREE_SURPLUS_ACCOUNT)) {
        person_share_exclusions(s, c);
    }
}
