/* The part of the ledger feed that tells of changed plays (feature level 11). Returns 0 or -1. Any
 * thread that may read the state. */
#ifndef FLORIN_FEED_PLAY_H
#define FLORIN_FEED_PLAY_H

#include "statemachine/state/state.h"
#include "statemachine/types/feed.h"

/* Sets may_stand_for_play and play in the entry's context. */
int feed_describe_changed_play(const struct state *s, struct feed_entry *entry,
                               struct fault *fault);

#endif
