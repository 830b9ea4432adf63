/* Keeps the Raft log from the position that an archiver last read on this node.
 *
 * The entries stay until the archiver has been silent for `hold_ms`, they exceed `max_bytes`, or
 * the disk runs low. Raft does not see them: only the removal of segment files is delayed. */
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
    uint64_t from;        /* the next entry that the archiver needs; 0: there is none */
    uint64_t until_ms;
    bool disk_low;
};

/* The caller fills in the constant fields first. After a restart the archiver's position is
 * unknown, so the whole log is kept if it was here `idle_ms` ago. */
void log_retention_init(struct log_retention *r, uint64_t idle_ms);
void log_retention_release(struct log_retention *r);

/* An archiver needs the entries from `index` on. Any thread. */
void log_retention_hold(struct log_retention *r, uint64_t index);

/* Applies the limits. Main loop, about once a second. */
void log_retention_review(struct log_retention *r, bool disk_low);

#endif
