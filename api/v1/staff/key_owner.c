/* Decides whether a new key may have its principal's name; key_owner.h has the rule. */
#include "api/v1/staff/key_owner.h"

#include <sys/param.h>

#include "api/codec/time.h"
#include "api/request/submit.h"

enum { PAGE = 1000 };

/* What the principal's earlier keys show. */
struct owner {
    bool has_keys, has_access;
    bool has_this_key; /* the request is a repeat, or links the same subject again */
    uint64_t person_at_ms, service_at_ms; /* one more than the time of the newest such key, or 0 */
    /* Of the API key that gives the last day: the newest that works, or else the newest of all. */
    bool works;
    uint64_t created_at_ms, expires_at_ms;
};

static void note_key(struct owner *o, const struct command *c, const struct key_info *k)
{
    if (k->role != c->role || !slice_equal(k->principal, c->principal)) {
        return;
    }
    const bool works = !k->disabled && !rights_expired(&k->rights, time_now_ms());

    o->has_keys = true;
    o->has_this_key |= slice_equal(k->id, c->name);
    o->has_access |= works;
    if (k->kind == KEY_SSO || rights_are_staff(&k->rights)) {
        o->person_at_ms = MAX(o->person_at_ms, k->created_at_ms + 1);
    } else if (k->rights.service) {
        o->service_at_ms = MAX(o->service_at_ms, k->created_at_ms + 1);
    }
    if (k->kind != KEY_SSO && (works != o->works ? works : k->created_at_ms >= o->created_at_ms)) {
        o->works = works;
        o->created_at_ms = k->created_at_ms;
        o->expires_at_ms = k->rights.expires_at_ms;
    }
}

/* A later service key has declared the name a program's. */
static bool is_person(const struct owner *o)
{
    return o->person_at_ms > 0 && o->person_at_ms >= o->service_at_ms;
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

static bool needs_choice(const struct owner *o, const struct new_key *key)
{
    if (is_person(o) || key == NULL || rights_are_staff(key->rights)) {
        return true;
    }
    return !key->rights->service && (!o->has_access || (o->expires_at_ms != 0 && !key->has_expiry));
}

/* Refuses a further key or sign-on that could not keep the owner's last day. */
static int check_last_day(struct exchange *x, const struct owner *o, struct slice name,
                          const struct new_key *key)
{
    char day[TIME_TEXT_MAX];

    if (o->expires_at_ms == 0 || o->has_this_key) {
        return 0;
    }
    time_render(o->expires_at_ms, day);
    if (key == NULL && o->works) {
        return problem_set(&x->problem, PROBLEM_NAME_IN_USE,
                           "%.*s's access ends at %s, but only the identity provider can end a "
                           "sign-on. Set the last day there. Then disable the person's key, or "
                           "lift its expiry, and link again.",
                           (int)name.len, name.base, day);
    }
    if (key != NULL && !key->has_expiry && o->expires_at_ms <= time_now_ms()) {
        return problem_set(&x->problem, PROBLEM_NAME_IN_USE,
                           "%.*s's access has ended at %s. Give the new key an expiry (--expires "
                           "DATE), or clear expires_at (--expires never).",
                           (int)name.len, name.base, day);
    }
    return 0;
}

int key_owner_check(struct exchange *x, const struct command *c, const struct new_key *key,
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
        *owner = (struct key_owner){is_person(&o), o.expires_at_ms};
        return check_last_day(x, &o, c->principal, key);
    }
    if (!o.has_keys || o.has_this_key || (same == NULL && !needs_choice(&o, key))) {
        return 0;
    }
    return problem_set(&x->problem, PROBLEM_NAME_IN_USE,
                       "%.*s already has a key. Give a new person another name, or the ledger "
                       "shows both as one. For the same person or program, send same_owner: true "
                       "(--same-owner).",
                       (int)c->principal.len, c->principal.base);
}
