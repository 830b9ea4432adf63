/* Keeps a deposit's cap right after a merge decision. The cap is what refunds and chargebacks can
 * still take of the deposit.
 *
 * The cap follows the decided amounts. If the owner has a deposit of 100 and staff decide that it
 * was 120, then 120 can be refunded. The exception is the part of a decision that only pays back a
 * duplicate which staff had taken from the player by a correction (`repaid_minor`). Paying back a
 * refund does raise the cap, because the refund had lowered it.
 *
 * A platform's refunds of a duplicate deposit do not count against the payment that replaces that
 * deposit. Florin therefore does not know what is left of such a payment, and a refund of it must
 * state its amount. */
#include <sys/param.h>

#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/state_dialect.h"

static bool is_applied_deposit(const struct record *r)
{
    return r->type == COMMAND_DEPOSIT && r->verdict == VERDICT_APPLIED;
}

/* The player's assignment of `payment`. */
static bool find_assignment(const struct adoptee *a, struct slice payment, struct entry_ref *found)
{
    const struct payment_name name = {
        .id = payment, .gateway = a->record->gateway, .player = a->record->player};

    return TRY(state_assignment, a->state, &name, found);
}

/* The owner's deposit of the record's payment. Its id may differ from the stray's. */
static bool find_deposit(const struct adoptee *a, struct entry_ref *found)
{
    const struct record *r = a->record;
    const struct slice id = r->type == COMMAND_DEPOSIT ? r->id : r->original;
    struct payment_name name = {
        r->principal,         a->context->payment.len > 0 ? a->context->payment : id,
        r->gateway,           r->player,
        .any_reporter = true, .same_player = true};

    if (TRY(state_payment, a->state, &name, found) && is_applied_deposit(&found->record)) {
        return true;
    }
    if (find_assignment(a, name.id, found)) {
        return true;
    }
    name.id = id;
    return TRY(state_payment, a->state, &name, found);
}

static void add_to_cap(const struct adoptee *a, uint64_t seq, int64_t minor)
{
    int64_t cap_minor;

    TRY(state_refundable, a->state, seq, &cap_minor);
    if (money_add(cap_minor, minor, &cap_minor)) {
        state_put_refundable(a->state, seq, cap_minor);
    }
}

void merge_move_cap(const struct adoptee *a, int64_t minor)
{
    const struct record *r = a->record;
    struct entry_ref deposit;

    if (r->type != COMMAND_DEPOSIT && r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) {
        return;
    }
    if (find_deposit(a, &deposit) && deposit.record.type == COMMAND_DEPOSIT &&
        slice_equal(deposit.record.currency, r->currency)) {
        add_to_cap(a, deposit.record.seq, minor);
    }
}

/* The part of a decision of `minor` about the deposit that pays back corrections, and so must not
 * raise the cap. */
static int64_t find_repaid(const struct adoptee *a, const struct entry_ref *deposit, int64_t minor)
{
    const struct record *r = a->record, *own = &deposit->record;
    struct merge_comparison c = {.amount_minor = own->requested_minor};

    merge_describe_deposit(a, own, &c);
    const bool has_gateways_figure =
        slice_equal(own->principal, r->gateway) && !slice_equal(r->principal, r->gateway);
    /* Whatever the decision pays beyond the difference between the two reports pays back refunds or
     * corrections. If only the owner's report is the gateway's, its amount stands, so that holds
     * for the whole decision. Not every refund or correction concerns this deposit, however. */
    const wide_sum back_minor =
        has_gateways_figure ? minor : (wide_sum)minor - merge_reported_minor(a) + c.amount_minor;
    const wide_sum unexplained =
        back_minor - MAX(deposit->transaction.taken_minor, 0) - MAX(a->context->taken_minor, 0);
    const bool pays_corrections =
        c.corrected_minor == back_minor || (c.corrected_minor < back_minor && unexplained > 0);
    const wide_sum repaid = MAX(unexplained, pays_corrections ? c.corrected_minor : 0);

    return (int64_t)MIN(repaid, INT64_MAX);
}

void merge_find_repaid(struct adoptee *a, int64_t minor)
{
    struct entry_ref own;

    if (a->record->type != COMMAND_DEPOSIT || minor <= 0) {
        return;
    }
    if (find_deposit(a, &own) && is_applied_deposit(&own.record)) {
        a->repaid_minor = find_repaid(a, &own, minor);
    }
}

void merge_mark_payment(const struct adoptee *a)
{
    struct entry_ref deposit;
    char id[ID_MAX + 1];

    if (find_assignment(a, a->context->payment, &deposit)) {
        state_put_outcome(a->state, a->record->gateway, merge_take_back_id(deposit.record.id, id));
    }
    state_put_outcome(a->state, a->record->gateway, merge_take_back_id(a->context->payment, id));
}
