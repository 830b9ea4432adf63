/* Keeps the Raft log entries that an archiver has not read yet, so that a slow or restarting
 * archiver leaves no gap in the archive.
 *
 * The entries stay until the archiver has been silent for `hold_ms`, they exceed `max_bytes`, or
 * the disk runs low. A dead archiver therefore cannot fill the disk. If the node falls so far
 * behind that a copy of the state replaces its log, the retained entries are removed too. */
#ifndef FLORIN_LOG_RETENTION_H
#define FLORIN_LOG_RETENTION_H

#include <pthread.h>

#include "consensus/log/log.h"

struct log_retention {
    /* Constant after log_retention_init. The pointers are borrowed. */
    struct log *log;
    struct reporter *reporter;
    uint64_t hold_ms, max_bytes;

    pthread_mutex_t lock; /* guards the rest */
    uint64_t from;        /* the next entry that the archiver needs; 0: nothing is held */
    /* The monotonic time at which the hold ends, unless the archiver reads again. */
    uint64_t until_ms;
    bool disk_low;
};

/* The caller fills in the constant fields first. `idle_ms` is the archive's lag, as far as this
 * node knows. After a restart the archiver's position is unknown, so the whole log is held for what
 * is left of `hold_ms` after `idle_ms`. */
void log_retention_init(struct log_retention *r, uint64_t idle_ms);
void log_retention_release(struct log_retention *r);

/* An archiver needs the entries from `index` on. Any thread. */
void log_retention_hold(struct log_retention *r, uint64_t index);

/* Applies the limits. Main loop, about once a second. */
void log_retention_review(struct log_retention *r, bool disk_low);

#endif
