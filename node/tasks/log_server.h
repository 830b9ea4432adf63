/* Serves this node's committed Raft log to archivers (api/backend/log_feed.h).
 *
 * An archiver gets only entries that are committed and durable on this node. HTTP workers read the
 * segment files themselves, and the main loop only publishes how far they may read, so the loop
 * does none of that reading. A request can also renew the hold on the entries that the archiver
 * still needs (log_retention.h), and report how far its uploads have come (archive_progress.h). */
#ifndef FLORIN_LOG_SERVER_H
#define FLORIN_LOG_SERVER_H

#include "api/backend/log_feed.h"
#include "consensus/log/log.h"

struct log_server_options {
    struct log *log;        /* borrowed */
    const char *cluster_id; /* borrowed */
    const char *data_dir;
    struct reporter *reporter;    /* borrowed */
    uint64_t hold_ms, hold_bytes; /* see log_retention.h */
    bool drill;
};

struct log_server;

struct log_server *log_server_new(const struct log_server_options *options);
void log_server_free(struct log_server *s); /* no worker may still be using the feed */
struct log_feed log_server_feed(struct log_server *s);

/* The archive has every command before this Unix time, as far as this node knows. 0: never. */
uint64_t log_server_archived_ms(const struct log_server *s);

/* `committed` is the last entry that is committed and durable here. `leader_commit` is the commit
 * index that the leader last announced, or 0 if none is known. Main loop, at least once a
 * second. */
void log_server_publish(struct log_server *s, uint64_t committed, uint64_t leader_commit);

/* Applies the limits of retention. True if the log has segments to remove (driver_continue_cut).
 * Main loop, about once a second. */
bool log_server_review(struct log_server *s, bool disk_low);

#endif
