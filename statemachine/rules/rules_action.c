/* Actions: a command that says by whom it came leaves one, in the same step. */
#include "statemachine/rules/rules.h"

int rules_action(struct state *s, const struct command *c, struct decision *d, struct fault *fault)
{
    (void)s;
    (void)c;
    (void)d; /* it is written down, and that is all */
    (void)fault;
    return 0;
}

int rules_acted_before(const struct state *s, const struct command *c, struct decision *d,
                       struct fault *fault)
{
    struct action before;
    uint64_t number;
    int rc = state_origin(s, c->origin, &number, fault);

    if (rc != 1) {
        return rc;
    }
    if (state_action(s, number, &before, fault) != 0) {
        return -1;
    }
    d->verdict = before.verdict;
    d->repeats = true;
    return 1;
}

int rules_may_act(const struct state *s, const struct command *c, struct decision *d,
                  struct fault *fault)
{
    struct principal p = {.disabled = false};
    struct key k;
    int rc = state_key(s, c->by[0].key, &k, fault);

    if (rc < 1) {
        return rc < 0 ? -1 : 1; /* keys are never removed: this is florind's own configuration */
    }
    if (state_principal(s, k.principal, &p, fault) < 0) {
        return -1;
    }
    if (k.disabled || p.disabled ||
        (c->type != COMMAND_SIGN_ON && rights_expired(&k.rights, s->clock_ms))) {
        d->verdict = VERDICT_KEY_DISABLED;
        return 0;
    }
    return 1;
}

void rules_write_action(struct state *s, const struct command *c, const struct decision *d)
{
    bool other = c->type == COMMAND_ACTION; /* than what the ledger does by itself */
    struct action a = {
        .by = c->by[0],
        .call = other ? c->id : slice_of(command_type_name(c->type)),
        .subject = action_subject(c),
        .asked = other && d->verdict == VERDICT_APPLIED,
        .verdict = d->verdict,
    };

    bytes_clear(&s->spare);
    action_describe(c, &s->spare);
    a.detail = d->detail.len > 0 ? d->detail : slice_of_bytes(&s->spare);
    state_append_action(s, &a, c->origin);
}
