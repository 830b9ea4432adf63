/* pthread_setname_np */
#define _GNU_SOURCE

#include "node/os/errand.h"

#include <string.h>

#include "consensus/os/background.h"

static void finish(struct errand *e, int rv)
{
    e->rv = rv;
    e->done = true;
    if (e->ended != NULL) {
        e->ended(e->context);
    }
}

static void *run(void *context)
{
    struct errand *e = context;

    pthread_setname_np(pthread_self(), e->name);
    background_begin(BACKGROUND_NICE);
    finish(e, e->run(e->context, &e->stop, &e->fault));
    return NULL;
}

bool errand_begin(struct errand *e)
{
    int error;

    e->busy = true;
    e->stop = e->done = false;
    error = pthread_create(&e->thread, NULL, run, e);
    e->has_thread = error == 0;
    if (error != 0) {
        fault_set(&e->fault, "can't start the %s thread: %s; raise the task limit", e->name,
                  strerror(error));
        finish(e, ERRAND_NO_THREAD);
    }
    return e->has_thread;
}

bool errand_done(const struct errand *e)
{
    return e->busy && e->done;
}

int errand_end(struct errand *e, bool stop, struct fault *fault)
{
    if (!e->busy) {
        return 0;
    }
    if (stop) {
        e->stop = true;
    }
    if (e->has_thread) {
        pthread_join(e->thread, NULL);
    }
    e->busy = false;
    if (e->rv < 0) {
        *fault = e->fault;
    }
    return e->rv;
}
