/* Fees: negative adjustments that their atomic command's credits cover (level 3).
 *
 * No limit or exclusion stops a fee, because that would stop its win too. A fee that they would
 * have stopped as a stake is therefore bound to the credits that cover it. Otherwise a rollback of
 * those would leave the player paying it from money that is protected. */
#include <sys/param.h>

#include "statemachine/rules/rules_money.h"

struct call {
    struct state *state;
    const struct command *command;
    struct id_space ids;
    struct fault *fault;
    struct principal provider;
    uint8_t scale;
    wide_sum adjusted_minor; /* the net of its adjustments, without held ones */
    wide_sum left_minor;     /* the net of credits and adjustments that no later bet has staked */
    wide_sum bound_minor;    /* the fees that are bound to what it rolls back */
};

/* Whether one of the first `n` items is a rollback of `id`. */
static bool rolls_back(const struct command *c, unsigned n, struct slice id)
{
    for (unsigned i = 0; i < n; i++) {
        if (c->items[i].type == COMMAND_ROLLBACK && slice_equal(c->items[i].original, id)) {
            return true;
        }
    }
    return false;
}

static int add_rollback(struct call *call, unsigned i, int64_t *credit_minor)
{
    struct slice id = call->command->items[i].original;
    struct entry_ref original;
    int rc = state_entry(call->state, call->ids, id, &original, call->fault);

    if (rc < 1 || original.transaction.rolled_by != 0 || rolls_back(call->command, i, id)) {
        return rc < 0 ? -1 : 0;
    }
    call->bound_minor += original.transaction.fee_minor;
    return original.record.type == COMMAND_BET && original.record.verdict == VERDICT_APPLIED
               ? rules_stake_paid(call->state, &original, credit_minor, call->fault)
               : 0;
}

static int add_item(struct call *call, unsigned i, int64_t *credit_minor)
{
    const struct command *c = call->command;
    const struct command_item *item = &c->items[i];
    int64_t minor;

    *credit_minor = 0;
    if (item->type == COMMAND_ROLLBACK) {
        return add_rollback(call, i, credit_minor);
    }
    if (decimal_to_minor(item->amount, call->scale, &minor) != 0) {
        return 0;
    }
    if (item->type == COMMAND_BET) { /* the credits may have made room for it in a limit */
        call->left_minor -= MIN(minor, MAX(call->left_minor, 0));
        return 0;
    }
    if (!item->negative && rules_exceeds_max_win(&call->provider.policy, c->currency, minor)) {
        return 0;
    }
    if (item->type == COMMAND_ADJUST) {
        call->adjusted_minor += item->negative ? -minor : minor;
        call->left_minor += item->negative ? -minor : minor;
    } else if (!rolls_back(c, c->n_items, item->id)) {
        *credit_minor = minor;
    }
    return 0;
}

/* Whether the player is protected from a stake of this amount: 1, 0 or -1. */
static int is_protected(const struct call *call, wide_sum amount_minor)
{
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct command stake;
    unsigned i = 0;

    while (!call->command->items[i].negative) {
        i++;
    }
    command_of_item(call->command, i, &stake);
    stake.amount = (struct decimal){(int64_t)MIN(amount_minor, INT64_MAX), call->scale};
    if (rules_dry_run(call->state, &stake, &d, call->fault) != 0) {
        return -1;
    }
    return d.verdict != VERDICT_APPLIED && d.verdict != VERDICT_INSUFFICIENT_FUNDS;
}

static bool adjusts(const struct command *c)
{
    for (unsigned i = 0; i < c->n_items; i++) {
        if (c->items[i].type == COMMAND_ADJUST) {
            return true;
        }
    }
    return false;
}

int fees_plan(struct fees *fees, struct state *s, const struct command *c, struct id_space ids,
              struct fault *fault)
{
    struct call call = {s, c, ids, fault, .scale = 0};
    struct currency *currency = NULL;
    int rc = s->level >= FEATURE_LEVEL_3 && adjusts(c)
                 ? state_currency(s, c->currency, &currency, fault)
                 : 0;

    fees->covered = fees->returned = false;
    fees->to_bind_minor = 0;
    if (rc < 1 || (rc = state_principal(s, c->principal, &call.provider, fault)) < 1) {
        return rc;
    }
    call.scale = currency->scale;
    for (unsigned i = 0; i < c->n_items; i++) {
        if (add_item(&call, i, &fees->credit_minor[i]) != 0) {
            return -1;
        }
        call.left_minor += fees->credit_minor[i];
    }
    fees->covered = call.left_minor >= 0;
    fees->returned = call.adjusted_minor >= call.bound_minor;
    rc = fees->covered && call.adjusted_minor < 0 ? is_protected(&call, -call.adjusted_minor) : 0;
    fees->to_bind_minor = rc == 1 ? -call.adjusted_minor : 0;
    return rc < 0 ? -1 : 0;
}

int fees_bind(const struct fees *fees, struct state *s, const struct command *c,
              struct id_space ids, struct fault *fault)
{
    wide_sum left_minor = fees->to_bind_minor;

    for (unsigned i = 0; left_minor > 0; i++) {
        struct transaction row = {0};

        if (state_transaction(s, ids, c->items[i].id, &row, fault) < 0) {
            return -1;
        }
        row.fee_minor = (int64_t)MIN(left_minor, fees->credit_minor[i]);
        left_minor -= row.fee_minor;
        state_put_transaction(s, ids, c->items[i].id, &row);
    }
    return 0;
}
