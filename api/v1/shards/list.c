/* GET /v1/shards: the shard map, and the health of each shard. Operators need the list most during
 * an outage, so a shard that does not answer is shown as down and does not fail the request. */
#include <stdio.h>

#include "api/monitor/follow.h"
#include "api/request/parameters.h"
#include "api/shard/catalogue.h"
#include "api/shard/claims.h"
#include "api/shard/fence.h"
#include "api/v1/shards/handlers.h"
#include "api/v1/shards/map_edit.h"

struct health {
    const char *status;
    const char *phase; /* NULL: not known */
    enum rpc_cause cause;
    bool has_mode, follows_members;
    struct shard_status state;
    char detail[sizeof(struct problem){0}.detail];
};

/* Below feature level 3 a shard has no phase, although its nodes may be closed. */
static const char *read_phase(struct shard_call call, unsigned shard)
{
    struct problem ignored;
    struct bytes reply = {0};

    call.problem = &ignored;
    call.cause = NULL;
    (void)shard_query(&call, shard, TICKET_QUERY, &(struct query){.type = QUERY_REOPENING}, &reply);
    struct cursor in = cursor_of(reply.base, reply.len);
    enum cluster_phase phase = reopening_take(&in).phase;

    bytes_release(&reply);
    return in.failed ? NULL : cluster_phase_name(phase);
}

static int check_shard(struct shard_call *call, unsigned shard, void *context)
{
    struct health *health = (struct health *)context + shard;

    call->cause = &health->cause;
    if (shard_status_read(call, shard, TICKET_QUERY, &health->state) != 0) {
        health->status = "down";
        if (health->cause == CAUSE_NONE && shard == call->topology->self) {
            health->cause = CAUSE_NO_LEADER;
        }
        memcpy(health->detail, call->problem->detail, sizeof health->detail);
        return 0;
    }
    health->phase = read_phase(*call, shard);
    if (fence_read(call, shard, health->state.epoch) == 1) {
        health->status = "replaced";
        snprintf(health->detail, sizeof health->detail, "It " SHARD_REPLACED_TEXT ".");
    } else if (!health->state.restored) {
        health->status = "up";
        call->cause = NULL;
        health->has_mode = follow_read_mode(call, shard, &health->follows_members) == 0;
    } else {
        health->status = "restored";
        snprintf(health->detail, sizeof health->detail, "It " SHARD_RESTORED_TEXT);
    }
    return 0;
}

static int check_catalogue(struct shard_call *call, unsigned shard, void *context)
{
    struct health *health = (struct health *)context + shard;

    if (strcmp(health->status, "up") == 0 && catalogue_diverged(call, shard, &health->state) == 1) {
        health->status = "diverged";
        snprintf(health->detail, sizeof health->detail, "It " SHARD_DIVERGED_TEXT);
    }
    return 0;
}

int handle_shard_list(struct exchange *x)
{
    struct shard only = {slice_of(SHARD_HOME_NAME), .weight = SHARD_WEIGHT_DEFAULT};
    struct health health[SHARDS_MAX + 1] = {[SHARD_HOME] = {.status = "up"}};
    struct shard_call call = routing_call(x), part = shard_call_part(&call, 4);
    struct problem ignored;
    bool has_home = false, has_claims = false;
    uint64_t unswept = 0;

    if (parameters_read(x, NULL, 0) != 0) {
        return -1;
    }
    part.problem = &ignored;
    part.authoritative = true;
    /* If the home shard does not answer, the list uses this node's copy of the map. */
    if (call.shards != NULL && shards_load(&part) == 0) {
        has_home = shards_refresh(&part, SHARD_HOME) == 0 && part.topology != NULL;
        has_claims = has_home && claims_unswept(&part, TICKET_QUERY, &unswept) == 0;
        x->topology = call.topology = part.topology;
    }
    if (x->topology != NULL) {
        part = shard_call_part(&call, 2);
        shards_fan_out(&part, shards_all(x->topology), check_shard, health);
    } else {
        health[SHARD_HOME].phase = cluster_phase_name(phase_view_now(x->api->phase));
    }
    if (has_home) {
        part = shard_call_part(&call, 2);
        shards_fan_out(&part, shards_all(x->topology) & ~SHARD_BIT(SHARD_HOME), check_catalogue,
                       health);
    }
    if (call.shards != NULL && call.shards->drill) {
        struct health *own = &health[SHARD_HOME];

        (void)shard_status_read(&part, SHARD_LOCAL, TICKET_STALE_QUERY, &own->state);
        own->status = "drill";
        snprintf(own->detail, sizeof own->detail, "It " SHARD_DRILL_TEXT ".");
        if (own->state.name[0] != '\0') {
            only.name = slice_of(own->state.name);
        }
    }
    writer_open_map(&x->w);
    writer_key(&x->w, "shards");
    writer_open_list(&x->w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        writer_open_map(&x->w);
        shard_put_config(&x->w, x->topology == NULL ? &only : &x->topology->map.shards[shard]);
        writer_put_string(&x->w, "status", health[shard].status);
        writer_put_given(&x->w, "phase", slice_of(health[shard].phase));
        writer_put_given(&x->w, "detail", slice_of(health[shard].detail));
        if (health[shard].cause != CAUSE_NONE) {
            writer_put_string(&x->w, "cause", rpc_cause_name(health[shard].cause));
        }
        if (health[shard].has_mode) {
            writer_put_bool(&x->w, "follows_members", health[shard].follows_members);
        }
        if (has_claims) {
            writer_put_bool(&x->w, "ids_indexed", (unswept & SHARD_BIT(shard)) == 0);
        }
        if (health[shard].state.catalogue_version > 0) {
            writer_put_u64(&x->w, "seq", health[shard].state.seq);
            writer_put_u64(&x->w, "catalogue_version", health[shard].state.catalogue_version);
        }
        writer_close_map(&x->w);
    }
    writer_close_list(&x->w);
    writer_close_map(&x->w);
    return 0;
}
