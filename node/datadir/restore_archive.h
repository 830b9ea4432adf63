/* A new cluster from a point in an archive, with the guarantees of restore.h. It starts closed,
 * because it lacks whatever happened after that point. */
#ifndef FLORIN_RESTORE_ARCHIVE_H
#define FLORIN_RESTORE_ARCHIVE_H

#include "cluster-config/archive/target.h"
#include "node/datadir/restore.h"

/* Returns 0, or -1 with the fault. Prints the point on stdout. */
[[nodiscard]] int node_restore_archive(const struct archive_target *target,
                                       const struct florin_config *configs, size_t n,
                                       const struct restore_options *options, struct fault *fault);

#endif
