/* Fees: the negative adjustments of an atomic command that the command's own credits cover (level
 * 3). Credits are wins, returned stakes and positive adjustments. From level 11 a win counts even
 * if it will be held: the player then pays or owes the fee until staff release or void that win.
 * But a held credit that answers no bet covers nothing for a player who could not stake the fee.
 * Otherwise a provider's key could empty any wallet with a win that it knows will be held. For the
 * same reason, a held adjustment returns no bound fee.
 *
 * A negative adjustment normally acts as a bet, so limits and exclusions apply to it. They do not
 * stop a fee, because that would stop its win too. A self-excluded player thus gets 95 from a
 * command with a win of 100 and an adjustment of -5.
 *
 * If that win were then rolled back alone, the player would have paid the 5 from protected money.
 * So a fee that would have been stopped as a stake is bound to the credits that cover it. Their
 * rollback gets not_reversible, unless the same atomic command returns the fee.
 *
 * An adjustment names no original. A positive adjustment beside a rollback that moves nothing may
 * return a fee that was never taken, or return a fee twice, so it is held for staff. From level 10,
 * so is one beside the rollback of a transaction whose fee staff have voided.
 *
 * fees_plan works all this out before any item is applied, and fees_bind marks the credits
 * afterwards. See docs/reference/money-laws.md#protection-and-fees. */
#include <sys/param.h>

#include "statemachine/rules/fees/request.h"
#include "statemachine/rules/rules_money.h"

/* The running totals of fees_plan for one atomic command. */
struct call {
    struct state *state;
    const struct command *command;
    struct id_space ids;
    struct fees *fees;
    struct principal provider;
    uint8_t scale;
    wide_sum adjusted_minor; /* the net of its adjustments, without those above max_win */
    wide_sum bound_minor;    /* the fees that are bound to what it rolls back */
    /* The next two leave out held money, and what a later bet of the command has staked. */
    wide_sum credits_minor; /* of wins and returned stakes */
    wide_sum spare_minor;   /* of the net of its adjustments */
    wide_sum staked_minor;  /* the rest of its bets, which the player pays */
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

static bool has_item(const struct command *c, struct slice id)
{
    for (unsigned i = 0; i < c->n_items; i++) {
        if (slice_equal(c->items[i].id, id)) {
            return true;
        }
    }
    return false;
}

static bool has_voided_fee(const struct state *s, const struct entry_ref *member)
{
    struct request_entries request;

    if (is_legacy(s, LEGACY_VOIDS_KEEP_FEES)) {
        return false;
    }
    request_read(s, member, &request);
    return request.has_voided_fee;
}

static void add_rollback(struct call *call, unsigned i)
{
    struct slice id = call->command->items[i].original;
    struct entry_ref original;

    if (rolls_back(call->command, i, id) || has_item(call->command, id)) {
        return;
    }
    if (!TRY(state_entry, call->state, call->ids, id, &original) ||
        original.transaction.rolled_by != 0 || original.record.verdict != VERDICT_APPLIED) {
        call->fees->in_doubt = true;
        return;
    }
    call->fees->in_doubt |= has_voided_fee(call->state, &original);
    call->bound_minor += original.transaction.fee_minor;
    if (original.record.type == COMMAND_BET) {
        call->fees->credit_minor[i] = rules_stake_paid(call->state, &original);
    }
}

/* Pays a bet from the credits before it, as far as they go. Those credits may have made room for
 * the bet under a limit, so the part that it stakes cannot also cover a fee. */
static void add_bet(struct call *call, unsigned i, int64_t stake_minor)
{
    wide_sum paid_minor = MIN(stake_minor, MAX(call->credits_minor + call->spare_minor, 0));
    wide_sum part_minor = MIN(paid_minor, MAX(call->spare_minor, 0));

    call->staked_minor += stake_minor - paid_minor;
    call->spare_minor -= part_minor;
    paid_minor -= part_minor;
    call->credits_minor -= paid_minor;
    while (paid_minor > 0) {
        int64_t *credit_minor = &call->fees->credit_minor[--i];

        part_minor = MIN(paid_minor, *credit_minor);
        *credit_minor -= (int64_t)part_minor;
        paid_minor -= part_minor;
    }
}

/* Call this only after add_rollback has seen all rollbacks of the command. */
static void add_item(struct call *call, unsigned i)
{
    const struct command *c = call->command;
    const struct command_item *item = &c->items[i];
    int64_t minor;

    if (item->type == COMMAND_ROLLBACK ||
        decimal_to_minor(item->amount, call->scale, &minor) != 0) {
        return;
    }
    if (item->type == COMMAND_BET) {
        add_bet(call, i, minor);
    } else if (item->negative) {
        call->adjusted_minor -= minor;
        call->spare_minor -= minor;
    } else if ((item->type == COMMAND_ADJUST ||
                is_legacy(call->state, LEGACY_LARGE_WINS_COVER_NO_FEE)) &&
               rules_exceeds_max_win(&call->provider.policy, c->currency, minor)) {
        return;
    } else if (item->type == COMMAND_ADJUST) {
        call->adjusted_minor += minor;
        call->spare_minor += call->fees->in_doubt ? 0 : minor;
    } else if (!rolls_back(c, c->n_items, item->id)) {
        call->fees->credit_minor[i] = minor;
    }
}

/* Whether a limit, block or exclusion would stop the fees if they were one more stake, on top of
 * the command's bets. A dry run of that stake tells. */
static bool is_protected(const struct call *call)
{
    wide_sum amount_minor = call->staked_minor - call->spare_minor;
    struct decision d = {.verdict = VERDICT_APPLIED};
    struct command stake;
    unsigned i = 0;

    while (!call->command->items[i].negative) {
        i++;
    }
    command_of_item(call->command, i, &stake);
    stake.amount = (struct decimal){(int64_t)MIN(amount_minor, INT64_MAX), call->scale};
    rules_dry_run(call->state, &stake, &d);
    return d.verdict != VERDICT_APPLIED && d.verdict != VERDICT_INSUFFICIENT_FUNDS &&
           d.verdict != VERDICT_BETS_STOPPED;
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

/* Returns whether the credits that are left out leave fees uncovered which no stake could take. */
static bool plan(struct fees *fees, struct state *s, const struct command *c, struct id_space ids,
                 const bool *is_left_out)
{
    struct call call = {s, c, ids, fees, .scale = 0};
    struct currency *currency;

    fees->has_credit = fees->covered = fees->returned = fees->in_doubt = fees->has_held = false;
    fees->to_bind_minor = 0;
    if (is_legacy(s, LEGACY_FREE_ADJUSTMENTS) || !adjusts(c) ||
        !TRY(state_currency, s, c->currency, &currency) ||
        !TRY(state_principal, s, c->principal, &call.provider)) {
        return false;
    }
    call.scale = currency->scale;
    for (unsigned i = 0; i < c->n_items; i++) {
        fees->credit_minor[i] = 0;
        fees->has_credit |= c->items[i].type == COMMAND_WIN ||
                            (c->items[i].type == COMMAND_ADJUST && !c->items[i].negative);
        if (c->items[i].type == COMMAND_ROLLBACK) {
            add_rollback(&call, i);
        }
    }
    for (unsigned i = 0; i < c->n_items; i++) {
        if (is_left_out == NULL || !is_left_out[i]) {
            add_item(&call, i);
        }
        call.credits_minor += fees->credit_minor[i];
    }
    fees->covered = call.credits_minor + call.spare_minor >= 0;
    fees->returned = call.adjusted_minor >= call.bound_minor;
    if (fees->covered && call.spare_minor < 0 && is_protected(&call)) {
        fees->to_bind_minor = -call.spare_minor;
    }
    return is_left_out != NULL && !fees->covered && is_protected(&call);
}

void fees_plan(struct fees *fees, struct state *s, const struct command *c, struct id_space ids)
{
    plan(fees, s, c, ids, NULL);
}

void fees_plan_again(struct fees *fees, struct state *s, const struct command *c,
                     struct id_space ids, const bool is_unstaked[static ITEMS_MAX])
{
    struct fees without;

    if (plan(&without, s, c, ids, is_unstaked) && fees->covered) {
        *fees = without;
    }
    fees->returned &= without.returned;
    fees->has_held = true;
}

void fees_bind(const struct fees *fees, struct state *s, const struct command *c,
               struct id_space ids)
{
    wide_sum left_minor = fees->to_bind_minor;

    for (unsigned i = 0; left_minor > 0; i++) {
        struct transaction row = {0};

        TRY(state_transaction, s, ids, c->items[i].id, &row);
        row.fee_minor = (int64_t)MIN(left_minor, fees->credit_minor[i]);
        left_minor -= row.fee_minor;
        state_put_transaction(s, ids, c->items[i].id, &row);
    }
}
