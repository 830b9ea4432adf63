/* A long job on a thread of its own, which gets what the processors have left: reading all of a
 * state that was fetched, or that a backup holds, or removing one.
 *
 * Each errand belongs to one thread at a time, which is not the one it makes. */
#ifndef FLORIN_ERRAND_H
#define FLORIN_ERRAND_H

#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>

#include "statemachine/base/report.h"

enum { ERRAND_NO_THREAD = INT_MIN };

struct errand {
    const char *name; /* of the thread, 15 bytes: for `top -H` and profilers */
    /* 1 all is done, 0 *stop became true, below zero with what is wrong. */
    int (*run)(void *context, const atomic_bool *stop, struct fault *fault);
    void (*ended)(void *context); /* on the thread, at its end; or NULL */
    void *context;

    bool busy; /* the thread is there: what follows is its own until it has ended */
    bool has_thread;
    pthread_t thread;
    atomic_bool stop, done;
    int rv;
    struct fault fault;
};

/* False if no thread could be started. The errand has then ended with ERRAND_NO_THREAD and a fault,
 * and `ended` has run on the caller's thread. */
bool errand_begin(struct errand *e);

/* It has ended, and errand_end will not wait. */
bool errand_done(const struct errand *e);

/* Waits for it, and gives what `run` did; 0 when nothing was begun. With `stop` it soon ends. */
int errand_end(struct errand *e, bool stop, struct fault *fault);

#endif
