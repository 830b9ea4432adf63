/* Generations: each restore or recovery that keeps the `cluster_id` begins a new one.
 *
 * A cluster starts with generation 0. A later one is the Unix time in ms at which it was planned,
 * so it also exceeds those that its backup never knew. Backups, archives and shard maps name a
 * cluster with its generation, as in "my-florin.gen-1798361234567". Pure; any thread. */
#ifndef FLORIN_GENERATION_H
#define FLORIN_GENERATION_H

#include "statemachine/base/id.h"

#define GENERATION_MAX UINT64_C(9999999999999)

/* The name of a cluster's generation. A long `cluster_id` ends in a checksum. Returns `out`. */
char *generation_name(const char *cluster_id, uint64_t generation,
                      char out[static SHORT_ID_MAX + 1]);

uint64_t generation_of(struct slice name);

/* Whether two names are generations of one cluster. */
bool generation_same_cluster(struct slice a, struct slice b);

/* Whether `name` is a later generation of the cluster of `than`. */
bool generation_is_later(struct slice name, struct slice than);

/* The generation that follows `known`, the latest that the caller has seen. */
uint64_t generation_next(uint64_t known, uint64_t now_ms);

#endif
