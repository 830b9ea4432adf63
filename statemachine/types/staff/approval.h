/* Approvals (feature level 3). An operation that exceeds its sender's allowance is not applied. It
 * is stored, as an encoded command, until a second person approves or rejects it, or it expires.
 * With an allowance of 100, a correction of 500 thus waits for a colleague. A bulk command, such as
 * an import, cannot wait, and is rejected instead. The approval also stores the operation's
 * *charge*, which is the money that the approver is shown and agrees to.
 * features/approval/approval.h has the guarantees.
 *
 * All functions are pure; decoded slices borrow.
 *
 * COMMAND_APPROVE and COMMAND_REJECT have the approval's id as `name`. If the operation needs a
 * claim (shard/claim.h), COMMAND_APPROVE repeats the operation as its `payload`.
 *
 * QUERY_APPROVALS with `name` returns that approval. Otherwise it lists approvals, newest first,
 * with these optional filters: below the number `seq`, in the status that `id` names, of
 * `principal`, and for `player`. A list's payload is the u32 count of pending approvals, the u64
 * `seq` of the next page or 0, and then the approvals. */
#ifndef FLORIN_TYPES_APPROVAL_H
#define FLORIN_TYPES_APPROVAL_H

#include "statemachine/types/query.h"

enum {
    APPROVAL_TTL_MS = 7 * 86400000,
    PENDING_MAX = 1000, /* approvals on one shard */
    PENDING_PER_PRINCIPAL_MAX = 100,
};

/* Values are stored: never renumber, only add. */
enum approval_status {
    APPROVAL_PENDING = 0,
    APPROVAL_APPROVED = 1,
    APPROVAL_REJECTED = 2,
    APPROVAL_EXPIRED = 3,
    APPROVAL_FAILED = 4,     /* it was approved, but the operation was rejected */
    APPROVAL_SUPERSEDED = 5, /* another request gave the operation's id its outcome */
    APPROVAL_STATUSES
};

struct charged {
    char currency[CURRENCY_CODE_MAX + 1];
    uint8_t scale;
    wide_sum amount_minor;
};

/* The value that an operation moves or releases. It owns its data. */
struct charge {
    bool unbounded; /* it also commits to an amount that is not known yet */
    uint8_t n_amounts;
    char player[ID_MAX + 1];
    char debit[ACCOUNT_TEXT_MAX], credit[ACCOUNT_TEXT_MAX]; /* empty unless all records agree */
    struct charged amounts[BALANCES_MAX];
    /* Level 5: the bonus that a payment forfeits, if any. The charge then has one amount, which
     * includes the funds of that bonus. */
    struct {
        char id[ID_MAX + 1];
        int64_t funds_minor;
    } forfeit;
};

struct approval {
    uint64_t number; /* from 1 on each shard */
    enum approval_status status;
    enum verdict verdict; /* of the operation, if it failed */
    uint64_t requested_at_ms, expires_at_ms;
    uint64_t decided_at_ms; /* 0: nobody has decided it */
    uint64_t seq;           /* of the last record that it booked, or 0 */
    struct slice id;
    struct slice requester, key;
    struct slice decider, reason;
    struct slice charge;    /* see charge_append */
    struct slice operation; /* an encoded command */
};

/* An approval's id is "SHARD-NUMBER-TAG". After a restore, a shard gives the numbers of lost
 * approvals out again. The tag comes from the request's origin, so the id of a lost approval does
 * not name the new approval of that number. */
struct slice approval_id_make(unsigned shard, uint64_t number, uint64_t origin,
                              char out[static SHORT_ID_MAX + 1]);
bool approval_id_parse(struct slice id, unsigned *shard, uint64_t *number);

/* The status at a given time. An expiry is stored only when a later command comes across it, so
 * until then the stored status still says pending. */
static inline enum approval_status approval_status_at(const struct approval *a, uint64_t clock_ms)
{
    return a->status == APPROVAL_PENDING && clock_ms >= a->expires_at_ms ? APPROVAL_EXPIRED
                                                                         : a->status;
}

const char *approval_status_name(enum approval_status status);
int approval_status_parse(struct slice text, enum approval_status *status); /* 0 or -1 */

/* The name of the command's type. For an unallocated payment, it is the name of what staff do with
 * the payment. */
const char *operation_name(const struct command *c);

/* The takers set in->failed on malformed input. docs/internals/formats.md has the bytes. */
void approval_append(struct bytes *out, const struct approval *a);
struct approval approval_take(struct cursor *in);
void charge_append(struct bytes *out, const struct charge *charge);
void charge_take(struct cursor *in, struct charge *charge); /* up to the end of `in` */

#endif
