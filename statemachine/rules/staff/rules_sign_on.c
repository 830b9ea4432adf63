/* The rules of single sign-on; rules_sign_on.h has the contract.
 *
 * A session is a key in the replicated state. So every node accepts it, a sign-out holds on each
 * node that has applied it, and the ordinary checks of rights and allowances apply to it. The rules
 * never see the identity provider's token, and trust the API to have verified it.
 *
 * Neither a link nor a sign-on can take over another kind of key, or change a principal's role. A
 * link may replace only a disabled sign-on key. The new key keeps the time of the last sign-on, so
 * that linking again does not make an old sign-on valid again.
 *
 * A session ends when it expires, at a sign-out, and at the person's next sign-on. A restore or a
 * repair of the shards ends all sessions. The rules hear nothing more from the identity provider,
 * so disabling the person there does not end a running session. */
#include "statemachine/rules/staff/rules_sign_on.h"

#include "statemachine/store/scan.h"
#include "statemachine/types/texts.h"

void key_end_session(const struct state *s, struct key *k)
{
    if (key_kind_of(k) != KEY_SSO) {
        return;
    }
    k->secret_hash = NULL;
    if (!rights_expired(&k->rights, s->clock_ms)) {
        k->rights.expires_at_ms = s->clock_ms > 0 ? s->clock_ms : 1; /* zero means never */
    }
}

void rules_sso_link(struct state *s, const struct command *c, struct decision *d)
{
    struct key old = {0};
    struct principal p;
    bool has_key = TRY(state_key, s, c->name, &old);
    bool has_principal = TRY(state_principal, s, c->principal, &p);

    if ((has_key && !(old.disabled && key_kind_of(&old) == KEY_SSO)) ||
        (has_principal && p.role != c->role)) {
        d->verdict = VERDICT_ALREADY_EXISTS;
        return;
    }
    if (!has_principal) {
        state_put_principal(s, c->principal,
                            &(struct principal){.role = c->role, .origin = c->origin});
    }
    struct key k = {
        .role = c->role,
        .origin = c->origin,
        .principal = c->principal,
        .rights = {.scoped = c->role == ROLE_PLATFORM, .limited = c->role == ROLE_PLATFORM},
        .subject = c->id,
        .signed_on_ms = old.signed_on_ms};

    key_end_session(s, &k);
    state_put_key(s, c->name, &k);
}

/* False with a rejection. */
static bool find_key(const struct state *s, const struct command *c, struct key *k,
                     struct decision *d)
{
    bool found = TRY(state_key, s, c->name, k);

    if (found && key_kind_of(k) == KEY_SSO) {
        return true;
    }
    d->verdict = found ? VERDICT_INVALID_STATE : VERDICT_UNKNOWN_KEY;
    return false;
}

void rules_sign_on(struct state *s, const struct command *c, struct decision *d)
{
    struct key k;

    if (!find_key(s, c, &k, d)) {
        return;
    }
    if (k.role != c->role || !slice_equal(k.principal, c->principal)) {
        d->verdict = VERDICT_ALREADY_EXISTS;
    } else if (c->until_ms <= k.signed_on_ms) {
        d->verdict = VERDICT_INVALID_STATE;
    } else {
        rules_read_rights(s, c, &k.rights, &d->verdict);
    }
    if (d->verdict == VERDICT_APPLIED) {
        k.secret_hash = c->secret_hash;
        k.signed_on_ms = c->until_ms;
        state_put_key(s, c->name, &k);
    }
}

void rules_sign_out(struct state *s, const struct command *c, struct decision *d)
{
    struct key k;

    if (find_key(s, c, &k, d)) {
        key_end_session(s, &k);
        state_put_key(s, c->name, &k);
    }
}

/* Copies the names first, because nothing may be written during a scan. */
void rules_end_sign_ons(struct state *s)
{
    struct bytes *names = &s->spare;
    struct slice name, value;
    struct scan scan;
    struct key k;

    bytes_clear(names);
    scan_open(&scan, &s->layers, TABLE_KEY);
    exit_guard(s, &scan);
    while (exit_next(s, &scan, &name, &value)) {
        exit_check(s, key_decode(name, value, &k, s->exit->fault));
        if (key_kind_of(&k) == KEY_SSO) {
            text_append(names, name);
        }
    }
    exit_close(s, &scan);
    for (struct cursor in = cursor_of(names->base, names->len); in.left > 0;) {
        name = text_take(&in);
        if (TRY(state_key, s, name, &k)) {
            key_end_session(s, &k);
            state_put_key(s, name, &k);
        }
    }
}
