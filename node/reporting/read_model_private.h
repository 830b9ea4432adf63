/* State shared by the indexing thread (follower.c) and its readers (read_model.c). */
#ifndef FLORIN_READ_MODEL_PRIVATE_H
#define FLORIN_READ_MODEL_PRIVATE_H

#include <limits.h>
#include <time.h>

#include "consensus/os/monotonic.h"
#include "node/reporting/feed_source.h"
#include "node/reporting/read_model.h"

struct read_model {
    struct reports backend;
    struct feed_source source;
    struct reporter *reporter;
    const struct pressure *pressure;
    char directory[PATH_MAX];
    pthread_t thread;
    atomic_bool stopping;
    atomic_uint n_copies; /* snapshots that are being copied */

    pthread_mutex_t api_lock; /* held while `api` is used */
    const struct api *api;

    pthread_mutex_t lock; /* guards all that follows */
    pthread_cond_t changed;
    struct reports_status status;
    bool readable; /* the database is open and belongs to this ledger */
    uint64_t committed_seq, committed_epoch, committed_action;
    atomic_uint_fast64_t wanted_seq; /* the highest that a request has waited for; read unlocked */
    atomic_uint_fast64_t wanted_action; /* likewise, by a search */
    unsigned n_readers, n_large_readers, n_waiters;
    bool reader_failed; /* the follower is to reopen the database */
    bool invalid;       /* the follower is to delete the database first */
    struct fault fault; /* the last error */
};

/* The thread's main function. */
void *follower_run(void *model);

/* download.c. Saves another member's database in `directory`, without checking it. Returns 1, 0 if
 * no member has a copy to give, or -1. */
[[nodiscard]] int read_model_download(struct read_model *model, const char *directory,
                                      struct fault *fault);

/* With the lock held: waits for a change. False once the deadline (time_steady_us) has passed. */
static inline bool read_model_wait(struct read_model *model, uint64_t deadline_us)
{
    return monotonic_wait(&model->changed, &model->lock, monotonic_at_us(deadline_us));
}

static inline void read_model_unlock_changed(struct read_model *model)
{
    pthread_cond_broadcast(&model->changed);
    pthread_mutex_unlock(&model->lock);
}

#endif
