/* The payload of COMMAND_PAYMENT, and unallocated payments; payment.h has the contract.
 *
 * This file checks only a command's form. rules/dialect/gateway_event.c says how each event is
 * decided, and when a payment that cannot be credited is rejected instead of becoming unallocated.
 * For example, the ledger cannot express a payment whose currency is unknown, or whose amount does
 * not fit that currency's scale. And while a restored cluster reopens, a payment whose deposit is
 * rejected was probably credited before the restore, so it normally does not become unallocated
 * (features/reopening/resend.h).
 *
 * An unallocated payment's status is derived from its amounts, and is not stored. So a refunded
 * payment is open again once a failed refund has returned money to it. "Refunded" means only that
 * nothing is left and no player has been assigned, which a chargeback causes too. */
#include "statemachine/types/dialect/payment.h"

#include "statemachine/types/texts.h"

bool payment_command_hint(const struct command *c, struct capture_hint *hint)
{
    struct cursor in = cursor_of(c->payload.base, c->payload.len);
    uint8_t event = cursor_u8(&in);

    *hint = capture_hint_take(&in);
    return !in.failed && in.left == 0 &&
           event == (hint->uncaptured.digits > 0 ? PAYMENT_RECEIVED : PAYMENT_REFUNDED);
}

static bool flags_valid(const struct command *c)
{
    static const uint8_t allowed[PAYMENT_NOTICE + 1] = {
        [PAYMENT_RECEIVED] = PAYMENT_KEEP,
        [PAYMENT_REFUNDED] = PAYMENT_KEEP | PAYMENT_CAPPED | PAYMENT_UNCAPTURED,
        [PAYMENT_DISPUTED] = PAYMENT_KEEP | PAYMENT_OF_DISPUTE,
        [PAYMENT_REINSTATED] = PAYMENT_KEEP | PAYMENT_OF_DISPUTE | PAYMENT_CHECKED,
        [PAYMENT_REFUND_FAILED] = PAYMENT_KEEP | PAYMENT_CAPPED | PAYMENT_CHECKED,
        [PAYMENT_CAPTURED] = PAYMENT_KEEP,
        [PAYMENT_NOTICE] = PAYMENT_KEEP,
    };
    unsigned event = (uint8_t)c->payload.base[0], flags = payment_flags(c);

    return event <= PAYMENT_NOTICE && (flags & ~allowed[event]) == 0 &&
           ((flags & PAYMENT_OF_DISPUTE) == 0 || (flags & PAYMENT_KEEP)) && c->key.len == 0 &&
           (c->reason.len == 0 || id_valid(c->reason));
}

bool payment_command_valid(const struct command *c)
{
    bool has_money = c->currency.len > 0 && c->amount.digits > 0;
    struct capture_hint hint;
    bool has_event = c->payload.len == 2 ? flags_valid(c)
                                         : c->payload.len == 1 || payment_command_hint(c, &hint);

    switch (has_event ? c->payload.base[0] : 0) {
    case PAYMENT_RECEIVED:
        return has_money && c->original.len == 0;
    case PAYMENT_REFUNDED:
    case PAYMENT_DISPUTED:
    case PAYMENT_REFUND_FAILED:
    case PAYMENT_PARTLY_REINSTATED:
    case PAYMENT_CAPTURED:
        return has_money && c->original.len > 0;
    case PAYMENT_REINSTATED:
        return c->original.len > 0 && (has_money || (payment_flags(c) & PAYMENT_CHECKED) == 0);
    case PAYMENT_NOTICE:
        return (payment_flags(c) & PAYMENT_KEEP) != 0;
    case PAYMENT_STAFF_ASSIGN:
        return c->player.len > 0 && c->original.len == 0;
    case PAYMENT_STAFF_REFUND:
        return c->original.len == 0;
    default:
        return false;
    }
}

unsigned payment_command_level(const struct command *c)
{
    return c->payload.len > 1 ||
                   (c->payload.len == 1 && c->payload.base[0] >= PAYMENT_REFUND_FAILED)
               ? FEATURE_LEVEL_3
               : FEATURE_LEVEL_2;
}

enum unallocated_status unallocated_status(const struct unallocated *payment)
{
    if (payment->remaining_minor > 0) {
        return UNALLOCATED_OPEN;
    }
    return payment->player.len > 0 ? UNALLOCATED_ASSIGNED : UNALLOCATED_REFUNDED;
}

bool unallocated_matches(const struct unallocated *payment, uint64_t filter)
{
    if (filter == UNALLOCATED_UNRESOLVED) {
        return payment->remaining_minor > 0 || payment->unconfirmed_minor > 0;
    }
    return filter == UNALLOCATED_ANY || filter == unallocated_status(payment);
}

void unallocated_append(struct bytes *out, const struct unallocated *payment)
{
    text_append(out, payment->gateway);
    text_append(out, payment->id);
    text_append(out, payment->currency);
    text_append(out, payment->named_player);
    text_append(out, payment->player);
    text_append(out, payment->deposit);
    bytes_append_u16(out, (uint16_t)payment->cause);
    bytes_append_u8(out, payment->scale);
    bytes_append_u64(out, payment->seq);
    bytes_append_u64(out, payment->at_ms);
    bytes_append_u64(out, (uint64_t)payment->amount_minor);
    bytes_append_u64(out, (uint64_t)payment->remaining_minor);
    bytes_append_u64(out, (uint64_t)payment->unconfirmed_minor);
}

struct unallocated unallocated_take(struct cursor *in)
{
    struct unallocated payment;

    payment.gateway = text_take_id(in);
    payment.id = text_take_long_id(in);
    payment.currency = text_take(in);
    payment.named_player = text_take(in);
    payment.player = text_take(in);
    payment.deposit = text_take(in);
    payment.cause = (enum verdict)cursor_u16(in);
    payment.scale = cursor_u8(in);
    payment.seq = cursor_u64(in);
    payment.at_ms = cursor_u64(in);
    payment.amount_minor = (int64_t)cursor_u64(in);
    payment.remaining_minor = (int64_t)cursor_u64(in);
    payment.unconfirmed_minor = (int64_t)cursor_u64(in);
    in->failed |= !verdict_known(payment.cause) || payment.scale > SCALE_MAX;
    return payment;
}
