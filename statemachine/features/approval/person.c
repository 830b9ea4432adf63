/* Attributes payments to the member of staff who entered or resolved them. See rules_for_person in
 * approval.h. */
#include "statemachine/features/approval/approval.h"

#include <stdio.h>

/* The principal of the platform key with which staff resolve an unallocated payment, or "". */
static void find_resolver(const struct state *s, const struct command *c,
                          char person[static ID_MAX + 1])
{
    struct key key;

    if (c->type == COMMAND_PAYMENT && TRY(state_key, s, c->key, &key) &&
        key.role == ROLE_PLATFORM) {
        snprintf(person, ID_MAX + 1, "%.*s", (int)key.principal.len, key.principal.base);
    }
}

/* Whether staff enter a new payment under an id of a known gateway. If c->gateway names no gateway,
 * the payment's own rule rejects the command. */
static bool takes_gateway_id(const struct state *s, const struct command *c)
{
    struct principal gateway;
    bool is_new_payment = c->staff && c->id.len > 0 && c->gateway.len > 0;

    return is_new_payment && TRY(state_principal, s, c->gateway, &gateway) &&
           gateway.role == ROLE_GATEWAY;
}

/* Whether the id ends in a suffix that Florin itself gives to the records of a gateway's events or
 * of a merge. If staff took such an id, that record could not be booked later. */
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

void rules_for_person(rule_runner *run, rule_fn *rule, struct state *s, const struct command *c,
                      struct decision *d)
{
    struct command as_gateway = *c;
    char resolver[ID_MAX + 1] = "";

    find_resolver(s, c, resolver);
    bool for_gateway = takes_gateway_id(s, c);

    if ((for_gateway || c->type == COMMAND_WITHDRAW_RETURN) && is_reserved(c->id)) {
        d->verdict = VERDICT_RESERVED_ID;
        return;
    }
    as_gateway.principal = c->gateway;
    s->actor = for_gateway ? c->principal : slice_of(resolver);
    run(rule, s, for_gateway ? &as_gateway : c, d);
    s->actor = slice_of(NULL);
}
