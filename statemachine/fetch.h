/* Prefetching: reads ahead what deciding a command will read, so that the main loop need not wait
 * for the disk.
 *
 * Each part is a chain of lookups, such as a reference, its bet, that bet's record and its round.
 * 1. On the main loop, state_lacks follows each chain as far as the rows are in memory, and returns
 *    the parts that would need the store.
 * 2. On another thread, state_fetch follows those chains in a view of the store, which brings their
 *    pages into the page cache.
 *
 * No decision depends on either function, so both ignore faults. Call them only between commands,
 * because they invalidate the slices from earlier reads of the state. */
#ifndef FLORIN_FETCH_H
#define FLORIN_FETCH_H

#include "statemachine/state/state.h"

enum fetch_part {
    FETCH_RECORDS = 1 << 0, /* the player, with the balance, bonus and limits */
    FETCH_SESSION = 1 << 1,
    FETCH_ROUND = 1 << 2,
    /* Of the command, and of each of its items or steps. */
    FETCH_ID = 1 << 3,
    FETCH_TARGET = 1 << 4, /* the bet of a win, or the original of a rollback */
    FETCH_REFERENCE = 1 << 5,
};

/* The parts that are neither in memory nor ruled out by the filter of ids. Main loop. */
unsigned state_lacks(const struct state *s, const struct command *c);

/* Looks up these parts, on the thread that owns the view. */
void state_fetch(const struct state *view, const struct command *c, unsigned parts);

#endif
