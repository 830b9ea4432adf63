/* Runs the archiver's jobs for every shard. The caller holds the directory's lock. */
#ifndef FLORIN_CTL_ARCHIVE_RUN_H
#define FLORIN_CTL_ARCHIVE_RUN_H

#include "cluster-config/archiver/archiver.h"

/* Archives everything that was acknowledged before the call. Returns the exit code. */
[[nodiscard]] int archive_once(struct ctl *ctl, const struct archive_settings *settings);

/* Archives until the process ends. Retries every job that fails, and takes up shards as they are
 * added. Ends the process if a shard's jobs cannot be started. Returns an exit code only if the
 * request for the shard list is rejected before any shard is being archived. The jobs' threads
 * never end, so `settings` must stay valid for the life of the process. */
[[nodiscard]] int archive_follow(struct ctl *ctl, const struct archive_settings *settings);

#endif
