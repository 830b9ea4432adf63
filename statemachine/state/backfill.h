/* The backfill builds the secondary indexes (index.h) for the data that was written at feature
 * level 1.
 *
 * Indexing a large ledger at once would stall the cluster. Apply therefore does a bounded step with
 * each log entry, and a larger step with an upgrade or a COMMAND_REINDEX. The progress is
 * replicated state, so rules may depend on it. Sessions are indexed first, and then the ledger from
 * its newest record down. On the way, the backfill also notes each session under its player and
 * provider (profile.h), and counts each win at its bet (settlement.h). Loop thread. */
#ifndef FLORIN_BACKFILL_H
#define FLORIN_BACKFILL_H

#include "statemachine/state/index.h"

/* Indexes up to `rows` (> 0) more sessions and records. Does nothing at level 1, or once all are
 * indexed. Must not be called within a draft. Returns 0, or -1 if the replica is broken. */
[[nodiscard]] int backfill_step(struct state *s, size_t rows, struct fault *fault);

#endif
