/* Keeps a shard's list of endpoints in step with its members; follow.h has the contract.
 *
 * A wrong list would cut the other shards off from this one, so each change needs evidence from a
 * probe. A probe recognizes this cluster by its roster, because a copy may have the same
 * cluster_id. One probe without an answer in half a second is enough to drop a removed member's
 * URL. The list is never emptied. If it is full, a voter may take the place of a member that does
 * not vote, and no other member is added.
 *
 * The leader also changes nothing if a listed node has moved and no listed endpoint answers,
 * because a copy on other hosts would look just like that. An operator must then set the endpoints.
 *
 * The new list is stored at the home shard by compare-and-set, so it waits while the home shard is
 * down, and cannot undo an operator's concurrent change. The home shard's leader also pushes each
 * new map, because a shard that knows only former endpoints of the home shard cannot poll for the
 * new ones. */
#include "api/monitor/follow.h"

#include <stdio.h>

#include "api/monitor/roster.h"
#include "api/shard/catalogue.h"
#include "consensus/os/system_clock.h"
#include "statemachine/base/split.h"

enum {
    ENDPOINTS_TEXT_MAX = SHARD_ENDPOINTS_MAX * (SHARD_URL_MAX + 1),
    /* Each probe and each write has its own timeout, so that silent hosts cannot use up the time of
     * the later steps. */
    PROBE_TIMEOUT_US = 500000,
    STORE_TIMEOUT_US = 2000000,
};

struct plan {
    const struct shard_call *call;
    struct cluster_status status;
    struct bytes encoded_roster;
    struct roster roster;
    /* Whether any listed URL of a member is https, and whether any is on loopback. A new URL must
     * be https in the first case, and may be on loopback only in the second. */
    bool https, loopback;
    char endpoints[ENDPOINTS_TEXT_MAX];
    unsigned count;
    uint64_t followed_id;
    bool incomplete; /* a member could not be added; the call's problem says why */
};

/* The newest node that has the URL, or else the newest that had it, or NULL. Several nodes can
 * match, because a host may have been reused. */
static const struct roster_node *owner_of(const struct roster *roster, struct slice url)
{
    const struct roster_node *former = NULL;

    for (unsigned i = roster->count; i-- > 0;) {
        const struct roster_node *node = &roster->nodes[i];

        if (list_has(node->urls, url)) {
            return node;
        }
        if (former == NULL && list_has(node->former_urls, url)) {
            former = node;
        }
    }
    return former;
}

static bool is_https(struct slice url)
{
    return slice_is(slice_cut(&url, ':'), "https");
}

static bool is_loopback(struct slice url)
{
    char text[SHARD_URL_MAX + 1];

    snprintf(text, sizeof text, "%.*s", (int)url.len, url.base);
    return rpc_endpoints_loopback(text);
}

enum sighting { SEEN_NOTHING, SEEN_THIS_CLUSTER, SEEN_ANOTHER_COPY };

/* Finds out where a URL leads, by comparing the roster there with this cluster's. The cluster_id
 * would not do, because a copy of a cluster may have the same id. A copy's nodes have other URLs,
 * though, so its roster differs. A node that lags also looks like a copy for a moment. Unless the
 * URL leads to this cluster, *problem says why. */
static enum sighting look_at(const struct plan *p, struct slice url, struct problem *problem)
{
    struct shard_call call = *p->call;
    enum sighting seen = SEEN_NOTHING;
    struct bytes roster = {0};

    call.deadline_us = time_steady_us() + PROBE_TIMEOUT_US;
    call.probed = url;
    call.problem = problem;
    if (shard_query(&call, call.topology->self, TICKET_STALE_QUERY,
                    &(struct query){.type = QUERY_ROSTER}, &roster) == 0) {
        seen = slice_equal(slice_of_bytes(&roster), slice_of_bytes(&p->encoded_roster))
                   ? SEEN_THIS_CLUSTER
                   : SEEN_ANOTHER_COPY;
    }
    if (seen == SEEN_ANOTHER_COPY) {
        problem_set(problem, PROBLEM_SHARD_CONFLICT, "Another copy of this shard answers at %.*s.",
                    (int)url.len, url.base);
    }
    bytes_release(&roster);
    return seen;
}

/* The node's URL that is most like the listed ones; empty if none will do. */
static struct slice choose_url(const struct plan *p, const struct roster_node *node)
{
    struct slice chosen = slice_of("");

    for (struct slice rest = node->urls; rest.len > 0;) {
        struct slice url = slice_cut(&rest, ',');

        if (rpc_endpoint_valid(url) && (is_https(url) || !p->https) &&
            (p->loopback || !is_loopback(url))) {
            chosen = url; /* the last match wins, and a node lists http after https */
        }
    }
    return chosen;
}

static void list_url(struct plan *p, struct slice url)
{
    size_t len = strlen(p->endpoints);

    if (p->count < SHARD_ENDPOINTS_MAX && !list_has(slice_of(p->endpoints), url)) {
        snprintf(p->endpoints + len, sizeof p->endpoints - len, "%s%.*s", len > 0 ? "," : "",
                 (int)url.len, url.base);
        p->count++;
    }
}

/* Keeps, replaces or drops one listed URL. An outdated URL stays as long as it answers, because a
 * proxy may have taken over the address. */
static void review_url(struct plan *p, struct slice url)
{
    const struct roster_node *owner = owner_of(&p->roster, url);
    struct problem ignored;

    if (owner != NULL && member_address(&p->status, owner->id) == NULL) {
        if (look_at(p, url, &ignored) == SEEN_NOTHING) {
            return;
        }
    } else if (owner != NULL && !list_has(owner->urls, url)) {
        struct slice moved = choose_url(p, owner);

        if (moved.len > 0 && look_at(p, url, &ignored) == SEEN_NOTHING &&
            look_at(p, moved, &ignored) == SEEN_THIS_CLUSTER) {
            url = moved;
        }
    }
    list_url(p, url);
}

static bool is_listed(const struct plan *p, const struct roster_node *node)
{
    for (struct slice rest = slice_of(p->endpoints); rest.len > 0;) {
        if (owner_of(&p->roster, slice_cut(&rest, ',')) == node) {
            return true;
        }
    }
    return false;
}

static bool is_voter(const struct plan *p, const struct roster_node *node)
{
    for (uint32_t i = 0; i < p->status.n_members; i++) {
        if (p->status.members[i].id == node->id) {
            return p->status.members[i].role == MEMBER_VOTER;
        }
    }
    return false;
}

/* Makes room in a full list by dropping the first URL of a node that does not vote. */
static void make_room(struct plan *p)
{
    char full[ENDPOINTS_TEXT_MAX];
    bool dropped = false;

    memcpy(full, p->endpoints, sizeof full);
    p->endpoints[0] = '\0';
    p->count = 0;
    for (struct slice rest = slice_of(full); rest.len > 0;) {
        struct slice url = slice_cut(&rest, ',');
        const struct roster_node *owner = owner_of(&p->roster, url);

        if (!dropped && owner != NULL && !is_voter(p, owner)) {
            dropped = true;
        } else {
            list_url(p, url);
        }
    }
}

static bool add_member(struct plan *p, const struct roster_node *node)
{
    struct slice url = choose_url(p, node);

    if (url.len == 0) {
        problem_set(p->call->problem, PROBLEM_SHARD_CONFLICT,
                    "Node %llu has no %sURL that other hosts can reach. Set its advertise_url.",
                    (unsigned long long)node->id, p->https ? "https " : "");
        return false;
    }
    if (look_at(p, url, p->call->problem) != SEEN_THIS_CLUSTER) {
        return false;
    }
    if (p->count == SHARD_ENDPOINTS_MAX) {
        make_room(p);
    }
    list_url(p, url);
    return true;
}

/* Adds the new members, and every voter: after a switchover, all nodes but the voters may be
 * stopped. A standby that the operator left out is added only in the place of a removed member.
 * followed_id stays below any new member that could not be added, so that the next round tries that
 * member again. */
static void add_members(struct plan *p, unsigned former_count)
{
    uint64_t first_pending = UINT64_MAX;

    for (uint32_t i = p->status.n_members; i-- > 0;) {
        uint64_t id = p->status.members[i].id;
        const struct roster_node *node = roster_find(&p->roster, id);
        bool is_new = p->roster.followed_id != 0 && id > p->roster.followed_id;
        bool done = node != NULL;
        bool has_place = (is_new || p->count < former_count) && p->count < SHARD_ENDPOINTS_MAX;

        if (done && (has_place || is_voter(p, node)) && !is_listed(p, node)) {
            done = add_member(p, node);
            p->incomplete |= !done;
        }
        if (is_new && !done && id < first_pending) {
            first_pending = id;
        }
    }
    if (first_pending <= p->followed_id) {
        p->followed_id = first_pending - 1;
    }
}

static void make_plan(struct plan *p, struct slice listed)
{
    unsigned count = 0;
    bool follows = false;

    p->followed_id = p->status.highest_member_id;
    for (struct slice rest = listed; rest.len > 0; count++) {
        struct slice url = slice_cut(&rest, ',');

        if (owner_of(&p->roster, url) != NULL) {
            follows = true;
            p->https |= is_https(url);
            p->loopback |= is_loopback(url);
        }
    }
    for (struct slice rest = listed; rest.len > 0;) {
        review_url(p, slice_cut(&rest, ','));
    }
    if (follows) {
        add_members(p, count);
    }
}

/* Checks that this cluster may change the endpoints, which only the cluster that they lead to may
 * do. The check fails if an endpoint leads to another copy. It also fails if no endpoint answers
 * while the roster shows that a listed node has moved, because a copy on other hosts would look
 * just like that. */
static int check_entitled(const struct plan *p, struct slice listed)
{
    bool reached = false, member_moved = false;

    while (listed.len > 0) {
        struct slice url = slice_cut(&listed, ',');
        const struct roster_node *owner = owner_of(&p->roster, url);
        struct problem problem;
        enum sighting seen = look_at(p, url, &problem);

        if (seen == SEEN_ANOTHER_COPY) {
            *p->call->problem = problem;
            return -1;
        }
        reached |= seen == SEEN_THIS_CLUSTER;
        member_moved |= owner != NULL && !list_has(owner->urls, url);
    }
    return reached || !member_moved
               ? 0
               : problem_set(
                     p->call->problem, PROBLEM_SHARD_CONFLICT,
                     "No endpoint leads to this cluster, which may be a copy of the shard.");
}

/* Sends the home shard the next revision of the map, which is a compare-and-set. So a shard that
 * has an outdated map, or that a restored cluster has replaced, changes nothing. */
static int store_endpoints(struct shard_call *call, const struct plan *p)
{
    struct shard_map map = call->topology->map;
    struct shard *self = &map.shards[call->topology->self];
    char note[NOTE_MAX + 1];
    struct bytes encoded = {0};

    call->deadline_us = time_steady_us() + STORE_TIMEOUT_US;
    self->endpoints = slice_of(p->endpoints);
    map.revision++;
    shard_map_encode(&map, &encoded);
    snprintf(note, sizeof note, "weight=%u endpoints=%.*s", self->weight,
             NOTE_MAX - (int)sizeof "weight=4294967295 endpoints=", p->endpoints);
    struct command c = {
        COMMAND_SHARD_UPDATE,
        .name = self->name,
        .payload = slice_of_bytes(&encoded),
        .note = slice_of(note),
        .n_by = 1,
        .by = {{slice_of("florind"), slice_of("florin.conf"), slice_of("none"),
                slice_of("membership"), ROLE_OPERATOR, p->status.node_id}},
    };
    int rc = shard_command(call, SHARD_HOME, &c, NULL);

    bytes_release(&encoded);
    return rc != 0 ? -1 : shards_refresh(call, SHARD_HOME);
}

static int carry_out(struct follower *follower, struct shard_call *call, struct plan *p)
{
    const struct topology *planned = call->topology;
    struct slice listed = planned->map.shards[planned->self].endpoints;

    make_plan(p, listed);
    call->deadline_us = time_steady_us() + STORE_TIMEOUT_US;
    if (p->count > 0 && !slice_is(listed, p->endpoints)) {
        if (shards_refresh(call, SHARD_HOME) != 0) {
            return -1;
        }
        if (call->topology != planned) {
            return 0; /* the next step plans with the newer map */
        }
        if (check_entitled(p, listed) != 0 || store_endpoints(call, p) != 0) {
            return -1;
        }
        report(follower->reporter, LEVEL_INFO, "shard", "endpoints updated to follow the members",
               "shard=%s endpoints=%s", planned->self_name, p->endpoints);
    }
    if (p->followed_id != p->roster.followed_id) {
        struct shard_call quiet = *call;

        quiet.problem = &(struct problem){0}; /* a lost race is repeated in the next round */
        p->roster.followed_id = p->followed_id;
        (void)roster_write(&quiet, &p->roster);
    }
    return p->incomplete ? -1 : 0;
}

int follow_members(struct follower *follower, struct shard_call *call)
{
    const struct topology *t = call->topology;
    struct plan p = {.call = call};
    int rc = -1;

    if (t == NULL || t->self == SHARD_NONE || t->restored) {
        return 0;
    }
    call->authoritative = true;
    if (members_read(call, &p.status) == 0 &&
        roster_read(call, SHARD_LOCAL, TICKET_STALE_QUERY, &p.roster, &p.encoded_roster) == 0) {
        rc = p.status.n_members == 0 ? 0 : carry_out(follower, call, &p);
    }
    bytes_release(&p.encoded_roster);
    /* The home shard pushes each new map, because a shard that knows only former endpoints of the
     * home shard cannot poll for the new ones. */
    if (t->self == SHARD_HOME && follower->pushed != call->topology && catalogue_push(call) == 0) {
        follower->pushed = call->topology;
    }
    return rc;
}

int follow_read_mode(const struct shard_call *call, unsigned shard, bool *follows)
{
    struct bytes storage = {0};
    struct roster roster;
    int rc = roster_read(call, shard, TICKET_STALE_QUERY, &roster, &storage);

    *follows = false;
    for (struct slice rest = call->topology->map.shards[shard].endpoints;
         rc == 0 && rest.len > 0;) {
        *follows |= owner_of(&roster, slice_cut(&rest, ',')) != NULL;
    }
    bytes_release(&storage);
    return rc;
}
