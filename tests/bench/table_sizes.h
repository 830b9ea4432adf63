/* Where the bytes of a node's data directory go. */
#ifndef FLORIN_BENCH_TABLE_SIZES_H
#define FLORIN_BENCH_TABLE_SIZES_H

#include "tests/cluster/cluster.h"

/* Prints the size of each table of the first node's store, of the whole file and of the report
 * database, divided by `entries`. The node may be running. */
void table_sizes_print(struct cluster *c, uint64_t entries);

#endif
