/* The withdrawals that have expired or still may, in order of their expiry. The event feed needs
 * this order, because an expiry leaves no record in the ledger.
 *
 * No table has that order, so a node derives it in memory when it is first asked. To bound the
 * memory, the node keeps only two *windows*, each of which is a range of expiries. The recent
 * window starts EXPIRIES_RECENT_MS before the present, and serves the readers that keep up. The
 * other window moves to wherever another reader is.
 *
 * A window is filled by *passes* over the index of withdrawals, a bounded step at a time. A hold
 * can last up to a year, so the first pass reads back to a year before the window's start. Later
 * passes read only the newer withdrawals. A withdrawal can be confirmed or cancelled after it was
 * listed, so a reader must ask expiries_stands before it reports the expiry.
 *
 * Functions that return int return -1 if a read fails, and may then be called again. Loop
 * thread. */
#ifndef FLORIN_EXPIRIES_H
#define FLORIN_EXPIRIES_H

#include "statemachine/state/state.h"

struct hold_expiry {
    uint64_t at_ms, seq;
    bool ended; /* this expiry will not happen; it waits to be removed from the list */
};

constexpr int EXPIRIES_MAX = 1 << 20; /* of a window, at 24 bytes each */
#define EXPIRIES_RECENT_MS (UINT64_C(64) * 86400000)

/* A window. It starts as {0}, and its owner frees `list`. */
struct expiries {
    /* The window covers the expiries after `after`, up to `last`. There is no upper bound until the
     * list has been full; from then on, `last` is its final item. */
    struct hold_expiry after, last;
    struct hold_expiry *list;
    size_t n, n_ended;
    uint64_t covered_seq;   /* the list has the withdrawals up to here */
    uint64_t top_seq;       /* a pass reads the index from here down to covered_seq */
    uint64_t top_ms;        /* ledger time when that pass began */
    uint64_t continues_seq; /* the last seq that the pass has read; 0: no pass is under way */
    uint64_t reset_ms;      /* of the last clock reset, which may have changed the expiries */
};

struct expiry_windows {
    struct expiries recent, other;
};

/* Whether the window's range includes the expiry that follows `last`. */
bool expiries_cover(const struct expiries *e, struct hold_expiry last);

/* Returns the window to update for a reader whose last expiry was `last`. A window that is in the
 * middle of a pass may not cover `last` yet. The caller then helps to finish that pass, and asks
 * again. */
struct expiries *expiries_window(struct expiry_windows *all, const struct state *s,
                                 uint64_t ledger_ms, struct hold_expiry last);

/* Does a bounded step of a pass, and keeps at most `n_max` expiries. Returns 1 if the list then has
 * every expiry of the window up to s->clock_ms, else 0. Below feature level 2, and until the index
 * is complete, the list stays empty and the result is 1. */
[[nodiscard]] int expiries_update(struct expiries *e, const struct state *s, uint64_t ledger_ms,
                                  size_t n_max, struct fault *fault);

/* The index of the first expiry after `last`, or e->n. */
size_t expiries_after(const struct expiries *e, struct hold_expiry last);

/* Returns 1 if the withdrawal at that index is neither confirmed nor cancelled, and still has that
 * expiry. Otherwise marks the expiry as ended, and returns 0. */
[[nodiscard]] int expiries_stands(struct expiries *e, const struct state *s, size_t index,
                                  struct fault *fault);

#endif
