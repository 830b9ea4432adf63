/* Replaces a cluster of three nodes with one restored from its backup, under a new cluster_id as
 * every release allows. The new nodes have no reports, so no rebuild competes with the transfer.
 * Both functions end the benchmark on failure. */
#ifndef FLORIN_BENCH_RESTORED_H
#define FLORIN_BENCH_RESTORED_H

#include "tests/cluster/cluster.h"

/* Deletes all nodes' data, and restores and starts the first two. The last florinctl command must
 * have been `--json backup`. Returns the seconds of one node's restore, with its verification. */
double restored_make(struct cluster *c, const char *backup);

/* Starts the third node empty. Returns the seconds until it has the others' ledger. */
double restored_join(struct cluster *c);

#endif
