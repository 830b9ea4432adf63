/* Restores one stopped node into a new generation, from a plan (cluster-config/archive/plan.h).
 * Each node restores itself from the same plan, so all begin at the same point.
 *
 * Guarantees:
 * - The node gets exactly the plan's point, which the plan's digest proves, and starts closed.
 * - Its configuration stays as it is.
 * - Its old data is moved to a folder before-restore.* in the data directory, and only once the
 *   point has been staged and checked.
 * - A node that runs, or that has seen a later plan, is not touched. Nor is a node that has a
 *   transaction from after the plan was made, unless the restore is forced or the node is a drill
 *   copy. Damaged data can hide such a plan or transaction. */
#ifndef FLORIN_RESTORE_PLANNED_H
#define FLORIN_RESTORE_PLANNED_H

#include "api/backend/keyring.h"
#include "node/datadir/restore.h"

struct planned_restore {
    const char *source;   /* an archive, a directory of backups or one backup */
    const char *plan;     /* its path */
    const char *identity; /* the path of age's private keys, or NULL */
    const char *remote;   /* the rclone remote that fills `source`, or NULL */
    /* If set, these keys must decrypt the point's secrets, and disk_reserve must stay free. */
    const struct keyring *keyring;
    const char *operator_key; /* if set, the path of a credential that the point must accept */
    bool drill, force, verify_later;
};

/* Returns 0, or -1 with the fault. Says on stdout what it does. */
[[nodiscard]] int node_restore_planned(const struct planned_restore *given,
                                       const struct florin_config *config, struct fault *fault);

#endif
