/* The part of a feed entry from which the reports find stuck rounds and open stakes. A round is
 * stuck if its bets have waited too long for a result.
 *
 * Each node builds its own reports, and reads an entry at its own time. The nodes must still agree
 * once they have read all entries. That holds for two different reasons:
 * - For a round that was opened at level 3 or later, each entry reports the round's current state.
 *   Every node thus ends with the state after the round's last entry.
 * - For an older round, each entry reports a change that depends only on the ledger.
 *
 * If a provider sends a credit for each bet, the entries of its newer rounds report changes too,
 * bet by bet. The ledger does not record that setting, so the feed uses the current one. After a
 * change of the setting, nodes that read an entry at different times can therefore disagree.
 *
 * The open stakes are reported as changes, so that a report can add them up to a past time. See
 * docs/internals/reporting.md. types/feed.h defines a record's subject. */
#ifndef FLORIN_FEED_ROUND_H
#define FLORIN_FEED_ROUND_H

#include "statemachine/queries/feed_window.h"

/* Describes the effect of `r` on the waiting stakes of a round. `member` is the record that names
 * that round: either the subject of `r`, or the subject's bet. 0 or -1. */
[[nodiscard]] int feed_describe_round(const struct feed_window *w, const struct record *subject,
                                      const struct record *member, const struct record *r,
                                      struct feed_round *out, struct fault *fault);

/* Sets the context's `stake`, `closes` and `in_old_round`, for the same arguments. 0 or -1. */
[[nodiscard]] int feed_describe_stakes(const struct feed_window *w, const struct record *subject,
                                       const struct record *member, struct feed_entry *entry,
                                       struct fault *fault);

/* Amends the results of the two functions above if the provider sends a credit for each bet, so
 * that one credit does not end the wait of the round's other stakes. `bet` is the earlier bet that
 * the subject names, or NULL. 0 or -1. */
[[nodiscard]] int feed_describe_own_bet(const struct feed_window *w, const struct record *subject,
                                        const struct record *member, const struct record *bet,
                                        struct feed_entry *entry, struct fault *fault);

/* Sets context->promotional and context->jackpot. A free spin's win is promotional unless a paid
 * bet led to it. Only the records before the subject decide that, so every node gets the same
 * answer. 0 or -1. */
[[nodiscard]] int feed_describe_promotion(const struct feed_window *w, const struct record *subject,
                                          const struct record *bet, struct feed_context *context,
                                          struct fault *fault);

#endif
