/* A thread pool for work that reads the whole ledger: a verification, or a rebuild of the reports.
 *
 * Threads take the jobs in the order of their submission. The pool allocates nothing for a job, and
 * its queue has no limit. The pool's owner bounds the memory in use by submitting only so many jobs
 * before it waits for the oldest.
 *
 * Only the owner's thread may call these functions. The pool's threads inherit that thread's
 * priority and signal mask. */
#ifndef FLORIN_POOL_H
#define FLORIN_POOL_H

struct pool;

struct pool_job {
    void (*run)(void *context);
    void *context;
    /* These two belong to the pool. */
    struct pool_job *next;
    bool is_done;
};

/* How many threads suit a job on a mapped store. That is several for each core, because a thread
 * waits for one disk read at a time, but at most 32 in all. */
unsigned pool_threads_wanted(void);

/* Starts `n_threads` threads. If the system allows fewer, the pool takes only half as many as it
 * could start, so that the rest of the process can still create threads. A pool without threads
 * runs each job within pool_submit. */
struct pool *pool_start(unsigned n_threads);
/* Finishes the submitted jobs, and frees the pool. Accepts NULL. */
void pool_stop(struct pool *pool);

/* Borrows the job until pool_wait has returned for it. */
void pool_submit(struct pool *pool, struct pool_job *job);
/* Waits until the job has run. The owner then sees everything that the job has written. */
void pool_wait(struct pool *pool, const struct pool_job *job);

#endif
