/* What a shard says about itself. Conventions are those of shards.h. */
#ifndef FLORIN_SHARD_STATUS_H
#define FLORIN_SHARD_STATUS_H

#include "api/shard/shards.h"

struct shard_status {
    char name[SHORT_ID_MAX + 1]; /* empty in an unsharded cluster */
    char cluster_id[SHORT_ID_MAX + 1];
    /* True if the shard's own copy of the map names another cluster for it. The copies on other
     * shards prove nothing: if the same backup was restored before, they may already have this
     * cluster_id. */
    bool restored;
    uint32_t epoch; /* of that copy */
    uint64_t seq, catalogue_version;
};

[[nodiscard]] int shard_status_read(const struct shard_call *call, unsigned shard,
                                    enum ticket_kind kind, struct shard_status *status);

#endif
