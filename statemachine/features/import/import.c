/* Moves a casino in from another wallet (level 6); import.h has the contract.
 *
 * An import trusts that the opening balance includes the transaction, and is rejected where the
 * ledger shows that it cannot. The win of a bet that was placed in Florin is an example: imported,
 * that win would never be paid. So is the rollback or refund of a transaction that Florin has
 * booked.
 *
 * A wallet takes no imported transaction if it has an active bonus, or if staff have ever paid it a
 * missing win with a settle. Both were decided on a history without that transaction. An import
 * that succeeds cannot be removed, and the ledger cannot check its amount.
 *
 * A gateway's transactions can be imported only if the gateway and the platform use the same
 * payment ids (the policy `shared_ids`). Otherwise the platform's retry of an imported payment
 * would be credited again. A bet or win is rejected if its round is voided, and so is any
 * transaction whose id has a tombstone. The player's status, sessions and limits are not checked,
 * because the transaction has already happened.
 *
 * An imported transaction adds no usage of limits; only rules_import_usage does. Undoing the
 * transaction later frees usage only in a period that contained the transaction's time, and already
 * had usage when the transaction was imported. Usage must therefore be imported first. */
#include "statemachine/features/import/import.h"

#include <sys/param.h>

#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/rules_money.h"
#include "statemachine/state/settlement.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/types/import.h"
#include "statemachine/types/specs/record_fields.h"

/* Whether the purse's current period contains the time. */
static bool is_current(const struct money *m, enum limit_period period, uint64_t at_ms)
{
    return at_ms != 0 && period_of_day(period, player_day(&m->player, at_ms)) ==
                             period_of_day(period, m->purse.day);
}

/* Finds the currency, the principal and the player. */
static enum verdict find_wallet(struct money *m)
{
    const struct command *c = m->command;
    enum verdict verdict = VERDICT_APPLIED;

    money_currency(m, c->currency, &verdict);
    if (verdict == VERDICT_APPLIED) {
        money_principal(m, &verdict);
    }
    if (verdict == VERDICT_APPLIED) {
        money_player(m, &verdict);
    }
    if (verdict == VERDICT_APPLIED && !player_holds(&m->player, c->currency) &&
        (!player_may_hold(&m->player, c->currency) || m->player.n_held == BALANCES_MAX)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    return verdict;
}

/* ---- Transactions ---- */

/* Whether the player's wallet may take an imported transaction. An active bonus or an earlier
 * settle rules that out, because each was decided on the player's history as it stood. So does a
 * tombstone under the transaction's id. */
static enum verdict check_wallet(const struct money *m)
{
    if (m->record.gateway.len > 0 && !m->principal.policy.shared_ids) {
        return VERDICT_SHARED_IDS_REQUIRED;
    }
    if (m->tombstoned || m->purse.has_had_settle) {
        return VERDICT_ALREADY_BOOKED;
    }
    return purse_has_live_bonus(m->state, &m->purse) ? VERDICT_BONUS_ACTIVE : VERDICT_APPLIED;
}

/* An imported rollback, refund or reversal moves no money, so the opening balance must already
 * include it. That is possible only if its original was imported too, and has not been undone in
 * Florin since. */
static enum verdict check_original(const struct money *m)
{
    struct record undoing = {.imported = true};

    if (m->original.transaction.rolled_by != 0) {
        TRY(state_record, m->state, m->original.transaction.rolled_by, &undoing);
    }
    return m->original.record.imported && undoing.imported ? money_check_owner(m)
                                                           : VERDICT_ALREADY_BOOKED;
}

/* Finds the round of a bet or win, and returns whether that round is voided. A bet must not be
 * imported into a voided round, which would never accept the bet's win. */
static bool is_in_voided_round(struct money *m)
{
    rules_find_round(m);
    return rules_round_rejects(m);
}

static enum verdict import_win(struct money *m)
{
    m->has_bet = TRY(settlement_find_bet, m->state, m->ids, &m->record, &m->original);
    /* The bet was placed in Florin, so the opening balance cannot include its win. An imported win
     * would leave the real win unpaid. */
    if (m->has_bet && !m->original.record.imported) {
        return VERDICT_ALREADY_BOOKED;
    }
    if (is_in_voided_round(m)) {
        return VERDICT_ALREADY_BOOKED;
    }
    rules_link_win(m);
    return VERDICT_APPLIED;
}

/* Uses the ordinary rule to link the rollback to its original. The postings that this rule plans
 * are never booked, so the shortfall policy is set to one that cannot reject them. */
static enum verdict import_rollback(struct money *m, int64_t stated_minor)
{
    if (TRY(state_entry, m->state, m->ids, m->record.original, &m->original)) {
        const enum verdict verdict = check_original(m);

        if (verdict != VERDICT_APPLIED) {
            return verdict;
        }
        if (stated_minor != 0 && stated_minor != m->original.record.requested_minor) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    m->principal.policy = (struct policy){.shortfall = SHORTFALL_DEBT};
    m->record.requested_minor = 0;
    return rules_rollback(m);
}

static enum verdict import_take_back(struct money *m)
{
    if (!rules_find_payment(m) || m->original.transaction.seq == 0) {
        return VERDICT_UNKNOWN_TRANSACTION;
    }
    const enum verdict verdict = check_original(m);

    return verdict == VERDICT_APPLIED ? rules_take_back(m) : verdict;
}

/* Links the transaction to the earlier transactions that it refers to. Writes nothing unless it
 * succeeds. */
static enum verdict link_row(struct money *m)
{
    struct record *r = &m->record;

    if (decimal_to_minor(m->command->amount, m->currency->scale, &r->requested_minor) != 0 ||
        (r->requested_minor == 0 && r->gateway.len > 0)) {
        return VERDICT_BAD_AMOUNT;
    }
    switch (r->type) {
    case COMMAND_BET:
        TRY(settlement_early_wins, m->state, r, &m->transaction.wins);
        return is_in_voided_round(m) ? VERDICT_ALREADY_BOOKED : VERDICT_APPLIED;
    case COMMAND_WIN:
        return import_win(m);
    case COMMAND_ROLLBACK:
        return import_rollback(m, r->requested_minor);
    case COMMAND_DEPOSIT:
        return VERDICT_APPLIED;
    default:
        return import_take_back(m);
    }
}

/* Begins the record of an imported reversal. The reversal of a whole refund or chargeback takes its
 * id from that original, and only a partial reversal keeps an id of its own. Returns false if *d is
 * already final. */
static bool begin_reversal(struct money *m, struct state *s, struct command *c, struct decision *d)
{
    const struct record *taken = &m->original.record;
    int64_t minor;

    money_begin(m, s, c);
    if (!rules_find_payment(m) || m->original.transaction.seq == 0) {
        d->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return false;
    }
    if (decimal_to_minor(c->amount, taken->scale, &minor) != 0) {
        d->verdict = VERDICT_BAD_AMOUNT;
        return false;
    }
    c->amount = (struct decimal){minor == taken->requested_minor ? 0 : minor, taken->scale};
    if (c->amount.digits == 0) {
        c->id = slice_of(NULL);
    }
    if (c->amount.digits != 0 && (c->id.len == 0 || slice_equal(c->id, c->original))) {
        d->verdict = VERDICT_BAD_AMOUNT;
        return false;
    }
    return money_begin_derived(m, d);
}

static enum verdict link_reversal(struct money *m)
{
    const struct transaction *taken = &m->original.transaction;
    const int64_t part_minor = m->command->amount.digits;
    const int64_t left_minor = m->record.requested_minor - taken->taken_minor;
    const enum verdict verdict = check_original(m);

    if (verdict != VERDICT_APPLIED) {
        return verdict;
    }
    if (!slice_equal(m->command->currency, m->record.currency)) {
        return VERDICT_CURRENCY_MISMATCH;
    }
    if (taken->deposit_seq == 0 || taken->rolled_by != 0) {
        return VERDICT_INVALID_STATE;
    }
    if (part_minor > left_minor) {
        return VERDICT_BAD_AMOUNT;
    }
    m->record.requested_minor = part_minor > 0 ? part_minor : left_minor;
    money_turn_around(m);
    rules_mark_returned(m, part_minor);
    return VERDICT_APPLIED;
}

/* Returns bit `1 << period` for each limit period whose imported usage cannot include the
 * transaction: the transaction is from another period, or the player has no usage in this one.
 * Undoing the transaction later frees no usage in those periods. */
static uint8_t past_periods(const struct money *m, uint64_t at_ms)
{
    uint8_t past = 0;

    for (enum limit_period period = 0; period < LIMIT_PERIODS; period++) {
        bool has_usage = m->purse.paid_out[period] != 0;

        for (enum limit_kind kind = 0; kind < LIMIT_KINDS_LEVEL_1; kind++) {
            has_usage |= m->purse.used[kind][period] != 0;
        }
        if (!has_usage || !is_current(m, period, at_ms)) {
            past |= (uint8_t)(1U << period);
        }
    }
    return past;
}

static void decide(struct state *s, struct command *c, struct decision *d)
{
    const bool is_reversal = c->type == COMMAND_REVERSAL;
    struct money m;

    if (is_reversal ? !begin_reversal(&m, s, c, d) : !money_begin_new(&m, s, c, find_wallet, d)) {
        return;
    }
    d->verdict = check_wallet(&m);
    if (d->verdict == VERDICT_APPLIED) {
        d->verdict = is_reversal ? link_reversal(&m) : link_row(&m);
    }
    if (verdict_is_success(d->verdict)) {
        const bool has_effect = c->type != COMMAND_ROLLBACK || m.reverses;

        m.record.amount_minor =
            has_effect && !MUTANT(s, MUTANT_EMPTY_IMPORT) ? m.record.requested_minor : 0;
        m.transaction.past_periods = past_periods(&m, c->until_ms);
        money_book_imported(&m, d->verdict, d);
    }
}

/* For a reference that already names `bet`: points a win or rollback at that bet, as a play does.
 * Rejects a different bet with the same reference. */
static enum verdict follow_reference(struct command *c, struct slice bet)
{
    if (c->type == COMMAND_BET) {
        return slice_equal(bet, c->id) ? VERDICT_APPLIED : VERDICT_ALREADY_BOOKED;
    }
    *(c->type == COMMAND_WIN ? &c->bet : &c->original) = bet;
    return VERDICT_APPLIED;
}

void rules_import(struct state *s, const struct command *c, struct decision *d)
{
    static const struct step_options options = {
        .is_import = true, .of_dialect = true, .reverses_rollback = true};
    const struct import_row row = import_row_of(c);
    struct command step;
    struct principal principal;
    struct slice bet;
    char storage[ID_MAX];

    assert(import_row_error(c) == NULL);
    if (!TRY(state_principal, s, c->principal, &principal) ||
        principal.role != (c->gateway.len > 0 ? ROLE_GATEWAY : ROLE_PROVIDER)) {
        d->verdict = c->gateway.len > 0 ? VERDICT_UNKNOWN_GATEWAY : VERDICT_UNKNOWN_PROVIDER;
        return;
    }
    memcpy(&step, c, offsetof(struct command, currencies)); /* an import has no lists */
    step.type = row.type;
    step.options = &options;
    command_pass_provider_fields(&step, c);
    if (row.type == COMMAND_ROLLBACK) { /* a rollback takes these fields from its original */
        step.round = step.game = slice_of(NULL);
        step.win_kind = WIN_PLAIN;
    }
    const bool has_reference = row.reference.len > 0;
    const bool is_bound =
        has_reference && TRY(state_reference, s, c->principal, c->player, row.reference, &bet);

    if (is_bound) {
        d->verdict = follow_reference(&step, id_copy(bet, storage));
    } else if (has_reference && row.type == COMMAND_WIN) {
        d->verdict = VERDICT_UNKNOWN_TRANSACTION;
    }
    if (d->verdict == VERDICT_APPLIED) {
        decide(s, &step, d);
    }
    if (has_reference && !is_bound && verdict_is_success(d->verdict)) {
        state_put_reference(s, c->principal, c->player, row.reference,
                            row.type == COMMAND_BET ? c->id : c->original);
    }
}

/* ---- Usage ---- */

/* Raises the usage of one period. `minor` is indexed by enum limit_kind, and has -1 for a kind that
 * the command does not give. Net deposits are deposits less payouts, so they are set by adjusting
 * the payouts. */
static void raise_usage(struct money *m, enum limit_period period, const int64_t *minor)
{
    struct purse *p = &m->purse;
    const int64_t net_minor = minor[LIMIT_NET_DEPOSIT];
    const int64_t net_before = purse_used(m->state, p, LIMIT_NET_DEPOSIT, period);
    int64_t *deposits = &p->used[LIMIT_DEPOSIT][period];

    for (enum limit_kind kind = 0; kind < LIMIT_KINDS_LEVEL_1; kind++) {
        if (minor[kind] >= 0) {
            p->used[kind][period] = MAX(p->used[kind][period], minor[kind]);
        }
    }
    if (net_minor >= 0) {
        *deposits = MAX(*deposits, net_minor);
        p->paid_out[period] = *deposits - MAX(net_before, net_minor);
    }
}

static enum verdict import_usage(struct money *m, const struct command *c)
{
    int64_t minor[LIMIT_PERIODS][LIMIT_KINDS];

    memset(minor, -1, sizeof minor);
    for (const struct limit_change *l = c->limits; l < c->limits + c->n_limits; l++) {
        assert(slice_equal(l->currency, c->currency));
        if (decimal_to_minor(l->amount, m->currency->scale, &minor[l->period][l->kind]) != 0) {
            return VERDICT_BAD_AMOUNT;
        }
    }
    for (enum limit_period period = 0; period < LIMIT_PERIODS; period++) {
        if (is_current(m, period, c->until_ms)) {
            raise_usage(m, period, minor[period]);
        }
    }
    return VERDICT_APPLIED;
}

/* Usage is stored with the balance of its currency, and only a record can open a balance. If the
 * player has no balance in the currency yet, an empty opening balance is therefore booked. */
void rules_import_usage(struct state *s, const struct command *c, struct decision *d)
{
    struct command opening = *c;
    char id[ID_MAX + 1];
    struct money m;

    opening.type = COMMAND_OPENING_BALANCE;
    opening.id = id_for_next_record(s, c->currency, "usage", id);
    if (!money_begin_new(&m, s, &opening, find_wallet, d)) {
        return;
    }
    d->verdict = import_usage(&m, c);
    if (d->verdict != VERDICT_APPLIED) {
        return;
    }
    if (player_holds(&m.player, c->currency)) {
        state_put_purse_at(s, &m.keys->purse, m.currency, m.purse.balance_minor, &m.purse);
    } else {
        money_book_imported(&m, VERDICT_APPLIED, &(struct decision){0});
    }
}
