/* The write buffer of the indexer. It collects the changes of many buckets in memory, so that a
 * series is usually read and written once for a whole batch, and not once for each entry. It also
 * buffers the events of bets and results, so that most bets end before they are written.
 *
 * The buffer takes about 66 MiB. Writing it out is slow, and the indexer runs inside a scan of the
 * feed, which must be brief. So the indexer reserves room before each entry. If that fails, the
 * caller ends the scan, calls rollup_make_room, and continues with the same entry.
 *
 * One thread. */
#ifndef FLORIN_ROLLUP_H
#define FLORIN_ROLLUP_H

#include "node/reporting/database/database.h"

struct rollup;

/* After rollup_make_room, the events of so many bets and wins fit. */
constexpr int ROLLUP_ENTRIES = 96000;

/* Borrows the connection. */
struct rollup *rollup_new(struct database *db);
/* Discards whatever was not flushed. */
void rollup_free(struct rollup *rollup);

/* Prepares for one entry: changes to `n_series` series in `bucket`, and two events of each kind.
 * Buckets must not decrease. Returns false if making room would take long. The call then succeeds
 * after rollup_make_room. */
bool rollup_reserve(struct rollup *rollup, int64_t bucket, size_t n_series);

/* Adds to a series. Only the `measures` (MEASURE_BITs) of `change` are read. */
void rollup_add(struct rollup *rollup, const struct series_key *key, const struct sums *change,
                uint64_t measures);

/* Buffers an event for open_bets_update. The event's provider and segment are copied from `stakes`,
 * the key of the entry's SERIES_STAKES. This uses one of the reserved series. */
void rollup_add_round_event(struct rollup *rollup, struct round_event event,
                            struct series_key stakes);

/* Buffers an event for stakes_update, and copies its key. This uses one of the reserved series. */
void rollup_add_stake_event(struct rollup *rollup, struct stake_event event);

/* Drops the buffered bets that have ended, and may write the others. Flushes the whole buffer if it
 * has no room for as many series as the last reservation asked for. */
void rollup_make_room(struct rollup *rollup);

/* Writes everything. */
void rollup_flush(struct rollup *rollup);

#endif
