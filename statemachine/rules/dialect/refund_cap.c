/* Capped refunds (level 3): the standing refunds of a payment never take more than the payment.
 *
 * Two events of a gateway can tell of one loss, such as a refund and a failed capture. So the
 * payment's notes keep each refund's reported amount, and what it has taken.
 * - A refund takes at most what is left of the payment. If nothing is left, it gets only a
 *   reversal, which bars its id.
 * - A failed refund returns what the other refunds do not claim, and keeps the rest in their place.
 *
 * In every order of the events, the total is thus the smaller of the payment and the sum of the
 * standing refunds. For example, a payment of 100 has refunds of 30 and 100. They take 30 and 70.
 * If the refund of 30 then fails, it returns nothing, because the other refund claims all 100.
 *
 * Where the right total is not certain, the event is rejected for staff to review. */
#include <sys/param.h>

#include "statemachine/legacy/hooks_merge.h"
#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/state/state_shard.h"
#include "statemachine/types/dialect/foreign_id.h"

struct cap {
    struct event *event;
    event_rule *rule;
    struct capture *notes;
    int64_t payment_minor, event_minor;
    uint8_t scale;
    bool by_staff; /* staff booked or decided the deposit, so the gateway's amount may be higher */
    bool is_imported;
    int64_t all_taken_minor; /* from the deposit, including imported refunds */
};

/* Reads the amounts of the payment and the event. Returns false after a rejection. */
static bool read_amounts(struct cap *cap)
{
    struct event *e = cap->event;
    struct slice currency = e->payment.currency;

    cap->payment_minor = e->payment.amount_minor;
    cap->scale = e->payment.scale;
    if (!e->is_unallocated) {
        struct entry_ref deposit;
        int64_t decided_minor = 0;

        if (!event_find_deposit(e, e->command->original, &deposit)) {
            event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
            return false;
        }
        currency = deposit.record.currency;
        cap->payment_minor = deposit.record.requested_minor;
        cap->scale = deposit.record.scale;
        if (deposit.record.verdict == VERDICT_APPLIED) {
            hook_amend_deposit(e->state, deposit.record.seq, &decided_minor);
        }
        cap->payment_minor = MAX(cap->payment_minor + MIN(decided_minor, 0), 0);
        cap->is_imported = deposit.record.imported;
        cap->all_taken_minor = deposit.transaction.taken_minor;
        cap->by_staff = deposit.record.actor.len > 0 || decided_minor != 0;
    }
    return event_read_amount(e, currency, cap->scale, &cap->event_minor);
}

static int64_t taken_minor(const struct cap *cap)
{
    int64_t sum = 0;

    for (unsigned i = 0; i < cap->notes->n_capped; i++) {
        sum += cap->notes->capped[i].taken_minor;
    }
    return sum;
}

/* What the standing refunds should take together: their sum, but at most the payment. */
static int64_t due_minor(const struct cap *cap)
{
    int64_t sum = 0;

    for (unsigned i = 0; i < cap->notes->n_capped; i++) {
        const struct capped_refund *refund = &cap->notes->capped[i];

        sum += refund->failed ? 0 : MIN(refund->amount_minor, cap->payment_minor - sum);
    }
    return sum;
}

static void book(const struct cap *cap, struct slice id, enum payment_event kind, int64_t minor)
{
    event_decide_as(cap->event, cap->rule, id, minor > 0 ? kind : PAYMENT_REINSTATED,
                    (struct decimal){minor, cap->scale});
}

/* Returns to the player what the failed refunds hold beyond the amount that is due. If a step is
 * rejected, the gateway's resent event continues from there. */
static void return_excess(const struct cap *cap)
{
    int64_t excess_minor = taken_minor(cap) - due_minor(cap);

    for (unsigned i = 0; i < cap->notes->n_capped && excess_minor > 0; i++) {
        struct capped_refund *refund = &cap->notes->capped[i];
        int64_t back_minor = refund->failed ? MIN(refund->taken_minor, excess_minor) : 0;

        if (back_minor > 0) {
            book(cap, refund->id, PAYMENT_PARTLY_REINSTATED, refund->taken_minor - back_minor);
        }
        if (event_rejected(cap->event)) {
            break;
        }
        refund->taken_minor -= back_minor;
        excess_minor -= back_minor;
    }
}

/* What the ledger has taken and not returned under `id` and under ID:rest (amend.c). */
static int64_t read_left(struct event *e, struct slice id)
{
    char rest[ID_MAX + 1];
    const struct slice parts[] = {id, foreign_id_derive(id, slice_of("rest"), rest)};
    int64_t minor = 0;

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        struct entry_ref taken;

        if (event_find(e, parts[i], &taken)) {
            minor += MIN(event_left_minor(&taken), INT64_MAX - minor);
        }
    }
    return minor;
}

/* Whether the notes are out of date, because staff or a platform have reversed one of the
 * refunds. */
static bool is_outdated(const struct cap *cap)
{
    for (unsigned i = 0; i < cap->notes->n_capped; i++) {
        const struct capped_refund *refund = &cap->notes->capped[i];

        if (read_left(cap->event, refund->id) < refund->taken_minor) {
            return true;
        }
    }
    return false;
}

/* Whether an imported deposit may already reflect the event. The other wallet may have credited
 * only what was captured, and the notes lack the refunds that were imported. */
static bool may_repeat_import(const struct cap *cap, int64_t minor)
{
    const struct command *c = cap->event->command;

    if (event_is_booked(cap->event, c->id)) {
        return false;
    }
    return !slice_is(c->reason, CAPPED_REFUND_REASON) ||
           (cap->all_taken_minor > taken_minor(cap) &&
            minor > cap->payment_minor - cap->all_taken_minor);
}

static void add_refund(const struct cap *cap, bool failed)
{
    struct event *e = cap->event;
    struct capture *notes = cap->notes;
    int64_t left_minor = MAX(cap->payment_minor - taken_minor(cap), 0);
    const struct capped_refund refund = {e->command->id, cap->event_minor,
                                         failed ? 0 : MIN(cap->event_minor, left_minor), failed,
                                         (payment_flags(e->command) & PAYMENT_UNCAPTURED) != 0};
    bool exceeds = !failed && cap->event_minor > left_minor;
    bool in_doubt = exceeds && (cap->by_staff || is_outdated(cap));

    in_doubt |= cap->is_imported && !failed && may_repeat_import(cap, refund.taken_minor);
    if (in_doubt || notes->doubted || notes->n_capped == CAPPED_REFUNDS_MAX) {
        event_conclude(e, VERDICT_NEEDS_REVIEW);
        return;
    }
    if (failed) {
        book(cap, refund.id, PAYMENT_REFUND_FAILED, refund.amount_minor);
    } else {
        book(cap, refund.id, PAYMENT_REFUNDED, refund.taken_minor);
    }
    if (!event_rejected(e)) {
        notes->capped[notes->n_capped++] = refund;
        state_put_capture(e->state, e->command->principal, e->command->original, notes);
    }
}

/* Handles PAYMENT_CAPTURED, which moves no money. The ledger has booked the whole payment already.
 * A capture of another amount, or one after a failed capture, contradicts that, so staff must
 * review it and the payment's further refunds. */
static void check_capture(const struct cap *cap)
{
    struct event *e = cap->event;
    struct capture *notes = cap->notes;
    bool expected = cap->event_minor == cap->payment_minor;

    for (unsigned i = 0; i < notes->n_capped; i++) {
        expected &= !notes->capped[i].uncaptured;
    }
    notes->captured = true;
    notes->doubted |= !expected;
    state_put_capture(e->state, e->command->principal, e->command->original, notes);
    event_conclude(e, expected ? VERDICT_APPLIED : VERDICT_NEEDS_REVIEW);
}

/* With PAYMENT_CHECKED, an undo must find what it undoes in the ledger, with the same amount.
 * Returns false after a rejection. A repeated undo finds nothing left, and is compared with the
 * entry's first amount. */
static bool check_undo(const struct cap *cap)
{
    struct event *e = cap->event;
    struct entry_ref taken;

    if ((payment_flags(e->command) & PAYMENT_CHECKED) == 0) {
        return true;
    }
    int64_t left_minor = read_left(e, e->command->id);

    if (!event_find(e, e->command->id, &taken)) {
        event_conclude(e, VERDICT_UNKNOWN_TRANSACTION);
        return false;
    }
    if (left_minor == 0) {
        left_minor = event_left_minor(&(struct entry_ref){.record = taken.record});
    }
    if (left_minor != 0 && left_minor != cap->event_minor) {
        event_conclude(e, VERDICT_NEEDS_REVIEW);
        return false;
    }
    return true;
}

static void fail_known(const struct cap *cap, struct capped_refund *known)
{
    struct event *e = cap->event;
    const struct command *c = e->command;

    if ((cap->notes->doubted && !known->failed) ||
        ((payment_flags(c) & PAYMENT_CHECKED) && known->amount_minor != cap->event_minor)) {
        event_conclude(e, VERDICT_NEEDS_REVIEW);
        return;
    }
    known->failed = true;
    event_conclude(e, VERDICT_APPLIED);
    if (!cap->notes->doubted) {
        return_excess(cap);
    }
    state_put_capture(e->state, c->principal, c->original, cap->notes);
}

void refund_cap_decide(struct event *e, event_rule *rule, struct capture *notes)
{
    const struct command *c = e->command;
    enum payment_event kind = (uint8_t)c->payload.base[0];
    struct capped_refund *known = capture_find_capped(notes, c->id);
    struct cap cap = {e, rule, .notes = notes};

    if (!read_amounts(&cap)) {
        return;
    }
    if (kind == PAYMENT_CAPTURED) {
        check_capture(&cap);
    } else if ((payment_flags(c) & PAYMENT_CAPPED) == 0) {
        if (check_undo(&cap)) {
            rule(e);
        }
    } else if ((payment_flags(c) & PAYMENT_UNCAPTURED) && notes->captured) {
        /* A capture has both succeeded and failed, and the order is unknown. This may be the
         * failure of that capture, or an earlier failure that the capture has made good. */
        notes->doubted = true;
        state_put_capture(e->state, c->principal, c->original, notes);
        event_conclude(e, VERDICT_NEEDS_REVIEW);
    } else if (known == NULL) {
        if (check_undo(&cap)) {
            add_refund(&cap, kind == PAYMENT_REFUND_FAILED);
        }
    } else if (kind == PAYMENT_REFUND_FAILED) {
        fail_known(&cap, known);
    } else {
        bool repeats = known->failed || known->amount_minor == cap.event_minor;

        event_conclude(e, repeats ? VERDICT_APPLIED : VERDICT_IDEMPOTENCY_CONFLICT);
    }
}
