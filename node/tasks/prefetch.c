/* RUSAGE_THREAD, pthread_setname_np, sem_clockwait */
#define _GNU_SOURCE

#include "node/tasks/prefetch.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "consensus/os/monotonic.h"
#include "statemachine/base/alloc.h"

enum {
    THREADS = 8,       /* so many reads at once: what a disk does in the time of one */
    PLACES = 4096,     /* commands that wait; more are not looked after */
    PLACE_BYTES = 512, /* longer ones neither: they are few */
    LOOK_US = 10000,   /* between two looks whether the loop waits for the disk */
    WAITS_LEAST = 4,   /* ... and how often it did, or threads did for it, since the last one */
    GO_ON_US = 1000000,
    IDLE_S = 1, /* so long a thread that has nothing to do keeps its view */
};

/* A command on its way to a thread. The loop fills it, one of the threads empties it. */
struct place {
    atomic_bool full;
    unsigned parts; /* see machine_lacks */
    uint16_t len;
    uint8_t command[PLACE_BYTES];
};

/* The loop never waits for a thread: there is no lock. */
struct prefetch {
    const struct machine *machine; /* NULL: closed */
    uint64_t look_at_us, until_us;
    long (*waits)(void);
    long waited; /* the loop, as of the last look */

    pthread_t threads[THREADS];
    unsigned n_threads;
    atomic_long fetched; /* pages that the threads waited for */
    atomic_bool stop;
    atomic_uint state; /* grows with each newer state */

    sem_t come;        /* as many as there are places to empty, or threads to end */
    unsigned last;     /* the place that is filled next */
    atomic_uint first; /* ... and emptied */
    struct place places[PLACES];
};

static long waits_of_thread(void)
{
    struct rusage usage;

    return getrusage(RUSAGE_THREAD, &usage) == 0 ? usage.ru_majflt : 0;
}

struct prefetch *prefetch_new(long (*waits)(void))
{
    struct prefetch *p = xcalloc(1, sizeof *p);

    p->waits = waits != NULL ? waits : waits_of_thread;
    sem_init(&p->come, 0, 0);
    return p;
}

void prefetch_free(struct prefetch *p)
{
    sem_destroy(&p->come);
    free(p);
}

/* ---- the threads ---- */

/* What one thread sees of the machine. */
struct look {
    struct machine *view; /* NULL: none now */
    unsigned state;       /* whose it is */
};

static void give_back(struct look *look)
{
    machine_close(look->view);
    look->view = NULL;
}

/* Waits for something to do. Whoever has nothing gives the view back after some time: the store
 * can't use its old pages again before. */
static void await(struct prefetch *p, struct look *look)
{
    const struct timespec until = monotonic_in_ms(UINT64_C(1000) * IDLE_S);
    int rc;

    do {
        rc = look->view != NULL ? sem_clockwait(&p->come, CLOCK_MONOTONIC, &until)
                                : sem_wait(&p->come);
        if (rc != 0 && errno == ETIMEDOUT) {
            give_back(look);
        }
    } while (rc != 0);
}

/* The next command, or false at the end. */
static bool take(struct prefetch *p, struct place *to, struct look *look)
{
    struct place *place;

    await(p, look);
    if (atomic_load(&p->stop)) {
        return false;
    }
    place = &p->places[atomic_fetch_add(&p->first, 1) % PLACES];
    assert(atomic_load(&place->full));
    to->parts = place->parts;
    to->len = place->len;
    memcpy(to->command, place->command, place->len);
    atomic_store(&place->full, false);
    return true;
}

/* A view of the newest state; false: there is none to be had. */
static bool renew(struct prefetch *p, struct look *look)
{
    unsigned state = atomic_load(&p->state);
    struct fault fault;

    if (look->view != NULL && look->state != state) {
        give_back(look);
    }
    look->state = state;
    return look->view != NULL || machine_view(p->machine, &look->view, &fault) == 0;
}

static void *fetch(void *context)
{
    struct prefetch *p = context;
    struct look look = {NULL, 0};
    struct place place;
    long before = p->waits();

    pthread_setname_np(pthread_self(), "prefetch"); /* for `top -H` and profilers */
    while (take(p, &place, &look)) {
        long after;

        if (renew(p, &look)) {
            machine_fetch(look.view, place.command, place.len, place.parts);
        }
        after = p->waits();
        atomic_fetch_add(&p->fetched, after - before);
        before = after;
    }
    give_back(&look);
    return NULL;
}

/* ---- the loop's side ---- */

void prefetch_open(struct prefetch *p, const struct machine *machine)
{
    p->machine = machine;
}

void prefetch_close(struct prefetch *p)
{
    unsigned i;

    atomic_store(&p->stop, true);
    for (i = 0; i < p->n_threads; i++) {
        sem_post(&p->come);
    }
    for (i = 0; i < p->n_threads; i++) {
        pthread_join(p->threads[i], NULL);
    }
    while (sem_trywait(&p->come) == 0) {
    }
    for (i = 0; i < PLACES; i++) {
        p->places[i].full = false;
    }
    p->first = p->last = p->n_threads = 0;
    p->until_us = 0;
    p->machine = NULL;
    p->stop = false;
}

void prefetch_renew(struct prefetch *p)
{
    atomic_fetch_add(&p->state, 1);
}

/* Those that can't be had now are tried for again at the next look, not for each command. */
static void start_threads(struct prefetch *p)
{
    while (p->n_threads < THREADS &&
           pthread_create(&p->threads[p->n_threads], NULL, fetch, p) == 0) {
        p->n_threads++;
    }
}

bool prefetch_wanted(struct prefetch *p)
{
    uint64_t now = monotonic_us();

    if (now >= p->look_at_us) {
        long waited = p->waits();

        if (waited - p->waited + atomic_exchange(&p->fetched, 0) >= WAITS_LEAST) {
            p->until_us = now + GO_ON_US;
            start_threads(p);
        }
        p->waited = waited;
        p->look_at_us = now + LOOK_US;
    }
    return now < p->until_us;
}

void prefetch_tell(struct prefetch *p, struct slice command)
{
    struct place *place = &p->places[p->last % PLACES];

    if (p->n_threads == 0 || command.len > PLACE_BYTES || atomic_load(&place->full)) {
        return;
    }
    place->parts = machine_lacks(p->machine, command.base, command.len);
    if (place->parts == 0) {
        return;
    }
    place->len = (uint16_t)command.len;
    memcpy(place->command, command.base, command.len);
    atomic_store(&place->full, true);
    p->last++;
    sem_post(&p->come);
}
