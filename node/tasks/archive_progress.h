/* How far the archive has come, according to the archiver that reads from this node. Any thread. */
#ifndef FLORIN_ARCHIVE_PROGRESS_H
#define FLORIN_ARCHIVE_PROGRESS_H

#include <pthread.h>

#include "consensus/log/log.h"
#include "node/os/time_mark.h"
#include "statemachine/log_page.h"

struct archive_progress {
    struct log *log;           /* borrowed */
    struct time_mark complete; /* the archive has every command before this time */

    pthread_mutex_t lock; /* guards the rest */
    uint64_t reported;    /* the last archived index; 0: none since the node started */
    uint64_t covered;     /* the same, plus the entries without commands that follow it */
};

void archive_progress_init(struct archive_progress *p, struct log *log, const char *data_dir);
void archive_progress_release(struct archive_progress *p);

/* Records the report that came with the request for `page`. It may read the disk. */
void archive_progress_report(struct archive_progress *p, uint64_t archived,
                             const struct log_page *page);

/* The last entry that the archiver need not read any more, or 0 if it has not reported. */
uint64_t archive_progress_index(struct archive_progress *p);

#endif
