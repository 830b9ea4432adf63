/* The payload of COMMAND_PAYMENT, and unallocated payments.
 *
 * A gateway such as Stripe reports money that has already moved, so a payment that cannot be
 * credited is normally booked all the same. If 50 arrive for an unknown player, they are booked to
 * house:unallocated. Staff can then assign the payment to a player, or refund it.
 *
 * The payload is one byte, an enum payment_event. From level 3, either a byte of flags or a hint
 * (capture.h) may follow. All functions are pure; decoded slices borrow. */
#ifndef FLORIN_DIALECT_PAYMENT_H
#define FLORIN_DIALECT_PAYMENT_H

#include "statemachine/types/command.h"
#include "statemachine/types/dialect/capture.h"
#include "statemachine/types/verdict.h"

/* Values are in the log. Each comment lists the command's main fields besides `principal`. */
enum payment_event {
    PAYMENT_RECEIVED = 1,     /* id, currency, amount, optional player */
    PAYMENT_REFUNDED = 2,     /* id of the refund, original (the payment), currency, amount */
    PAYMENT_DISPUTED = 3,     /* the same for a chargeback */
    PAYMENT_REINSTATED = 4,   /* id of the refund or chargeback that is undone, original */
    PAYMENT_STAFF_ASSIGN = 5, /* id of the payment, player, key, optional reason */
    PAYMENT_STAFF_REFUND = 6, /* id of the payment, key, optional reason */
    /* Level 3. */
    PAYMENT_REFUND_FAILED = 7,     /* undoes a refund, and has all the fields of PAYMENT_REFUNDED */
    PAYMENT_PARTLY_REINSTATED = 8, /* id of the chargeback, original, currency, and as the amount
                                      the part that stays lost */
    PAYMENT_CAPTURED = 9,          /* id, original, currency, amount; only checks the payment */
    PAYMENT_NOTICE = 10,           /* id; only staff can decide it, so it needs PAYMENT_KEEP */
};

/* Flags by which a dialect says how an event must be decided. Values are in the log. In a command
 * with flags, `reason` is either empty or the gateway's name for the event, which must be a valid
 * id. */
enum payment_flag {
    PAYMENT_KEEP = 1 << 0,       /* a rejected event may be kept and acknowledged: see kept.h */
    PAYMENT_CAPPED = 1 << 1,     /* the refunds that stand never take more than the payment */
    PAYMENT_UNCAPTURED = 1 << 2, /* with PAYMENT_CAPPED: the refund is a failed capture */
    PAYMENT_OF_DISPUTE = 1 << 3, /* with PAYMENT_KEEP: `original` is a dispute of the payment */
    PAYMENT_CHECKED = 1 << 4,    /* an undo waits for what it undoes, and must have its amount */
};

static inline unsigned payment_flags(const struct command *c)
{
    return c->payload.len == 2 ? (uint8_t)c->payload.base[1] : 0;
}

/* Metadata keys of the `unallocated` records that undo a refund or chargeback, and so return money
 * to house:unallocated. The value is the id of that refund or chargeback. */
#define UNALLOCATED_REVERSES "reverses" /* it has a record of its own */
#define UNALLOCATED_REOPENS  "reopens"  /* only staff had booked it */

/* Marks a transfer between shards. The value is the handover's generation. */
#define UNALLOCATED_HANDOVER "handover"

enum unallocated_status {
    UNALLOCATED_ANY = 0, /* only as a filter */
    UNALLOCATED_OPEN = 1,
    UNALLOCATED_ASSIGNED = 2,
    UNALLOCATED_REFUNDED = 3,
    UNALLOCATED_UNRESOLVED = 4, /* only as a filter, at level 3: open or an unconfirmed refund */
};

struct unallocated {
    struct slice gateway, id, currency;
    struct slice named_player;    /* as the gateway reported it; may be empty or unknown */
    struct slice player, deposit; /* its owner and its latest assignment; each may be empty */
    enum verdict cause;           /* why it was not credited */
    uint8_t scale;
    uint64_t seq, at_ms;
    int64_t amount_minor;
    /* The payment's share of house:unallocated. Negative if more was taken back than was paid. */
    int64_t remaining_minor;
    /* Refunds that staff have booked and the gateway has not reported yet. */
    int64_t unconfirmed_minor;
};

/* True if the command has a known event and the fields of that event. */
bool payment_command_valid(const struct command *c);
/* True if the command has a well-formed hint that suits its event. */
bool payment_command_hint(const struct command *c, struct capture_hint *hint);
/* The feature level that its payload needs. */
unsigned payment_command_level(const struct command *c);

enum unallocated_status unallocated_status(const struct unallocated *payment);
/* `filter` is an enum unallocated_status. */
bool unallocated_matches(const struct unallocated *payment, uint64_t filter);

void unallocated_append(struct bytes *out, const struct unallocated *payment);
/* Sets in->failed on malformed input. */
struct unallocated unallocated_take(struct cursor *in);

#endif
