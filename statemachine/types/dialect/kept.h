/* Kept events (feature level 3).
 *
 * Some gateways deliver all events from one queue, so one event that keeps failing would hold up
 * all the others. The events of such a gateway have the flag PAYMENT_KEEP. If the ledger rejects
 * such an event, it normally stores ("keeps") the event, and the gateway gets a success. An example
 * is a refund that arrives before its payment.
 *
 * If the event lacked a transaction or a currency, the API submits it again once that exists
 * (api/shard/kept.h). Events are idempotent, so the event counts once however often that happens.
 * An event with any other cause waits for staff.
 *
 * COMMAND_KEPT_RETRIED reports the result of such an attempt. It has the event's number as `name`,
 * the event's `id`, and the u16 verdict as `payload`. A success ends the kept event, and a
 * rejection becomes the event's new cause. With COMMAND_KEPT_DISMISS, staff end the event whose
 * number is `name`, and give a `reason`.
 *
 * QUERY_KEPT lists up to `limit` events with a number above `seq`, oldest first. `principal`
 * selects a gateway, and `id` with it the events of one payment.
 * QUERY_DISPUTE returns the payment of the dispute `id` at the gateway `principal`, or nothing.
 *
 * All functions are pure. Decoded slices borrow. */
#ifndef FLORIN_DIALECT_KEPT_H
#define FLORIN_DIALECT_KEPT_H

#include "statemachine/types/dialect/payment.h"

constexpr int KEPT_MAX = 2000; /* on one shard */

struct kept_event {
    uint64_t number; /* counts a shard's kept events, from 1 */
    uint64_t at_ms;
    enum verdict cause;
    enum payment_event event;
    unsigned flags; /* bits of enum payment_flag */
    struct slice gateway, id, original, player, currency, reason;
    struct decimal amount;
};

/* The event that a COMMAND_PAYMENT reports, without number, time and cause. */
struct kept_event kept_event_of(const struct command *c);
/* Ignores number, time and cause. */
bool kept_events_equal(const struct kept_event *a, const struct kept_event *b);

/* The id of the payment that the event is about. With PAYMENT_OF_DISPUTE, this is the id of a
 * dispute instead. */
static inline struct slice kept_payment(const struct kept_event *k)
{
    return k->original.len > 0 ? k->original : k->id;
}

/* "payment", "refund", "chargeback" and so on. */
const char *kept_event_type(const struct kept_event *k);

void kept_event_append(struct bytes *out, const struct kept_event *k);
/* Sets in->failed on malformed input. */
struct kept_event kept_event_take(struct cursor *in);

/* For COMMAND_KEPT_RETRIED. */
bool kept_command_valid(const struct command *c);

#endif
