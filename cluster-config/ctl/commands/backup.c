/* Backup and recovery. florind runs `restore` and `recover` (ctl_offline.c). */
#include "cluster-config/ctl/cli/command.h"

#define ARCHIVE_POINT "[--identity FILE] [--to-time TIME | --to-seq N] [--history NAME]"

const struct ctl_command ctl_backup_commands[] = {
    {"backup", "FILE [--force] [--stale]", 1, 1, CTL_OPERATOR, ctl_backup,
     "Write a consistent backup to FILE. --stale backs up one node's state without a quorum."},
    {"verify", "[FILE | DIR] [--stale] " ARCHIVE_POINT, 0, 1, CTL_OPERATOR, ctl_verify,
     "Verify the backup FILE or the archive DIR locally. Without either, a node verifies its own "
     "state. For DIR it prints what can be restored; --to-time or --to-seq checks only that point, "
     "and N may be `latest`."},
    {"restore",
     "FILE | DIR --config NODE.conf [--config NODE.conf]... [--closed] [--drill] " ARCHIVE_POINT, 0,
     0, CTL_NOBODY, NULL,
     "Create the data directories of a new cluster from the backup FILE, or from one shard of the "
     "archive DIR. Runs offline. From DIR or with "
     "--closed it refuses providers, gateways and players until `cluster open`. --drill makes a "
     "practice copy, which calls no other cluster."},
    {"recover", "--config NODE.conf [--other NODE:TERM/INDEX] ...", 0, 0, CTL_NOBODY, NULL,
     "Inspect a surviving node after the loss of a quorum. With --cluster-id NAME --yes, make it "
     "the first node of a new cluster; --closed is as for `restore`. Runs offline."},
    {0},
};
