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
    THREADS = 8,            /* so many reads at once: what a disk does in the time of one */
    PLACES = 4096,          /* commands that wait; more are not looked after */
    QUEUE_BYTES = 16 << 20, /* nor are more bytes */
    PATIENCE_US = 250000,   /* then an entry is applied without its fetches */
    LOOK_US = 10000,        /* between two looks whether the loop waits for the disk */
    WAITS_LEAST = 4, /* ... and how often it did, or threads did for it, since it last went on */
    GO_ON_US = 1000000,
    GO_ON_COMMANDS = 2000, /* so that few of them wait on the loop at a low rate, too */
    IDLE_S = 1,            /* so long a thread that has nothing to do keeps its view */
};

/* A command on its way to a thread. The loop fills it, one of the threads empties it. */
struct place {
    atomic_bool full;
    unsigned parts; /* see machine_lacks */
    uint64_t index, told_us;
    size_t len;
    uint8_t *command; /* owned while full */
};

/* The loop never blocks on a thread: there is no lock. */
struct prefetch {
    const struct machine *machine; /* NULL: closed */
    uint64_t look_at_us, until_us;
    unsigned commands_left;
    void (*wake)(void *context);
    void *context;
    long (*waits)(void);
    long waited; /* the loop, as of when it last went on */

    pthread_t threads[THREADS];
    unsigned n_threads;
    atomic_long fetched; /* pages that the threads waited for */
    atomic_bool stop;
    atomic_bool awaited; /* the loop wants to be woken */
    atomic_uint state;   /* grows with each newer state */

    sem_t come;        /* as many as there are places to empty, or threads to end */
    unsigned last;     /* the place that is filled next */
    atomic_uint first; /* ... and emptied */
    unsigned oldest;   /* the loop has seen all places before this one emptied */
    size_t bytes;      /* of the commands from there on */
    struct place places[PLACES];
};

static long waits_of_thread(void)
{
    struct rusage usage;

    return getrusage(RUSAGE_THREAD, &usage) == 0 ? usage.ru_majflt : 0;
}

struct prefetch *prefetch_new(long (*waits)(void), void (*wake)(void *context), void *context)
{
    struct prefetch *p = xcalloc(1, sizeof *p);

    p->waits = waits != NULL ? waits : waits_of_thread;
    p->wake = wake;
    p->context = context;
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

/* The next command, or NULL at the end. */
static struct place *take(struct prefetch *p, struct look *look)
{
    await(p, look);
    return atomic_load(&p->stop) ? NULL : &p->places[atomic_fetch_add(&p->first, 1) % PLACES];
}

static void empty(struct place *place)
{
    free(place->command);
    place->command = NULL;
    atomic_store(&place->full, false);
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
    struct place *place;
    long before = p->waits();

    pthread_setname_np(pthread_self(), "prefetch"); /* for `top -H` and profilers */
    while ((place = take(p, &look)) != NULL) {
        long after;

        assert(atomic_load(&place->full));
        if (renew(p, &look)) {
            machine_fetch(look.view, place->command, place->len, place->parts);
        }
        empty(place);
        if (atomic_exchange(&p->awaited, false)) {
            p->wake(p->context);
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
        empty(&p->places[i]);
    }
    p->first = p->last = p->oldest = p->commands_left = p->n_threads = 0;
    p->bytes = 0;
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

        if (waited - p->waited + atomic_load(&p->fetched) >= WAITS_LEAST) {
            p->until_us = now + GO_ON_US;
            p->commands_left = GO_ON_COMMANDS;
            p->waited = waited;
            atomic_store(&p->fetched, 0);
            start_threads(p);
        }
        p->look_at_us = now + LOOK_US;
    }
    return now < p->until_us || p->commands_left > 0;
}

/* The oldest command whose fetch has not ended, or NULL. */
static const struct place *oldest_open(struct prefetch *p)
{
    for (; p->oldest != p->last; p->oldest++) {
        const struct place *place = &p->places[p->oldest % PLACES];

        if (atomic_load(&place->full)) {
            return place;
        }
        p->bytes -= place->len;
    }
    return NULL;
}

void prefetch_tell(struct prefetch *p, uint64_t index, struct slice command)
{
    struct place *place = &p->places[p->last % PLACES];

    p->commands_left -= p->commands_left > 0;
    if (p->n_threads == 0 || oldest_open(p) == place || p->bytes > QUEUE_BYTES) {
        return;
    }
    place->parts = machine_lacks(p->machine, command.base, command.len);
    if (place->parts == 0) {
        return;
    }
    place->index = index;
    place->told_us = monotonic_us();
    place->len = command.len;
    place->command = memcpy(xmalloc(command.len), command.base, command.len);
    atomic_store(&place->full, true);
    p->bytes += command.len;
    p->last++;
    sem_post(&p->come);
}

uint64_t prefetch_wait_until_us(struct prefetch *p, uint64_t index, uint64_t now_us)
{
    const struct place *place;

    while ((place = oldest_open(p)) != NULL && place->index <= index &&
           now_us < place->told_us + PATIENCE_US) {
        atomic_store(&p->awaited, true);
        if (atomic_load(&place->full)) { /* else its thread may have missed the flag */
            return place->told_us + PATIENCE_US;
        }
    }
    return 0;
}
