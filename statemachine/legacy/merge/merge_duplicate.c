/* Takes back a duplicate deposit. The player has the same payment twice if one copy has it as a
 * deposit, and the other copy has it by the assignment of an unallocated payment.
 *
 * The assignment must be the one that stays, because the gateway's later events go to the row of
 * the unallocated payment. The deposit is taken back by a refund with the id ID:merged. A refund or
 * chargeback that both the house and the player have paid is returned to the player.
 *
 * Staff on another copy may have taken the same duplicate back under any id. A later merge cannot
 * recognize that, so it lists the records for a decision. */
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/types/texts.h"

#define TAKE_BACK_REASON "The merged copies had this payment twice."

bool merge_is_take_back(const struct record *r)
{
    char id[ID_MAX + 1];

    return r->type == COMMAND_REFUND && r->verdict == VERDICT_APPLIED &&
           slice_equal(r->id, merge_take_back_id(r->original, id)) &&
           slice_is(r->reason, TAKE_BACK_REASON);
}

bool merge_may_repeat_take_back(const struct adoptee *a)
{
    const struct record *r = a->record;
    const bool is_twin = r->type == COMMAND_DEPOSIT && a->context->has_twin &&
                         !slice_equal(r->principal, r->gateway);
    char storage[ID_MAX + 1];
    struct id_space ids;

    if (!is_twin && !merge_is_take_back(r)) {
        return false;
    }
    TRY(state_id_space, a->state, r->principal, r->player, &ids);
    const struct slice id = is_twin ? merge_take_back_id(r->id, storage) : r->id;
    const bool has_refund = TRY(state_transaction, a->state, ids, id, &(struct transaction){0});

    return has_refund == is_twin;
}

bool merge_was_taken_back(const struct adoptee *a)
{
    char id[ID_MAX + 1];

    return TRY(state_outcome, a->state, a->record->gateway,
               merge_take_back_id(a->context->payment, id));
}

bool merge_may_echo_house(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct slice payment = a->context->payment;
    struct entry_ref borne;

    if ((r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) || payment.len == 0 ||
        slice_equal(r->principal, r->gateway)) {
        return false;
    }
    if (!merge_was_taken_back(a) || TRY(state_transaction_of, a->state, r, &borne.transaction)) {
        return false;
    }
    return TRY(state_entry, a->state, (struct id_space){.principal = r->gateway}, r->id, &borne) &&
           borne.record.type == COMMAND_UNALLOCATED && slice_equal(borne.record.original, payment);
}

/* Runs a rule in the merge's own mode, and sets a->decision. */
static void run(struct adoptee *a, rule_fn *rule, const struct command *c)
{
    const struct mode *outer = mode_set(a->state, MERGE_OWN_MODE(a->state));

    a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    decided_run(rule, a->state, c, &a->decision);
    mode_set(a->state, outer);
}

/* Sends the gateway's event which says that only `left_minor` of refund or dispute `id` is still
 * lost, so that the house's entry agrees with what was returned to the player. */
static void reinstate(struct adoptee *a, struct slice id, int64_t left_minor)
{
    const struct record *r = a->record;
    const char kind = left_minor > 0 ? PAYMENT_PARTLY_REINSTATED : PAYMENT_REINSTATED;
    const struct command c = {COMMAND_PAYMENT,
                              a->step.origin,
                              r->gateway,
                              id,
                              .currency = r->currency,
                              .amount = {left_minor, r->scale},
                              .original = a->context->payment,
                              .payload = {&kind, 1}};

    run(a, rules_gateway_event, &c);
}

/* The house has paid refund or dispute `id`. If the player has also paid it, out of the duplicate
 * deposit, this returns the player's payment. A platform's entry is reversed. The gateway's own
 * entry is not, because that reversal would use up the id that a reversal of the house's entry
 * needs; *minor, the amount to take back, is lowered instead. */
static void return_echo(struct adoptee *a, struct command c, uint64_t deposit_seq, struct slice id,
                        int64_t *minor)
{
    char sender[ID_MAX];
    struct entry_ref taken;

    if (TRY(state_entry, a->state, (struct id_space){.principal = c.gateway}, id, &taken) &&
        taken.transaction.deposit_seq == deposit_seq) {
        const int64_t left_minor = event_left_minor(&taken);

        if (!money_sub(*minor, left_minor, minor)) {
            *minor = 0;
        }
        if (left_minor < taken.record.requested_minor) {
            reinstate(a, id, left_minor);
        }
        return;
    }
    if (!merge_find_platforms(a, id, &taken) || taken.transaction.deposit_seq != deposit_seq) {
        return;
    }
    const int64_t left_minor = event_left_minor(&taken);
    struct record reversal = {.reason = slice_of("")};

    if (taken.transaction.rolled_by != 0) {
        TRY(state_record, a->state, taken.transaction.rolled_by, &reversal);
    }
    const bool is_returned =
        left_minor < taken.record.requested_minor && !slice_is(reversal.reason, TAKE_BACK_REASON);

    c.type = COMMAND_REVERSAL;
    c.principal = id_copy(taken.record.principal, sender);
    c.original = id;
    if (left_minor > 0) {
        run(a, rules_reversal, &c);
    }
    if (is_returned && verdict_is_success(a->decision.verdict)) {
        reinstate(a, id, left_minor);
    }
}

void merge_take_back(struct adoptee *a, const struct duplicate_deposit *d, int64_t minor)
{
    const struct record *r = a->record;
    struct slice payment = a->context->payment;
    struct command c = {.origin = a->step.origin,
                        .principal = (struct slice){d->sender, d->sender_len},
                        .player = r->player,
                        .currency = r->currency,
                        .gateway = r->gateway,
                        .reason = slice_of(TAKE_BACK_REASON),
                        .options = step_of_dialect()};
    char id[ID_MAX + 1];
    struct cursor ids;

    TRY(state_entry_ids, a->state, r->gateway, payment, &ids);
    const struct slice row = {(const char *)ids.at, ids.left};
    const struct slice copy = exit_copy(a->state, row);

    ids = cursor_of(copy.base, copy.len);
    while (ids.left > 0 && verdict_is_success(a->decision.verdict)) {
        return_echo(a, c, d->seq, text_take(&ids), &minor);
    }
    merge_mark_payment(a);
    if (minor <= 0 || !verdict_is_success(a->decision.verdict)) {
        return;
    }
    c.type = COMMAND_REFUND;
    c.id = merge_take_back_id(payment, id);
    c.original = payment;
    c.amount = (struct decimal){minor, r->scale};
    run(a, rules_money, &c);
}

bool merge_find_duplicate(const struct adoptee *a, struct entry_ref *found)
{
    const struct record *r = a->record;

    return merge_is_take_back(r) && merge_find_entry(a->state, r, r->original, found) &&
           found->record.type == COMMAND_DEPOSIT;
}

void merge_repeat_take_back(struct adoptee *a)
{
    struct duplicate_deposit d = {.seq = UINT64_MAX};
    struct entry_ref deposit;

    if (merge_find_duplicate(a, &deposit)) {
        d = merge_duplicate_of(&deposit.record);
    }
    a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    merge_take_back(a, &d, 0);
}

struct duplicate_deposit merge_duplicate_of(const struct record *deposit)
{
    struct duplicate_deposit d = {deposit->seq, .sender_len = deposit->principal.len};

    id_copy(deposit->principal, d.sender);
    return d;
}
