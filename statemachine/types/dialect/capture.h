/* Partial captures (feature level 3).
 *
 * A gateway may release the uncaptured part of an authorization with what looks like a refund. The
 * deposit is only the captured part, so that refund must not move money. Hints identify it.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_DIALECT_CAPTURE_H
#define FLORIN_DIALECT_CAPTURE_H

#include "statemachine/types/command.h"

enum { CAPTURE_REFUNDS_MAX = 16, CAPPED_REFUNDS_MAX = 32 };

/* The reason of the reversal that bars or undoes the release. */
#define CAPTURE_REASON "uncaptured"
/* The reason of a capped refund of captured money. Any other may end an authorization instead. */
#define CAPPED_REFUND_REASON "REFUND"

/* May follow PAYMENT_RECEIVED or PAYMENT_REFUNDED in the payload. A refund matches its payment if
 * it has the uncaptured amount, and is automatic or names the payment's request. */
struct capture_hint {
    struct decimal uncaptured; /* zero for a refund */
    struct slice request;      /* the call to the gateway that made it; empty if unknown */
    bool automatic;            /* no call made it */
    uint32_t made_s;           /* the gateway's Unix time of a refund; 0 if unknown */
};

/* Values are stored. */
enum capture_role {
    CAPTURE_CANDIDATE = 0,
    CAPTURE_RELEASE = 1,
    CAPTURE_FAILED_RELEASE = 2,
};

/* What is remembered of an event with a hint. */
struct capture_note {
    struct slice id, currency, request;
    int64_t amount_minor; /* uncaptured or refunded */
    bool automatic;
    enum capture_role role; /* of a refund */
    uint32_t made_s;
};

/* What is remembered of a refund with PAYMENT_CAPPED. See rules/dialect/refund_cap.c. */
struct capped_refund {
    struct slice id;
    int64_t amount_minor, taken_minor; /* as reported, and what the ledger holds under its id */
    bool failed, uncaptured;
};

/* All that is remembered of a payment's refunds. It moves with the payment between shards. */
struct capture {
    struct capture_note payment; /* zero until the gateway reports a partial capture */
    struct capture_note refunds[CAPTURE_REFUNDS_MAX];
    struct capped_refund capped[CAPPED_REFUNDS_MAX];
    unsigned n_refunds, n_capped;
    bool captured; /* PAYMENT_CAPTURED has come */
    bool doubted;  /* staff may have corrected the payment, so they decide its further refunds */
};

void capture_hint_append(struct bytes *out, const struct capture_hint *hint);
struct capture_hint capture_hint_take(struct cursor *in);

/* NULL if the payment has no such refund. */
struct capped_refund *capture_find_capped(struct capture *capture, struct slice id);

void capture_append(struct bytes *out, const struct capture *capture);
/* Empty input gives an empty capture. False if it is malformed. */
bool capture_decode(struct slice encoded, struct capture *capture);

#endif
