/* The data types of kept events; kept.h has the contract.
 *
 * The ledger has rejected a kept event, but its gateway has had a success and need not send it
 * again. The row therefore has the fields from which the API rebuilds the command. A second
 * delivery of an event that is still waiting is recognized by kept_events_equal, and is not kept
 * twice.
 *
 * Not every rejected event is kept (rules/dialect/kept.c). The gateway gets an error, and must
 * retry, if the rejection is temporary or KEPT_MAX events are waiting. While a restored cluster
 * reopens, only an event that lacks its transaction or needs a review is kept. */
#include "statemachine/types/dialect/kept.h"

#include "statemachine/types/texts.h"

static const char *const types[PAYMENT_NOTICE + 1] = {
    [PAYMENT_RECEIVED] = "payment",
    [PAYMENT_REFUNDED] = "refund",
    [PAYMENT_DISPUTED] = "chargeback",
    [PAYMENT_REINSTATED] = "reversal",
    [PAYMENT_REFUND_FAILED] = "refund_failure",
    [PAYMENT_CAPTURED] = "capture",
    [PAYMENT_NOTICE] = "notice",
};

struct kept_event kept_event_of(const struct command *c)
{
    return (struct kept_event){.event = (uint8_t)c->payload.base[0],
                               .flags = payment_flags(c),
                               .gateway = c->principal,
                               .id = c->id,
                               .original = c->original,
                               .player = c->player,
                               .currency = c->currency,
                               .reason = c->reason,
                               .amount = c->amount};
}

bool kept_events_equal(const struct kept_event *a, const struct kept_event *b)
{
    return a->event == b->event && a->flags == b->flags && slice_equal(a->gateway, b->gateway) &&
           slice_equal(a->id, b->id) && slice_equal(a->original, b->original) &&
           slice_equal(a->player, b->player) && slice_equal(a->currency, b->currency) &&
           slice_equal(a->reason, b->reason) &&
           decimal_at_largest_scale(a->amount) == decimal_at_largest_scale(b->amount);
}

const char *kept_event_type(const struct kept_event *k)
{
    return k->event <= PAYMENT_NOTICE ? types[k->event] : NULL;
}

void kept_event_append(struct bytes *out, const struct kept_event *k)
{
    bytes_append_u64(out, k->number);
    bytes_append_u64(out, k->at_ms);
    bytes_append_u16(out, (uint16_t)k->cause);
    bytes_append_u8(out, (uint8_t)k->event);
    bytes_append_u8(out, (uint8_t)k->flags);
    text_append(out, k->gateway);
    text_append(out, k->id);
    text_append(out, k->original);
    text_append(out, k->player);
    text_append(out, k->currency);
    text_append(out, k->reason);
    bytes_append_u64(out, (uint64_t)k->amount.digits);
    bytes_append_u8(out, k->amount.after_point);
}

struct kept_event kept_event_take(struct cursor *in)
{
    struct kept_event k;

    k.number = cursor_u64(in);
    k.at_ms = cursor_u64(in);
    k.cause = (enum verdict)cursor_u16(in);
    k.event = cursor_u8(in);
    k.flags = cursor_u8(in);
    k.gateway = text_take_id(in);
    k.id = text_take_long_id(in);
    k.original = text_take_long_id(in);
    k.player = text_take_long_id(in);
    k.currency = text_take_id(in);
    k.reason = text_take_id(in);
    k.amount.digits = (int64_t)cursor_u64(in);
    k.amount.after_point = cursor_u8(in);
    in->failed |=
        kept_event_type(&k) == NULL || k.amount.digits < 0 || k.amount.after_point > SCALE_MAX;
    return k;
}

bool kept_command_valid(const struct command *c)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);

    return c->payload.len == 2 && verdict_known(cursor_u16(&in));
}
