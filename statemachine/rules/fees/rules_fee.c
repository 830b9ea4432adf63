/* Fees: the negative adjustments of an atomic command that the command's own credits cover (level
 * 3). Credits are wins, returned stakes and positive adjustments.
 *
 * From level 11 a credit covers a fee even if it is held: a win of 60,000 with a tax of 9,000
 * leaves a debt of 9,000 until staff decide. But a held credit that answers no bet covers no fee
 * that the player could not stake, and returns no bound fee. Otherwise a provider's key could empty
 * any wallet with a win that it knows will be held.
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
#include "statemachine/types/staff/effects.h"

/* The running totals of fees_plan for one atomic command. */
struct call {
    struct state *state;
    const struct command *command;
    struct id_space ids;
    struct fees *fees;
    struct principal provider;
    uint8_t scale;
    wide_sum adjusted_minor; /* the net of its adjustments, without those left out */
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

/* A request's fees can be returned once, so they go with its first win. */
static wide_sum add_returnable(struct call *call, const struct entry_ref *original,
                               const struct request_entries *request)
{
    wide_sum minor = 0;
    struct record fee;

    if (request->wins.n == 0 || request->wins.seqs[0] != original->record.seq) {
        return 0;
    }
    for (unsigned i = 0; i < request->fees.n; i++) {
        TRY(state_record, call->state, request->fees.seqs[i], &fee);
        minor += fee.amount_minor;
        if (request->has_held && fee.at_ms / MS_PER_DAY == call->state->clock_ms / MS_PER_DAY) {
            call->fees->uncounted_minor -= record_credit_to_player(&fee);
        }
    }
    return minor;
}

static void add_fees_of(struct call *call, const struct entry_ref *original)
{
    struct request_entries request;

    call->bound_minor += original->transaction.fee_minor;
    if (is_legacy(call->state, LEGACY_VOIDS_KEEP_FEES)) {
        return;
    }
    request_read(call->state, original, &request);
    call->fees->in_doubt |= request.has_voided_fee;
    if (!request.has_voided_fee && !is_legacy(call->state, LEGACY_NO_STOPS)) {
        const wide_sum minor = add_returnable(call, original, &request);

        call->fees->returnable_minor += MAX(minor, original->transaction.fee_minor);
    }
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
    add_fees_of(call, &original);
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

/* Below level 11, a credit above the provider's max_win covers nothing. */
static bool is_too_large(const struct call *call, int64_t minor)
{
    const struct policy *policy = &call->provider.policy;

    for (uint8_t i = 0; i < policy->n_max_wins; i++) {
        if (slice_equal(policy->max_wins[i].currency, call->command->currency)) {
            return is_legacy(call->state, LEGACY_LARGE_WINS_COVER_NO_FEE) &&
                   minor > policy->max_wins[i].amount_minor;
        }
    }
    return false;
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
    } else if (is_too_large(call, minor)) {
        return;
    } else if (item->type == COMMAND_ADJUST) {
        call->adjusted_minor += minor;
        call->spare_minor += call->fees->in_doubt ? 0 : minor;
    } else if (!rolls_back(c, c->n_items, item->id)) {
        call->fees->credit_minor[i] = minor;
    }
}

/* Whether a limit, block or exclusion would stop the fees if they were one more stake, on top of
 * the command's bets. A dry run of that stake tells. A stop of bets protects no player's money. */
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

/* Leaves out the credits that `is_left_out` marks, unless it is NULL. Then returns whether some fee
 * is not covered, and could not be staked. */
static bool plan(struct fees *fees, struct state *s, const struct command *c, struct id_space ids,
                 const bool *is_left_out)
{
    struct call call = {s, c, ids, fees, .scale = 0};
    struct currency *currency;

    fees->has_credit = fees->covered = fees->returned = fees->in_doubt = false;
    fees->to_bind_minor = fees->returnable_minor = fees->uncounted_minor = 0;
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

bool fees_need_second_plan(const struct fees *fees, const struct state *s, const struct command *c)
{
    return memchr(fees->is_unstaked, true, c->n_items) != NULL && adjusts(c) &&
           !is_legacy(s, LEGACY_LARGE_WINS_COVER_NO_FEE) && !mode_is_exempt(s);
}

void fees_plan_again(struct fees *fees, struct state *s, const struct command *c,
                     struct id_space ids)
{
    struct fees without = *fees;

    if (plan(&without, s, c, ids, fees->is_unstaked) || without.covered) {
        *fees = without;
    }
    fees->returned = without.returned;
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
