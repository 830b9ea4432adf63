/* The watch sees only the writes of the Raft log. It does not notice a hung read, or a hung write
 * of the store or the reports. Nor does it end a node whose disk is slow but finishes each write
 * within the timeout.
 *
 * The first warning comes after 2 s, and is repeated every 10 s. A freeze of the whole process
 * counts as at most 250 ms, because the disk has not hung then. The exit waits at most 5 s for its
 * log line, and flushes nothing, because an orderly stop would wait for the same disk. */
#define _GNU_SOURCE /* pthread_setname_np, sem_clockwait */

#include "node/tasks/disk_watch.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "consensus/os/monotonic.h"
#include "node/os/fatal.h"

enum { LOOK_EVERY_MS = 250, LOG_AFTER_MS = 2000, LOG_EVERY_MS = 10000, LAST_WORDS_MS = 5000 };

static int log_warning(void *context, const atomic_bool *stop, struct fault *fault)
{
    const struct disk_watch_options *o = context;

    (void)stop;
    (void)fault;
    report(o->reporter, LEVEL_WARN, "node", "the disk has not finished a sync of the log",
           "node=%" PRIu64 " waited_ms=%" PRIu64 " remedy=\"check this node's disk\"", o->node_id,
           writer_sync_age_us(o->writer) / 1000);
    return 1;
}

static int log_and_exit(void *context, const atomic_bool *stop, struct fault *fault)
{
    const struct disk_watch_options *o = context;

    (void)stop;
    (void)fault;
    report(o->reporter, LEVEL_ERROR, "node",
           "the disk has not finished a sync within disk_stall_timeout: the node exits",
           "node=%" PRIu64 " waited_ms=%u remedy=\"repair this node's disk, then start the node "
           "again\"",
           o->node_id, o->timeout_ms);
    _exit(EXIT_DISK_STALL); /* an orderly stop would wait for that disk */
}

static bool stops_within(struct disk_watch *watch, unsigned ms)
{
    struct timespec until = monotonic_in_ms(ms);

    return sem_clockwait(&watch->stop, CLOCK_MONOTONIC, &until) == 0;
}

static void *run(void *context)
{
    struct disk_watch *watch = context;
    const struct disk_watch_options *o = &watch->options;
    uint64_t quiet_until_us = 0, seen_ms = 0;
    struct fault ignored;

    pthread_setname_np(pthread_self(), "disk-watch");
    while (!stops_within(watch, LOOK_EVERY_MS)) {
        uint64_t age_ms = writer_sync_age_us(o->writer) / 1000;

        /* Count at most LOOK_EVERY_MS for each look. If the whole process was frozen in the middle
         * of a write, the write is old, but the disk has not hung. */
        seen_ms = age_ms < seen_ms + LOOK_EVERY_MS ? age_ms : seen_ms + LOOK_EVERY_MS;
        if (o->timeout_ms != 0 && seen_ms >= o->timeout_ms) {
            errand_begin(&watch->last_words);
            stops_within(watch, LAST_WORDS_MS);
            _exit(EXIT_DISK_STALL);
        }
        if (errand_done(&watch->warning)) {
            errand_end(&watch->warning, false, &ignored);
        }
        if (seen_ms >= LOG_AFTER_MS && monotonic_us() >= quiet_until_us && !watch->warning.busy) {
            quiet_until_us = monotonic_us() + LOG_EVERY_MS * UINT64_C(1000);
            errand_begin(&watch->warning);
        }
    }
    errand_end(&watch->warning, true, &ignored);
    return NULL;
}

int disk_watch_start(struct disk_watch *watch, const struct disk_watch_options *options,
                     struct fault *fault)
{
    *watch = (struct disk_watch){
        *options,
        .warning = {.name = "disk-warning", .run = log_warning, .context = &watch->options},
        .last_words = {.name = "disk-warning", .run = log_and_exit, .context = &watch->options},
    };
    sem_init(&watch->stop, 0, 0);
    int error = pthread_create(&watch->thread, NULL, run, watch);

    return error == 0
               ? 0
               : fault_set(fault, "can't start the disk-watch thread: %s; raise the task limit",
                           strerror(error));
}

void disk_watch_stop(struct disk_watch *watch)
{
    sem_post(&watch->stop);
    pthread_join(watch->thread, NULL);
    sem_destroy(&watch->stop);
}
