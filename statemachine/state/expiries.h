/* The withdrawals that have expired or still may, in order of their expiry.
 *
 * No table has that order, so a node derives it in memory from the index of withdrawals, when it is
 * first asked. It keeps two windows of bounded size: one for the readers near the present, and
 * one for all others. To fill one, it reads the withdrawals from a year before its start. Functions
 * that return int return -1 if a read fails, and may then be called again. Loop thread. */
#ifndef FLORIN_EXPIRIES_H
#define FLORIN_EXPIRIES_H

#include "statemachine/state/state.h"

struct hold_expiry {
    uint64_t at_ms, seq;
    bool ended; /* otherwise than by expiring; it waits to be removed */
};

enum { EXPIRIES_MAX = 1 << 20 }; /* of a window, at 24 bytes each */
#define EXPIRIES_RECENT_MS (UINT64_C(64) * 86400000)

/* A window. Starts as {0}. `list` is freed by its owner. */
struct expiries {
    struct hold_expiry after, last; /* its bounds; `last` is in the list once that has been full */
    struct hold_expiry *list;
    size_t n, n_ended;
    uint64_t covered_seq;   /* the list has the withdrawals up to here */
    uint64_t top_seq;       /* a pass reads the index from here down to covered_seq */
    uint64_t top_ms;        /* ledger time when it began */
    uint64_t continues_seq; /* the last one that it has read; 0: no pass is under way */
    uint64_t reset_ms;      /* of the last clock reset, which may have changed the expiries */
};

struct expiry_windows {
    struct expiries recent, other;
};

/* Whether the window knows the expiry that follows this one. */
bool expiries_cover(const struct expiries *e, struct hold_expiry last);

/* The window to update for a reader at `last`. It may have to be filled for another reader first,
 * and does not cover `last` then. */
struct expiries *expiries_window(struct expiry_windows *all, const struct state *s,
                                 uint64_t ledger_ms, struct hold_expiry last);

/* Does a bounded step, and keeps at most `n_max` expiries. 1 if the list then has all of the window
 * up to s->clock_ms, else 0. It stays empty below feature level 2, and until the index is complete.
 */
int expiries_update(struct expiries *e, const struct state *s, uint64_t ledger_ms, size_t n_max,
                    struct fault *fault);

/* The index of the first expiry after this one, or e->n. */
size_t expiries_after(const struct expiries *e, struct hold_expiry last);

/* 1 if the withdrawal at that index is unconfirmed and uncancelled, and still has its expiry. */
int expiries_stands(struct expiries *e, const struct state *s, size_t index, struct fault *fault);

#endif
