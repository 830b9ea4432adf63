/* Takes back a deposit whose payment the player now also has by an assignment.
 *
 * The assignment must be the one that stays, because the gateway's events go to the house's row.
 * Staff on another copy may have taken the same duplicate back under any id, so a later merge lists
 * the two for a decision. */
#include "statemachine/rules/book.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/dialect/wallet.h"
#include "statemachine/rules/shard/decided.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/texts.h"

#define TAKE_BACK_REASON "The merged copies had this payment twice."

bool merge_is_take_back(const struct record *r)
{
    char id[ID_MAX + 1];

    return r->type == COMMAND_REFUND && r->verdict == VERDICT_APPLIED &&
           slice_equal(r->id, merge_take_back_id(r->original, id)) &&
           slice_is(r->reason, TAKE_BACK_REASON);
}

int merge_may_repeat_take_back(const struct adoptee *a)
{
    const struct record *r = a->record;
    const bool is_twin = r->type == COMMAND_DEPOSIT && a->context->has_twin &&
                         !slice_equal(r->principal, r->gateway);
    char id[ID_MAX + 1];
    struct id_space ids;

    if (!is_twin && !merge_is_take_back(r)) {
        return 0;
    }
    int rc = state_id_space(a->state, r->principal, r->player, &ids, a->fault) != 0
                 ? -1
                 : state_transaction(a->state, ids, is_twin ? merge_take_back_id(r->id, id) : r->id,
                                     &(struct transaction){0}, a->fault);

    return rc < 0 ? -1 : rc == is_twin;
}

int merge_was_taken_back(const struct adoptee *a)
{
    char id[ID_MAX + 1];

    return state_outcome(a->state, a->record->gateway, merge_take_back_id(a->context->payment, id),
                         a->fault);
}

int merge_may_echo_house(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct slice payment = a->context->payment;
    struct entry_ref borne;

    if ((r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) || payment.len == 0 ||
        slice_equal(r->principal, r->gateway)) {
        return 0;
    }
    int rc = merge_was_taken_back(a);

    if (rc < 1 || (rc = state_transaction_of(a->state, r, &borne.transaction, a->fault)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    rc = state_entry(a->state, (struct id_space){.principal = r->gateway}, r->id, &borne, a->fault);
    return rc < 1 ? rc
                  : borne.record.type == COMMAND_UNALLOCATED &&
                        slice_equal(borne.record.original, payment);
}

/* Sets a->decision. */
static int run(struct adoptee *a, rule_fn *rule, const struct command *c)
{
    struct state *s = a->state;
    struct adoption *outer = s->adoption;

    a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    s->adoption = &(struct adoption){.at_ms = s->clock_ms};
    int rc = decided_run(rule, s, c, &a->decision, a->fault);

    s->adoption = outer;
    return rc;
}

/* Tells the house what a sender has returned of `id` to the player. */
static int reinstate(struct adoptee *a, struct slice id, int64_t left_minor)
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

    return run(a, rules_gateway_event, &c);
}

/* The house has borne `id`. If the player has paid it out of the duplicate too, returns that: by a
 * reversal or, as the gateway's own would bar the house's, by lowering *minor. */
static int return_echo(struct adoptee *a, struct command c, uint64_t deposit_seq, struct slice id,
                       int64_t *minor)
{
    char sender[ID_MAX];
    struct entry_ref taken;
    int rc = state_entry(a->state, (struct id_space){.principal = c.gateway}, id, &taken, a->fault);

    if (rc == 1 && taken.transaction.deposit_seq == deposit_seq) {
        const int64_t left_minor = event_left_minor(&taken);

        *minor = money_sub(*minor, left_minor, minor) ? *minor : 0;
        return left_minor < taken.record.requested_minor ? reinstate(a, id, left_minor) : 0;
    }
    rc = rc < 0 ? -1 : merge_find_platforms(a, id, &taken);
    if (rc < 1 || taken.transaction.deposit_seq != deposit_seq) {
        return rc < 0 ? -1 : 0;
    }
    const int64_t left_minor = event_left_minor(&taken);
    struct record reversal = {.reason = slice_of("")};

    if (taken.transaction.rolled_by != 0 &&
        state_record(a->state, taken.transaction.rolled_by, &reversal, a->fault) != 0) {
        return -1;
    }
    const bool is_returned =
        left_minor < taken.record.requested_minor && !slice_is(reversal.reason, TAKE_BACK_REASON);

    c.type = COMMAND_REVERSAL;
    c.principal = id_copy(taken.record.principal, sender);
    c.original = id;
    rc = left_minor > 0 ? run(a, rules_reversal, &c) : 0;
    return rc == 0 && is_returned && verdict_is_success(a->decision.verdict)
               ? reinstate(a, id, left_minor)
               : rc;
}

int merge_take_back(struct adoptee *a, const struct duplicate_deposit *d, int64_t minor)
{
    const struct record *r = a->record;
    struct slice payment = a->context->payment;
    struct command c = {.origin = a->step.origin,
                        .principal = (struct slice){d->sender, d->sender_len},
                        .player = r->player,
                        .currency = r->currency,
                        .gateway = r->gateway,
                        .reason = slice_of(TAKE_BACK_REASON),
                        .of_dialect = true};
    char id[ID_MAX + 1];
    struct bytes copy = {0}; /* the ids must outlive the writes */
    struct cursor ids;
    int rc = state_entry_ids(a->state, r->gateway, payment, &ids, a->fault);

    bytes_append(&copy, ids.at, rc == 0 ? ids.left : 0);
    for (ids = cursor_of(copy.base, copy.len);
         rc == 0 && ids.left > 0 && verdict_is_success(a->decision.verdict);) {
        rc = return_echo(a, c, d->seq, text_take(&ids), &minor);
    }
    bytes_release(&copy);
    rc = rc != 0 ? rc : merge_mark_payment(a);
    c.id = merge_take_back_id(payment, id);
    if (rc != 0 || minor <= 0 || !verdict_is_success(a->decision.verdict)) {
        return rc;
    }
    c.type = COMMAND_REFUND;
    c.original = payment;
    c.amount = (struct decimal){minor, r->scale};
    return run(a, rules_money, &c);
}

int merge_find_duplicate(const struct adoptee *a, struct entry_ref *found)
{
    const struct record *r = a->record;
    int rc = !merge_is_take_back(r) ? 0
             : state_id_space(a->state, r->principal, r->player, &found->ids, a->fault) != 0
                 ? -1
                 : state_entry(a->state, found->ids, r->original, found, a->fault);

    return rc < 1 ? rc : found->record.type == COMMAND_DEPOSIT;
}

int merge_repeat_take_back(struct adoptee *a)
{
    struct entry_ref deposit;
    int rc = merge_find_duplicate(a, &deposit);
    const struct duplicate_deposit d = rc == 1 ? merge_duplicate_of(&deposit.record)
                                               : (struct duplicate_deposit){.seq = UINT64_MAX};

    a->decision = (struct decision){.verdict = VERDICT_APPLIED};
    return rc < 0 ? -1 : merge_take_back(a, &d, 0);
}

struct duplicate_deposit merge_duplicate_of(const struct record *deposit)
{
    struct duplicate_deposit d = {deposit->seq, .sender_len = deposit->principal.len};

    id_copy(deposit->principal, d.sender);
    return d;
}
