/* Lets an archiver read this node's committed Raft log, and tells how old the archive and the last
 * backup are. node/ implements this interface for api/.
 *
 * The functions are for worker threads. They may read the disk, and never involve the main loop. */
#ifndef FLORIN_LOG_FEED_H
#define FLORIN_LOG_FEED_H

#include "api/metrics/metrics_archive.h"
#include "statemachine/log_page.h"

/* All three are indexes of Raft log entries. The page starts with the entry that follows
 * `after`. */
struct log_request {
    uint64_t after;
    uint64_t stored;   /* at most `after`; the reader may ask again for what follows it */
    uint64_t archived; /* the last entry that the reader has uploaded; 0: not reported */
};

enum log_feed_result {
    LOG_FEED_OK,
    LOG_FEED_COMPACTED, /* entry after + 1 is gone */
    LOG_FEED_FAILED,    /* the fault says why */
};

struct log_feed {
    void *impl;

    /* Replaces `page` with a log page of at most LOG_PAGE_BYTES_MAX. */
    enum log_feed_result (*read)(void *impl, const struct log_request *request, struct bytes *page,
                                 struct fault *fault);
    /* Notes that a client has received a whole backup of the state as of this Unix time. */
    void (*backed_up)(void *impl, uint64_t as_of_ms);
    struct archive_status (*status)(void *impl);
};

#endif
