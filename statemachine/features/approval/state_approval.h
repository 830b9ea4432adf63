/* TABLE_APPROVAL: approvals, and what each principal has used of its allowance.
 *
 *   'a', u64 big-endian number          the approval
 *   'n', 32-byte operation name         u64 number of the newest approval for that operation
 *   'q'                                 the queue: u64 last number, then u64 numbers, ascending
 *   'u', u32 day, text principal, currency    i64 minor units
 *
 * The queue has every pending approval, and may have some that have ended. Return values, borrowing
 * and threads are as in state.h.
 *
 * An approval is: u64 number, u8 status, u16 result code; u64 times of the request, the expiry and
 * the decision, and the u64 seq of its last record; the strings id, requester, the requester's key
 * and decider; and the decision's reason, the charge and the encoded command, each behind a u32
 * length. The charge is u8 unbounded; the strings player, debit account and credit account; and a
 * u8 count of amounts, each a string currency, a u8 scale and an i128. From level 5, the charge of
 * a payment that forfeits a bonus ends with that bonus's string id and i64 funds. */
#ifndef FLORIN_STATE_APPROVAL_H
#define FLORIN_STATE_APPROVAL_H

#include "statemachine/state/hooks.h"
#include "statemachine/types/staff/approval.h"

struct approval_queue {
    uint64_t last; /* the highest number in use */
    unsigned n;
    uint64_t numbers[PENDING_MAX];
};

/* Returns 0 or -1. Every number up to the queue's `last` exists, so a missing row is damage. */
[[nodiscard]] int state_approval(const struct state *s, uint64_t number, struct approval *a,
                                 struct fault *fault);
[[nodiscard]] int state_approval_by_id(const struct state *s, struct slice id, struct approval *a,
                                       struct fault *fault);
[[nodiscard]] int state_approval_by_name(const struct state *s, const uint8_t name[HASH_BYTES],
                                         struct approval *a, struct fault *fault);
/* *a may borrow from the row that this call replaces. Its slices are then invalid afterwards. */
void state_put_approval(struct state *s, const struct approval *a);
void state_name_approval(struct state *s, const uint8_t name[HASH_BYTES], uint64_t number);

/* 0 or -1. */
[[nodiscard]] int state_approval_queue(const struct state *s, struct approval_queue *queue,
                                       struct fault *fault);
void state_put_approval_queue(struct state *s, const struct approval_queue *queue);

/* Finds a pending approval whose operation would confirm the player's withdrawal `id`. */
[[nodiscard]] int state_waiting_confirmation(const struct state *s, struct slice player,
                                             struct slice id, struct approval *a,
                                             struct fault *fault);

/* Reads how much of its allowance the principal has used on this shard, on the current UTC day of
 * ledger time. Usage on other shards does not count. Each day has its own row, so a day to which a
 * clock reset returns keeps its usage. Returns 0 or -1. */
[[nodiscard]] int state_allowance_used(const struct state *s, struct slice principal,
                                       struct slice currency, int64_t *used_minor,
                                       struct fault *fault);
void state_put_allowance_used(struct state *s, struct slice principal, struct slice currency,
                              int64_t used_minor);

#endif
