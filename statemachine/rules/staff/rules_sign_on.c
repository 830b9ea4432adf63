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

int rules_sso_link(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    struct key old = {0};
    struct principal p;
    int has_key = state_key(s, c->name, &old, fault);
    int has_principal = has_key < 0 ? -1 : state_principal(s, c->principal, &p, fault);

    if (has_principal < 0) {
        return -1;
    }
    if ((has_key == 1 && !(old.disabled && key_kind_of(&old) == KEY_SSO)) ||
        (has_principal == 1 && p.role != c->role)) {
        d->verdict = VERDICT_ALREADY_EXISTS;
        return 0;
    }
    if (has_principal == 0) {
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
    return 0;
}

/* 1, or 0 with a rejection, or -1. */
static int find_key(const struct state *s, const struct command *c, struct key *k,
                    struct decision *d, struct fault *fault)
{
    int rc = state_key(s, c->name, k, fault);

    if (rc == 1 && key_kind_of(k) == KEY_SSO) {
        return 1;
    }
    d->verdict = rc == 1 ? VERDICT_INVALID_STATE : VERDICT_UNKNOWN_KEY;
    return rc < 0 ? -1 : 0;
}

int rules_sign_on(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    struct key k;
    int rc = find_key(s, c, &k, d, fault);

    if (rc < 1) {
        return rc;
    }
    if (k.role != c->role || !slice_equal(k.principal, c->principal)) {
        d->verdict = VERDICT_ALREADY_EXISTS;
    } else if (c->until_ms <= k.signed_on_ms) {
        d->verdict = VERDICT_INVALID_STATE;
    } else if (rules_read_rights(s, c, &k.rights, &d->verdict, fault) != 0) {
        return -1;
    }
    if (d->verdict == VERDICT_APPLIED) {
        k.secret_hash = c->secret_hash;
        k.signed_on_ms = c->until_ms;
        state_put_key(s, c->name, &k);
    }
    return 0;
}

int rules_sign_out(struct state *s, const struct command *c, struct decision *d,
                   struct fault *fault)
{
    struct key k;
    int rc = find_key(s, c, &k, d, fault);

    if (rc == 1) {
        key_end_session(s, &k);
        state_put_key(s, c->name, &k);
    }
    return rc < 0 ? -1 : 0;
}

/* Copies the names first, because nothing may be written during a scan. */
int rules_end_sign_ons(struct state *s, struct fault *fault)
{
    struct bytes names = {0};
    struct slice name, value;
    struct scan scan;
    struct key k;
    int rc;

    scan_open(&scan, &s->layers, TABLE_KEY);
    while ((rc = scan_next(&scan, &name, &value, fault)) == 1 &&
           (rc = key_decode(name, value, &k, fault)) == 0) {
        if (key_kind_of(&k) == KEY_SSO) {
            text_append(&names, name);
        }
    }
    scan_close(&scan);
    for (struct cursor in = cursor_of(names.base, names.len); rc >= 0 && in.left > 0;) {
        name = text_take(&in);
        rc = state_key(s, name, &k, fault);
        if (rc == 1) {
            key_end_session(s, &k);
            state_put_key(s, name, &k);
        }
    }
    bytes_release(&names);
    return rc < 0 ? -1 : 0;
}
