/* Keeps the release of a payment's uncaptured amount from moving money. See
 * types/dialect/capture.h.
 *
 * If 100 are authorized and 60 captured, the deposit is 60. The gateway then reports the release of
 * the other 40 like a refund, which must not take 40 from the player.
 *
 * The release is the first refund that matches the payment's hint and has not failed. It gets an
 * ordinary reversal, which bars it if it is not booked yet, and undoes it otherwise. Until a refund
 * is known to match, it is booked like any other, so a payment never yields more than was captured.
 *
 * Two kinds of refund are rejected instead, so that the gateway sends them again: a refund that no
 * later event could identify (must_wait), and a refund whose payment only a platform has reported
 * so far (awaits_payment). */
#include <sys/param.h>

#include "statemachine/rules/dialect/gateway_event.h"
#include "statemachine/types/dialect/foreign_id.h"

struct search {
    struct event *event;
    event_rule *rule;
    struct slice payment;
    struct capture capture;
};

enum refund_status { REFUND_UNSEEN, REFUND_BOOKED, REFUND_REVERSED };

static bool matches(const struct capture_note *payment, const struct capture_note *refund)
{
    return payment->amount_minor == refund->amount_minor &&
           slice_equal(payment->currency, refund->currency) &&
           (refund->automatic ||
            (refund->request.len > 0 && slice_equal(payment->request, refund->request)));
}

static bool is_released(const struct capture *capture)
{
    for (unsigned i = 0; i < capture->n_refunds; i++) {
        if (capture->refunds[i].role == CAPTURE_RELEASE) {
            return true;
        }
    }
    return false;
}

static struct capture_note *find_refund(struct capture *capture, struct slice id)
{
    for (unsigned i = 0; i < capture->n_refunds; i++) {
        if (slice_equal(capture->refunds[i].id, id)) {
            return &capture->refunds[i];
        }
    }
    return NULL;
}

/* The place for a new note, or NULL. A release is the payment's earliest refund, so a full list
 * gives up its latest candidate, if the new refund is earlier than that. */
static struct capture_note *make_room(struct capture *capture, const struct capture_note *note)
{
    struct capture_note *latest = NULL;

    if (capture->n_refunds < CAPTURE_REFUNDS_MAX) {
        return &capture->refunds[capture->n_refunds++];
    }
    for (unsigned i = 0; i < capture->n_refunds; i++) {
        struct capture_note *other = &capture->refunds[i];

        if (other->role == CAPTURE_CANDIDATE && other->made_s > (latest ? latest : note)->made_s) {
            latest = other;
        }
    }
    return latest;
}

static enum refund_status status_of(struct event *e, struct slice refund)
{
    char id[ID_MAX + 1];
    struct entry_ref known;

    if (event_is_booked(e, foreign_id_derive(refund, slice_of("reverse"), id))) {
        return REFUND_REVERSED;
    }
    if (!event_find(e, refund, &known)) {
        return REFUND_UNSEEN;
    }
    return known.transaction.rolled_by != 0 ? REFUND_REVERSED : REFUND_BOOKED;
}

/* Reverses the refund as the release, which replaces the event's decision. After a rejection, the
 * gateway's resent event tries again. */
static void release(struct search *s, struct capture_note *refund)
{
    static const char kind = PAYMENT_REINSTATED;
    const struct event *e = s->event;
    const struct command c = {.type = COMMAND_PAYMENT,
                              .origin = e->command->origin,
                              .principal = e->command->principal,
                              .id = refund->id,
                              .original = s->payment,
                              .reason = slice_of(CAPTURE_REASON),
                              .payload = {&kind, 1}};

    event_decide_other(e, &c, s->rule);
    refund->role = event_rejected(e) ? CAPTURE_CANDIDATE : CAPTURE_RELEASE;
}

static void release_and_store(struct search *s)
{
    struct event *e = s->event;
    struct capture *capture = &s->capture;

    for (unsigned i = 0; i < capture->n_refunds && !is_released(capture) && !event_rejected(e);
         i++) {
        struct capture_note *refund = &capture->refunds[i];

        if (matches(&capture->payment, refund) && status_of(e, refund->id) != REFUND_REVERSED) {
            release(s, refund);
        }
    }
    if (!event_rejected(e)) {
        state_put_capture(e->state, e->command->principal, s->payment, capture);
    }
}

/* Whether the event has a hint whose amount exists in its currency. */
static bool read_note(struct event *e, struct capture_note *note)
{
    const struct command *c = e->command;
    struct currency *currency;
    struct capture_hint hint;

    if (!payment_command_hint(c, &hint) || !TRY(state_currency, e->state, c->currency, &currency)) {
        return false;
    }
    struct decimal amount = hint.uncaptured.digits > 0 ? hint.uncaptured : c->amount;

    *note = (struct capture_note){c->id, c->currency, hint.request, .automatic = hint.automatic,
                                  .made_s = hint.made_s};
    return decimal_to_minor(amount, currency->scale, &note->amount_minor) == 0;
}

/* The level 3 deposit of the platform or its staff for the payment. */
static bool find_platform_report(const struct search *s, struct entry_ref *deposit)
{
    struct event *e = s->event;
    const struct record *r = &deposit->record;

    if (e->is_unallocated || !event_find(e, s->payment, deposit)) {
        return false;
    }
    return r->type == COMMAND_DEPOSIT &&
           (r->actor.len > 0 || !slice_equal(r->principal, e->command->principal)) &&
           !was_legacy(e->state, r->seq, LEGACY_UNRELATED_REPORTS);
}

/* Marks a platform's deposit that the gateway has reported too. */
static struct slice confirmation_id(const struct search *s, char out[static ID_MAX + 1])
{
    return foreign_id_derive(s->payment, slice_of("confirmed"), out);
}

static void confirm_platform_report(const struct search *s)
{
    char id[ID_MAX + 1];
    struct entry_ref deposit;

    if (find_platform_report(s, &deposit)) {
        state_put_outcome(s->event->state, s->event->command->principal, confirmation_id(s, id));
    }
}

/* Whether the refund must wait for the gateway's own report of its payment. A release is made
 * together with the capture, and so before a platform can report the payment. A refund that old may
 * therefore be the release, and only the gateway's report can tell. A refund from before its
 * payment's import always waits, because the previous wallet has consumed the events that would
 * identify it. */
static bool awaits_payment(const struct search *s, const struct capture_note *refund)
{
    struct event *e = s->event;
    char id[ID_MAX + 1];
    struct entry_ref deposit;

    if (refund->made_s == 0 || e->is_unallocated || !event_find(e, s->payment, &deposit) ||
        refund->made_s >= deposit.record.at_ms / 1000) {
        return false;
    }
    return deposit.record.imported ||
           (find_platform_report(s, &deposit) &&
            !TRY(state_outcome, e->state, e->command->principal, confirmation_id(s, id)));
}

/* Books a payment that has a hint, and notes the hint. A repeated event notes nothing, because the
 * payment may have been handed over since. Nor does an event for a payment from below level 3,
 * which staff may have corrected by hand. */
static void on_payment(struct search *s, const struct capture_note *note)
{
    struct event *e = s->event;
    struct entry_ref known;
    bool found = event_find(e, note->id, &known);
    bool ignored = e->is_unallocated || s->capture.payment.id.len > 0 ||
                   (found && was_legacy(e->state, known.record.seq, LEGACY_UNRELATED_REPORTS));

    s->rule(e);
    if (!ignored) {
        s->capture.payment = *note;
        release_and_store(s);
    }
}

/* Whether a refund of the uncaptured amount that does not match may still be the release, and so
 * must not be booked. There are two cases:
 * - After an automatic capture, nothing shows which call to the gateway was the capture.
 * - Staff have refunded the unallocated payment, and the refund's cause is unknown. Booking it
 *   would confirm the staff's refund, which a later reversal as the release would then reopen. */
static bool must_wait(const struct search *s, const struct capture_note *note)
{
    const struct unallocated *payment = &s->event->payment;

    if (note->amount_minor != s->capture.payment.amount_minor || is_released(&s->capture)) {
        return false;
    }
    return s->capture.payment.automatic ||
           (note->request.len == 0 && !note->automatic && payment->unconfirmed_minor > 0 &&
            unallocated_status(payment) == UNALLOCATED_REFUNDED);
}

/* Whether the refund's id belongs to another payment's refund. A refund is booked only after its
 * payment, so that is the case if the id is booked and this payment is unknown. Such a refund must
 * not be noted: its release would fail after the payment had been credited. */
static bool reuses_id(const struct search *s, enum refund_status status)
{
    struct entry_ref payment;

    return status == REFUND_BOOKED && !s->event->is_unallocated &&
           !event_find(s->event, s->payment, &payment);
}

/* `noted` is what earlier events said about this refund, or NULL. */
static void on_refund(struct search *s, const struct capture_note *note, struct capture_note *noted)
{
    struct capture *capture = &s->capture;
    struct capture_note *place = NULL;
    bool match = matches(&capture->payment, note);
    enum refund_status status = status_of(s->event, note->id);

    if (status == REFUND_UNSEEN && !match && (must_wait(s, note) || awaits_payment(s, note))) {
        event_conclude(s->event, VERDICT_UNKNOWN_TRANSACTION);
        return;
    }
    if (!reuses_id(s, status) && (capture->payment.id.len == 0 || match)) {
        place = noted;
        if (place == NULL) {
            place = make_room(capture, note);
        }
    }
    if (place == NULL) {
        s->rule(s->event);
        return;
    }
    if (noted == NULL || note->request.len > 0 || note->automatic) {
        *place = *note;
    }
    bool bars = match && status == REFUND_UNSEEN && !is_released(capture);

    if (!bars) {
        s->rule(s->event);
    }
    release_and_store(s);
}

static void decide(struct search *s)
{
    struct event *e = s->event;
    enum payment_event kind = (uint8_t)e->command->payload.base[0];
    struct capture_note note, *noted = find_refund(&s->capture, e->command->id);
    bool set_aside = noted != NULL && noted->role != CAPTURE_CANDIDATE;

    if (kind == PAYMENT_CAPTURED ||
        (payment_flags(e->command) & (PAYMENT_CAPPED | PAYMENT_CHECKED))) {
        refund_cap_decide(e, s->rule, &s->capture);
    } else if (set_aside && kind == PAYMENT_REFUNDED) {
        event_conclude(e, VERDICT_APPLIED);
    } else if (set_aside && (kind == PAYMENT_REFUND_FAILED || kind == PAYMENT_REINSTATED)) {
        noted->role = CAPTURE_FAILED_RELEASE; /* it was a real refund of the same amount */
        release_and_store(s);
    } else if (!read_note(e, &note)) {
        s->rule(e);
    } else if (kind == PAYMENT_RECEIVED) {
        on_payment(s, &note);
    } else {
        on_refund(s, &note, noted);
    }
}

void capture_decide(struct event *e, event_rule *rule)
{
    const struct command *c = e->command;
    struct search s = {e, rule, .payment = c->original.len > 0 ? c->original : c->id};
    struct bytes *copy = exit_buffer(e->state); /* the notes must outlive the rule's writes */
    struct slice row;

    TRY(state_capture, e->state, c->principal, s.payment, &row);
    bytes_append(copy, row.base, row.len);
    if (!capture_decode(slice_of_bytes(copy), &s.capture)) {
        EXIT_FAIL(e->state, "state: the capture of a payment is corrupt");
    }
    decide(&s);
    if (c->payload.base[0] == PAYMENT_RECEIVED && !event_rejected(e)) {
        confirm_platform_report(&s);
    }
}
