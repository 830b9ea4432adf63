/* Runs the archiver's jobs for every shard. The caller holds the directory's lock. */
#ifndef FLORIN_CTL_ARCHIVE_RUN_H
#define FLORIN_CTL_ARCHIVE_RUN_H

#include "cluster-config/ctl/archive/archiver.h"

/* Archives everything that was acknowledged before the call. Returns the exit code. */
int archive_once(struct ctl *ctl, const struct archive_settings *settings);

/* Retries every failure, and takes up shards as they are added. Returns an exit code only if the
 * first request is rejected. Its threads never end, so `settings` must outlive the process. */
int archive_follow(struct ctl *ctl, const struct archive_settings *settings);

#endif
