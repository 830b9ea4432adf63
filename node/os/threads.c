/* Fits the node's threads to what the host allows; threads.h has the contract.
 *
 * The measurement reserves nothing. If other processes later use up a shared limit, the node can
 * still fail to start a thread. The numbers of threads that a node needs are estimates in this
 * file, so a new thread elsewhere must be counted here.
 *
 * Only `http_threads = auto` is reduced. It then gets three quarters of the workers that would fit,
 * which leaves the rest to calls between shards and to other processes. A number that the operator
 * has set must fit, or the node refuses to start. If only the threads of a rebuild do not fit
 * beside that number, the node warns, because a rebuild also works with fewer threads. */
#define _GNU_SOURCE /* gettid, tgkill */
#include "node/os/threads.h"

#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "api/http/thread_stack.h"
#include "statemachine/base/alloc.h"

enum {
    /* The log writer, its watch, the checkpointer, the cache loader and libuv's four. */
    EARLY_THREADS = 8,
    /* Eight start with the HTTP server. Prefetching takes up to eight, and a backup, a snapshot,
     * the scrub and the cache loader up to eight together. */
    LATE_THREADS = 24,
    HTTP_THREADS_MIN = 2,
    /* Address space that malloc arenas and report indexing take while the workers start. */
    LATE_HEAP_BYTES = 384 << 20,
};

#define RAISE_THE_LIMIT                                                                            \
    "raise the task limit (TasksMax of the service, pids.max of the container, or ulimit -u)"

struct probe {
    pthread_t thread;
    pid_t id;
    pthread_rwlock_t *barrier; /* write-locked while threads are being started */
};

static void *idle(void *context)
{
    struct probe *probe = context;

    probe->id = gettid();
    pthread_rwlock_rdlock(probe->barrier);
    pthread_rwlock_unlock(probe->barrier);
    return NULL;
}

/* The kernel still counts a thread for a moment after pthread_join has returned. */
static void wait_until_released(const struct probe *probe)
{
    pthread_join(probe->thread, NULL);
    while (tgkill(getpid(), probe->id, 0) == 0) {
        sched_yield();
    }
}

/* How many more threads can run at once, up to `wanted`. The late threads are tried first, then
 * `workers` HTTP workers, and then the rest. */
static unsigned threads_available(unsigned wanted, unsigned workers)
{
    struct probe *probes = xcalloc(wanted, sizeof *probes);
    pthread_rwlock_t barrier = PTHREAD_RWLOCK_INITIALIZER;
    pthread_attr_t worker;
    unsigned started;

    thread_stack_attributes(&worker);
    pthread_rwlock_wrlock(&barrier);
    for (started = 0; started < wanted; started++) {
        struct probe *probe = &probes[started];
        /* The node's own threads have the default stack, which is larger. */
        const bool is_worker = started >= LATE_THREADS && started < LATE_THREADS + workers;
        const pthread_attr_t *attributes = is_worker ? &worker : NULL;

        probe->barrier = &barrier;
        if (pthread_create(&probe->thread, attributes, idle, probe) != 0) {
            break;
        }
    }
    pthread_rwlock_unlock(&barrier);
    for (unsigned i = 0; i < started; i++) {
        wait_until_released(&probes[i]);
    }
    pthread_rwlock_destroy(&barrier);
    pthread_attr_destroy(&worker);
    free(probes);
    return started;
}

static int too_few_threads(unsigned available, unsigned needed, struct fault *fault)
{
    return fault_set(fault,
                     "too few threads: this process can start %u more, and a node needs at least "
                     "%u; " RAISE_THE_LIMIT " or the address space limit (ulimit -v)",
                     available, needed);
}

static void do_nothing(uv_work_t *request)
{
    (void)request;
}

int threads_prepare(uv_loop_t *loop, uv_work_t *request, struct fault *fault)
{
    unsigned needed = EARLY_THREADS + LATE_THREADS + HTTP_THREADS_MIN;
    unsigned available = threads_available(needed, needed - LATE_THREADS);

    if (available < needed) {
        return too_few_threads(available, needed, fault);
    }
    /* libuv starts its pool at the first use, and aborts if it cannot. Start the pool now, before
     * other processes use up the limit. */
    uv_queue_work(loop, request, do_nothing, NULL);
    return 0;
}

int threads_fit_http(uint32_t *http_threads, struct reporter *reporter, struct fault *fault)
{
    unsigned wanted = *http_threads == 0 ? HTTP_THREADS_AUTO_MAX : *http_threads;
    /* Reserve the heap's address space during the measurement, so that the probes' stacks cannot
     * count on it. */
    void *heap = mmap(NULL, LATE_HEAP_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    unsigned available, room, missing;

    if (heap == MAP_FAILED) {
        return fault_set(
            fault,
            "too little address space: less than %d MiB is left for the heap; raise "
            "the limit (LimitAS of the service, or ulimit -v) or lower store_map_bytes",
            LATE_HEAP_BYTES >> 20);
    }
    available = threads_available(LATE_THREADS + wanted + REBUILD_THREADS, wanted);
    munmap(heap, LATE_HEAP_BYTES);
    if (available < LATE_THREADS + HTTP_THREADS_MIN) {
        return too_few_threads(available, LATE_THREADS + HTTP_THREADS_MIN, fault);
    }
    room = available - LATE_THREADS;
    missing = wanted + REBUILD_THREADS - room;
    if (missing == 0) {
        *http_threads = wanted;
        return 0;
    }
    if (*http_threads != 0 && room >= wanted) {
        report(reporter, LEVEL_WARN, "node",
               "too few threads for a rebuild of the reports: during one, backups and snapshots "
               "can fail",
               "http_threads=%u remedy=\"lower http_threads, or " RAISE_THE_LIMIT " by %u\"",
               wanted, missing);
        return 0;
    }
    if (*http_threads != 0) {
        return fault_set(fault,
                         "too few threads: http_threads is %u, but the limits of this process "
                         "leave room for %u; lower http_threads, set it to auto, "
                         "or " RAISE_THE_LIMIT " by %u",
                         wanted, room, missing);
    }
    room -= MIN(REBUILD_THREADS, room - HTTP_THREADS_MIN);
    /* A quarter is left to calls between shards, and to other processes under the same limit. */
    *http_threads = room - room / 4;
    report(reporter, LEVEL_WARN, "node",
           "http_threads reduced to fit the host's limits: fewer connections are served at once",
           "http_threads=%u wanted=%u remedy=\"if the clients need more, " RAISE_THE_LIMIT
           " by %u\"",
           *http_threads, wanted, missing);
    return 0;
}
