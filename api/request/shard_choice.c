/* Chooses the shard for each command and query of a request; shard_choice.h has the contract.
 *
 * This node's shard map may lag. So a shard's name or number that the map lacks makes the node
 * fetch the home shard's map before it gives up. A node without any map takes itself for the home
 * shard. That can be wrong only while its ledger is empty, because only an empty cluster can join
 * as another shard. A node with an empty ledger therefore asks its leader for a map before most
 * requests (must_check_map).
 *
 * One shard's answer must not pass for that of all shards. So a route that states no scope fails in
 * a sharded cluster. With several shards, a route that is about one shard is refused unless the
 * request names that shard or a player of it, or the route defaults to this node.
 *
 * A stale read of the catalogue is answered from this node's own copy, so it works while the home
 * shard is down, but may lag. A catalogue change that some shards have not received still
 * succeeds. */
#include "api/request/shard_choice.h"

#include "api/request/parameters.h"
#include "api/shard/catalogue.h"
#include "api/shard/claims.h"
#include "api/shard/directory.h"
#include "api/shard/owner.h"
#include "api/shard/split.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

struct shard_call routing_call(struct exchange *x)
{
    return (struct shard_call){
        x->api->shards,         x->topology,
        x->request_id,          time_steady_us() + UINT64_C(1000) * x->timeout_ms,
        .problem = &x->problem, .principal = exchange_principal(x)};
}

/* Ends a preparatory call: keeps the shard map that the call may have refreshed, and deducts the
 * call's time from the request's timeout. Returns `rc`. */
static int conclude(struct exchange *x, const struct shard_call *call, int rc)
{
    x->topology = call->topology;
    x->timeout_ms = shard_call_left_ms(call);
    return rc;
}

unsigned routing_shard_count(const struct exchange *x)
{
    return x->topology == NULL ? 1 : x->topology->map.count;
}

struct slice routing_shard_name(const struct exchange *x, unsigned shard)
{
    if (x->topology == NULL) {
        return slice_of("");
    }
    return shard == SHARD_LOCAL ? slice_of(x->topology->self_name)
                                : x->topology->map.shards[shard].name;
}

void routing_put_shard(struct exchange *x)
{
    writer_put_given(&x->w, "shard", routing_shard_name(x, x->shard));
}

/* The number of times that the parameter occurs, and its last value, undecoded. */
static unsigned find_parameter(const struct exchange *x, const char *name, struct slice *value)
{
    unsigned count = 0;

    for (struct slice rest = slice_of(x->query); rest.len > 0;) {
        struct slice pair = slice_cut(&rest, '&');

        if (slice_is(slice_cut(&pair, '='), name)) {
            *value = pair;
            count++;
        }
    }
    return count;
}

static bool says_stale(const struct exchange *x)
{
    struct slice value = {0};

    return find_parameter(x, "consistency", &value) > 0 && slice_is(value, "stale");
}

static bool wants_stale(const struct exchange *x)
{
    return strcmp(x->method, "GET") == 0 && says_stale(x);
}

static unsigned find_shard(const struct exchange *x, struct slice name)
{
    if (x->topology == NULL) {
        return slice_is(name, SHARD_HOME_NAME) ? SHARD_HOME : SHARD_NONE;
    }
    return shard_map_find(&x->topology->map, name);
}

/* A drill copy has only the shard that it was restored from. */
static int select_drill(struct exchange *x, struct slice name)
{
    struct shard_call call = routing_call(x);
    struct shard_status own;

    if (shard_status_read(&call, SHARD_LOCAL, TICKET_STALE_QUERY, &own) != 0) {
        return -1;
    }
    x->shard = SHARD_HOME;
    return slice_is(name, own.name[0] != '\0' ? own.name : SHARD_HOME_NAME)
               ? 0
               : problem_set(&x->problem, PROBLEM_UNKNOWN_SHARD,
                             "This cluster is a drill copy of another shard than %.*s.",
                             (int)name.len, name.base);
}

int routing_select(struct exchange *x, struct slice name)
{
    if (x->api->shards != NULL && x->api->shards->drill) {
        return select_drill(x, name);
    }
    if (find_shard(x, name) == SHARD_NONE && x->api->shards != NULL) {
        struct shard_call call = routing_call(x);

        if (conclude(x, &call, shards_refresh(&call, SHARD_HOME)) != 0) {
            return -1;
        }
    }
    x->shard = find_shard(x, name);
    return x->shard != SHARD_NONE ? 0
                                  : problem_set(&x->problem, PROBLEM_UNKNOWN_SHARD,
                                                "There is no shard %.*s. See: florinctl shard list",
                                                (int)name.len, name.base);
}

static int read_shard_parameter(struct exchange *x)
{
    char name[ID_MAX + 1];
    struct slice value;
    unsigned count = find_parameter(x, "shard", &value);

    if (count == 0 && x->route->follows_player && find_parameter(x, "player", &value) > 0) {
        return parameters_decode_long_id(value, name) == 0
                   ? routing_follow_player(x, slice_of(name))
                   : problem_set(&x->problem, PROBLEM_BAD_ID, "player: expected " LONG_ID_RULE);
    }
    if (count == 0) {
        return routing_shard_count(x) == 1 || x->route->scope == ON_THIS_OR_NAMED
                   ? 0
                   : problem_set(&x->problem, PROBLEM_SHARD_REQUIRED,
                                 "There are %u shards. Add the parameter shard=ID (florinctl: "
                                 "--shard ID), for example shard=" SHARD_HOME_NAME ".",
                                 routing_shard_count(x));
    }
    if (count > 1 || parameters_decode_id(value, name) != 0) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "shard: expected the id of one shard");
    }
    return routing_select(x, slice_of(name));
}

/* Whether a node that has no shard map must confirm that with its leader before it serves this
 * request.
 *
 * The node may just not have applied the map yet, and would then take itself for the home shard.
 * That is right if the node has ledger entries, because only an empty cluster can join as another
 * shard. So a node with entries checks only once after its start, and a node without entries checks
 * for each request. Stale reads are not checked, nor are requests that omit their route's parameter
 * `shard`. */
static bool must_check_map(const struct exchange *x)
{
    struct gate_view view;
    struct slice name;

    gate_view(x->api->gate, &view);
    if (!route_names_shard(x->route)) {
        return (view.applied_seq == 0 || !atomic_load(&x->api->shards->confirmed)) &&
               !wants_stale(x);
    }
    return view.applied_seq == 0 && x->route->scope != ON_THIS_OR_NAMED && !says_stale(x) &&
           find_parameter(x, "shard", &name) > 0;
}

/* Sets x->topology. A node without a shard map may be behind, so it may ask its leader first. */
static int load_topology(struct exchange *x)
{
    const bool checks = must_check_map(x);
    struct shard_call call = routing_call(x);
    int rc = shards_load(&call);

    if (rc == 0 && call.topology == NULL && checks &&
        (rc = shards_refresh(&call, SHARD_LOCAL)) == 0) {
        atomic_store(&call.shards->confirmed, true);
        /* This cluster has joined as a shard, which may have disabled the API key that admitted
         * this request. The node refuses that key once it has applied the join. */
        if (call.topology != NULL && call.topology->self != SHARD_HOME) {
            rc = problem_set(&x->problem, PROBLEM_UNAVAILABLE,
                             "This node has just learned that its cluster is a shard. The request "
                             "was not applied; retry it.");
        }
    }
    return conclude(x, &call, rc);
}

int routing_begin(struct exchange *x)
{
    enum route_scope scope = x->route->scope;

    if (x->api->shards != NULL && scope != ON_THIS_NODE && load_topology(x) != 0) {
        return -1;
    }
    if (scope == SCOPE_UNSTATED && x->topology != NULL) {
        return problem_set(&x->problem, PROBLEM_INTERNAL, "This route does not support shards.");
    }
    if (scope == ON_HOME && !wants_stale(x)) {
        x->shard = SHARD_HOME;
    }
    return route_names_shard(x->route) ? read_shard_parameter(x) : 0;
}

int routing_command(struct exchange *x, struct command *c)
{
    if (x->topology == NULL) {
        return 0;
    }
    struct shard_call call = routing_call(x);
    int rc = owner_of_command(&call, c, &x->shard);

    x->authoritative = call.authoritative;
    return conclude(x, &call, rc);
}

int routing_place(struct exchange *x, struct placement *players, size_t n)
{
    struct shard_call call = routing_call(x);
    return conclude(x, &call, directory_place(&call, players, n));
}

int routing_submit(struct exchange *x, struct ticket *t)
{
    if (x->topology == NULL) {
        t->principal = exchange_principal(x);
        return ask_submit(x->api->gate, t, x->timeout_ms, &x->problem);
    }
    struct shard_call call = routing_call(x);

    call.authoritative = x->authoritative || x->route->scope == ON_HOME;
    int rc = claims_submit(&call, &x->shard, t);

    x->topology = call.topology;
    x->shards_used |= SHARD_BIT(x->shard);
    return rc;
}

int routing_submit_many(struct exchange *x, struct ticket *t, bool creates)
{
    if (x->topology == NULL) {
        return routing_submit(x, t);
    }
    struct shard_call call = routing_call(x);
    return conclude(x, &call, shards_split(&call, t, creates, &x->shards_used));
}

int routing_query(struct exchange *x, enum ticket_kind kind, const struct query *q, bool exempt,
                  struct ticket **held, struct answer *a)
{
    const struct asker asker = {x->request_id, x->timeout_ms, exempt, exchange_principal(x)};

    if (x->topology == NULL) {
        return ask_query(x->api->gate, kind, q, &asker, held, a, &x->problem);
    }
    struct shard_call call = routing_call(x);
    struct ticket *t = ask_question(kind, q, &asker);
    int rc = owner_of_query(&call, kind, q, &x->shard);

    x->topology = call.topology;
    x->shards_used |= rc == 0 ? SHARD_BIT(x->shard) : 0;
    if (rc != 0 || shard_submit(&call, x->shard, t) != 0 || ask_answer(t, a, &x->problem) != 0) {
        ticket_release(t);
        return -1;
    }
    *held = t;
    return 0;
}

int routing_follow_player(struct exchange *x, struct slice player)
{
    if (x->topology == NULL || player.len == 0) {
        return 0;
    }
    struct shard_call call = routing_call(x);
    return conclude(x, &call, owner_of_player(&call, player, &x->shard));
}

int routing_make_token(struct exchange *x, struct slice player, struct token *token)
{
    int rc = routing_follow_player(x, player);

    token_make(token, x->shard);
    return rc;
}

int routing_follow_token(struct exchange *x, struct slice text)
{
    return routing_follow_shard(x, token_shard(text));
}

int routing_follow_shard(struct exchange *x, unsigned shard)
{
    if (x->api->shards == NULL || shard == SHARD_HOME) {
        x->shard = SHARD_HOME;
        return 0;
    }
    struct shard_call call = routing_call(x);
    int rc = directory_learn_shard(&call, shard);

    x->shard = rc == 0 ? shard : SHARD_HOME;
    return conclude(x, &call, rc < 0 ? -1 : 0);
}

static int ping(struct shard_call *call, unsigned shard, void *kind)
{
    return shard_query(call, shard, *(enum ticket_kind *)kind, &(struct query){.type = QUERY_HEAD},
                       NULL);
}

int routing_cover_all(struct exchange *x, enum ticket_kind kind)
{
    struct shard_call call = routing_call(x);
    struct gate_view view;

    gate_view(x->api->gate, &view);
    /* A follower may not have applied the first shard map yet. */
    if (call.shards == NULL || x->covers_all_shards ||
        (x->topology == NULL && view.leader_id == view.node_id)) {
        return 0;
    }
    call.authoritative = true;
    if (kind == TICKET_QUERY && shards_refresh(&call, SHARD_HOME) != 0) {
        return -1;
    }
    x->covers_all_shards = true;
    x->shards_used = call.topology == NULL ? 0 : shards_all(call.topology);
    call.authoritative = false;
    return conclude(x, &call, shards_fan_out(&call, x->shards_used, ping, &kind) == 0 ? 0 : -1);
}

void routing_publish(struct exchange *x)
{
    struct shard_call call = routing_call(x);
    struct problem ignored;

    if (x->topology == NULL) {
        return;
    }
    call.problem = &ignored;
    x->shards_behind =
        shards_refresh(&call, SHARD_HOME) == 0 ? catalogue_push(&call) : ~SHARD_BIT(SHARD_HOME);
    conclude(x, &call, 0);
}

/* With seqs, each shard's position; without, whether it has applied the catalogue change. */
static void put_shards(const struct exchange *x, struct writer *w, const uint64_t *seqs)
{
    if (x->topology == NULL) {
        return;
    }
    writer_key(w, "shards");
    writer_open_list(w);
    for (unsigned shard = SHARD_HOME; shard <= routing_shard_count(x); shard++) {
        writer_open_map(w);
        writer_put_text(w, "id", routing_shard_name(x, shard));
        if (seqs != NULL) {
            writer_put_u64(w, "as_of_seq", seqs[shard]);
        } else {
            writer_put_bool(w, "applied", (x->shards_behind & SHARD_BIT(shard)) == 0);
        }
        writer_close_map(w);
    }
    writer_close_list(w);
}

void routing_put_applied(struct exchange *x)
{
    put_shards(x, &x->w, NULL);
}

void routing_put_positions(const struct exchange *x, struct writer *w, const uint64_t *seqs)
{
    put_shards(x, w, seqs);
}
