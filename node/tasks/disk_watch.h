/* Ends a node whose disk hangs, so that its supervisor and its clients see a crash instead of a
 * node that never answers.
 *
 * The watch logs a write of the Raft log that takes seconds, and ends the process with
 * EXIT_DISK_STALL when a write has taken `timeout_ms`. It has a thread of its own, because the hung
 * write may be the main loop's. The node's log lines may go to the hung disk too, so yet another
 * thread writes them, and the process exits even if that thread hangs.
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
    unsigned timeout_ms; /* 0: only warn, and never end the process */
};

struct disk_watch {
    struct disk_watch_options options;
    pthread_t thread;
    sem_t stop;
    struct errand warning, last_words;
};

[[nodiscard]] int disk_watch_start(struct disk_watch *watch,
                                   const struct disk_watch_options *options, struct fault *fault);
void disk_watch_stop(struct disk_watch *watch);

#endif
