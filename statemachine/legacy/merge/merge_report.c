/* Two senders' reports under one id. At a gateway without shared_ids, a platform and the gateway
 * each have their own ids, so two deposits with the id "p1" may be one payment or two.
 *
 * - If each copy has one of the reports, only staff can tell whether they are the same payment. The
 *   stray's report is listed, and the records that follow it wait for the decision.
 * - If the stray has both reports, the owner gets both, because the stray's later entries rely on
 *   both. One of those entries may, for example, take the duplicate back. */
#include <sys/param.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/features/reopening/reopening.h"
#include "statemachine/state/state_dialect.h"

/* The id that the record's sender has reported: for an assignment, that of its payment. */
static struct slice reported_id(const struct record *r, const struct merge_record *m)
{
    return m->payment_minor > 0 ? m->payment : r->id;
}

/* Finds another sender's applied report of the same type, id, gateway and player. */
static bool find_twin(struct state *s, const struct record *r, const struct merge_record *m,
                      struct entry_ref *found)
{
    const struct payment_name name = {r->principal, reported_id(r, m),    r->gateway,
                                      r->player,    .any_reporter = true, .same_player = true};

    if (r->gateway.len == 0 || record_id_suffix(r) != NULL || r->verdict != VERDICT_APPLIED) {
        return false;
    }
    bool exists = TRY(state_others_payment, s, &name, found);

    /* The gateway's deposit may have been rejected first. */
    if (r->type == COMMAND_DEPOSIT && (!exists || found->record.verdict != VERDICT_APPLIED)) {
        exists = TRY(state_assignment, s, &name, found);
    }
    return exists && found->transaction.seq != 0 && found->record.type == r->type &&
           found->record.verdict == VERDICT_APPLIED;
}

void merge_describe_twin(struct state *s, const struct record *r, struct merge_record *m)
{
    struct entry_ref twin;

    m->has_twin = find_twin(s, r, m, &twin);
    if (m->has_twin && twin.record.seq > r->seq) {
        m->later_twin = twin.record.principal;
    } else if (!m->has_twin && (r->type == COMMAND_REFUND || r->type == COMMAND_CHARGEBACK) &&
               !slice_equal(r->principal, r->gateway)) {
        /* The house may have borne the gateway's report. */
        m->has_twin =
            TRY(state_entry, s, (struct id_space){.principal = r->gateway}, r->id, &twin) &&
            twin.record.type == COMMAND_UNALLOCATED &&
            slice_equal(twin.record.original, m->payment);
    }
}

/* Whether the owner has an outcome under the record's id from the record's own sender. An
 * unallocated payment that is still open does not count, and neither does the rejection that
 * preceded an assignment. */
static bool has_senders_report(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, reported_id(r, a->context), r->gateway,
                                      .player = r->player};
    struct unallocated payment;
    struct entry_ref own;

    if (r->type == COMMAND_DEPOSIT && slice_equal(r->principal, r->gateway) &&
        TRY(state_unallocated, a->state, r->gateway, name.id, &payment)) {
        return payment.player.len > 0;
    }
    if (TRY(state_transaction_of, a->state, r, &(struct transaction){0})) {
        return true;
    }
    if (a->context->has_twin || !TRY(state_payment, a->state, &name, &own)) {
        return false;
    }
    return a->context->payment_minor == 0 || verdict_is_success(own.record.verdict);
}

enum report_end merge_report_end(const struct adoptee *a, const struct entry_ref *report)
{
    struct record end;
    struct hold hold;

    if (report->record.type != COMMAND_WITHDRAW) {
        return report->transaction.rolled_by != 0 ? REPORT_REVERSED : REPORT_STANDS;
    }
    NEED(state_hold, a->state, report->ids, report->record.id, &hold);
    if (hold.closed_by == 0) {
        return REPORT_STANDS;
    }
    TRY(state_record, a->state, hold.closed_by, &end);
    return end.type == COMMAND_WITHDRAW_CONFIRM ? REPORT_PAID : REPORT_CANCELLED;
}

/* Finds the gateway's own deposit of a payment that the owner also has as unallocated. A restored
 * shard has both if it credited the payment before a repair told it of the payment's handover. */
static bool find_deposit_beside_house(const struct adoptee *a, struct entry_ref *found)
{
    const struct record *r = a->record;
    struct slice id = reported_id(r, a->context);

    if (r->type != COMMAND_DEPOSIT || r->verdict != VERDICT_APPLIED ||
        !slice_equal(r->principal, r->gateway)) {
        return false;
    }
    if (!TRY(state_unallocated, a->state, r->gateway, id, &(struct unallocated){0}) ||
        TRY(state_is_replaced, a->state, r->gateway, id)) {
        return false;
    }
    return TRY(state_entry, a->state, (struct id_space){.principal = r->gateway}, id, found) &&
           found->record.type == COMMAND_DEPOSIT && found->record.verdict == VERDICT_APPLIED &&
           slice_equal(found->record.player, r->player);
}

bool merge_find_other_report(const struct adoptee *a, struct entry_ref *found)
{
    const struct merge_record *m = a->context;

    if (a->is_distinct || has_senders_report(a)) {
        return false;
    }
    if (find_deposit_beside_house(a, found)) {
        return true;
    }
    if (!find_twin(a->state, a->record, m, found)) {
        return false;
    }
    if (!m->has_twin) {
        return true;
    }
    /* The stray has both reports, so the owner normally gets both. Staff must still decide if the
     * owner's report is from a third sender, because it may repeat either of the two. They must
     * also decide if the owner has reversed or paid out its report, because that may have been
     * meant for the other. */
    if (m->later_twin.len > 0 && !slice_equal(found->record.principal, m->later_twin)) {
        return true;
    }
    const enum report_end end = merge_report_end(a, found);

    return end == REPORT_REVERSED || end == REPORT_PAID;
}

bool merge_may_reverse_too_much(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct entry_ref own;

    if (r->type != COMMAND_REVERSAL || !a->context->has_twin || a->context->lost_minor > 0) {
        return false;
    }
    return merge_find_entry(a->state, r, r->original, &own) && own.transaction.deposit_seq != 0 &&
           r->requested_minor == own.record.requested_minor && own.transaction.taken_minor > 0 &&
           own.transaction.rolled_by == 0;
}

bool merge_must_wait(const struct adoptee *a)
{
    return a->context->follows.len > 0 &&
           TRY(state_merge_progress, a->state, a->context->follows) == MERGE_AWAITED;
}

static void alias(const struct adoptee *a, struct slice sender, struct slice id, uint64_t seq)
{
    struct id_space ids;

    TRY(state_id_space, a->state, sender, a->record->player, &ids);
    state_put_alias(a->state, ids, id, seq);
}

bool merge_find_platforms(const struct adoptee *a, struct slice id, struct entry_ref *found)
{
    const struct record *r = a->record;
    const struct payment_name name = {
        r->gateway, id, r->gateway, r->player, .any_reporter = true, .same_player = true};

    return TRY(state_others_payment, a->state, &name, found);
}

bool merge_has_platforms_deposit(const struct adoptee *a, struct slice id)
{
    struct entry_ref other;

    return merge_find_platforms(a, id, &other) && other.record.type == COMMAND_DEPOSIT &&
           other.record.verdict == VERDICT_APPLIED;
}

void merge_equate_entry(const struct adoptee *a, struct slice id)
{
    struct entry_ref other;

    if (merge_find_platforms(a, id, &other) && other.transaction.deposit_seq != 0 &&
        slice_equal(other.record.original, a->context->payment)) {
        alias(a, a->record->gateway, id, other.record.seq);
    }
}

void merge_separate_entry(const struct adoptee *a, struct slice id, int64_t *lost_minor)
{
    const struct id_space ids = {.principal = a->record->gateway};
    char storage[ID_MAX + 1];
    struct entry_ref other, part;

    if (!TRY(state_alias, a->state, ids, id, &other.record)) {
        return;
    }
    const bool has_returned =
        TRY(state_outcome, a->state, ids.principal, event_returned_id(id, storage)) &&
        TRY(state_transaction_of, a->state, &other.record, &other.transaction);

    /* If the platform had reversed its entry, what the gateway has kept is a part of its own. */
    if (TRY(state_entry, a->state, ids, merge_dispute_part(id, MERGE_PART_LOST, storage), &part)) {
        *lost_minor = MIN(*lost_minor, event_left_minor(&part));
    } else if (has_returned) {
        *lost_minor = MIN(*lost_minor, event_left_minor(&other));
    }
    state_put_alias(a->state, ids, id, 0);
}

/* A sender never resends the id of an assignment, which Florin has made, but the gateway may resend
 * the id of the payment. That id gets an alias too. */
void merge_equate_reports(const struct adoptee *a, uint64_t seq)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->gateway, a->context->payment, .gateway = r->gateway};
    struct entry_ref own;

    if (a->context->payment_minor != 0 &&
        !TRY(state_unallocated, a->state, r->gateway, name.id, &(struct unallocated){0})) {
        if (!TRY(state_payment, a->state, &name, &own)) {
            alias(a, r->gateway, name.id, seq);
        } else if (own.record.type == COMMAND_DEPOSIT && !verdict_is_success(own.record.verdict)) {
            /* Mark the rejected deposit as credited, or its resend would become an unallocated
             * payment. */
            state_put_refundable(a->state, own.record.seq, r->requested_minor);
        }
    }
    alias(a, r->principal, r->id, seq);
}
