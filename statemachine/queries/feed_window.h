/* A range of ledger records, and the rows that the feed needs for them.
 *
 * Rounds and players have random keys, and each lookup misses the CPU cache in every sorted run of
 * the store. A window instead reads each row once, in key order, at a fraction of that cost. For a
 * record outside the window, the functions here read the state directly.
 *
 * A window takes about 250 bytes per record, and belongs to the state's thread. It borrows from the
 * state, which must not change while the window exists, nor free its rows (layers_release). */
#ifndef FLORIN_FEED_WINDOW_H
#define FLORIN_FEED_WINDOW_H

#include "statemachine/state/state.h"
#include "statemachine/types/feed.h"

struct feed_window {
    const struct state *state;
    uint64_t first_seq;
    uint64_t preceding_ms; /* the time of the record before the first */
    uint32_t n_slots;
    struct feed_slot *slots;
};

/* Loads the window for the scan's records. The window stays empty if the scan is told to stop
 * meanwhile. Returns 0 or -1; release the window either way. */
[[nodiscard]] int feed_window_load(struct feed_window *w, const struct state *s,
                                   const struct feed_scan *scan, struct fault *fault);
void feed_window_release(struct feed_window *w);

/* Reads a record that must exist. `sealed` may be NULL. 0 or -1. */
[[nodiscard]] int feed_window_record(const struct feed_window *w, uint64_t seq, struct record *r,
                                     struct slice *sealed, struct fault *fault);

/* Prefetches an entry that will be read soon, because a window is larger than the CPU's nearer
 * caches. */
void feed_window_prefetch(const struct feed_window *w, uint64_t seq);

/* True if the window can tell, without reading it, that the record is dated before `at_ms`. */
bool feed_window_predates(const struct feed_window *w, uint64_t seq, uint64_t at_ms);

/* The current state of the round that the record names: 1, 0 if there is none, or -1. */
[[nodiscard]] int feed_window_round(const struct feed_window *w, const struct record *r,
                                    struct round *round, struct fault *fault);

/* The segment of the record's player, or empty. 0 or -1. */
[[nodiscard]] int feed_window_segment(const struct feed_window *w, const struct record *r,
                                      struct slice *segment, struct fault *fault);

/* What a provider's win settles. */
enum crediting {
    CREDITS_ROUNDS, /* every bet that waits in its round */
    CREDITS_BETS,   /* under `settlement: once`, only the bet that it names */
    /* Likewise, but its dialect closes the round with every win (dialect_credits_each_bet). So only
     * a close by staff ends the wait of the other bets. */
    CREDITS_AND_CLOSES,
};

/* The enum crediting of the record's provider, as it is set now, or -1. */
[[nodiscard]] int feed_window_crediting(const struct feed_window *w, const struct record *r,
                                        struct fault *fault);

#endif
