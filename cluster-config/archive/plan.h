/* A restore plan: the point to which each shard goes back, and the generation that begins there.
 * Every node is restored from the same plan, so all nodes of a shard start from the same point.
 *
 * The file is JSON; see docs/internals/formats.md. Functions that return int give 0, or -1 with the
 * fault. Any thread. */
#ifndef FLORIN_ARCHIVE_PLAN_H
#define FLORIN_ARCHIVE_PLAN_H

#include <jansson.h>

#include "cluster-config/archive/layout.h"
#include "statemachine/backup.h"
#include "statemachine/types/shard/shard.h"

constexpr int PLAN_BYTES_MAX = 64 << 10;

struct plan_point {
    char shard[SHORT_ID_MAX + 1];
    char from[ARCHIVE_NAME_BYTES]; /* the archive's history, or the backup's file name */
    struct backup_seal seal;       /* parsing sets cluster_id, applied_index, seq and digest */
    uint8_t verified[HASH_BYTES];  /* point_backup_digest if the books were verified, else zeros */
    uint64_t base_index;           /* of the base backup to fetch from a remote; 0: the newest */
};

struct plan {
    uint64_t generation;
    size_t n;
    struct plan_point points[SHARDS_MAX];
};

/* The caller owns the result. */
json_t *plan_to_json(const struct plan *plan);

/* Parses a plan's JSON. The time in the file is only for people, so each seal's clock_ms stays
 * zero. */
[[nodiscard]] int plan_parse(struct slice text, struct plan *plan, struct fault *fault);
[[nodiscard]] int plan_read(const char *path, struct plan *plan, struct fault *fault);

/* Returns the point of the cluster whose configured id, without a generation, is `cluster_id`.
 * Returns NULL if the plan has no such point. */
const struct plan_point *plan_find(const struct plan *plan, const char *cluster_id);

#endif
