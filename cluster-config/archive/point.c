/* Lets a caller inspect a backup and a point of an archive in the same way. A backup is opened
 * where it lies. A point of an archive must first be replayed from a base backup.
 *
 * If the remote has kept a failure (remote.h), opening the point fails too. The replay could
 * otherwise end early, and pass an older state off as the latest one.
 *
 * A point of an archive can open with warnings in p->replay.warnings, for example that newer
 * transactions are lost. The caller must show those warnings. */
#include "cluster-config/archive/point.h"

#include <stdio.h>

#include "cluster-config/archive/choice.h"
#include "statemachine/types/query.h"

int point_find_backup(struct point *p, const char *file, struct fault *fault)
{
    *p = (struct point){.path = file};
    return backup_read_seal(file, &p->seal, fault);
}

int point_open_backup(struct point *p, struct fault *fault)
{
    uint8_t hash_key[16];

    randombytes_buf(hash_key, sizeof hash_key);
    return backup_open(p->path, &p->seal, hash_key, &p->machine, fault);
}

const uint8_t *point_backup_digest(const struct point *p)
{
    return p->replay.machine != NULL ? p->replay.base_digest : p->seal.digest;
}

int point_open_archive(struct point *p, const struct archive_target *target, struct fault *fault)
{
    int rc = choice_replay(&p->replay, target, fault);

    /* A replay skips files that it cannot read, so it can succeed although a download has failed.
     * Its result would then lack data that the remote has. */
    if (target->remote != NULL && target->remote->failure.text[0] != '\0') {
        rc = fault_set(fault, "%s", target->remote->failure.text);
    }
    p->machine = p->replay.machine;
    p->seal = p->replay.seal;
    p->path = p->replay.state_path;
    return rc;
}

void point_close(struct point *p)
{
    if (p->machine != p->replay.machine) {
        machine_close(p->machine);
    }
    p->machine = NULL;
    replay_close(&p->replay);
}

static void copy_name(char to[static SHORT_ID_MAX + 1], struct slice name)
{
    snprintf(to, SHORT_ID_MAX + 1, "%.*s", (int)name.len, name.base);
}

/* Below feature level 2, or without shards, the answer has no map. */
bool shard_names_read(struct machine *m, struct shard_names *names)
{
    struct bytes query = {0}, encoded = {0};
    struct shard_map map;
    struct answer answer;
    struct fault fault;
    bool broken = false;

    *names = (struct shard_names){SHARD_HOME_NAME, {SHARD_HOME_NAME}, 1};
    query_encode(&(struct query){.type = QUERY_SHARD}, &query);
    if (machine_query(m, query.base, query.len, &encoded, &broken, &fault) == 0 &&
        answer_decode(encoded.base, encoded.len, &answer, &fault) == 0) {
        struct cursor in = cursor_of(answer.payload.base, answer.payload.len);
        const struct shard_state state = shard_state_take(&in);

        if (shard_map_decode(state.map, &map) == 0) {
            copy_name(names->own, state.name);
            for (names->n = 0; names->n < map.count; names->n++) {
                copy_name(names->all[names->n], map.shards[names->n + 1].name);
            }
        }
    }
    bytes_release(&query);
    bytes_release(&encoded);
    return !broken;
}

bool shard_names_has(const struct shard_names *names, const char *name)
{
    for (unsigned i = 0; i < names->n; i++) {
        if (strcmp(names->all[i], name) == 0) {
            return true;
        }
    }
    return false;
}
