/* The state of handovers (feature level 3), in TABLE_DIALECT with the keys of state_dialect.h:
 *
 *   'h' gateway, payment   u8 state, and the latest handover that this shard knows of
 *   'n' gateway, payment   the ids of the payment's records, booked here or brought by a handover,
 *                          except the records that move it between shards
 *   'e' gateway, id        the payment's id, and an entry that a handover has brought
 *   'l' u64                gateway and payment at this position of the list; for 0, its length
 *   'i'                    struct handover_index
 *
 * An unsharded cluster has only 'n'. Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_HANDOVER_H
#define FLORIN_STATE_HANDOVER_H

#include "statemachine/state/state_dialect.h"
#include "statemachine/types/shard/handover.h"

/* Both return an enum handover_state, or -1. With HANDOVER_NONE, *handover is zero. */
[[nodiscard]] int state_handover(const struct state *s, struct slice gateway, struct slice payment,
                                 struct handover *handover, struct fault *fault);
[[nodiscard]] int state_handover_at(const struct state *s, uint64_t position,
                                    struct handover *handover, struct fault *fault);
/* Stores the handover, and adds its payment to the end of the list ('l'). 0 or -1. */
[[nodiscard]] int state_put_handover(struct state *s, enum handover_state state,
                                     const struct handover *handover, struct fault *fault);

/* *ids is a sequence of texts. It stops growing at one more than HANDOVER_ENTRIES_MAX, which shows
 * that the payment has too many records for a handover. Both functions return 0 or -1. */
[[nodiscard]] int state_entry_ids(const struct state *s, struct slice gateway, struct slice payment,
                                  struct cursor *ids, struct fault *fault);
[[nodiscard]] int state_add_entry_id(struct state *s, struct slice gateway, struct slice payment,
                                     struct slice id, struct fault *fault);

struct carried_entry {
    struct slice payment;
    struct handover_entry entry;
};

/* Finds an entry that a handover has brought. If a payment has left this shard and come back, the
 * shard may also have its own record under that id. The carried entry is then the newer of the
 * two. */
[[nodiscard]] int state_carried(const struct state *s, struct slice gateway, struct slice id,
                                struct carried_entry *carried, struct fault *fault);
void state_put_carried(struct state *s, struct slice gateway, const struct carried_entry *carried);

/* Level 2 wrote no 'n' rows. When an older payment is to be handed over, the rows are filled in by
 * reading the ledger backwards as far as that payment. This is the progress of that search. */
struct handover_index {
    uint64_t from_seq;   /* the records from here on are covered */
    uint64_t wanted_seq; /* the search goes back as far as this record */
};

/* 0 or -1. */
[[nodiscard]] int state_handover_index(const struct state *s, struct handover_index *index,
                                       struct fault *fault);
void state_put_handover_index(struct state *s, const struct handover_index *index);

#endif
