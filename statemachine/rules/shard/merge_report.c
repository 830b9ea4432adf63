/* Two senders' reports under one id, at a gateway without shared_ids.
 *
 * If each copy has one of them, only staff can tell whether they are the same payment. If the stray
 * has both, its later entries count on both, so the owner gets both. */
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

    if (rc == 0 && r->type == COMMAND_DEPOSIT) {
        rc = state_assignment(s, &name, found, fault);
    }
    return rc < 1 ? rc
                  : found->transaction.seq != 0 && found->record.type == r->type &&
                        found->record.verdict == VERDICT_APPLIED;
}

int merge_has_twin(struct state *s, const struct record *r, const struct merge_record *m,
                   struct fault *fault)
{
    struct entry_ref twin;
    int rc = find_twin(s, r, m, &twin, fault);

    if (rc != 0 || (r->type != COMMAND_REFUND && r->type != COMMAND_CHARGEBACK) ||
        slice_equal(r->principal, r->gateway)) {
        return rc;
    }
    /* The house may have borne the gateway's report. */
    rc = state_entry(s, (struct id_space){.principal = r->gateway}, r->id, &twin, fault);
    return rc < 1 ? rc
                  : twin.record.type == COMMAND_UNALLOCATED &&
                        slice_equal(twin.record.original, m->payment);
}

/* Whether the owner has an outcome for the record's sender. An open payment is none. 1, 0 or -1. */
static int has_senders_report(const struct adoptee *a)
{
    const struct record *r = a->record;
    const struct payment_name name = {r->principal, reported_id(r, a->context), r->gateway,
                                      .player = r->player};
    struct unallocated payment;
    int rc = r->type == COMMAND_DEPOSIT && slice_equal(r->principal, r->gateway)
                 ? state_unallocated(a->state, r->gateway, name.id, &payment, a->fault)
                 : 0;

    if (rc != 0) {
        return rc < 0 ? -1 : payment.player.len > 0;
    }
    rc = state_transaction_of(a->state, r, &(struct transaction){0}, a->fault);
    return rc != 0 ? rc : state_payment(a->state, &name, &(struct entry_ref){0}, a->fault);
}

int merge_find_other_report(const struct adoptee *a, struct entry_ref *found)
{
    int rc = a->is_distinct || a->is_same || a->context->has_twin ? 1 : has_senders_report(a);

    if (rc != 0) {
        return rc < 0 ? -1 : 0;
    }
    return find_twin(a->state, a->record, a->context, found, a->fault);
}

int merge_must_wait(const struct adoptee *a)
{
    int progress = a->context->follows.len == 0
                       ? MERGE_DONE
                       : state_merge_progress(a->state, a->context->follows, a->fault);

    return progress < 0 ? -1 : progress == MERGE_AWAITED;
}

static int alias(const struct adoptee *a, struct slice id, uint64_t seq)
{
    struct id_space ids;

    if (state_id_space(a->state, a->record->principal, a->record->player, &ids, a->fault) != 0) {
        return -1;
    }
    state_put_alias(a->state, ids, id, seq);
    return 0;
}

int merge_equate_entry(const struct adoptee *a, struct slice id)
{
    const struct record *r = a->record;
    const struct payment_name name = {
        r->principal, id, r->gateway, r->player, .any_reporter = true, .same_player = true};
    struct entry_ref other;
    int rc = state_others_payment(a->state, &name, &other, a->fault);

    if (rc < 1 || other.transaction.deposit_seq == 0 ||
        !slice_equal(other.record.original, a->context->payment)) {
        return rc < 0 ? -1 : 0;
    }
    return alias(a, id, other.record.seq);
}

int merge_equate_reports(struct adoptee *a, uint64_t seq)
{
    int rc = alias(a, reported_id(a->record, a->context), seq);

    if (rc != 0 || a->context->payment_minor == 0) {
        return rc;
    }
    a->is_same = true;
    return merge_adopt_record(a, a->step.origin, false) < 0 ? -1 : 0;
}
