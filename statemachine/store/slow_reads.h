/* Lets a query that waits for the disk run in slices, whatever its type.
 *
 * The caller's meter says when a slice is over. The next store read then fails, and the query
 * unwinds as it does after any failed read. Later it runs again from its start, on the state as it
 * is then. What the disk has delivered is kept here, so each run gets further. The last run is an
 * ordinary query on one state, and gives the same answer as without slices.
 *
 * Commands neither pause nor read what is kept. Loop thread. */
#ifndef FLORIN_SLOW_READS_H
#define FLORIN_SLOW_READS_H

#include "statemachine/store/changes.h"

enum { SLOW_READS_BYTES = 16 << 20 }; /* beyond this, the next slice starts with nothing kept */

/* Starts as {0}. */
struct slow_reads {
    struct changes *kept;           /* by kind of read, table and key; NULL: nothing is kept */
    const struct read_meter *meter; /* during a slice; else NULL */
    bool paused;                    /* the meter has refused a read of this slice */
    bool wanted;                    /* a query has paused since the last checkpoint */
};

/* A store's get or seek, with its result. */
struct store_read {
    enum store_table table;
    bool is_seek;
    struct slice key;
    struct slice found, value; /* `found` only of a seek */
};

/* Reads during a slice: 1, 0 or -1, as the store does. The result borrows as the store's does, and
 * at most until the next slow_reads_forget. */
int slow_reads_read(struct slow_reads *s, const struct store *store,
                    const uint8_t hash_key[CHANGES_HASH_KEY_BYTES], struct store_read *read,
                    struct fault *fault);

/* The store now shows `written` too: drops the results that this may have changed, or all of them
 * if no query has paused since the last call. */
void slow_reads_renew(struct slow_reads *s, const struct changes *written,
                      const uint8_t hash_key[CHANGES_HASH_KEY_BYTES]);

bool slow_reads_is_full(const struct slow_reads *s);
void slow_reads_forget(struct slow_reads *s); /* frees all memory */

#endif
