/* Lets nodes share a list of games or stakes; game_peers.h has the contract.
 *
 * The nodes are asked one after another, and each silent node costs up to 2 s. A copy may take 20
 * s. The first fresh list is taken, even if a later node has a newer one. A copy keeps the time at
 * which it came from the provider, so passing a list on does not make it younger.
 *
 * Turns and ages come from the nodes' own clocks, and nothing is locked. Two nodes can therefore
 * both call the provider, as when their clocks differ, when they cannot reach each other, or when
 * one runs a release without this call. The members of this cluster are found in the roster, so a
 * member that has not entered its address there is not asked.
 *
 * A question has only a digest, and no credential. Any node that has the secret box key may ask for
 * a list, and a list from any such node is trusted. */
#include "api/launch/game_peers.h"

#include <sodium.h>

#include "api/monitor/monitor.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

enum { ASK_TIMEOUT_US = 2000000, COPY_TIMEOUT_US = 20000000, JOIN_ATTEMPTS = 8, TIE_BITS = 20 };

struct reply {
    bool has_offer;
    struct game_offer offer;
    struct bytes games;
};

void game_offer_append(struct bytes *out, const struct game_offer *offer)
{
    bytes_append_u64(out, offer->fetched_at_ms);
    bytes_append_u64(out, offer->turn);
}

uint64_t game_peers_turn(void)
{
    return time_now_ms() << TIE_BITS | randombytes_uniform(1U << TIE_BITS);
}

static struct shard_call new_call(const struct api *api, struct problem *problem)
{
    return (struct shard_call){api->shards, NULL, "game-list", time_steady_us() + ASK_TIMEOUT_US,
                               .problem = problem};
}

void game_peers_join(const struct api *api)
{
    struct problem problem = {0};
    struct shard_call call = new_call(api, &problem);
    struct cluster_status status;

    if (api->shards == NULL || members_read(&call, &status) != 0 || status.n_members < 2) {
        return;
    }
    for (unsigned i = 0; i < JOIN_ATTEMPTS; i++) { /* another node's write may come first */
        if (roster_join(&call, monitor_self(api->monitor)) == 0) {
            return;
        }
    }
}

static void add_node(struct bytes *nodes, struct slice urls)
{
    bytes_append(nodes, urls.base, urls.len);
    bytes_append_u8(nodes, ' ');
}

/* Appends the URLs of each other node: commas separate those of one node, and a space follows. */
static void list_nodes(const struct api *api, struct bytes *nodes)
{
    struct problem ignored = {0};
    struct shard_call call = new_call(api, &ignored);
    struct cluster_status status;
    struct bytes storage = {0};
    struct roster roster;

    if (shards_load(&call) != 0 || members_read(&call, &status) != 0 ||
        roster_read(&call, SHARD_LOCAL, TICKET_QUERY, &roster, &storage) != 0) {
        roster.count = 0;
    }
    for (const struct roster_node *n = roster.nodes; n < roster.nodes + roster.count; n++) {
        if (n->id != status.node_id && member_address(&status, n->id) != NULL) {
            add_node(nodes, n->urls);
        }
    }
    bytes_release(&storage);
    for (unsigned i = SHARD_HOME; call.topology != NULL && i <= call.topology->map.count; i++) {
        struct slice rest = call.topology->map.shards[i].endpoints;

        while (i != call.topology->self && rest.len > 0) {
            add_node(nodes, slice_cut(&rest, ','));
        }
    }
}

static bool receive(void *context, struct slice data)
{
    struct reply *reply = context;
    struct cursor in = cursor_of(data.base, data.len);

    if (reply->has_offer) {
        bytes_append(&reply->games, data.base, data.len);
        return reply->games.len <= (size_t)2 * GAME_LIST_BYTES_MAX;
    }
    reply->offer.fetched_at_ms = cursor_u64(&in);
    reply->offer.turn = cursor_u64(&in);
    reply->has_offer = !in.failed;
    return reply->has_offer;
}

/* Asks one node. Returns false without an answer, as from a node of an earlier release, which
 * refuses the call. The caller releases reply->games in either case. */
static bool ask(const struct api *api, struct slice urls, const struct game_search *search,
                bool wants_games, struct reply *reply)
{
    char question[GAME_DIGEST_BYTES + 1];
    struct rpc_call rpc = {
        .pool = RPC_POOL_PROBES,
        .in_flight_max = SHARDS_MAX,
        .endpoints = urls,
        .header.method = RPC_GAMES,
        .body = {question, sizeof question},
        .deadline_us = time_steady_us() + (wants_games ? COPY_TIMEOUT_US : ASK_TIMEOUT_US),
        .receive = receive,
        .context = reply,
    };

    memcpy(question, search->digest, GAME_DIGEST_BYTES);
    question[GAME_DIGEST_BYTES] = (char)wants_games;
    *reply = (struct reply){0};
    return !ask_view(api->gate).stopping && urls.len > 0 &&
           rpc_client_call(api->shards->client, &rpc) == RPC_DONE && reply->has_offer;
}

static enum game_finding look_at(const struct api *api, struct slice urls,
                                 const struct game_search *search, struct bytes *list,
                                 uint64_t *fetched_at_ms)
{
    struct reply reply;
    bool answered = ask(api, urls, search, false, &reply);
    bool taken = false;

    bytes_release(&reply.games);
    if (answered && reply.offer.fetched_at_ms > search->fresh_after_ms) {
        taken = ask(api, urls, search, true, &reply) &&
                reply.offer.fetched_at_ms > search->fresh_after_ms;
    }
    if (taken) {
        *list = reply.games;
        *fetched_at_ms = reply.offer.fetched_at_ms;
        return GAMES_TAKEN;
    }
    bytes_release(&reply.games);
    return answered && reply.offer.turn != 0 && reply.offer.turn < search->turn ? GAMES_COMING
                                                                                : GAMES_NOWHERE;
}

enum game_finding game_peers_search(const struct api *api, const struct game_search *search,
                                    struct bytes *list, uint64_t *fetched_at_ms)
{
    enum game_finding best = GAMES_NOWHERE;
    struct bytes nodes = {0};

    if (api->shards != NULL) {
        list_nodes(api, &nodes);
    }
    for (struct slice rest = slice_of_bytes(&nodes); rest.len > 0 && best != GAMES_TAKEN;) {
        enum game_finding found = look_at(api, slice_cut(&rest, ' '), search, list, fetched_at_ms);

        if (found > best) {
            best = found;
        }
    }
    bytes_release(&nodes);
    return best;
}
