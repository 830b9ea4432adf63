/* Reads, changes and commits the shard map; map_edit.h has the contract.
 *
 * A commit takes effect at the home shard, and the push to the other shards is only an attempt. A
 * shard that does not answer does not fail the commit, and gets the map later. A commit can also
 * return -1 after the map has been stored, because it then reads the map back. A rejected commit is
 * not retried here.
 *
 * An edit needs a secret box key, which protects the calls between shards, and is refused on a
 * cluster that was restored for practice (a drill). The first map gets a random secret, by which
 * the shards recognize their deployment. */
#include "api/v1/shards/map_edit.h"

#include <sodium.h>

#include "api/request/submit.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

int map_edit_begin(struct map_edit *edit, struct exchange *x, bool repairing)
{
    struct shard_call *call = &edit->call;
    struct shard_map *map = &edit->draft.map;

    *edit =
        (struct map_edit){x, {.self = SHARD_HOME, .self_name = SHARD_HOME_NAME}, routing_call(x)};
    if (call->shards == NULL || !call->shards->has_key) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "Sharding needs the same secret_box_file on every node of every shard.");
    }
    if (call->shards->drill) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "This cluster " SHARD_DRILL_TEXT ". To use the backup in production, "
                           "restore it without --drill.");
    }
    if (time_has_dev_offset()) {
        return problem_set(&x->problem, PROBLEM_SHARD_CONFLICT,
                           "A node of florin-dev takes no shards. To try shards, use `make up "
                           "SHARDS=2`.");
    }
    call->repairing = repairing;
    call->authoritative = true;
    if (shards_refresh(call, SHARD_HOME) != 0) {
        return -1;
    }
    if (call->topology != NULL) {
        edit->draft = *call->topology;
    } else {
        map->epoch = map->count = 1;
        randombytes_buf(map->secret, sizeof map->secret);
        map->shards[SHARD_HOME] =
            (struct shard){slice_of(SHARD_HOME_NAME), slice_of(call->shards->cluster_id),
                           .weight = SHARD_WEIGHT_DEFAULT};
    }
    call->topology = &edit->draft;
    return 0;
}

int map_edit_commit(struct map_edit *edit, struct slice subject, const char *note)
{
    struct exchange *x = edit->x;
    struct command c = {COMMAND_SHARD_UPDATE, .name = subject, .note = slice_of(note), .n_by = 1,
                        .by = {audit_actor(x)}};
    struct shard_call current = routing_call(x);
    struct bytes map = {0};

    edit->draft.map.revision++;
    shard_map_encode(&edit->draft.map, &map);
    c.payload = slice_of_bytes(&map);
    int rc = shard_command(&edit->call, SHARD_HOME, &c, NULL);

    bytes_release(&map);
    x->changed |= rc == 0;
    /* The refresh uses the draft's endpoints, because the home shard's may have just changed. */
    current.topology = &edit->draft;
    if (rc != 0 || shards_refresh(&current, SHARD_HOME) != 0) {
        return -1;
    }
    x->topology = current.topology;
    x->timeout_ms = shard_call_left_ms(&edit->call);
    routing_publish(x);
    return 0;
}

void shard_put_config(struct writer *w, const struct shard *shard)
{
    writer_put_text(w, "id", shard->name);
    writer_put_bool(w, "home", slice_is(shard->name, SHARD_HOME_NAME));
    writer_put_u64(w, "weight", shard->weight);
    writer_key(w, "endpoints");
    writer_open_list(w);
    for (struct slice rest = shard->endpoints; rest.len > 0;) {
        writer_text(w, slice_cut(&rest, ','));
    }
    writer_close_list(w);
}
