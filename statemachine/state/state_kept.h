/* Kept events (feature level 3), in TABLE_DIALECT with the keys of state_dialect.h:
 *
 *   'q'               the queue, all u64: the last number given out, and then for each event that
 *                     is still kept, oldest first, its number and a hash of its payment's id
 *   'k' u64           the event with that number; once it has ended, one byte: an enum kept_state
 *   'd' gateway, id   the id of the payment that this dispute belongs to
 *
 * Return values, borrowing and threads are as in state.h. */
#ifndef FLORIN_STATE_KEPT_H
#define FLORIN_STATE_KEPT_H

#include "statemachine/state/state_dialect.h"
#include "statemachine/types/dialect/kept.h"

/* Values are stored. */
enum kept_state { KEPT_NONE = 0, KEPT_WAITING = 1, KEPT_APPLIED = 2, KEPT_DISMISSED = 3 };

/* Returns an enum kept_state, or -1. *k is valid with KEPT_WAITING. */
[[nodiscard]] int state_kept(const struct state *s, uint64_t number, struct kept_event *k,
                             struct fault *fault);

/* Replaces *k by the next waiting event after the number k->number. An empty gateway or payment
 * matches every event. Returns 1, 0 at the end, or -1. */
[[nodiscard]] int state_next_kept(const struct state *s, struct slice gateway, struct slice payment,
                                  struct kept_event *k, struct fault *fault);

/* Numbers and stores a new event. Returns 1, or 0 if `most` events are already waiting, or -1. */
[[nodiscard]] int state_add_kept(struct state *s, struct kept_event k, unsigned most,
                                 struct fault *fault);
/* Replaces a waiting event. */
void state_put_kept(struct state *s, const struct kept_event *k);
/* Takes the event out of the queue, and keeps only how it ended. 0 or -1. */
[[nodiscard]] int state_end_kept(struct state *s, uint64_t number, enum kept_state end,
                                 struct fault *fault);

[[nodiscard]] int state_dispute(const struct state *s, struct slice gateway, struct slice id,
                                struct slice *payment, struct fault *fault);
void state_put_dispute(struct state *s, struct slice gateway, struct slice id,
                       struct slice payment);

#endif
