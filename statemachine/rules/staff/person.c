#include "statemachine/rules/staff/person.h"

#include <stdio.h>

/* The principal of the platform key with which staff resolve an unallocated payment, or "". */
static int find_resolver(const struct state *s, const struct command *c,
                         char person[static ID_MAX + 1], struct fault *fault)
{
    struct key key;
    int rc = c->type == COMMAND_PAYMENT ? state_key(s, c->key, &key, fault) : 0;

    if (rc == 1 && key.role == ROLE_PLATFORM) {
        snprintf(person, ID_MAX + 1, "%.*s", (int)key.principal.len, key.principal.base);
    }
    return rc < 0 ? -1 : 0;
}

/* 1, 0 or -1. The rule itself rejects a name that is no gateway's. */
static int takes_gateway_id(const struct state *s, const struct command *c, struct fault *fault)
{
    struct principal gateway;
    bool is_new_payment = c->staff && c->id.len > 0 && c->gateway.len > 0;
    int rc = is_new_payment ? state_principal(s, c->gateway, &gateway, fault) : 0;

    return rc == 1 ? gateway.role == ROLE_GATEWAY : rc;
}

/* Whether a gateway's events or a merge give such ids to their records. Taking one bars them. */
static bool is_reserved(struct slice id)
{
    static const char *const suffixes[] = {":reverse",  ":rest",    ":lost",  ":unallocated",
                                           ":replaced", ":gateway", ":merged"};

    for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
        size_t len = strlen(suffixes[i]);

        if (id.len > len && memcmp(id.base + id.len - len, suffixes[i], len) == 0) {
            return true;
        }
    }
    return false;
}

int rules_for_person(rule_runner *run, rule_fn *rule, struct state *s, const struct command *c,
                     struct decision *d, struct fault *fault)
{
    struct command as_gateway = *c;
    char resolver[ID_MAX + 1] = "";
    int rc = find_resolver(s, c, resolver, fault) != 0 ? -1 : takes_gateway_id(s, c, fault);

    if (rc < 0) {
        return -1;
    }
    if (rc == 1 && is_reserved(c->id)) {
        d->verdict = VERDICT_RESERVED_ID;
        return 0;
    }
    as_gateway.principal = c->gateway;
    s->actor = rc == 1 ? c->principal : slice_of(resolver);
    rc = run(rule, s, rc == 1 ? &as_gateway : c, d, fault);
    s->actor = slice_of(NULL);
    return rc;
}
