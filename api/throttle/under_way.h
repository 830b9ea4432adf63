/* Requests under way, and the end: who stops waits until none is, and nobody begins one unawares.
 *
 * Any thread. No lock is taken for a request, where hundreds of threads would meet at it twice. */
#ifndef FLORIN_UNDER_WAY_H
#define FLORIN_UNDER_WAY_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>

struct under_way {
    atomic_uint requests;
    atomic_bool stopping;
    pthread_mutex_t lock; /* for waiting until none is under way */
    pthread_cond_t idle;
    pthread_cond_t rested; /* stopping: nobody rests any more */
};

void under_way_init(struct under_way *u);
void under_way_release(struct under_way *u);

/* A request begins, and ends. True when all is stopping: it is to be told so. */
bool under_way_enter(struct under_way *u);
void under_way_leave(struct under_way *u);

/* Whether all is stopping. */
static inline bool under_way_ends(const struct under_way *u)
{
    return atomic_load(&u->stopping);
}

/* Waits so long, or until all stops. Not within a request. */
void under_way_rest(struct under_way *u, uint64_t us);

/* Says that all stops, then waits until no request is under way, at most so long. */
void under_way_stop(struct under_way *u, unsigned max_s);

#endif
