/* Metrics of the archive and of backups. Any thread. */
#ifndef FLORIN_METRICS_ARCHIVE_H
#define FLORIN_METRICS_ARCHIVE_H

#include "statemachine/base/bytes.h"

/* The archive and the backups as this node knows them; another node may know of later copies. Times
 * are Unix ms, or 0 for never. */
struct archive_status {
    uint64_t complete_ms; /* the archive has every command before this time */
    uint64_t lag_ms;      /* since complete_ms */
    uint64_t lag_entries; /* committed log entries that the archive lacks */
    bool has_lag_entries; /* an archiver has reported since this node started */
    uint64_t held_bytes;  /* of the Raft log, which compaction has left for an archiver */
    uint64_t backup_ms;   /* when the last complete backup from this node began */
};

void metrics_write_archive(struct archive_status status, struct bytes *out);

#endif
