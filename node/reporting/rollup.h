/* Collects the changes of one bucket in memory, so that a series is written once per batch instead
 * of once per entry. A bounded hash table with linear probing, which takes at most 52 MiB. One
 * thread. */
#ifndef FLORIN_ROLLUP_H
#define FLORIN_ROLLUP_H

#include "node/reporting/database/database.h"

struct rollup;

/* Borrows the connection. */
struct rollup *rollup_new(struct database *db);
/* Discards whatever was not flushed. */
void rollup_free(struct rollup *rollup);

/* Prepares for changes to `n_series` series in `bucket`, and for two events of each kind. Returns
 * false if the rollup is full or holds another bucket; it succeeds after rollup_make_room. */
bool rollup_reserve(struct rollup *rollup, int64_t bucket, size_t n_series);

/* Adds to a series. Only the `measures` (MEASURE_BITs) of `change` are read. */
void rollup_add(struct rollup *rollup, const struct series_key *key, const struct sums *change,
                uint64_t measures);

/* Buffers an event for open_bets_update. */
void rollup_add_round_event(struct rollup *rollup, const struct round_event *event);

/* Buffers an event for stakes_update. It takes one series, whose key is copied. */
void rollup_add_stake_event(struct rollup *rollup, struct stake_event event);

/* Cancels the bets that have ended. Writes the series only if a reservation has failed for them. */
void rollup_make_room(struct rollup *rollup);

/* Writes everything. */
void rollup_flush(struct rollup *rollup);

#endif
