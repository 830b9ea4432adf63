/* Turns the hosts' JSON facts into the input of site_decide; survey.h has the contract.
 *
 * The decision of a failover works on sets of nodes, and knows nothing of hosts or JSON, so that
 * it can be tested without hosts.
 *
 * A cluster's group has every member that a surveyed node lists, and not only the hosts that the
 * operator has named. A voter that the operator has forgotten thus still counts in the decision.
 * A host that reports another node does not count as having answered for the member, because the
 * member may still run elsewhere. */
#include "cluster-config/site/survey.h"

#include "cluster-config/site/fetch.h"

struct reading {
    struct remotes *remotes;
    struct roll *roll;
    struct site_group *group;
    bool failed;
    struct fault *fault;
};

/* Returns the node's number in the group, and adds the node if it is new. If the group is full,
 * sets r->failed and returns 0. */
static unsigned place_of(struct reading *r, uint64_t id)
{
    unsigned n = 0;

    while (n < r->roll->n && r->roll->ids[n] != id) {
        n++;
    }
    if (n == SITE_NODES_MAX) {
        r->failed = fault_set(r->fault, "more than %d nodes in one cluster, or as many archivers",
                              SITE_NODES_MAX);
        return 0;
    }
    r->roll->ids[n] = id;
    r->roll->n += n == r->roll->n;
    return n;
}

/* The host of "HOST:PORT" or "[HOST]:PORT". */
static struct remote *host_at(struct reading *r, const char *address)
{
    const char *port = strrchr(address, ':');
    int brackets = address[0] == '[', len = port == NULL ? 0 : (int)(port - address) - 2 * brackets;
    char name[REMOTE_NAME_BYTES];

    snprintf(name, sizeof name, "%.*s", len < 0 ? 0 : len, address + brackets);
    struct remote *host = remote_is_word(name) ? remote_get(r->remotes, name) : NULL;

    if (host == NULL) {
        r->failed =
            fault_set(r->fault, "cannot use the host of a member's address, '%.100s'", address);
    }
    return host;
}

static struct site_members read_members(struct reading *r, const json_t *facts)
{
    struct site_members m = {.generation = number_at(facts, "generation"),
                             .index = number_at(facts, "members_index")};
    const json_t *member;
    size_t i;

    json_array_foreach(json_object_get(facts, "members"), i, member)
    {
        unsigned n = place_of(r, number_at(member, "id"));

        m.all |= NODE_BIT(n);
        m.voters |= strcmp(text_at(member, "role"), "voter") == 0 ? NODE_BIT(n) : 0;
        if (r->roll->hosts[n] == NULL) {
            r->roll->hosts[n] = host_at(r, text_at(member, "address"));
        }
    }
    return m;
}

static void read_node(struct reading *r, unsigned n, const json_t *facts)
{
    struct site_group *g = r->group;
    struct site_node *node = &g->nodes[n];

    node->now = read_members(r, facts);
    node->before = read_members(r, json_object_get(facts, "before"));
    node->successor = number_at(facts, "successor");
    node->first_index = number_at(facts, "first_index");
    node->last_index = number_at(facts, "last_index");
    node->last_term = number_at(facts, "last_term");
    g->reached |= NODE_BIT(n);
    g->readable |= (node_set)(node->now.all != 0) << n;
    g->running |= (node_set)true_at(facts, "running") << n;
    g->serving |= (node_set)(number_at(facts, "leader") != 0) << n;
    g->stopped |= (node_set)true_at(facts, "stopped") << n;
    g->committed |= (node_set)true_at(facts, "committed") << n;
    g->pending |= (node_set)true_at(facts, "pending") << n;
    g->lead_log |= (node_set)(text_at(facts, "lead_log")[0] != '\0') << n;
}

static bool is_fenced(const struct remote *host)
{
    return host->fenced || host->state == REMOTE_SILENT;
}

/* Assigns each host that reports a node of this cluster to that node. If two hosts report the same
 * node, a named host wins. read_members later assigns the other members by their peer addresses. */
static void place_hosts(struct reading *r)
{
    for (size_t i = 0; i < r->remotes->n; i++) {
        struct remote *host = r->remotes->all[i];

        if (strcmp(text_at(host->facts, "cluster_id"), r->roll->cluster) != 0) {
            continue;
        }
        unsigned n = place_of(r, number_at(host->facts, "node_id"));
        struct remote **placed = &r->roll->hosts[n];

        if (host->named && *placed != NULL && (*placed)->named) {
            r->failed = fault_set(r->fault, "%s names a node a second time", host->name);
        }
        if (*placed == NULL || host->named) {
            *placed = host;
        }
        r->group->named |= (node_set)host->named << n;
    }
}

/* A member's host that has no valid configuration counts as reached, because its service can still
 * be stopped. A host that reports another node is not the member's host, so that member counts as
 * not reached. */
static void read_shard(struct reading *r)
{
    place_hosts(r);
    for (unsigned n = 0; !r->failed && n < r->roll->n; n++) {
        const struct remote *host = r->roll->hosts[n];
        const char *cluster = text_at(host->facts, "cluster_id");

        r->group->fenced |= (node_set)is_fenced(host) << n;
        if (host->facts != NULL &&
            (cluster[0] == '\0' || (strcmp(cluster, r->roll->cluster) == 0 &&
                                    number_at(host->facts, "node_id") == r->roll->ids[n]))) {
            read_node(r, n, host->facts);
        }
    }
}

static void read_archiver(struct reading *r, struct remote *host)
{
    unsigned n = place_of(r, r->roll->n);

    r->roll->hosts[n] = host;
    r->group->named |= NODE_BIT(n);
    r->group->fenced |= (node_set)is_fenced(host) << n;
    r->group->reached |= (node_set)(host->facts != NULL) << n;
    r->group->stopped |= (node_set)true_at(host->facts, "archiver_stopped") << n;
}

int survey_read(struct survey *survey, struct remotes *remotes, struct fault *fault)
{
    struct site *site = &survey->site;
    struct reading r = {remotes, .fault = fault};

    memset(survey, 0, sizeof *survey);
    for (size_t i = 0; !r.failed && i < remotes->n; i++) {
        struct remote *host = remotes->all[i];
        const char *cluster = text_at(host->facts, "cluster_id");
        unsigned s = 0;

        if (host->archiver) {
            r.roll = &survey->archivers, r.group = &site->archivers;
            read_archiver(&r, host);
        }
        site->unknown_host |= host->named && cluster[0] == '\0';
        while (s < site->n_shards && strcmp(survey->shards[s].cluster, cluster) != 0) {
            s++;
        }
        if (!host->named || cluster[0] == '\0' || s < site->n_shards) {
            continue;
        }
        if (s == SITE_SHARDS_MAX) {
            return fault_set(fault, "the hosts belong to more than %d clusters", SITE_SHARDS_MAX);
        }
        r.roll = &survey->shards[s], r.group = &site->shards[site->n_shards++];
        r.roll->cluster = cluster;
        read_shard(&r);
    }
    return r.failed ? -1 : 0;
}
