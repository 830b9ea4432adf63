#include "statemachine/rules/shard/decided.h"

#include <sodium.h>

#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/state_shard.h"

void decided_name(struct decided_id id, uint8_t out[static HASH_BYTES])
{
    const struct slice parts[] = {id.principal, id.player, id.id};
    uint8_t text[3 * (1 + UINT8_MAX)];
    size_t len = 0;

    for (size_t i = 0; i < 3; i++) {
        text[len++] = (uint8_t)parts[i].len;
        if (parts[i].len > 0) {
            memcpy(text + len, parts[i].base, parts[i].len);
        }
        len += parts[i].len;
    }
    crypto_generichash(out, HASH_BYTES, text, len, NULL, 0);
}

int decided_find(const struct state *s, struct decided_id id, int64_t *gained_minor,
                 struct fault *fault)
{
    uint8_t name[HASH_BYTES];
    struct decided decided;

    decided_name(id, name);
    int rc = state_decided(s, name, &decided, fault);

    *gained_minor = decided.minor;
    return rc;
}

int decided_stops(struct state *s, struct decided_id id, enum verdict *verdict, struct fault *fault)
{
    int64_t gained_minor = 0;

    if (s->level >= FEATURE_LEVEL_3 && !s->undoing.is_ignored &&
        decided_find(s, id, &gained_minor, fault) < 0) {
        return -1;
    }
    if (gained_minor == 0) {
        return 0;
    }
    decided_name(id, s->undoing.name);
    s->undoing.is_due = true;
    *verdict = VERDICT_DECIDED;
    return 1;
}

struct attempt {
    rule_fn *rule;
    struct state *state;
    const struct command *command;
    struct decision *decision;
    struct fault *fault;
};

/* Returns 1 if the rule has succeeded with a new record, else 0 or -1. */
static int run_again(const struct attempt *a)
{
    struct state *s = a->state;
    uint64_t seq_before = s->seq;

    *a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    s->undoing.is_due = false;
    if (a->rule(s, a->command, a->decision, a->fault) != 0) {
        return -1;
    }
    return verdict_is_success(a->decision->verdict) && s->seq > seq_before;
}

/* Returns as run_again does. */
static int reverse_and_run(const struct attempt *a)
{
    int rc = 0;

    while (rc == 0 && a->state->undoing.is_due) {
        rc = merge_reverse_decision(a->state, a->state->undoing.name, a->command->origin, a->fault);
        if (rc < 1) {
            return rc;
        }
        rc = run_again(a);
    }
    return rc;
}

/* The command gets its replay or rejection with the decisions standing. Returns 1 if it would take
 * effect instead, or would leave a decided refund charged for good. */
static int run_regardless(const struct attempt *a)
{
    enum command_type type = a->command->type;

    a->state->undoing.is_ignored = true;
    int rc = run_again(a);

    a->state->undoing.is_ignored = false;
    return rc != 0 ? rc
                   : a->decision->verdict == VERDICT_INVALID_STATE &&
                         (type == COMMAND_REVERSAL || type == COMMAND_PAYMENT);
}

/* Keeps what `step` writes only if it returns `wanted`. */
static int try_step(const struct attempt *a, int (*step)(const struct attempt *), int wanted)
{
    struct state *s = a->state;
    const struct outside taken = s->adoption != NULL ? s->adoption->taken : (struct outside){0};
    struct draft draft;

    draft_begin(s, &draft);
    int rc = step(a);

    s->undoing.is_due = false;
    if (rc == wanted) {
        draft_keep(s);
        return rc;
    }
    draft_drop(s, &draft);
    if (s->adoption != NULL) {
        s->adoption->taken = taken;
    }
    return rc;
}

int decided_run(rule_fn *rule, struct state *s, const struct command *c, struct decision *d,
                struct fault *fault)
{
    int rc = rule(s, c, d, fault);

    if (rc != 0 || !s->undoing.is_due) {
        return rc;
    }
    const struct attempt a = {rule, s, c, d, fault};

    s->expected = NULL; /* the rule has used up the keys that were made ahead */
    rc = try_step(&a, reverse_and_run, 1);
    if (rc == 0 && (rc = try_step(&a, run_regardless, 0)) == 1) {
        *d = (struct decision){.verdict = VERDICT_DECIDED};
    }
    return rc < 0 ? -1 : 0;
}
