/* Collects the changes of many buckets in memory, so that a series is read and written once per
 * batch, and its history in one place. A bounded hash table with linear probing, which takes at
 * most 54 MiB. One thread. */
#ifndef FLORIN_ROLLUP_H
#define FLORIN_ROLLUP_H

#include "node/reporting/database/database.h"

struct rollup;

/* Borrows the connection. */
struct rollup *rollup_new(struct database *db);
/* Discards whatever was not flushed. */
void rollup_free(struct rollup *rollup);

/* Prepares for changes to `n_series` series in `bucket`, and for two events of each kind. Buckets
 * must not decrease. Returns false if that would take long; it succeeds after rollup_make_room. */
bool rollup_reserve(struct rollup *rollup, int64_t bucket, size_t n_series);

/* Adds to a series. Only the `measures` (MEASURE_BITs) of `change` are read. */
void rollup_add(struct rollup *rollup, const struct series_key *key, const struct sums *change,
                uint64_t measures);

/* Buffers an event for open_bets_update. Its provider and segment are copied from `stakes`, the key
 * of the entry's SERIES_STAKES. It takes that series. */
void rollup_add_round_event(struct rollup *rollup, struct round_event event,
                            struct series_key stakes);

/* Buffers an event for stakes_update. It takes one series, whose key is copied. */
void rollup_add_stake_event(struct rollup *rollup, struct stake_event event);

/* Cancels the bets that have ended. Writes the series only if a reservation has failed for them. */
void rollup_make_room(struct rollup *rollup);

/* Writes everything. */
void rollup_flush(struct rollup *rollup);

#endif
