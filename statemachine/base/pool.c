/* A thread pool for work that reads the whole ledger: a verification, or a rebuild of the reports.
 *
 * Jobs run side by side, and can finish in any order. An owner that needs the results in order
 * waits for the jobs in order. A job cannot be cancelled, and the pool knows nothing of failures: a
 * job reports through its own context. A lack of threads only makes the work slower, so pool_start
 * has no error result. */
#define _GNU_SOURCE /* sched_getaffinity */
#include "statemachine/base/pool.h"

#include <pthread.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"

enum { THREADS_PER_CORE = 16, THREADS_MAX = 32 };

struct pool {
    pthread_mutex_t lock; /* guards the queue, `is_stopping`, and each job's `is_done` */
    pthread_cond_t submitted, finished;
    struct pool_job *first, *last; /* the jobs that have not started */
    bool is_stopping;
    unsigned n_threads;
    pthread_t threads[];
};

unsigned pool_threads_wanted(void)
{
    cpu_set_t cores;

    if (sched_getaffinity(0, sizeof cores, &cores) != 0) {
        return THREADS_MAX; /* the machine has more cores than the set can hold */
    }
    return (unsigned)MIN(THREADS_PER_CORE * CPU_COUNT(&cores), THREADS_MAX);
}

static void *work(void *context)
{
    struct pool *pool = context;

    pthread_mutex_lock(&pool->lock);
    while (pool->first != NULL || !pool->is_stopping) {
        struct pool_job *job = pool->first;

        if (job == NULL) {
            pthread_cond_wait(&pool->submitted, &pool->lock);
            continue;
        }
        pool->first = job->next;
        pthread_mutex_unlock(&pool->lock);
        job->run(job->context);
        pthread_mutex_lock(&pool->lock);
        job->is_done = true;
        pthread_cond_signal(&pool->finished);
    }
    pthread_mutex_unlock(&pool->lock);
    return NULL;
}

struct pool *pool_start(unsigned n_threads)
{
    struct pool *pool = xcalloc(1, sizeof *pool + n_threads * sizeof(pthread_t));

    pthread_mutex_init(&pool->lock, NULL);
    pthread_cond_init(&pool->submitted, NULL);
    pthread_cond_init(&pool->finished, NULL);
    while (pool->n_threads < n_threads &&
           pthread_create(&pool->threads[pool->n_threads], NULL, work, pool) == 0) {
        pool->n_threads++;
    }
    if (pool->n_threads < n_threads) {
        const unsigned half = pool->n_threads / 2;

        pool_stop(pool);
        return pool_start(half);
    }
    return pool;
}

void pool_stop(struct pool *pool)
{
    if (pool == NULL) {
        return;
    }
    pthread_mutex_lock(&pool->lock);
    pool->is_stopping = true;
    pthread_cond_broadcast(&pool->submitted);
    pthread_mutex_unlock(&pool->lock);
    for (unsigned i = 0; i < pool->n_threads; i++) {
        pthread_join(pool->threads[i], NULL);
    }
    pthread_cond_destroy(&pool->finished);
    pthread_cond_destroy(&pool->submitted);
    pthread_mutex_destroy(&pool->lock);
    free(pool);
}

void pool_submit(struct pool *pool, struct pool_job *job)
{
    if (pool->n_threads == 0) {
        job->run(job->context);
        job->is_done = true;
        return;
    }
    job->next = NULL;
    job->is_done = false;
    pthread_mutex_lock(&pool->lock);
    if (pool->first == NULL) {
        pool->first = job;
    } else {
        pool->last->next = job;
    }
    pool->last = job;
    pthread_cond_signal(&pool->submitted);
    pthread_mutex_unlock(&pool->lock);
}

void pool_wait(struct pool *pool, const struct pool_job *job)
{
    pthread_mutex_lock(&pool->lock);
    while (!job->is_done) {
        pthread_cond_wait(&pool->finished, &pool->lock);
    }
    pthread_mutex_unlock(&pool->lock);
}
