/* Finds the choices that staff have when the owner has another report under the id of the stray's
 * record. The two reports are either one payment (MERGE_SAME, MERGE_SAME_WITH_AMOUNT) or two
 * (MERGE_OTHER). A plain amount (MERGE_AMOUNT) is offered only where the merge cannot treat them as
 * one, and may then be offered beside MERGE_OTHER.
 *
 * Each choice that is offered has exactly one meaning. If the merge cannot carry a choice out, or
 * would have to guess an amount, it does not offer that choice. For example, MERGE_SAME without an
 * amount is offered for two deposits only if their amounts are equal, and no refund, chargeback or
 * debit correction has followed them. */
#include <sys/param.h>

#include "statemachine/legacy/merge/merge_private.h"
#include "statemachine/state/state_dialect.h"

constexpr int SEARCHED_MAX = 10000; /* records after a deposit */

bool merge_was_unallocated(const struct adoptee *a)
{
    const struct record *r = a->record;

    if (r->type != COMMAND_DEPOSIT || !slice_equal(r->principal, r->gateway)) {
        return false;
    }
    return a->context->payment_minor > 0 ||
           TRY(state_unallocated, a->state, r->gateway, r->id, &(struct unallocated){0});
}

/* Adopts the record as a payment of its own, beside the other report. Returns false if the rules
 * reject it. Any share that the stray's house still has in the payment stays listed on the stray's
 * shard. */
static bool adopt_beside(struct adoptee *a)
{
    const uint64_t seq_before = a->state->seq;

    a->is_distinct = true;
    enum adoption_result result = merge_adopt_record(a, a->step.origin, false);

    a->is_distinct = false;
    if (result == ADOPTION_DIFFERS && !(a->context->unsettled && a->state->seq > seq_before)) {
        return false;
    }
    return a->decision.verdict == VERDICT_APPLIED;
}

bool merge_adopt_same(struct adoptee *a, const struct record *other, int64_t *minor)
{
    const struct duplicate_deposit duplicate = merge_duplicate_of(other);
    int64_t back_minor;

    if (!money_sub(merge_reported_minor(a), *minor, &back_minor)) {
        return false;
    }
    /* One sender's id names only one payment. If both reports are from the same sender, a later
     * merge therefore relies on `other` being taken back in full. */
    const int64_t taken_minor = slice_equal(other->principal, a->record->principal)
                                    ? other->amount_minor
                                    : MAX(back_minor, 0);

    if (!money_sub(taken_minor, back_minor, minor)) {
        return false;
    }
    if (!adopt_beside(a)) {
        return false;
    }
    merge_take_back(a, &duplicate, taken_minor);
    return a->decision.verdict == VERDICT_APPLIED;
}

/* Whether later requests of the record's sender would go wrong if `other` stood for it: they would
 * find another currency, or pay out another amount. */
static bool needs_own_entry(const struct adoptee *a, const struct record *other)
{
    return !slice_equal(other->currency, a->record->currency) ||
           (a->context->is_pending && other->requested_minor != a->record->requested_minor);
}

/* Whether the owner can carry out MERGE_SAME or MERGE_OTHER. It writes nothing. */
static bool is_possible(const struct adoptee *a, enum merge_choice choice)
{
    struct adoptee trial = *a;
    struct entry_ref other;
    struct draft draft;

    if (!merge_find_other_report(a, &other)) {
        return false;
    }
    if (choice == MERGE_OTHER && slice_equal(other.record.principal, a->record->principal)) {
        return false; /* one sender's id is one payment */
    }
    const bool needs_entry = needs_own_entry(a, &other.record);

    if (needs_entry && choice == MERGE_SAME) {
        return false;
    }
    if (!needs_entry && !merge_was_unallocated(a)) {
        return true;
    }
    draft_begin(a->state, &draft);
    bool adopted = choice == MERGE_OTHER ? adopt_beside(&trial)
                                         : merge_adopt_same(&trial, &other.record, &(int64_t){0});

    draft_drop(a->state, &draft);
    return adopted;
}

/* Adds to *minor the debit corrections by which staff may have taken the deposit back. Returns
 * false if the sum is incomplete, because it overflows or too many records follow the deposit. */
static bool add_corrections(const struct adoptee *a, const struct record *deposit, int64_t *minor)
{
    struct player player;

    NEED(state_player, a->state, deposit->player, &player);
    struct record r = {.previous = player.last_seq};

    for (unsigned n = 0; n < SEARCHED_MAX && r.previous > deposit->seq; n++) {
        TRY(state_record, a->state, r.previous, &r);
        if (r.type == COMMAND_CORRECTION && r.verdict == VERDICT_APPLIED &&
            !slice_is(r.category, MERGE_CATEGORY) && r.debit.kind == ACCOUNT_PLAYER &&
            slice_equal(r.currency, deposit->currency) &&
            !money_add(*minor, r.requested_minor, minor)) {
            return false;
        }
    }
    return r.previous <= deposit->seq;
}

bool merge_describe_deposit(const struct adoptee *a, const struct record *own,
                            struct merge_comparison *c)
{
    struct unallocated payment;

    if (TRY(state_unallocated, a->state, own->gateway, a->record->id, &payment) &&
        slice_equal(own->principal, own->gateway) && slice_equal(payment.deposit, own->id)) {
        c->amount_minor = payment.amount_minor;
    }
    return add_corrections(a, own, &c->corrected_minor);
}

static bool needs_no_amount(const struct adoptee *a, const struct merge_comparison *c)
{
    return c->amount_minor == merge_reported_minor(a) && c->taken_minor == 0 &&
           c->corrected_minor == 0 && a->context->taken_minor == 0;
}

void merge_compare(const struct adoptee *a, struct merge_comparison *c)
{
    struct entry_ref found;
    const struct record *own = &found.record;
    const bool same = is_possible(a, MERGE_SAME);
    const bool other = is_possible(a, MERGE_OTHER);

    *c = (struct merge_comparison){.choices = 1U << MERGE_AMOUNT};
    if (!merge_find_other_report(a, &found) && !merge_find_duplicate(a, &found)) {
        return;
    }
    const enum report_end end = merge_report_end(a, &found);

    *c = (struct merge_comparison){.choices = (unsigned)other << MERGE_OTHER,
                                   .seq = own->seq,
                                   .principal = own->principal,
                                   .currency = own->currency,
                                   .end = end,
                                   .scale = own->scale,
                                   .amount_minor = own->requested_minor,
                                   .taken_minor = found.transaction.taken_minor};
    const bool is_complete = own->type != COMMAND_DEPOSIT || merge_describe_deposit(a, own, c);

    if (!same) {
        c->choices |= other && needs_own_entry(a, own) ? 0 : 1U << MERGE_AMOUNT;
    } else if (own->type == COMMAND_WITHDRAW || c->end == REPORT_REVERSED) {
        /* An amount is not offered, because no later undo would return it. */
        c->choices |= 1U << MERGE_SAME;
    } else {
        c->choices |= 1U << MERGE_SAME_WITH_AMOUNT;
        c->choices |= is_complete && needs_no_amount(a, c) ? 1U << MERGE_SAME : 0;
    }
}

bool merge_adopt_other(struct adoptee *a)
{
    struct draft draft;

    draft_begin(a->state, &draft);
    if (!adopt_beside(a)) {
        draft_drop(a->state, &draft);
        return false;
    }
    draft_keep(a->state);
    return true;
}
