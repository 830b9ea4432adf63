/* Turns ledger entries into report figures. Amounts come from postings, never from an entry's
 * `amount`, which omits shortfalls and debts. One thread. */
#ifndef FLORIN_INDEXER_H
#define FLORIN_INDEXER_H

#include "node/reporting/rollup.h"
#include "statemachine/types/feed.h"

/* Indexes the entry after the database's position and advances the position. An entry that does
 * not continue the hash chain invalidates the database. Flush the rollup before a commit.
 * Returns false, and does nothing, if rollup_make_room must be called first. */
bool indexer_add(struct database *db, struct rollup *rollup, const struct feed_entry *entry);

#endif
