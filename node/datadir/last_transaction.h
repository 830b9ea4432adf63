/* Finds the time of a stopped node's last transaction, so that a restore can refuse to drop
 * transactions that are newer than its plan. */
#ifndef FLORIN_LAST_TRANSACTION_H
#define FLORIN_LAST_TRANSACTION_H

#include "cluster-config/config/config.h"
#include "consensus/os/disk.h"

/* Returns the Unix time in ms of the last record in the node's store or, if the log has a later
 * money command, of that command. `log_disk` is the node's log directory, which the caller has
 * locked. A store or log that cannot be opened is skipped as a whole, and the result is 0 if
 * nothing is found. */
uint64_t last_transaction_ms(const struct florin_config *config, struct disk *log_disk);

#endif
