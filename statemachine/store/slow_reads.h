/* Lets any query that waits for the disk run in slices, so that bets are served in between. See
 * docs/internals/storage.md#queries-in-slices.
 *
 * 1. The caller's meter says when a slice is over. The query's next read of the store then fails,
 *    and the query unwinds as it does after any failed read.
 * 2. The result of each read that had to wait for the disk is kept here.
 * 3. The query later runs again from its start, on the state as it is then. It finds the kept
 *    results, and so gets further unless they have been dropped.
 *
 * A checkpoint drops the kept results that it may have changed. The last run is therefore an
 * ordinary query on one state, and gives the same answer as a query without slices.
 *
 * Commands never pause, and never read the kept results. Loop thread. */
#ifndef FLORIN_SLOW_READS_H
#define FLORIN_SLOW_READS_H

#include "statemachine/store/changes.h"

constexpr int SLOW_READS_BYTES = 16
                                 << 20; /* beyond this, the next slice starts with nothing kept */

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

/* Does a read during a slice. Returns 1, 0 or -1, as the store does; -1 with s->paused set means
 * that the slice is over. The result borrows as the store's does, and at most until the next
 * slow_reads_forget. */
[[nodiscard]] int slow_reads_read(struct slow_reads *s, const struct store *store,
                                  const uint8_t hash_key[CHANGES_HASH_KEY_BYTES],
                                  struct store_read *read, struct fault *fault);

/* Call this when the store has begun to show the memtable `written`. It drops the kept results that
 * those writes may have changed. If no query has paused since the last call, it drops all
 * results. */
void slow_reads_renew(struct slow_reads *s, const struct changes *written,
                      const uint8_t hash_key[CHANGES_HASH_KEY_BYTES]);

bool slow_reads_is_full(const struct slow_reads *s);
void slow_reads_forget(struct slow_reads *s); /* frees all memory */

#endif
