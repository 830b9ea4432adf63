/* Partial captures (feature level 3).
 *
 * A gateway may capture only a part of an authorization, and report the release of the rest like a
 * refund. If 100 are authorized and 60 captured, the deposit is 60, and the "refund" of the other
 * 40 must not take money from the player. The dialect adds a hint to both events, by which
 * rules/dialect/partial_capture.c tells that release from a real refund.
 *
 * The same row holds a payment's capped refunds, which together never take more than the payment
 * (rules/dialect/refund_cap.c).
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_DIALECT_CAPTURE_H
#define FLORIN_DIALECT_CAPTURE_H

#include "statemachine/types/command.h"

enum { CAPTURE_REFUNDS_MAX = 16, CAPPED_REFUNDS_MAX = 32 };

/* The reason in the reversal that cancels a release. The reversal undoes a release that was booked
 * as a refund, and otherwise keeps it from being booked. */
#define CAPTURE_REASON "uncaptured"
/* The reason in a capped refund of captured money. An event with any other reason may only be the
 * end of an authorization. */
#define CAPPED_REFUND_REASON "REFUND"

/* A hint may follow PAYMENT_RECEIVED or PAYMENT_REFUNDED in the payload. A refund can be the
 * payment's release if its amount is the uncaptured amount, and it is either automatic or names the
 * same request as the payment. */
struct capture_hint {
    struct decimal uncaptured; /* zero for a refund */
    struct slice request;      /* the call to the gateway that caused the event, or empty */
    bool automatic;            /* no call to the gateway caused the event */
    uint32_t made_s;           /* the gateway's Unix time of a refund; 0 if unknown */
};

/* What a refund has turned out to be. Values are stored. */
enum capture_role {
    /* Not taken for the release so far. */
    CAPTURE_CANDIDATE = 0,
    CAPTURE_RELEASE = 1,
    /* Was taken for the release, but then failed, so it was a real refund of the same amount. */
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
    int64_t amount_minor, taken_minor; /* as reported, and as the gateway's events have booked it */
    bool failed, uncaptured;
};

/* The row of one payment. It moves with the payment between shards. */
struct capture {
    struct capture_note payment; /* zero until the gateway reports a partial capture */
    struct capture_note refunds[CAPTURE_REFUNDS_MAX];
    struct capped_refund capped[CAPPED_REFUNDS_MAX];
    unsigned n_refunds, n_capped;
    bool captured; /* the gateway has reported PAYMENT_CAPTURED */
    /* A capture contradicted the payment or another event, so staff may have corrected the payment
     * by hand. Its further capped refunds are left to staff. */
    bool doubted;
};

void capture_hint_append(struct bytes *out, const struct capture_hint *hint);
struct capture_hint capture_hint_take(struct cursor *in);

/* NULL if the payment has no such refund. */
struct capped_refund *capture_find_capped(struct capture *capture, struct slice id);

void capture_append(struct bytes *out, const struct capture *capture);
/* Empty input gives an empty capture. False if it is malformed. */
bool capture_decode(struct slice encoded, struct capture *capture);

#endif
