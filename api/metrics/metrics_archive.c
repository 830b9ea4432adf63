/* Writes the metrics of the archive and of backups; metrics_archive.h has the contract.
 *
 * These metrics let an alert fire when the archive or the backups have stopped. An archiver reports
 * only to the node that it reads, and a backup is known only to the node that made it. So an old
 * time on one node proves nothing: alerts must take the cluster's latest time or smallest lag.
 *
 * For that reason, a lag that this node does not know is NaN, which Prometheus's min() skips. A lag
 * of 0 would make a node that no archiver reads look like the most current. */
#include "api/metrics/metrics_archive.h"

#include "api/metrics/metrics_private.h"

static void write_lag(struct bytes *out, const char *name, const char *help, bool known,
                      uint64_t value)
{
    if (known) {
        metrics_one(out, name, "gauge", help, value);
    } else {
        metrics_unknown(out, name, help);
    }
}

void metrics_write_archive(struct archive_status status, struct bytes *out)
{
    metrics_one(out, "florin_archive_timestamp_seconds", "gauge",
                "Unix time up to which the archive is complete, as reported to this node; 0 if "
                "never. Take the cluster's maximum.",
                status.complete_ms / 1000);
    write_lag(out, "florin_archive_lag_seconds",
              "Age of florin_archive_timestamp_seconds; NaN if never. Take the cluster's minimum.",
              status.complete_ms != 0, status.lag_ms / 1000);
    write_lag(out, "florin_archive_lag_entries",
              "Committed log entries that the archive lacks; NaN without a report since this node "
              "started. Take the cluster's minimum.",
              status.has_lag_entries, status.lag_entries);
    metrics_one(out, "florin_archive_held_bytes", "gauge",
                "Log segments that compaction has left in place for an archiver.",
                status.held_bytes);
    metrics_one(out, "florin_backup_timestamp_seconds", "gauge",
                "Unix time at which the last complete backup from this node began; 0 if never. "
                "Take the cluster's maximum.",
                status.backup_ms / 1000);
}
