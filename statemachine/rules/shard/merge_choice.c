/* What staff can decide if the owner has another report under the id of the stray's record.
 *
 * Guarantee: a choice has one meaning. If the merge cannot carry it out, or would have to guess an
 * amount, it does not offer that choice. */
#include <sys/param.h>

#include "statemachine/rules/book.h"
#include "statemachine/rules/shard/merge_private.h"
#include "statemachine/state/state_dialect.h"

enum { SEARCHED_MAX = 10000 }; /* records after a deposit */

int merge_was_unallocated(const struct adoptee *a)
{
    const struct record *r = a->record;

    if (r->type != COMMAND_DEPOSIT || !slice_equal(r->principal, r->gateway)) {
        return 0;
    }
    return a->context->payment_minor > 0
               ? 1
               : state_unallocated(a->state, r->gateway, r->id, &(struct unallocated){0}, a->fault);
}

/* An assignment's own amount lacks the refunds that have preceded it. */
static int64_t reported_minor(const struct adoptee *a)
{
    return MAX(a->context->payment_minor, a->record->requested_minor);
}

/* What is unsettled of the record stays listed on the stray's shard. Returns 1, or 0 if the rules
 * reject it, or -1. */
static int adopt_beside(struct adoptee *a)
{
    const uint64_t seq_before = a->state->seq;

    a->is_distinct = true;
    int rc = merge_adopt_record(a, a->step.origin, false);

    a->is_distinct = false;
    if (rc < 0 ||
        (rc == ADOPTION_DIFFERS && !(a->context->unsettled && a->state->seq > seq_before))) {
        return rc < 0 ? -1 : 0;
    }
    return a->decision.verdict == VERDICT_APPLIED;
}

int merge_adopt_same(struct adoptee *a, const struct record *other, int64_t *minor)
{
    const struct duplicate_deposit duplicate = merge_duplicate_of(other);
    int64_t back_minor;

    if (!slice_equal(other->currency, a->record->currency) ||
        !money_sub(reported_minor(a), *minor, &back_minor) || back_minor < 0) {
        return 0;
    }
    *minor = 0;
    /* One sender's id is one payment, so a later merge counts on this being taken back in full. */
    if (slice_equal(other->principal, a->record->principal)) {
        *minor = other->amount_minor - back_minor;
        back_minor = other->amount_minor;
    }
    int rc = adopt_beside(a);

    return rc < 1 ? rc
           : merge_take_back(a, &duplicate, back_minor) != 0
               ? -1
               : a->decision.verdict == VERDICT_APPLIED;
}

/* Whether the two reports can be made one. It writes nothing. 1, 0 or -1. */
static int can_be_same(const struct adoptee *a)
{
    struct adoptee trial = *a;
    struct entry_ref other;
    struct draft draft;
    int rc = merge_find_other_report(a, &other);

    if (rc < 1 || (rc = merge_was_unallocated(a)) < 1) {
        return rc < 0 ? -1 : 1;
    }
    draft_begin(a->state, &draft);
    rc = merge_adopt_same(&trial, &other.record, &(int64_t){0});
    draft_drop(a->state, &draft);
    return rc;
}

/* Adds up the debits by which staff may have taken the deposit back. Returns 1, or 0 if that takes
 * too long, or -1. */
static int add_corrections(const struct adoptee *a, const struct record *deposit, int64_t *minor)
{
    struct player player;

    if (state_player(a->state, deposit->player, &player, a->fault) != 1) {
        return -1;
    }
    struct record r = {.previous = player.last_seq};

    for (unsigned n = 0; n < SEARCHED_MAX && r.previous > deposit->seq; n++) {
        if (state_record(a->state, r.previous, &r, a->fault) != 0) {
            return -1;
        }
        if (r.type == COMMAND_CORRECTION && r.verdict == VERDICT_APPLIED &&
            r.debit.kind == ACCOUNT_PLAYER && slice_equal(r.currency, deposit->currency) &&
            !money_add(*minor, r.requested_minor, minor)) {
            return 0;
        }
    }
    return r.previous <= deposit->seq;
}

int merge_compare(const struct adoptee *a, struct merge_comparison *c)
{
    struct entry_ref other;
    const struct record *own = &other.record;
    const int same = can_be_same(a);
    int rc = same < 0 ? -1 : merge_find_other_report(a, &other);

    *c = (struct merge_comparison){.choices = 1U << MERGE_AMOUNT};
    if (rc < 1) {
        return rc;
    }
    *c = (struct merge_comparison){.choices = 1U << (same ? MERGE_SAME_WITH_AMOUNT : MERGE_AMOUNT),
                                   .seq = own->seq,
                                   .principal = own->principal,
                                   .currency = own->currency,
                                   .scale = own->scale,
                                   .amount_minor = own->requested_minor};
    const bool is_same_currency = slice_equal(own->currency, a->record->currency);

    if (own->type == COMMAND_DEPOSIT) {
        c->taken_minor = other.transaction.taken_minor;
        rc = add_corrections(a, own, &c->corrected_minor);
    }
    if (rc == 1 && same && is_same_currency && c->amount_minor == reported_minor(a) &&
        c->taken_minor == 0 && c->corrected_minor == 0) {
        c->choices |= 1U << MERGE_SAME;
    }
    if (!slice_equal(own->principal, a->record->principal)) {
        c->choices |= 1U << MERGE_OTHER;
    }
    return rc < 0 ? -1 : 0;
}

int merge_adopt_other(struct adoptee *a)
{
    struct draft draft;

    draft_begin(a->state, &draft);
    int rc = adopt_beside(a);

    if (rc == 1) {
        draft_keep(a->state);
    } else {
        draft_drop(a->state, &draft);
    }
    return rc;
}
