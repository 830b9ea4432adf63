#include "statemachine/rules/reopening/rules_phase.h"

#include <stdio.h>

#include "statemachine/state/reopening/state_reopening.h"
#include "statemachine/types/reopening/restoration.h"

static void enter(struct state *s, const struct command *c, enum cluster_phase phase)
{
    struct reopening *r = &s->reopening;

    r->phase = phase;
    snprintf(r->cluster, sizeof r->cluster, "%.*s", (int)c->name.len, c->name.base);
    state_put_reopening(s);
}

int rules_restore(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    struct restoration restoration;

    (void)d;
    if (!restoration_decode(c->payload, &restoration)) {
        return fault_set(fault, "state machine: a restore was not validated");
    }
    enter(s, c,
          restoration.closed || s->reopening.phase != CLUSTER_OPEN ? CLUSTER_CLOSED : CLUSTER_OPEN);
    return 0;
}

int rules_open(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    (void)d;
    (void)fault;
    enter(s, c, CLUSTER_OPEN);
    return 0;
}

/* 1, 0 or -1. A gateway may end a withdrawal as staff do, but it waits. */
static int must_wait(const struct state *s, const struct command *c, struct fault *fault)
{
    struct principal caller;

    if (command_waits_while_closed(c)) {
        return 1;
    }
    if (command_traffic(c) != TRAFFIC_STAFF || c->type == COMMAND_PAYMENT) {
        return 0; /* a payment names its gateway, not its caller */
    }
    int rc = state_principal(s, c->principal, &caller, fault);

    return rc == 1 ? caller.role != ROLE_PLATFORM : rc;
}

int rules_while_reopening(rule_fn *rule, struct state *s, const struct command *c,
                          struct decision *d, struct fault *fault)
{
    int rc = must_wait(s, c, fault);

    if (rc != 0) {
        d->verdict = VERDICT_CLUSTER_CLOSED;
        return rc < 0 ? -1 : 0;
    }
    return rules_on_shard(rule, s, c, d, fault);
}
