/* A handover (feature level 3) moves an unallocated payment to the shard of the player who is to
 * get it. The payment takes along everything that its later events depend on, so one shard decides
 * all those events as a single cluster would.
 *
 * 1. The old shard reserves the payment, which freezes it.
 * 2. The new shard, the holder, commits the handover, and books the remaining money in.
 * 3. The old shard commits it too, books the money out, and keeps the handover as a pointer.
 *
 * No step depends on the player, so a handover is never aborted, and an interrupted one is resumed.
 * A commit can be repeated, because a shard ignores a generation that it has passed. See
 * docs/internals/sharding.md.
 *
 * All functions are pure. Decoded slices borrow; the take functions set in->failed on bad input. */
#ifndef FLORIN_TYPES_HANDOVER_H
#define FLORIN_TYPES_HANDOVER_H

#include "statemachine/types/dialect/payment.h"
#include "statemachine/types/shard/shard.h"

constexpr int HANDOVER_ENTRIES_MAX = 400; /* so that a handover fits in a command */

/* The first byte of the payload of COMMAND_HANDOVER. Values are in the log. */
enum handover_step {
    /* A u8 shard follows. Freezes payment `id` of gateway `principal`, and returns the handover. */
    HANDOVER_RESERVE = 1,
    /* A handover follows. Its holder books the payment in. After that, the other shards book the
     * payment out. */
    HANDOVER_COMMIT = 2,
    /* Continues the search for the payment's records from below level 3, which a reservation has
     * begun (struct handover_index in state/state_handover.h). */
    HANDOVER_INDEX = 3,
};

/* Stands in for one `unallocated` record on the payment's later shards, which need it to recognize
 * a repeated event or to reverse that record. */
struct handover_entry {
    struct slice id;
    struct slice metadata;  /* of a refund or chargeback: its type and full amount */
    int64_t returned_minor; /* what its reversals have returned */
};

/* Immutable once it is reserved. */
struct handover {
    uint32_t generation; /* counts the payment's handovers, from 1 */
    unsigned holder;     /* the shard that gets the payment */
    uint64_t former;     /* the set of shards that had it before */
    struct unallocated payment;
    struct slice capture; /* encoded, or empty */
    struct slice entries; /* encoded; they end the encoding */
};

/* A shard's part in the latest handover of a payment that it knows of. Values are stored. */
enum handover_state {
    HANDOVER_NONE = 0,
    HANDOVER_RESERVED = 1, /* the money is still here, and frozen */
    HANDOVER_SENT = 2,
    HANDOVER_RECEIVED = 3,
};

/* QUERY_HANDOVER names a payment by `principal` and `id`, or by its position `seq` (from 1) among
 * the shard's handovers. The answer is a u8 state and, unless that is HANDOVER_NONE, the handover.
 * If the query has neither `id` nor `seq`, the answer is a u8 that is 1 while HANDOVER_INDEX has
 * work left. */

void handover_entry_append(struct bytes *out, const struct handover_entry *entry);
struct handover_entry handover_entry_take(struct cursor *in);
void handover_append(struct bytes *out, const struct handover *handover);
struct handover handover_take(struct cursor *in);
bool handover_command_valid(const struct command *c);

#endif
