/* Generations: each restore or recovery that keeps the `cluster_id` begins a new one.
 *
 * A cluster starts with generation 0. The number of a later generation is normally the Unix time in
 * ms at which the restore was planned. A counter would not do, because a backup knows nothing of
 * the generations that began after it was taken.
 *
 * Backups, archives and shard maps name a cluster with its generation, as in
 * "my-florin.gen-1798361234567". Generation 0 has no suffix. Pure; any thread. */
#ifndef FLORIN_GENERATION_H
#define FLORIN_GENERATION_H

#include "statemachine/base/id.h"

#define GENERATION_MAX UINT64_C(9999999999999)

/* Writes the name of a cluster's generation, and returns `out`. If `cluster_id` is too long to take
 * the suffix, the name has its first part and a checksum of the whole id. */
char *generation_name(const char *cluster_id, uint64_t generation,
                      char out[static SHORT_ID_MAX + 1]);

/* The generation in a name, or 0 if the name has no suffix. */
uint64_t generation_of(struct slice name);

/* Whether two names are generations of one cluster. */
bool generation_same_cluster(struct slice a, struct slice b);

/* Whether `name` is a later generation of the cluster of `than`. */
bool generation_is_later(struct slice name, struct slice than);

/* The number for a new generation: `now_ms`, but at least one more than `known`, which is the
 * latest generation that the caller has seen. The result is capped at GENERATION_MAX. */
uint64_t generation_next(uint64_t known, uint64_t now_ms);

#endif
