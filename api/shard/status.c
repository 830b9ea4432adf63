/* Reads what a shard says about itself; status.h has the contract.
 *
 * Repairs, the fence and the catalogue's replication must know whether a shard was restored, and
 * how far its catalogue goes. A restore gives the shard's cluster another cluster_id, but leaves
 * the old one in the restored map. Comparing the two thus reveals a restore until a repair stores
 * the new id.
 *
 * Reading another shard's status takes one call for its state and one for its cluster_id. The two
 * calls are not atomic, and may reach different nodes. With a stale `kind`, the status may be that
 * of a node that lags. */
#include "api/shard/status.h"

#include <stdio.h>

static void take_state(struct cursor in, struct shard_status *status)
{
    const struct shard_state state = shard_state_take(&in);
    struct shard_map map;

    status->seq = state.seq;
    status->catalogue_version = state.catalogue_version;
    if (state.map.len > 0 && shard_map_decode(state.map, &map) == 0) {
        unsigned self = shard_map_find(&map, state.name);

        snprintf(status->name, sizeof status->name, "%.*s", (int)state.name.len, state.name.base);
        status->epoch = map.epoch;
        status->restored =
            self != SHARD_NONE && !slice_is(map.shards[self].cluster_id, status->cluster_id);
    }
}

int shard_status_read(const struct shard_call *call, unsigned shard, enum ticket_kind kind,
                      struct shard_status *status)
{
    bool local = shard == SHARD_LOCAL || call->topology == NULL ||
                 (shard == call->topology->self && call->probed.len == 0);
    struct bytes payload = {0};

    *status = (struct shard_status){0};
    memcpy(status->cluster_id, call->shards->cluster_id, sizeof status->cluster_id);
    bool done =
        shard_query(call, shard, kind, &(struct query){.type = QUERY_SHARD}, &payload) == 0 &&
        (local || shard_identify(call, shard, status->cluster_id) == 0);

    if (done) {
        take_state(cursor_of(payload.base, payload.len), status);
    }
    bytes_release(&payload);
    return done ? 0 : -1;
}
