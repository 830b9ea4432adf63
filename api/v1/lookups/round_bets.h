/* Collects the bets of a round that a win under another round may name, at most 1,000. One worker
 * thread. */
#ifndef FLORIN_LOOKUPS_ROUND_BETS_H
#define FLORIN_LOOKUPS_ROUND_BETS_H

#include "api/v1/listing.h"

/* Begins all zero. Both lists have u64 seqs. */
struct round_bets {
    struct bytes followed, open;
};

/* Takes any item of a LIST_ROUND. */
void round_bets_note(struct round_bets *bets, const struct listed *listed);
/* The seqs for listing_run_references, borrowed from `bets`. Call it once, after the last item. */
const struct bytes *round_bets_followed(struct round_bets *bets);
void round_bets_release(struct round_bets *bets);

#endif
