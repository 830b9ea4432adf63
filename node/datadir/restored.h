/* The file `restored` in a node's log directory: how `restore` or `recover` made this node.
 *
 * It lies beside the log, so the rename that puts a new log in place also publishes it.
 * One thread at a time. Both functions return 0, or -1 with the fault. */
#ifndef FLORIN_RESTORED_H
#define FLORIN_RESTORED_H

#include "consensus/os/disk.h"
#include "statemachine/base/report.h"
#include "statemachine/types/reopening/restoration.h"

/* Replaces the file atomically and durably. */
[[nodiscard]] int restored_write(struct disk *disk, const struct restoration *r,
                                 struct fault *fault);

/* Without the file, *r is all zero. */
[[nodiscard]] int restored_read(struct disk *disk, struct restoration *r, struct fault *fault);

#endif
