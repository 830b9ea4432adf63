/* Threads for a job that reads the whole ledger: a verification, or a rebuild of the reports.
 *
 * Jobs start in the order of their submission. The pool allocates nothing for them, so its owner
 * bounds the memory by the number of jobs that it submits before it waits for the oldest.
 *
 * All functions belong to the owner's thread. The threads inherit its priority and signal mask. */
#ifndef FLORIN_POOL_H
#define FLORIN_POOL_H

#include <stdbool.h>

struct pool;

struct pool_job {
    void (*run)(void *context);
    void *context;
    /* These two belong to the pool. */
    struct pool_job *next;
    bool is_done;
};

/* How many threads suit a job on a mapped store. That is several for each core, because a thread
 * waits for one disk read at a time. */
unsigned pool_threads_wanted(void);

/* If the system allows fewer than `n_threads`, the pool leaves half of them to the process's other
 * work. A pool without threads runs each job within pool_submit. */
struct pool *pool_start(unsigned n_threads);
/* Finishes the submitted jobs first. NULL is fine. */
void pool_stop(struct pool *pool);

/* Borrows the job until pool_wait has returned for it. */
void pool_submit(struct pool *pool, struct pool_job *job);
/* Afterwards the owner sees all that the job has written. */
void pool_wait(struct pool *pool, const struct pool_job *job);

#endif
