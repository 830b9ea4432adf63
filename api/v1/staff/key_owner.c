/* Decides whether a new key may have its principal's name; key_owner.h has the rule. */
#include "api/v1/staff/key_owner.h"

#include <stdio.h>
#include <strings.h>
#include <sys/param.h>

#include "api/backend/ask.h"
#include "api/codec/time.h"
#include "api/v1/staff/all_keys.h"
#include "consensus/os/system_clock.h"

/* What the principal's earlier keys show. Each expiry is an API key's; 0 means none. */
struct owner {
    const struct command *command;
    bool has_keys, is_person, has_access;
    bool has_scopes, has_service_allowance; /* any key, even one that has ended */
    bool has_this_key; /* the request is a repeat, or links the same subject again */
    uint64_t latest_expiry_ms, enabled_expiry_ms; /* of any key, and of one that is not disabled */
    bool has_working_key;                         /* an API key */
    uint64_t newest_at_ms, newest_expiry_ms;      /* of the newest such key */
    char other_spelling[ID_MAX + 1]; /* a name of the same role that differs only in case */
};

static void note_key(void *owner, const struct key_info *k)
{
    struct owner *o = owner;
    const struct command *c = o->command;
    const struct slice name = k->principal;

    if (k->role != c->role || name.len != c->principal.len ||
        strncasecmp(name.base, c->principal.base, name.len) != 0) {
        return;
    }
    if (!slice_equal(name, c->principal)) {
        snprintf(o->other_spelling, sizeof o->other_spelling, "%.*s", (int)name.len, name.base);
        return;
    }
    const bool works = !k->disabled && !rights_expired(&k->rights, time_now_ms());

    o->has_keys = true;
    o->has_this_key |= slice_equal(k->id, c->name);
    o->is_person |= k->kind == KEY_SSO || rights_are_staff(&k->rights);
    o->has_access |= works;
    o->has_scopes |= k->rights.scoped;
    o->has_service_allowance |= k->rights.service && k->rights.limited;
    if (k->kind == KEY_SSO) { /* its expiry is only that of a session */
        return;
    }
    o->latest_expiry_ms = MAX(o->latest_expiry_ms, k->rights.expires_at_ms);
    o->enabled_expiry_ms = MAX(o->enabled_expiry_ms, k->disabled ? 0 : k->rights.expires_at_ms);
    if (works && k->created_at_ms >= o->newest_at_ms) {
        o->has_working_key = true;
        o->newest_at_ms = k->created_at_ms;
        o->newest_expiry_ms = k->rights.expires_at_ms;
    }
}

static bool needs_choice(const struct owner *o, const struct new_key *key)
{
    if (o->is_person || key == NULL || rights_are_staff(key->rights)) {
        return true;
    }
    return !key->rights->service &&
           (!o->has_access || (o->newest_expiry_ms != 0 && !key->has_expiry));
}

/* Refuses a further key that would be unrestricted only because its request is silent. */
static int check_rights(struct exchange *x, const struct owner *o, const struct command *c,
                        const struct new_key *key)
{
    const int len = (int)c->principal.len;

    if (!key->has_scopes && (o->is_person || o->has_scopes) && c->role == ROLE_PLATFORM) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "A key without scopes would let %.*s do everything. Give its scopes "
                           "(--preset or --scopes), or clear scopes (--scopes any).",
                           len, c->principal.base);
    }
    if (!key->has_allowance && o->has_service_allowance && key->rights->service) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "A service key without an allowance would let %.*s move any amount. "
                           "Give its allowance (--allowance), or clear it (--allowance any).",
                           len, c->principal.base);
    }
    return 0;
}

/* Refuses a further key or sign-on that might give its owner more than the earlier keys do. */
static int check_further(struct exchange *x, const struct owner *o, const struct command *c,
                         const struct new_key *key)
{
    const int len = (int)c->principal.len;
    char day[TIME_TEXT_MAX];

    if (key == NULL && o->enabled_expiry_ms != 0) {
        time_render(o->enabled_expiry_ms, day);
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "A key of %.*s has the expiry %s, but only the identity provider can "
                           "end a sign-on. Set any last day there. Then disable each key that has "
                           "an expiry, and link again.",
                           len, c->principal.base, day);
    }
    if (key != NULL && !key->has_expiry && !o->has_working_key && o->latest_expiry_ms != 0) {
        time_render(o->latest_expiry_ms, day);
        return problem_set(
            &x->problem, PROBLEM_MALFORMED,
            "No key of %.*s works, and one had the expiry %s. Give the new key a last day, or say "
            "that it has none (florinctl: --expires DATE or never).",
            len, c->principal.base, day);
    }
    return key != NULL ? check_rights(x, o, c, key) : 0;
}

static int check_new_name(struct exchange *x, const struct owner *o, const struct command *c)
{
    if (o->other_spelling[0] != '\0') {
        return problem_set(
            &x->problem, PROBLEM_NAME_IN_USE,
            "%s already has a key, and this name differs only in case. Give a new "
            "person another name. For the same person or program, use that spelling.",
            o->other_spelling);
    }
    return ask_check_new_id(c->principal, &x->problem);
}

int key_owner_check(struct exchange *x, const struct command *c, const struct new_key *key,
                    struct key_owner *owner)
{
    const struct value *same = value_get(x->tree.root, "same_owner");
    struct owner o = {.command = c};

    *owner = (struct key_owner){0};
    if (c->role == ROLE_PROVIDER || c->role == ROLE_GATEWAY) {
        return 0;
    }
    if (all_keys_visit(x, note_key, &o) != 0 || (!o.has_keys && check_new_name(x, &o, c) != 0)) {
        return -1;
    }
    if (same != NULL && same->boolean) {
        *owner = (struct key_owner){o.is_person, o.newest_expiry_ms};
        return o.has_this_key ? 0 : check_further(x, &o, c, key);
    }
    if (!o.has_keys || o.has_this_key) {
        return 0;
    }
    if (same == NULL && !needs_choice(&o, key)) {
        return check_rights(x, &o, c, key);
    }
    return problem_set(&x->problem, PROBLEM_NAME_IN_USE,
                       "%.*s already has a key. Give a new person another name, or the ledger "
                       "shows both as one. For the same person or program, send same_owner: true "
                       "(--same-owner).",
                       (int)c->principal.len, c->principal.base);
}
