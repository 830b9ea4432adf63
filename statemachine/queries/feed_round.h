/* The part of a feed entry that finds stuck rounds and open stakes.
 *
 * Nodes read an entry at different times, and must still agree once they have read all. A round
 * with a leg reports its current state, so its last entry decides. An older round reports changes
 * that depend only on the ledger. */
#ifndef FLORIN_FEED_ROUND_H
#define FLORIN_FEED_ROUND_H

#include "statemachine/queries/feed_window.h"

/* The effect of `r`. `member` names the round: the subject of `r`, or its bet. 0 or -1. */
int feed_describe_round(const struct feed_window *w, const struct record *subject,
                        const struct record *member, const struct record *r, struct feed_round *out,
                        struct fault *fault);

/* Sets the context's `stake`, `closes` and `in_old_round`, for the same arguments. 0 or -1. */
int feed_describe_stakes(const struct feed_window *w, const struct record *subject,
                         const struct record *member, struct feed_entry *entry,
                         struct fault *fault);

/* Amends the two above if the provider sends a credit for each bet, so that one credit does not end
 * the round's other stakes. `bet` is the earlier bet that the subject names, or NULL. 0 or -1. */
int feed_describe_own_bet(const struct feed_window *w, const struct record *subject,
                          const struct record *member, const struct record *bet,
                          struct feed_entry *entry, struct fault *fault);

/* Sets context->promotional, which depends only on the records before the subject. 0 or -1. */
int feed_describe_promotion(const struct feed_window *w, const struct record *subject,
                            const struct record *bet, struct feed_context *context,
                            struct fault *fault);

#endif
