/* Turns ledger entries into report figures: changes to series, exceptions, and events of rounds and
 * stakes.
 *
 * Movements of money come from an entry's postings, never from its `amount`, which omits shortfalls
 * and debts. In a player's entry, each side of a posting, other than the player's own and those of
 * bonus accounts, counts as one movement. So the movements of such an entry without bonus funds add
 * up to the change of the player's balance, if outflows such as bets are subtracted. For example,
 * the rollback of a win of 100, of which the house covers 30, lowers wins by 100, raises shortfalls
 * by 30, and lowers the balance by 70.
 *
 * One thread. */
#ifndef FLORIN_INDEXER_H
#define FLORIN_INDEXER_H

#include "node/reporting/rollup.h"
#include "statemachine/types/feed.h"

/* Indexes the entry after the database's position and advances the position. An entry that does
 * not continue the hash chain invalidates the database. Flush the rollup before a commit.
 * Returns false, and does nothing, if rollup_make_room must be called first. */
bool indexer_add(struct database *db, struct rollup *rollup, const struct feed_entry *entry);

#endif
