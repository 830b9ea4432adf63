/* Decides whether a new key may have its principal's name; key_owner.h has the rule. */
#include "api/v1/staff/key_owner.h"

#include "api/codec/time.h"
#include "api/request/submit.h"

enum { PAGE = 1000 };

/* What the principal's earlier keys show. */
struct owner {
    bool has_keys, is_person, has_access;
    bool has_this_key; /* the request is a repeat, or links the same subject again */
    uint64_t newest_at_ms, expires_at_ms; /* of the newest API key that has not expired */
};

static void note_key(struct owner *o, const struct command *c, const struct key_info *k)
{
    if (k->role != c->role || !slice_equal(k->principal, c->principal)) {
        return;
    }
    const bool has_expired = rights_expired(&k->rights, time_now_ms());

    o->has_keys = true;
    o->has_this_key |= slice_equal(k->id, c->name);
    o->is_person |= k->kind == KEY_SSO || rights_are_staff(&k->rights);
    o->has_access |= !k->disabled && !has_expired;
    if (k->kind != KEY_SSO && !has_expired && k->created_at_ms >= o->newest_at_ms) {
        o->newest_at_ms = k->created_at_ms;
        o->expires_at_ms = k->rights.expires_at_ms;
    }
}

static int read_owner(struct exchange *x, const struct command *c, struct owner *o)
{
    char after[ID_MAX + 1] = "";

    do {
        const struct query q = {.type = QUERY_KEYS, .limit = PAGE, .name = slice_of(after)};
        struct ticket *held;
        struct key_info k;
        struct fault fault;
        struct answer a;
        int more;

        if (reads_ask(x, TICKET_QUERY, &q, &held, &a) != 0) {
            return -1;
        }
        while ((more = answer_next_key(&a, &k, &fault)) == 1) {
            note_key(o, c, &k);
        }
        snprintf(after, sizeof after, "%.*s", (int)a.next_key.len, a.next_key.base);
        ticket_release(held);
        if (more != 0) {
            return problem_set(&x->problem, PROBLEM_INTERNAL, "%s", fault.text);
        }
    } while (after[0] != '\0');
    return 0;
}

static bool needs_choice(const struct owner *o, const struct rights *rights)
{
    return o->is_person || rights == NULL || rights_are_staff(rights) ||
           (!o->has_access && !rights->service);
}

int key_owner_check(struct exchange *x, const struct command *c, const struct rights *rights,
                    struct key_owner *owner)
{
    const struct value *same = value_get(x->tree.root, "same_owner");
    struct owner o = {0};

    *owner = (struct key_owner){0};
    if (c->role == ROLE_PROVIDER || c->role == ROLE_GATEWAY) {
        return 0;
    }
    if (read_owner(x, c, &o) != 0) {
        return -1;
    }
    if (same != NULL && same->boolean) {
        *owner = (struct key_owner){o.is_person, o.expires_at_ms};
        return 0;
    }
    if (!o.has_keys || o.has_this_key || (same == NULL && !needs_choice(&o, rights))) {
        return 0;
    }
    return problem_set(&x->problem, PROBLEM_NAME_IN_USE,
                       "%.*s already has a key. Give a new person another name, or the ledger "
                       "shows both as one. For the same person or program, send same_owner: true "
                       "(--same-owner).",
                       (int)c->principal.len, c->principal.base);
}
