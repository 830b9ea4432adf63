/* Two senders' reports under one id, at a gateway without shared_ids.
 *
 * If each copy has one of them, only staff can tell whether they are the same payment. If the stray
 * has both, its later entries count on both, so the owner gets both. */
#include <sys/param.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/reopening/state_reopening.h"
#include "statemachine/state/state_dialect.h"
#include "statemachine/state/state_shard.h"

/* The id that the record's sender has reported: for an assignment, that of its payment. */
static struct slice reported_id(const struct record *r, const struct merge_record *m)
{
    return m->payment_minor > 0 ? m->payment : r->id;
}

/* Finds another sender's applied report of the same type, id, gateway and player. 1, 0 or -1. */
static int find_twin(struct state *s, const struct record *r, const struct merge_record *m,
                     struct entry_ref *found, struct fault *fault)
{
    const struct payment_name name = {r->principal, reported_id(r, m),    r->gateway,
                                      r->player,    .any_reporter = true, .same_player = true};

    if (r->gateway.len == 0 || record_id_suffix(r) != NULL || r->verdict != VERDICT_APPLIED) {
        return 0;
    }
    int rc = state_others_payment(s, &name, found, fault);

    /* The gateway's deposit may have been rejected first. */
    if (r->type == COMMAND_DEPOSIT &&
        (rc == 0 || (rc == 1 && found->record.verdict != VERDICT_APPLIED))) {
        rc = state_assignment(s, &name, found, fault);
    }
    return rc < 1 ? rc
                  : found->transaction.seq != 0 && found->record.type == r->type &&
                        found->record.verdict == VERDICT_APPLIED;
}

int merge_describe_twin(struct state *s, const struct record *r, struct merge_record *m,
                        struct fault *fault)
{
    struct entry_ref twin;
    int rc = find_twin(s, r, m, &twin, fault);

    if (rc == 1 && twin.record.seq > r->seq) {
        m->later_twin = twin.record.principal;
    } else if (rc == 0 && (r->type == COMMAND_REFUND || r->type == COMMAND_CHARGEBACK) &&
               !slice_equal(r->principal, r->gateway)) {
        /* The house may have borne the gateway's report. */
        rc = state_entry(s, (struct id_space){.principal = r->gateway}, r->id, &twin, fault);
        rc = rc < 1 ? rc
                    : twin.record.type == COMMAND_UNALLOCATED &&
                          slice_equal(twin.record.original, m->payment);
    }
    m->has_twin = rc == 1;
    return rc < 0 ? -1 : 0;
}

/* Whether the owner has an outcome for the record's sender. An open payment is none, and neither is
 * the rejection that preceded an assignment. 1, 0 or -1. */
static int has_senders_report(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, reported_id(r, a->context), r->gateway,
                                      .player = r->player};
    struct unallocated payment;
    struct entry_ref own;
    int rc = r->type == COMMAND_DEPOSIT && slice_equal(r->principal, r->gateway)
                 ? state_unallocated(a->state, r->gateway, name.id, &payment, a->fault)
                 : 0;

    if (rc != 0) {
        return rc < 0 ? -1 : payment.player.len > 0;
    }
    rc = state_transaction_of(a->state, r, &(struct transaction){0}, a->fault);
    if (rc != 0 || a->context->has_twin) {
        return rc;
    }
    rc = state_payment(a->state, &name, &own, a->fault);
    return rc < 1 ? rc : a->context->payment_minor == 0 || verdict_is_success(own.record.verdict);
}

int merge_report_end(const struct adoptee *a, const struct entry_ref *report)
{
    struct record end;
    struct hold hold;

    if (report->record.type != COMMAND_WITHDRAW) {
        return report->transaction.rolled_by != 0 ? REPORT_REVERSED : REPORT_STANDS;
    }
    if (state_hold(a->state, report->ids, report->record.id, &hold, a->fault) != 1) {
        return -1;
    }
    if (hold.closed_by == 0) {
        return REPORT_STANDS;
    }
    return state_record(a->state, hold.closed_by, &end, a->fault) != 0 ? -1
           : end.type == COMMAND_WITHDRAW_CONFIRM                      ? REPORT_PAID
                                                                       : REPORT_CANCELLED;
}

/* The gateway's own deposit beside the open payment: a restored shard has credited it before a
 * repair has told it of the handover. 1, 0 or -1. */
static int find_deposit_beside_house(const struct adoptee *a, struct entry_ref *found)
{
    const struct record *r = a->record;
    struct slice id = reported_id(r, a->context);
    int rc = r->type == COMMAND_DEPOSIT && r->verdict == VERDICT_APPLIED &&
                     slice_equal(r->principal, r->gateway)
                 ? state_unallocated(a->state, r->gateway, id, &(struct unallocated){0}, a->fault)
                 : 0;

    if (rc < 1 || (rc = state_is_replaced(a->state, r->gateway, id, a->fault)) != 0) {
        return rc < 0 ? -1 : 0;
    }
    rc = state_entry(a->state, (struct id_space){.principal = r->gateway}, id, found, a->fault);
    return rc < 1 ? rc
                  : found->record.type == COMMAND_DEPOSIT &&
                        found->record.verdict == VERDICT_APPLIED &&
                        slice_equal(found->record.player, r->player);
}

int merge_find_other_report(const struct adoptee *a, struct entry_ref *found)
{
    const struct merge_record *m = a->context;
    int rc = a->is_distinct ? 1 : has_senders_report(a);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    if ((rc = find_deposit_beside_house(a, found)) != 0) {
        return rc;
    }
    rc = find_twin(a->state, a->record, m, found, a->fault);
    if (rc < 1 || !m->has_twin) {
        return rc;
    }
    /* A third sender's report may be one of the two. An end of one may be meant for the other. */
    if (m->later_twin.len > 0 && !slice_equal(found->record.principal, m->later_twin)) {
        return 1;
    }
    rc = merge_report_end(a, found);
    return rc < 0 ? -1 : rc == REPORT_REVERSED || rc == REPORT_PAID;
}

int merge_may_reverse_too_much(const struct adoptee *a)
{
    const struct record *r = a->record;
    struct entry_ref own;

    if (r->type != COMMAND_REVERSAL || !a->context->has_twin || a->context->lost_minor > 0) {
        return 0;
    }
    int rc = state_id_space(a->state, r->principal, r->player, &own.ids, a->fault) != 0
                 ? -1
                 : state_entry(a->state, own.ids, r->original, &own, a->fault);

    return rc < 1 ? rc
                  : own.transaction.deposit_seq != 0 &&
                        r->requested_minor == own.record.requested_minor &&
                        own.transaction.taken_minor > 0 && own.transaction.rolled_by == 0;
}

int merge_must_wait(const struct adoptee *a)
{
    int progress = a->context->follows.len == 0
                       ? MERGE_DONE
                       : state_merge_progress(a->state, a->context->follows, a->fault);

    return progress < 0 ? -1 : progress == MERGE_AWAITED;
}

static int alias(const struct adoptee *a, struct slice sender, struct slice id, uint64_t seq)
{
    struct id_space ids;

    if (state_id_space(a->state, sender, a->record->player, &ids, a->fault) != 0) {
        return -1;
    }
    state_put_alias(a->state, ids, id, seq);
    return 0;
}

int merge_find_platforms(const struct adoptee *a, struct slice id, struct entry_ref *found)
{
    const struct record *r = a->record;
    const struct payment_name name = {
        r->gateway, id, r->gateway, r->player, .any_reporter = true, .same_player = true};

    return state_others_payment(a->state, &name, found, a->fault);
}

int merge_has_platforms_deposit(const struct adoptee *a, struct slice id)
{
    struct entry_ref other;
    int rc = merge_find_platforms(a, id, &other);

    return rc < 1 ? rc
                  : other.record.type == COMMAND_DEPOSIT && other.record.verdict == VERDICT_APPLIED;
}

int merge_equate_entry(const struct adoptee *a, struct slice id)
{
    struct entry_ref other;
    int rc = merge_find_platforms(a, id, &other);

    if (rc < 1 || other.transaction.deposit_seq == 0 ||
        !slice_equal(other.record.original, a->context->payment)) {
        return rc < 0 ? -1 : 0;
    }
    return alias(a, a->record->gateway, id, other.record.seq);
}

int merge_separate_entry(const struct adoptee *a, struct slice id, int64_t *lost_minor)
{
    const struct id_space ids = {.principal = a->record->gateway};
    char returned[ID_MAX + 1];
    struct entry_ref other, part;
    int rc = state_alias(a->state, ids, id, &other.record, a->fault);

    if (rc < 1) {
        return rc;
    }
    rc = state_outcome(a->state, ids.principal, event_returned_id(id, returned), a->fault);
    rc = rc < 1 ? rc : state_transaction_of(a->state, &other.record, &other.transaction, a->fault);
    /* If the platform had reversed its entry, what the gateway has kept is a part of its own. */
    int kept = rc < 0
                   ? -1
                   : state_entry(a->state, ids, merge_dispute_part(id, MERGE_PART_LOST, returned),
                                 &part, a->fault);

    if (kept < 0) {
        return -1;
    }
    if (kept == 1 || rc == 1) {
        *lost_minor = MIN(*lost_minor, event_left_minor(kept == 1 ? &part : &other));
    }
    state_put_alias(a->state, ids, id, 0);
    return 0;
}

/* An assignment's id is never resent, but its payment's is. */
int merge_equate_reports(const struct adoptee *a, uint64_t seq)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->gateway, a->context->payment, .gateway = r->gateway};
    struct entry_ref own;
    int rc = a->context->payment_minor == 0 ? 1
                                            : state_unallocated(a->state, r->gateway, name.id,
                                                                &(struct unallocated){0}, a->fault);

    if (rc == 0 && (rc = state_payment(a->state, &name, &own, a->fault)) == 1 &&
        own.record.type == COMMAND_DEPOSIT && !verdict_is_success(own.record.verdict)) {
        /* It counts as credited now, or its resend would be set aside. */
        state_put_refundable(a->state, own.record.seq, r->requested_minor);
    }
    if (rc < 0 || (rc == 0 && alias(a, r->gateway, name.id, seq) != 0)) {
        return -1;
    }
    return alias(a, r->principal, r->id, seq);
}
