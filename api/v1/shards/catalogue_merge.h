/* Merges the catalogue logs of all shards during a repair.
 *
 * Each shard keeps a copy of the home shard's log of catalogue rows: currencies, principals, keys
 * and so on. After a restore, the home shard may lack rows that other shards have, or the logs may
 * have diverged. An entry's version is its position in its log, and its epoch is that of the last
 * shard map before it. Each repair begins a higher epoch. The merge guarantees:
 * - Every row that any shard has survives. Of several forms of a row, the one that changed last
 *   wins, by epoch and then by version.
 * - A key or principal that is disabled on any shard stays disabled, unless the winning log shows
 *   it disabled too, and enabled again later.
 * - If the winning log has never had another shard's form of a key, the key keeps only the rights
 *   that both forms give.
 * - No entry is overwritten. The merged rows are appended to the home shard's log.
 *
 * The merge fails if two shards give a currency different scales, or a principal different roles.
 *
 * Worker threads; calls block. Functions return 0, or -1 with the call's problem set. */
#ifndef FLORIN_V1_CATALOGUE_MERGE_H
#define FLORIN_V1_CATALOGUE_MERGE_H

#include "api/shard/shards.h"

struct catalogues {
    struct bytes logs[SHARDS_MAX + 1];
    /* the last encoded map in each log; borrowed, may be empty */
    struct slice maps[SHARDS_MAX + 1];
};

/* Reads every shard's log. Zero *all first, and call catalogues_release even after a failure. */
[[nodiscard]] int catalogues_read(const struct shard_call *call, struct catalogues *all);
void catalogues_release(struct catalogues *all);

/* Appends to the home shard's log the merged rows that differ from its own, with `map` before them
 * if there are any. Also pads that log until no other log is longer. Each shard continues copying
 * from its own version, so the padding ensures that every shard gets the whole epoch that the
 * caller begins next. */
[[nodiscard]] int catalogues_merge(const struct shard_call *call, const struct catalogues *all,
                                   const struct shard_map *map);

#endif
