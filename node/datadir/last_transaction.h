/* Finds the time of a stopped node's last transaction, so that a restore can refuse to drop
 * transactions that are newer than its plan. */
#ifndef FLORIN_LAST_TRANSACTION_H
#define FLORIN_LAST_TRANSACTION_H

#include "cluster-config/config/config.h"
#include "consensus/os/disk.h"

/* Finds the Unix time in ms of the last record in the node's store or, if the log has a later
 * money command, of that command. `log_disk` is the node's log directory, which the caller has
 * locked. *last_ms is 0 if the node has no transaction. Returns 0, or -1 with the fault if
 * damage hides the answer. Forks, so call it before any other thread runs. */
[[nodiscard]] int last_transaction_ms(const struct florin_config *config, struct disk *log_disk,
                                      uint64_t *last_ms, struct fault *fault);

#endif
