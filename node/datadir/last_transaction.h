/* How new the data of a stopped node is. */
#ifndef FLORIN_LAST_TRANSACTION_H
#define FLORIN_LAST_TRANSACTION_H

#include "cluster-config/config/config.h"
#include "consensus/os/disk.h"

/* The Unix time in ms of the node's last ledger record or, if its log has one that the store does
 * not include yet, of its last money command. `log_disk` is the node's log directory, locked by the
 * caller. It passes over what is damaged, and returns 0 if it finds nothing. */
uint64_t last_transaction_ms(const struct florin_config *config, struct disk *log_disk);

#endif
