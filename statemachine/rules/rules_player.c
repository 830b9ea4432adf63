/* The rules for players: created, their state and limits changed, a password set. */
#include "statemachine/rules/rules.h"
#include "statemachine/state/profile.h"
#include "statemachine/types/zone_rules.h"

/* Replaces the player's list of allowed currencies with the command's. */
static int set_currencies(struct state *s, const struct command *c, struct player *p,
                          enum verdict *verdict, struct fault *fault)
{
    struct currency *currency;

    p->n_allowed = 0;
    for (uint8_t i = 0; i < c->n_currencies; i++) {
        int rc = state_currency(s, c->currencies[i], &currency, fault);

        if (rc < 1) {
            *verdict = VERDICT_UNKNOWN_CURRENCY;
            return rc;
        }
        /* A currency named twice is allowed once. */
        if (p->n_allowed == 0 || !player_may_hold(p, c->currencies[i])) {
            p->allowed[p->n_allowed++] = c->currencies[i];
        }
    }
    return 0;
}

/* Limit usage carries over into the new zone's current period. After the first zone the date never
 * moves back, so that hopping between zones cannot produce one midnight after another. */
static int set_time_zone(struct state *s, const struct command *c, struct player *p,
                         struct fault *fault)
{
    uint32_t today = zone_rules_day(c->zone_rules, s->clock_ms);

    for (uint8_t i = 0; i < p->n_held; i++) {
        struct currency *currency;
        struct layers_key key;
        struct purse purse;

        purse_key(s, c->player, p->held[i], &key);
        if (state_currency(s, p->held[i], &currency, fault) != 1 ||
            state_purse_at(s, &key, p, &purse, fault) < 0) {
            return -1;
        }
        if (p->time_zone.len == 0 || today > purse.day) {
            purse.day = today;
        }
        state_put_purse_at(s, &key, currency, purse.balance_minor, &purse);
    }
    p->time_zone = c->time_zone;
    p->zone_rules = c->zone_rules;
    if (c->time_zone.len > 0) {
        state_put_zone_rules(s, c->time_zone, c->zone_rules);
    }
    return 0;
}

/* An import takes `already_exists` for success, so it must learn that its segment was not set. */
static int reject_existing(const struct state *s, const struct command *c, enum verdict *verdict,
                           struct fault *fault)
{
    struct slice segment = c->segment;
    int rc = segment.len == 0 ? 0 : state_player_segment(s, c->player, &segment, fault);

    *verdict = slice_equal(segment, c->segment) ? VERDICT_ALREADY_EXISTS : VERDICT_OTHER_SEGMENT;
    return rc < 0 ? -1 : 0;
}

int rules_player_create(struct state *s, const struct command *c, struct decision *d,
                        struct fault *fault)
{
    struct player p;
    int rc = state_player(s, c->player, &p, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 1) {
        d->verdict = VERDICT_APPLIED;
        return p.origin == c->origin ? 0 : reject_existing(s, c, &d->verdict, fault);
    }
    p = (struct player){.created_at_ms = s->clock_ms, .origin = c->origin};
    rc = set_currencies(s, c, &p, &d->verdict, fault);
    if (rc != 0 || d->verdict != VERDICT_APPLIED) {
        return rc;
    }
    if (set_time_zone(s, c, &p, fault) != 0) {
        return -1;
    }
    if (c->metadata.len > 0) {
        state_put_player_metadata(s, c->player, c->metadata);
    }
    if (c->segment.len > 0) {
        state_put_player_segment(s, c->player, c->segment);
    }
    state_put_player(s, c->player, &p);
    return 0;
}

static bool sets_status(const struct command *c, enum player_status status)
{
    return (c->sets & SET_STATUS) != 0 && c->status == status;
}

/* A self-exclusion lasts: it may only become longer. */
static bool forbidden(const struct player *p, const struct command *c, uint64_t clock_ms)
{
    if ((c->sets & SET_STATUS) == 0 || c->status == PLAYER_CLOSED ||
        player_status_if_open(p, clock_ms) != PLAYER_SELF_EXCLUDED) {
        return false;
    }
    if (c->status != PLAYER_SELF_EXCLUDED) {
        return true;
    }
    return c->until_ms != 0 && (p->until_ms == 0 || c->until_ms < p->until_ms);
}

/* Who is blocked, and excludes himself for a day, is not free to play after that day. */
static void set_status(struct player *p, const struct command *c, uint64_t clock_ms)
{
    enum player_status before = player_status_if_open(p, clock_ms);

    if ((c->sets & SET_KEEPS_BLOCK) == 0 || before == PLAYER_ACTIVE) {
        p->blocked = false;
        p->blocked_until_ms = 0;
    } else if (before == PLAYER_BLOCKED) {
        p->blocked_until_ms = player_until_at(p, clock_ms);
        p->blocked = true;
    } /* else what is beneath a self-exclusion is beneath a longer one */
    p->status = c->status;
    p->until_ms = c->until_ms;
}

/* An expired hold can leave a balance beside an equal debt. Then neither side is owed anything. */
static int check_closable(const struct state *s, const struct command *c, const struct player *p,
                          enum verdict *verdict, struct fault *fault)
{
    for (uint8_t i = 0; i < p->n_held; i++) {
        struct purse purse;

        if (state_purse(s, c->player, p->held[i], &purse, fault) < 0) {
            return -1;
        }
        if (purse.balance_minor != purse.debt_minor || purse_held(&purse) != 0) {
            *verdict = VERDICT_BALANCE_NOT_ZERO;
        }
    }
    return 0;
}

static int check_update(const struct state *s, const struct command *c, const struct player *p,
                        enum verdict *verdict, struct fault *fault)
{
    bool closes = sets_status(c, PLAYER_CLOSED);

    if (forbidden(p, c, s->clock_ms)) {
        *verdict = VERDICT_FORBIDDEN_CHANGE;
    } else if (s->level >= FEATURE_LEVEL_2 && sets_status(c, PLAYER_SELF_EXCLUDED) &&
               c->until_ms != 0 && c->until_ms <= s->clock_ms) {
        *verdict = VERDICT_UNTIL_IN_PAST;
    } else if (c->metadata.len > 0 && (closes || (p->closed && !sets_status(c, PLAYER_ACTIVE)))) {
        *verdict = VERDICT_PLAYER_CLOSED;
    } else if (closes && !p->closed) {
        return check_closable(s, c, p, verdict, fault);
    }
    return 0;
}

/* Closing keeps the status beneath it, so closing and reopening does not end a self-exclusion. */
static void change_status(struct state *s, const struct command *c, struct player *p)
{
    if (c->status == PLAYER_CLOSED) {
        if (p->has_password) {
            state_put_password(s, c->player, slice_of(""));
        }
        state_put_player_metadata(s, c->player, slice_of(NULL));
        p->has_password = false;
        p->closed = true;
    } else {
        set_status(p, c, s->clock_ms);
        p->closed = p->closed && c->status != PLAYER_ACTIVE;
    }
    if (s->level >= FEATURE_LEVEL_2 &&
        (c->status == PLAYER_CLOSED || c->status == PLAYER_SELF_EXCLUDED)) {
        state_end_sessions(s, c->player, p);
    }
}

static int change_limits(struct state *s, const struct command *c, struct player *p,
                         enum verdict *verdict, struct fault *fault)
{
    struct limits limits;

    if (state_limits(s, c->player, &limits, fault) < 0 ||
        rules_change_limits(s, c, &limits, verdict, fault) != 0) {
        return -1;
    }
    if (*verdict == VERDICT_APPLIED) {
        state_put_limits(s, c->player, &limits);
        p->has_limits = limits.n > 0;
    }
    return 0;
}

/* Nothing is changed unless all of it can be. */
int rules_player_update(struct state *s, const struct command *c, struct decision *d,
                        struct fault *fault)
{
    struct player p;
    int rc = state_player(s, c->player, &p, fault);

    if (rc < 1) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    rc = check_update(s, c, &p, &d->verdict, fault);
    if (rc == 0 && d->verdict == VERDICT_APPLIED && (c->sets & SET_CURRENCIES)) {
        rc = set_currencies(s, c, &p, &d->verdict, fault);
    }
    /* The last step that can reject, and the first that writes. */
    if (rc == 0 && d->verdict == VERDICT_APPLIED && c->n_limits > 0) {
        rc = change_limits(s, c, &p, &d->verdict, fault);
    }
    if (rc != 0 || d->verdict != VERDICT_APPLIED) {
        return rc;
    }
    if ((c->sets & SET_TIME_ZONE) && set_time_zone(s, c, &p, fault) != 0) {
        return -1;
    }
    if (c->sets & SET_STATUS) {
        change_status(s, c, &p);
    }
    if (c->sets & SET_METADATA) {
        state_put_player_metadata(s, c->player, c->metadata);
    }
    if (c->sets & SET_FROZEN) {
        p.frozen = c->frozen;
    }
    if (c->sets & SET_REMINDER) {
        p.reminder_s = c->reminder_s;
    }
    state_put_player(s, c->player, &p);
    return 0;
}

int rules_password_set(struct state *s, const struct command *c, struct decision *d,
                       struct fault *fault)
{
    struct player p;
    int rc = state_player(s, c->player, &p, fault);

    if (rc < 1) {
        d->verdict = VERDICT_UNKNOWN_PLAYER;
        return rc;
    }
    if (p.closed) {
        d->verdict = VERDICT_PLAYER_CLOSED;
        return 0;
    }
    if (s->level >= FEATURE_LEVEL_2 && p.has_password) {
        state_end_sessions(s, c->player, &p);
    }
    state_put_password(s, c->player, c->password_hash);
    p.has_password = true;
    state_put_player(s, c->player, &p);
    return 0;
}
