/* Tracks how far the archive has come, from the reports of the archiver that reads from this node.
 * The archive's lag is computed from that.
 *
 * The archive is complete up to the time of the first command that it lacks. If it lacks no
 * command, it is complete up to the time of the report. So the time follows the clock on an idle
 * cluster, and stands still if the archiver dies or cannot upload the next command. Any thread. */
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
    uint64_t covered;     /* `reported`, plus the entries without commands that follow it */
};

void archive_progress_init(struct archive_progress *p, struct log *log, const char *data_dir);
void archive_progress_release(struct archive_progress *p);

/* Records that the archiver has uploaded the log up to the index `archived`. `page` is the header
 * of the answer to the same request, and says what this node has committed. The call may read the
 * log from disk. */
void archive_progress_report(struct archive_progress *p, uint64_t archived,
                             const struct log_page *page);

/* The last entry that the archiver need not read any more, or 0 if it has not reported. */
uint64_t archive_progress_index(struct archive_progress *p);

#endif
