/* Checks that a sharded deployment may activate feature level 4; activation.h has the contract.
 *
 * From level 4 on, a repair fails if it finds a duplicate player that is not merged. A duplicate
 * from before the upgrade must therefore be merged first.
 *
 * The check fails if a shard does not answer, and stops at the first obstacle. It locks nothing and
 * takes no snapshot, so it describes each shard as of the request that read it. A restored shard is
 * looked for again in every request, because a restore between two requests could bring a duplicate
 * back. */
#include "api/v1/shards/activation.h"

#include "api/shard/status.h"
#include "api/v1/shards/conflicts.h"
#include "api/v1/shards/duplicates.h"

static int note_restored(struct shard_call *call, unsigned shard, void *found)
{
    struct shard_status status;

    if (shard_status_read(call, shard, TICKET_QUERY, &status) != 0) {
        return -1;
    }
    atomic_fetch_or((atomic_uint *)found, status.restored);
    return 0;
}

static int note_conflict(struct shard_call *call, const struct conflict *conflict, void *result)
{
    (void)call, (void)conflict;
    ((struct activation *)result)->blocked =
        "Two players have the same payment or grant. See: florinctl shard conflicts";
    return 1;
}

static int walk(struct shard_call *call, struct repair_cursor *c, struct activation *result)
{
    unsigned count = call->topology->map.count, n_duplicates = 0;

    if (c->stage == STAGE_CHECK_PLAYERS &&
        duplicates_list(call, &c->at, NULL, &n_duplicates) != 0) {
        return -1;
    }
    if (n_duplicates > 0) {
        result->blocked = "A duplicate player is not merged. See: florinctl shard duplicates";
        return 0;
    }
    if (c->stage == STAGE_CHECK_PLAYERS && c->at.shard > count) {
        *c = (struct repair_cursor){STAGE_CHECK_IDS, .at = {.shard = SHARD_HOME}};
    }
    if (c->stage == STAGE_CHECK_IDS &&
        conflicts_walk(call, shards_all(call->topology), 0, &c->at, note_conflict, result) != 0) {
        return -1;
    }
    if (result->blocked == NULL && c->at.shard <= count) {
        repair_cursor_format(c, result->next);
    }
    return 0;
}

int activation_check(struct exchange *x, struct slice after, struct activation *result)
{
    struct repair_cursor c = {STAGE_CHECK_PLAYERS, .at = {.shard = SHARD_HOME}};
    const struct shard_call whole = routing_call(x);
    struct shard_call call = shard_call_part(&whole, 2);
    atomic_uint restored = 0;

    *result = (struct activation){0};
    if (after.len > 0 && (!repair_cursor_parse(after, &c) ||
                          (c.stage != STAGE_CHECK_PLAYERS && c.stage != STAGE_CHECK_IDS))) {
        return problem_set(&x->problem, PROBLEM_MALFORMED,
                           "after: expected the `next` of the previous response");
    }
    if (shards_fan_out(&call, shards_all(call.topology), note_restored, &restored) != 0) {
        return -1;
    }
    if (atomic_load(&restored)) {
        result->blocked = "A shard " SHARD_RESTORED_TEXT;
        return 0;
    }
    call.authoritative = true;
    return shards_refresh(&call, SHARD_HOME) != 0 ? -1 : walk(&call, &c, result);
}
