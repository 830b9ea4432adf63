/* Watches the Raft log's writes from a thread of its own, because a hung write may be the main
 * loop's. It logs a write that takes seconds, and ends the process with EXIT_DISK_STALL when one
 * has taken the configured time: the node's supervisor and its clients then see a crash.
 * The log may be on the hung disk too, so yet another thread writes the lines.
 *
 * One thread starts and stops the watch. */
#ifndef FLORIN_DISK_WATCH_H
#define FLORIN_DISK_WATCH_H

#include <pthread.h>
#include <semaphore.h>

#include "consensus/log/writer.h"
#include "node/os/errand.h"

struct disk_watch_options {
    const struct writer *writer; /* borrowed until disk_watch_stop, as is the reporter */
    struct reporter *reporter;
    uint64_t node_id;
    unsigned timeout_ms; /* 0: the process never ends for this */
};

struct disk_watch {
    struct disk_watch_options options;
    pthread_t thread;
    sem_t stop;
    struct errand warning, last_words;
};

int disk_watch_start(struct disk_watch *watch, const struct disk_watch_options *options,
                     struct fault *fault);
void disk_watch_stop(struct disk_watch *watch);

#endif
