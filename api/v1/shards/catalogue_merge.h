/* Merges the catalogue logs of all shards, which restores may have left short or diverged.
 *
 * Every row that any shard has survives, in its most recently changed form. A key or principal that
 * any shard has disabled stays so, unless that form's log saw it disabled and then enabled it.
 * Nothing in a log is overwritten. Functions return 0, or -1 with the call's problem set. */
#ifndef FLORIN_V1_CATALOGUE_MERGE_H
#define FLORIN_V1_CATALOGUE_MERGE_H

#include "api/shard/shards.h"

struct catalogues {
    struct bytes logs[SHARDS_MAX + 1];
    struct slice maps[SHARDS_MAX + 1]; /* the last one in each log, encoded; may be empty */
};

/* *all starts as zero, and needs catalogues_release even after a failure. */
int catalogues_read(const struct shard_call *call, struct catalogues *all);
void catalogues_release(struct catalogues *all);

/* Gives the home shard the merged rows, after `map` if there are any, and makes its log at least as
 * long as any other. The epoch that the caller then begins reaches every shard in full. */
int catalogues_merge(const struct shard_call *call, const struct catalogues *all,
                     const struct shard_map *map);

#endif
