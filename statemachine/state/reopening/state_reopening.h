/* TABLE_REOPENING: the phase of a restored cluster, and what it has rejected since it closed.
 *
 *   "phase"                         a struct reopening, cached in s->reopening
 *   'r', u32 closing, u64 number    a struct rejection
 *   'n', u32 closing, its name      u64 the rejection's number
 *   'p', u32 closing, player        u8 1: staff changed the player, who was active before
 *
 * The store deletes nothing, so each closing has rows of its own. Return values and threads are as
 * in state.h. Nothing may be put in a draft, which could not take the cached row back. */
#ifndef FLORIN_STATE_REOPENING_H
#define FLORIN_STATE_REOPENING_H

#include "statemachine/state/state.h"
#include "statemachine/types/reopening/rejection.h"

/* What the attempts of one transaction have in common. */
struct rejection_name {
    struct id_space ids;
    struct slice provider; /* of a staff command */
    struct slice id;
    uint8_t step; /* tells apart the commands that share an id; 0 if the id is the command's own */
};

/* Fills s->reopening. 0 or -1. */
int state_load_reopening(struct state *s, struct fault *fault);
void state_put_reopening(struct state *s);

/* `number` is from 1 to s->reopening.listed. 0 or -1. */
int state_rejection(const struct state *s, uint64_t number, struct rejection *r,
                    struct fault *fault);
/* Whether an unresolved rejection has this name. */
int state_is_rejected(const struct state *s, const struct rejection_name *name,
                      struct fault *fault);
/* Lists or updates a rejection, or notes that the list is full. 0 or -1. */
int state_add_rejection(struct state *s, const struct rejection_name *name,
                        const struct rejection *r, struct fault *fault);
/* Does nothing if none is listed. 0 or -1. */
int state_resolve_rejection(struct state *s, const struct rejection_name *name,
                            struct fault *fault);

int state_was_unrestricted(const struct state *s, struct slice player, struct fault *fault);
void state_put_unrestricted(struct state *s, struct slice player);

#endif
