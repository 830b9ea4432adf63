/* Actions: a command that says by whom it came leaves one, in the same step. */
#include "statemachine/rules/rules.h"

void rules_nothing(struct state *s, const struct command *c, struct decision *d)
{
    (void)s, (void)c, (void)d;
}

bool rules_acted_before(const struct state *s, const struct command *c, struct decision *d)
{
    struct action before;
    uint64_t number;

    if (!TRY(state_origin, s, c->origin, &number)) {
        return false;
    }
    TRY(state_action, s, number, &before);
    d->verdict = before.verdict;
    d->repeats = true;
    return true;
}

bool rules_may_act(const struct state *s, const struct command *c, struct decision *d)
{
    struct principal p = {.disabled = false};
    struct key k;

    if (!TRY(state_key, s, c->by[0].key, &k)) {
        return true; /* keys are never removed: this is florind's own configuration */
    }
    TRY(state_principal, s, k.principal, &p);
    if (k.disabled || p.disabled ||
        (c->type != COMMAND_SIGN_ON && rights_expired(&k.rights, s->clock_ms))) {
        d->verdict = VERDICT_KEY_DISABLED;
        return false;
    }
    return true;
}

/* The principal of the key that the command is about, or an empty slice. */
static struct slice key_owner(const struct state *s, const struct command *c)
{
    struct key k;

    switch (c->type) {
    case COMMAND_KEY_CREATE:
    case COMMAND_SSO_LINK:
        return c->principal;
    case COMMAND_KEY_UPDATE:
    case COMMAND_SIGN_ON:
    case COMMAND_SIGN_OUT:
        return TRY(state_key, s, c->name, &k) ? k.principal : slice_of("");
    default:
        return slice_of("");
    }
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
    const struct slice owner = key_owner(s, c);

    if (owner.len > 0 && !is_legacy(s, LEGACY_OWNERLESS_KEYS)) {
        action_name_owner(owner, &s->spare);
    }
    a.detail = d->detail.len > 0 ? d->detail : slice_of_bytes(&s->spare);
    state_append_action(s, &a, c->origin);
}
