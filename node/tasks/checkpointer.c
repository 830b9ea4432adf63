/* pthread_setname_np */
#define _GNU_SOURCE

#include "node/tasks/checkpointer.h"

#include <pthread.h>
#include <stdlib.h>
#include <uv.h>

#include "consensus/os/background.h"
#include "consensus/os/monotonic.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/failpoint.h"

enum {
    NICE = 5,
    HEAP_BYTES = 24 << 20, /* the pages of most commits; below what malloc maps by itself */
    FOLD_PAGES = 512,      /* what the disk writes in some milliseconds */
    FOLD_CYCLE_MS = 32,    /* each node of a cluster folds a part once in this time */
};
enum checkpointer_state { IDLE, WRITING, WRITTEN, NO_ROOM, FAILED };

struct checkpointer {
    uint64_t node_id;
    const struct pressure *pressure;
    pthread_t thread;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    enum checkpointer_state state;
    bool ending;
    bool hurried; /* the checkpoint under way */
    struct machine *machine;
    struct fault fault;
    uint64_t duration_us;
    void (*wake)(void *context);
    void *context;
};

/* For `rest_ms`, and then until this node's next place in the cycle. */
static void pause_fold(struct checkpointer *c, uint64_t rest_ms)
{
    struct timespec until;
    uint64_t wait_ms;

    wait_ms = rest_ms + checkpointer_turn_ms(c->node_id, FOLD_CYCLE_MS, rest_ms + time_now_ms());
    until = monotonic_in_ms(wait_ms + 1); /* the real time above is cut to milliseconds */
    pthread_mutex_lock(&c->lock);
    while (!c->hurried && monotonic_wait(&c->changed, &c->lock, until)) {
    }
    pthread_mutex_unlock(&c->lock);
}

/* All that an earlier write left to be done. */
static int fold_all(struct checkpointer *c, struct machine *machine, struct fault *fault)
{
    struct work_pace pace = pace_begin(c->pressure);
    int rv;

    while ((rv = machine_checkpoint_fold(machine, FOLD_PAGES, fault)) > 0) {
        pause_fold(c, pace_rest_us(&pace, uv_hrtime() / 1000) / 1000);
        pace = pace_begin(c->pressure);
    }
    return rv;
}

static int write_and_fold(struct checkpointer *c, struct machine *machine, uint64_t *duration_us,
                          struct fault *fault)
{
    int rv = fold_all(c, machine, fault); /* of before the last stop */
    uint64_t began = uv_hrtime();

    if (rv == 0) {
        rv = machine_checkpoint_write(machine, fault);
    }
    *duration_us = (uv_hrtime() - began) / 1000;
    if (rv == 0) {
        FAILPOINT("checkpoint: written");
        rv = fold_all(c, machine, fault);
        rv = rv == STORE_NO_ROOM ? 0 : rv; /* what is written is, and the next one folds the rest */
    }
    return rv;
}

static void write_one(struct checkpointer *c)
{
    struct machine *machine = c->machine;
    struct fault fault;
    uint64_t duration_us;
    int rv;

    pthread_mutex_unlock(&c->lock);
    FAILPOINT("checkpoint: begun");
    rv = write_and_fold(c, machine, &duration_us, &fault);
    FAILPOINT("checkpoint: folded");
    pthread_mutex_lock(&c->lock);
    c->duration_us = duration_us;
    c->state = rv == 0 ? WRITTEN : rv == STORE_NO_ROOM ? NO_ROOM : FAILED;
    c->fault = fault;
    pthread_cond_broadcast(&c->changed);
    c->wake(c->context);
}

/* LMDB takes each page that it changes from malloc, and glibc grows a thread's heap by just what is
 * asked for: a system call for each page, one or two for each bet. What has once been there stays,
 * and takes no memory before it is used. */
static void grow_heap(void)
{
    void *volatile memory = malloc(HEAP_BYTES); /* volatile: a compiler may leave both calls out */

    free(memory);
}

static void *run(void *argument)
{
    struct checkpointer *c = argument;

    pthread_setname_np(pthread_self(), "checkpointer"); /* for `top -H` and profilers */
    /* When changes reach their limit clients wait, and then there is time for it. */
    background_begin(NICE);
    grow_heap();
    pthread_mutex_lock(&c->lock);
    while (!c->ending) {
        if (c->state == WRITING) {
            write_one(c);
        } else {
            pthread_cond_wait(&c->changed, &c->lock);
        }
    }
    pthread_mutex_unlock(&c->lock);
    return NULL;
}

struct checkpointer *checkpointer_new(uint64_t node_id, const struct pressure *pressure,
                                      void (*wake)(void *context), void *context)
{
    struct checkpointer *c = xcalloc(1, sizeof *c);

    c->node_id = node_id;
    c->pressure = pressure;
    c->wake = wake;
    c->context = context;
    pthread_mutex_init(&c->lock, NULL);
    pthread_cond_init(&c->changed, NULL);
    if (pthread_create(&c->thread, NULL, run, c) != 0) {
        abort_with("cannot start a thread");
    }
    return c;
}

void checkpointer_wait(struct checkpointer *c)
{
    checkpointer_hurry(c);
    pthread_mutex_lock(&c->lock);
    while (c->state == WRITING) {
        pthread_cond_wait(&c->changed, &c->lock);
    }
    pthread_mutex_unlock(&c->lock);
}

void checkpointer_hurry(struct checkpointer *c)
{
    pthread_mutex_lock(&c->lock);
    if (!c->hurried) {
        c->hurried = true;
        pthread_cond_broadcast(&c->changed);
    }
    pthread_mutex_unlock(&c->lock);
}

void checkpointer_free(struct checkpointer *c)
{
    checkpointer_wait(c);
    pthread_mutex_lock(&c->lock);
    c->ending = true;
    pthread_cond_broadcast(&c->changed);
    pthread_mutex_unlock(&c->lock);
    pthread_join(c->thread, NULL);
    pthread_cond_destroy(&c->changed);
    pthread_mutex_destroy(&c->lock);
    free(c);
}

void checkpointer_start(struct checkpointer *c, struct machine *machine)
{
    pthread_mutex_lock(&c->lock);
    c->machine = machine;
    c->hurried = false;
    c->state = WRITING;
    pthread_cond_broadcast(&c->changed);
    pthread_mutex_unlock(&c->lock);
}

int checkpointer_finish(struct checkpointer *c, uint64_t *duration_us, struct fault *fault)
{
    int rv = 0;

    pthread_mutex_lock(&c->lock);
    if (c->state == WRITTEN) {
        *duration_us = c->duration_us;
        c->state = IDLE;
        rv = 1;
    } else if (c->state == NO_ROOM) {
        *fault = c->fault;
        c->state = IDLE;
        rv = STORE_NO_ROOM;
    } else if (c->state == FAILED) {
        *fault = c->fault;
        rv = -1;
    }
    pthread_mutex_unlock(&c->lock);
    return rv;
}

bool checkpointer_busy(struct checkpointer *c)
{
    bool busy;

    pthread_mutex_lock(&c->lock);
    busy = c->state != IDLE;
    pthread_mutex_unlock(&c->lock);
    return busy;
}

uint64_t checkpointer_turn_ms(uint64_t node_id, uint64_t cycle_ms, uint64_t wall_clock_ms)
{
    /* Multiples of the golden ratio: any few ids in a row lie far apart. */
    uint64_t place_ms = node_id % 1000000 * 618034 % 1000000 * cycle_ms / 1000000;

    return cycle_ms - (wall_clock_ms + cycle_ms - place_ms) % cycle_ms;
}

uint64_t checkpointer_urgent_bytes(uint64_t wanted, uint64_t hard)
{
    uint64_t quarter = wanted + (hard - wanted) / 4;

    return wanted < quarter / 2 ? 2 * wanted : quarter;
}

uint64_t checkpointer_wait_ms(uint64_t node_id, uint64_t interval_ms, uint64_t wall_clock_ms)
{
    uint64_t wait_ms = checkpointer_turn_ms(node_id, interval_ms, wall_clock_ms);

    return wait_ms < (interval_ms + 1) / 2 ? wait_ms + interval_ms : wait_ms;
}
