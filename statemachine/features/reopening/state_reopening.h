/* TABLE_REOPENING: the phase of a restored cluster, and what it has rejected since it closed.
 *
 *   "phase"                         a struct reopening, cached in s->reopening
 *   'r', u32 closing, u64 number    a struct rejection
 *   'n', u32 closing, its name      u64 the rejection's number
 *   'p', u32 closing, player        u8 1: see state_was_unrestricted
 *   'w', u32 closing, u64 seq       u16 the check that this record failed; the seq is big-endian
 *   'a', u32 zero, a payment's name u64 seq of another principal's record of that payment
 *
 * The store deletes nothing, so each closing has rows of its own. Return values and threads are as
 * in state.h. Dropping a draft does not take back the cached row. A caller whose draft may change
 * the phase or the rejections must save and restore s->reopening, as preview.c does. */
#ifndef FLORIN_STATE_REOPENING_H
#define FLORIN_STATE_REOPENING_H

#include "statemachine/state/hooks.h"
#include "statemachine/types/reopening/rejection.h"

/* Identifies a transaction on the list of rejections. All of its retries have the same name. */
struct rejection_name {
    struct id_space ids;
    struct slice provider; /* of a staff command */
    struct slice id;
    uint8_t step; /* tells apart the commands that share an id; 0 if the id is the command's own */
};

/* The step of the further names that a call of several items gets, one for the id of each item. */
constexpr int STEP_OF_ITEM = 127;

/* A record that was booked although it failed a check. */
struct waived {
    uint64_t seq;
    enum verdict check;
};

void state_put_reopening(struct state *s);

/* `number` is from 1 to s->reopening.listed. 0 or -1. */
[[nodiscard]] int state_rejection(const struct state *s, uint64_t number, struct rejection *r,
                                  struct fault *fault);
/* Finds the number of the unresolved rejection that has this name. */
[[nodiscard]] int state_find_rejection(const struct state *s, const struct rejection_name *name,
                                       uint64_t *number, struct fault *fault);
/* Gives a rejection one more name. */
void state_name_rejection(struct state *s, const struct rejection_name *name, uint64_t number);
/* Lists or updates a rejection, or notes that the list is full. 0 or -1. */
[[nodiscard]] int state_add_rejection(struct state *s, const struct rejection_name *name,
                                      const struct rejection *r, struct fault *fault);
/* Marks the rejection with this name as resolved, if there is one. Returns 0 or -1. */
[[nodiscard]] int state_resolve_rejection(struct state *s, const struct rejection_name *name,
                                          struct fault *fault);

void state_put_waived(struct state *s, struct waived waived);
/* Reads up to `most` waived checks, from record `from_seq` on. Returns their number, or
 * -1. */
[[nodiscard]] int state_list_waived(const struct state *s, uint64_t from_seq, struct waived *out,
                                    unsigned most, struct fault *fault);

/* Whether resend_note_player has found the player active since the cluster closed: 1, 0 or -1. */
[[nodiscard]] int state_was_unrestricted(const struct state *s, struct slice player,
                                         struct fault *fault);
void state_put_unrestricted(struct state *s, struct slice player);

#endif
