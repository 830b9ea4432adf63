/* The rules of sessions: opened by a platform or a player, known by a token of which only the hash
 * is here, closed or over by the ledger's clock.
 *
 * Guarantees: a token opens one session, and only the newest token of it; a session belongs to one
 * player and one provider. A player's session (from a login) has no provider, and so can't bet. */
#include "statemachine/rules/rules.h"
#include "statemachine/state/profile.h"
#include "statemachine/state/index.h"

static void answer(struct decision *d, const struct session *session)
{
    d->has_session = true;
    d->session = session->info;
}

/* The session whose present token this is. */
static bool by_token(const struct state *s, const uint8_t hash[SECRET_HASH_BYTES],
                     struct session *session)
{
    struct slice id;

    if (!TRY(state_token, s, hash, &id)) {
        return false;
    }
    NEED(state_session, s, id, session);
    return memcmp(session->token_hash, hash, SECRET_HASH_BYTES) == 0;
}

/* The player's session that launches this one. */
static enum verdict check_parent(const struct state *s, const struct command *c)
{
    struct session parent;

    if (!by_token(s, c->parent_hash, &parent) || parent.info.provider.len > 0 ||
        !slice_equal(parent.info.player, c->player)) {
        return VERDICT_UNKNOWN_SESSION;
    }
    return session_is_over(s, &parent) ? VERDICT_SESSION_EXPIRED : VERDICT_APPLIED;
}

static enum verdict check_currency(struct state *s, const struct command *c, const struct player *p)
{
    struct currency *currency;

    if (!TRY(state_currency, s, c->currency, &currency)) {
        return VERDICT_UNKNOWN_CURRENCY;
    }
    return player_may_hold(p, c->currency) ? VERDICT_APPLIED : VERDICT_CURRENCY_MISMATCH;
}

/* The first that stands in the way: provider, player, parent, the player's state, the token. */
static enum verdict check_open(struct state *s, const struct command *c, struct player *p)
{
    struct principal provider;
    struct slice id;

    if (c->principal.len > 0 &&
        (!TRY(state_principal, s, c->principal, &provider) || provider.role != ROLE_PROVIDER)) {
        return VERDICT_UNKNOWN_PROVIDER;
    }
    if (!TRY(state_player, s, c->player, p)) {
        return VERDICT_UNKNOWN_PLAYER;
    }
    enum verdict verdict = c->parent_hash == NULL ? VERDICT_APPLIED : check_parent(s, c);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (player_status_at(p, s->clock_ms) != PLAYER_ACTIVE) {
        return p->closed ? VERDICT_PLAYER_CLOSED : VERDICT_PLAYER_BLOCKED;
    }
    if (TRY(state_token, s, c->token_hash, &id)) {
        return VERDICT_ALREADY_EXISTS;
    }
    return c->currency.len == 0 ? VERDICT_APPLIED : check_currency(s, c, p);
}

void rules_session_open(struct state *s, const struct command *c, struct decision *d)
{
    struct session session;
    struct player p;

    if (TRY(state_session, s, c->name, &session)) {
        if (session.origin != c->origin) {
            d->verdict = VERDICT_ALREADY_EXISTS;
        } else {
            answer(d, &session);
        }
        return;
    }
    d->verdict = check_open(s, c, &p);
    if (d->verdict != VERDICT_APPLIED) {
        return;
    }
    session = (struct session){
        .info = {.id = c->name,
                 .player = c->player,
                 .provider = c->principal,
                 .game = c->game,
                 .currency = c->currency,
                 .opened_at_ms = s->clock_ms,
                 .expires_at_ms = s->clock_ms + UINT64_C(1000) * c->ttl_s,
                 .reminder_s = c->reminder_s != 0 ? c->reminder_s : p.reminder_s},
        .origin = c->origin,
        .token_hash = c->token_hash,
        .epoch = p.session_epoch,
    };
    state_put_session(s, &session);
    state_put_token(s, c->token_hash, c->name);
    answer(d, &session);
    if (!is_legacy(s, LEGACY_NO_INDEX)) {
        index_session(s, &session.info);
        TRY(state_note_session, s, &session);
    }
}

/* Closed is closed: the first time stays. */
void rules_session_close(struct state *s, const struct command *c, struct decision *d)
{
    struct session session;

    if (!TRY(state_session, s, c->name, &session)) {
        d->verdict = VERDICT_UNKNOWN_SESSION;
        return;
    }
    if (session.info.closed_at_ms == 0) {
        session.info.closed_at_ms = s->clock_ms;
        state_put_session(s, &session);
    }
    answer(d, &session);
}

void rules_session_rotate(struct state *s, const struct command *c, struct decision *d)
{
    struct session session;
    struct slice id;

    if (!TRY(state_session, s, c->name, &session)) {
        d->verdict = VERDICT_UNKNOWN_SESSION;
        return;
    }
    if (memcmp(session.token_hash, c->token_hash, SECRET_HASH_BYTES) == 0) {
        answer(d, &session); /* our own nodes repeat a command: it was rotated to this one */
        return;
    }
    if (session_is_over(s, &session)) {
        d->verdict = VERDICT_SESSION_EXPIRED;
        return;
    }
    if (TRY(state_token, s, c->token_hash, &id)) {
        d->verdict = VERDICT_ALREADY_EXISTS;
        return;
    }
    session.token_hash = c->token_hash;
    if (c->ttl_s != 0) {
        session.info.expires_at_ms = s->clock_ms + UINT64_C(1000) * c->ttl_s;
    }
    state_put_session(s, &session);
    state_put_token(s, c->token_hash, c->name);
    answer(d, &session);
}

void rules_session_authenticate(struct state *s, const struct command *c, struct decision *d)
{
    struct session session;

    if (!by_token(s, c->token_hash, &session) ||
        !slice_equal(session.info.provider, c->principal)) {
        d->verdict = VERDICT_UNKNOWN_SESSION;
        return;
    }
    if (session_is_over(s, &session)) {
        d->verdict = VERDICT_SESSION_EXPIRED;
        return;
    }
    if (session.info.authenticated_at_ms == 0) {
        session.info.authenticated_at_ms = s->clock_ms;
        state_put_session(s, &session);
    }
    answer(d, &session);
}
