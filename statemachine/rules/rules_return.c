/* The return of a payout: the bank has sent back a confirmed withdrawal, or a part of it, and the
 * player gets that money again.
 *
 * The money has already moved, so no status or limit stops a return. The confirmation's row counts
 * what has come back, so that returns never exceed the payout: after a return of 200 from a payout
 * of 500, a further return of 400 gets exceeds_payout.
 *
 * A return's id is among the gateway's ids, whoever sends it. So the gateway, a back end and staff
 * may all report the same return, and it is booked once. A rejection is not recorded, and leaves
 * the id free. */
#include "statemachine/rules/rules_money.h"

static enum verdict find_names(struct money *m)
{
    const struct command *c = m->command;
    int64_t *minor = &m->record.requested_minor;
    enum verdict verdict = VERDICT_APPLIED;

    NEED(state_currency, m->state, c->currency, &m->currency);
    if (decimal_to_minor(c->amount, m->currency->scale, minor) != 0 || *minor == 0) {
        return VERDICT_BAD_AMOUNT;
    }
    money_player(m, &verdict);
    return verdict;
}

/* Makes the withdrawal's confirmation m->original. False if there is none. */
static bool find_confirmation(struct money *m, const struct hold *h)
{
    struct entry_ref *end = &m->original;

    if (h->closed_by == 0) {
        return false;
    }
    TRY(state_record, m->state, h->closed_by, &end->record);
    NEED(state_transaction_of, m->state, &end->record, &end->transaction);
    return end->record.type == COMMAND_WITHDRAW_CONFIRM;
}

static enum verdict give_back(struct money *m, struct id_space ids, const struct hold *h)
{
    const struct record *confirmation = &m->original.record;
    struct transaction *row = &m->original.transaction;
    enum verdict verdict = VERDICT_APPLIED;
    char place[RECORD_ID_MAX];

    if (m->tombstoned) {
        return VERDICT_ROLLED_BACK;
    }
    if (!find_confirmation(m, h)) {
        return VERDICT_NOT_PAID_OUT;
    }
    assert(row->taken_minor <= confirmation->requested_minor);
    if (m->record.requested_minor > confirmation->requested_minor - row->taken_minor) {
        return VERDICT_EXCEEDS_PAYOUT;
    }
    money_transfer(m, SHORTFALL_REJECT, &verdict);
    if (verdict == VERDICT_APPLIED) {
        m->transaction.deposit_seq = confirmation->seq;
        row->taken_minor += m->record.requested_minor;
        state_put_transaction(m->state, derived_ids(ids), transaction_place(confirmation, place),
                              row);
    }
    return verdict;
}

void rules_return(struct state *s, const struct command *c, struct decision *d)
{
    const struct payment_name name = {c->principal,      c->original,          c->gateway,
                                      c->player,         .any_reporter = true, .same_player = true,
                                      .one_player = true};
    struct command as_gateway = *c;
    struct entry_ref withdrawal;
    struct money m;
    struct hold h;

    if (!TRY(state_payment, s, &name, &withdrawal) ||
        !TRY(state_hold, s, withdrawal.ids, c->original, &h)) {
        d->verdict = VERDICT_UNKNOWN_TRANSACTION;
        return;
    }
    if (slice_equal(c->id, c->original)) { /* the gateway would no longer find the withdrawal */
        d->verdict = VERDICT_IDEMPOTENCY_CONFLICT;
        d->conflicts = CONFLICT_TYPE;
        return;
    }
    as_gateway.principal = as_gateway.gateway = withdrawal.record.gateway;
    as_gateway.player = withdrawal.record.player;
    as_gateway.currency = withdrawal.record.currency;
    if (!money_begin_new(&m, s, &as_gateway, find_names, d)) {
        return;
    }
    if (!slice_equal(c->principal, as_gateway.principal)) {
        m.record.actor = c->principal;
    }
    d->verdict = give_back(&m, withdrawal.ids, &h);
    if (d->verdict == VERDICT_APPLIED) {
        money_book(&m, VERDICT_APPLIED, d);
    } else if (verdict_is_recorded(d->verdict)) {
        money_decline(&m, d->verdict, d);
    }
}
