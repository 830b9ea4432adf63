/* Runs a stage of the audit in pieces, on the audit's pool.
 *
 * The size of the pool changes no result. It does not affect how the pieces are cut, and their
 * results count in the order in which they were planned. So the first fault is that of the earliest
 * piece, whichever piece fails first. On a pool, each piece is read through a new view of the
 * store. */
#ifndef FLORIN_AUDIT_PIECES_H
#define FLORIN_AUDIT_PIECES_H

#include "statemachine/verify/audit_private.h"

/* A piece is `piece_bytes` of memory, which only these functions interpret. */
struct audit_stage {
    size_t piece_bytes;
    void *context;
    /* The audit's thread: describes the next piece. False if there is none. */
    bool (*plan)(struct audit *a, void *context, void *piece);
    /* On a pool: any thread, with the piece's own struct audit. Without a pool: the audit's thread,
     * with the whole audit. Returns 0 or -1. */
    int (*read)(struct audit *a, void *piece, struct fault *fault);
    /* The audit's thread, in order, while the rows that `read` has borrowed are valid. It is also
     * called after `read` has failed, and its own fault then comes first. Returns 0 or -1. */
    int (*finish)(struct audit *a, void *context, const void *piece, struct fault *fault);
};

/* Returns 0, or -1 with the first fault. No piece is running afterwards. */
[[nodiscard]] int audit_in_pieces(struct audit *a, const struct audit_stage *stage,
                                  struct fault *fault);

/* Returns the pool for an audit of `m`, or NULL if `threads` is 0 or other threads cannot read that
 * machine. */
struct pool *audit_start_pool(const struct machine *m, unsigned threads);

#endif
