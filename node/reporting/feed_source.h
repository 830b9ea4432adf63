/* Reads this node's ledger feed from any thread but the main loop.
 *
 * Entries up to the last checkpoint come from a read-only view of the store, so a rebuild never
 * makes the main loop wait for the disk. Newer entries are in memory and are requested from the
 * loop. */
#ifndef FLORIN_FEED_SOURCE_H
#define FLORIN_FEED_SOURCE_H

#include <pthread.h>

#include "consensus/submit.h"
#include "statemachine/machine.h"
#include "statemachine/types/feed.h"

struct feed_source {
    struct gate *gate;
    atomic_uint_fast64_t
        clock_epoch; /* of the live machine; a checkpoint with another is ignored */
    atomic_uint_fast64_t last_action; /* of the live machine */
    pthread_mutex_t lock;
    pthread_cond_t idle;
    const struct machine *machine; /* NULL while it is being replaced */
    unsigned n_views;
    atomic_bool detaching; /* the main loop waits for the scans of views to end */
};

void feed_source_init(struct feed_source *source, struct gate *gate);
void feed_source_release(struct feed_source *source);

/* Main loop: switches to another machine, or to none. Waits for the scans of the old
 * one, which can then be closed. */
void feed_source_attach(struct feed_source *source, const struct machine *machine);

/* Calls `read` with a view of the last checkpoint, and returns its result; 0 if there is no view
 * now, or -1. It must be brief, and must end soon once the source is `detaching`. */
typedef int feed_view_fn(struct machine *view, void *context, struct fault *fault);
int feed_source_view(struct feed_source *source, feed_view_fn *read, void *context,
                     struct fault *fault);

/* Asks the view, or the main loop if it is NULL. The answer borrows from `buffer`, which must be
 * empty. Returns 1, 0 if the node cannot answer now, or -1. */
int feed_source_ask(struct feed_source *source, struct machine *view, const struct query *query,
                    struct bytes *buffer, struct answer *answer, struct fault *fault);

/* Visits 1 to scan->limit entries. Returns 1, 0 if the node cannot supply them now, or -1. The
 * visitor must be brief, and a long scan must not proceed while the source is `detaching`. */
int feed_source_scan(struct feed_source *source, const struct feed_scan *scan, struct fault *fault);

/* The same, but 0 if the last checkpoint lacks the first entry. It costs the main loop nothing. */
int feed_source_scan_checkpoint(struct feed_source *source, const struct feed_scan *scan,
                                struct fault *fault);

/* The same from the main loop, so that contexts are current. Unless `seqs` is empty, it lists the
 * entries as u64 values and replaces scan->seq. */
int feed_source_scan_current(struct feed_source *source, const struct feed_scan *scan,
                             struct slice seqs, struct fault *fault);

/* The same for one entry, which borrows from the caller's reusable `buffer`. */
int feed_source_get(struct feed_source *source, uint64_t seq, struct bytes *buffer,
                    struct feed_entry *entry, struct fault *fault);

/* A walk through a player's entries, newest first. */
struct feed_history {
    struct slice player, currency; /* any currency if it is empty */
    uint64_t from_ms, to_ms;       /* both inclusive */
    uint64_t before;               /* the seq to continue before; 0 at the end */
};

/* Appends up to `limit` seqs as u64 values, possibly none, and advances the walk. A player of
 * another shard has no entries. 0 or -1. */
int feed_source_history(struct feed_source *source, struct feed_history *history, uint32_t limit,
                        struct bytes *seqs, struct fault *fault);

/* Estimates the time by which the player has `n_entries` entries in any currency, counted from
 * history->from_ms. It is UINT64_MAX if the player has fewer. 0 or -1. */
int feed_source_history_ahead(struct feed_source *source, const struct feed_history *history,
                              uint32_t n_entries, uint64_t *at_ms, struct fault *fault);

/* Appends the providers that have the policy silent_losses, each with a comma. 0 or -1. */
int feed_source_silent_providers(struct feed_source *source, bool stale, struct bytes *list,
                                 struct fault *fault);

/* Whether the audit log has an action with this number and hash: 1, 0, or -1 if nobody can say now.
 * One that this node lacks is sought by a linearizable read. */
int feed_source_has_action(struct feed_source *source, uint64_t number, const uint8_t *hash);

/* The last seq of the whole cluster, by a linearizable read. False if there is no answer now. */
bool feed_source_head(struct feed_source *source, uint64_t *seq);

#endif
