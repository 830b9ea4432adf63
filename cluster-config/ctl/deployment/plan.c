/* Plans the playbooks install, renew, upgrade and replace. plan.h has the guarantees, the facts and
 * the form of the plan.
 *
 * The home shard is planned first, because its leader's site is where a new shard is founded. For
 * each shard, the first case that applies decides:
 *
 *    a host does not say whether it has data           refuse
 *    a host may be another cluster's (host.h)          refuse
 *    a host has an unfinished restore                  refuse
 *    the action is renew                               plan each host that has a node
 *    install, no leader, and the shard is new          found the shard, or finish founding it
 *    a leader answers                                  compare its members with the inventory
 *    otherwise                                         refuse
 *
 * A newcomer is a node that a playbook has formatted and has not finished with. Its host has the
 * note /etc/florin/newcomer.json, by which a repeated playbook continues with the same node id.
 *
 * Raft trusts a node to remember its votes and its log. An empty disk under a used node id breaks
 * that trust, and a second founding would begin a second ledger. So a member with an empty disk is
 * not formatted under its old id, and a shard does not count as new just because it is silent. The
 * playbooks only gather facts and carry out the plan, so that these decisions can be tested without
 * hosts.
 *
 * A refusal for one shard empties the plan of every shard. Install and upgrade refuse while a
 * member other than a newcomer is stopped or damaged, but upgrade skips a standby whose whole host
 * is down. Replace refuses while the lost node is still connected. Renew needs no leader, because
 * an expired certificate may be why there is none.
 *
 * A shard counts as new if the workstation has neither its certificate authority nor its cluster
 * secret, or has marked its founding as unfinished. So if both the workstation's secrets and the
 * hosts are wiped, install founds an empty ledger.
 *
 * A new shard needs all its hosts to answer, and three or five of them at the voting site, not
 * counting hosts for reports. Its other hosts join as standbys, as does any host that install adds
 * later. An archiver that is configured but disabled stays disabled, because a failover disables it
 * on purpose. */
#define _GNU_SOURCE /* strverscmp */
#include "cluster-config/ctl/deployment/plan.h"

#include <stdlib.h>
#include <string.h>

#include "cluster-config/ctl/deployment/drill.h"
#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"
#include "cluster-config/ctl/deployment/plan_facts.h"
#include "cluster-config/ctl/deployment/restore.h"
#include "cluster-config/ctl/deployment/restore_facts.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/feature_level.h"

#define HOME      "home"
#define PEER_PORT ":7001"

struct planner {
    const struct plan_facts *facts;
    json_t *refusals, *notes, *nodes, *shards;
    const char *voting_site;
    bool is_upgrading; /* the home shard is below the highest feature level */
};

/* Some of the inventory's hosts. The list owns `all`, which has room for every host. */
struct host_list {
    const struct host_facts **all;
    size_t n;
};

struct shard {
    const char *id;
    const struct shard_facts *facts;
    const struct leader_facts *leader;
    struct host_list hosts;   /* the inventory's hosts of this shard */
    struct host_list joining; /* those that are to be added as standbys */
    json_int_t last_id;       /* the highest node id that was ever given out */
    json_t *founders, *planned_hosts, *commands;
};

static json_int_t larger(json_int_t a, json_int_t b)
{
    return a > b ? a : b;
}

static bool does(const struct planner *p, const char *action)
{
    return strcmp(p->facts->action, action) == 0;
}

static struct host_list empty_host_list(const struct planner *p)
{
    return (struct host_list){.all = xcalloc(p->facts->n_hosts + 1, sizeof(struct host_facts *))};
}

static void add_host(struct host_list *list, const struct host_facts *host)
{
    list->all[list->n++] = host;
}

static bool has_role(const struct member_facts *member, const char *role)
{
    return strcmp(member->role, role) == 0;
}

static bool is_at(const struct member_facts *member, const char *host)
{
    const char *address = member->address;
    size_t length = strlen(host);

    return strncmp(address, host, length) == 0 && strcmp(address + length, PEER_PORT) == 0;
}

static const struct member_facts *member_at(const struct shard *s, const char *host)
{
    for (size_t i = 0; i < s->leader->n_members; i++) {
        const struct member_facts *member = &s->leader->members[i];

        if (is_at(member, host)) {
            return member;
        }
    }
    return NULL;
}

static const struct member_facts *member_with_id(const struct shard *s, json_int_t id)
{
    for (size_t i = 0; i < s->leader->n_members; i++) {
        const struct member_facts *member = &s->leader->members[i];

        if (member->id == id) {
            return member;
        }
    }
    return NULL;
}

static const struct host_facts *host_of(const struct shard *s, const struct member_facts *member)
{
    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct host_facts *host = s->hosts.all[i];

        if (is_at(member, host->name)) {
            return host;
        }
    }
    return NULL;
}

static bool is_listed(const struct planner *p, const char *shard)
{
    for (size_t i = 0; i < p->facts->n_listed; i++) {
        if (strcmp(p->facts->listed[i], shard) == 0) {
            return true;
        }
    }
    return false;
}

/* --- steps --- */

static json_t *plan_node(struct planner *p, struct shard *s, const struct host_facts *host,
                         json_int_t id)
{
    bool format = !host->has_data;
    json_t *node =
        json_pack("{sI sb sb sb sI sb}", "id", id, "format", format, "founder", false, "start",
                  format || host->is_newcomer, "replaces", (json_int_t)0, "votes", false);

    json_object_set_new(p->nodes, host->name, node);
    say(s->planned_hosts, "%s", host->name);
    return node;
}

static void plan_add(struct shard *s, json_int_t id, const char *host)
{
    say(s->commands, "cluster add %lld %s" PEER_PORT, id, host);
}

static json_int_t id_for(struct shard *s, const struct host_facts *host)
{
    return host->is_newcomer ? host->node_id : ++s->last_id;
}

/* The cluster takes ids only in rising order, so formatted newcomers go first, lowest id first. */
static void plan_standbys(struct planner *p, struct shard *s)
{
    const struct host_facts **hosts = s->joining.all;

    while (s->joining.n > 0) {
        size_t next = 0;

        for (size_t i = 1; i < s->joining.n; i++) {
            if (hosts[i]->is_newcomer &&
                (!hosts[next]->is_newcomer || hosts[i]->node_id < hosts[next]->node_id)) {
                next = i;
            }
        }
        json_int_t id = id_for(s, hosts[next]);

        plan_node(p, s, hosts[next], id);
        plan_add(s, id, hosts[next]->name);
        s->joining.n--;
        for (size_t i = next; i < s->joining.n; i++) {
            hosts[i] = hosts[i + 1];
        }
    }
}

/* --- a new shard --- */

static void check_founder(struct planner *p, const struct shard *s, const struct host_facts *host,
                          bool has_run)
{
    if (!host->has_data && has_run) {
        say(p->refusals,
            "%s has an empty disk, but %s has already run. Mount the disk, or replace the node.",
            host->name, s->facts->cluster_id);
    } else if (host->has_data && !json_equal(host->founders, s->founders)) {
        say(p->refusals,
            "%s was formatted with other founding members. Finish with the earlier inventory.",
            host->name);
    }
}

static bool is_founder(const struct planner *p, const struct host_facts *host)
{
    return strcmp(host->site, p->voting_site) == 0 && !host->for_reports;
}

static void plan_founding(struct planner *p, struct shard *s)
{
    bool has_run = is_listed(p, s->id); /* `shard add` was interrupted */
    json_int_t id = 0;

    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct host_facts *host = s->hosts.all[i];
        const char *name = host->name;

        has_run |= host->node_id != 0 && host->is_enabled;
        if (!host->has_answered) {
            say(p->refusals, "%s does not answer, and a new shard needs all its hosts.", name);
        } else if (host->has_data && !host->is_newcomer) {
            say(p->refusals, "%s already has a node's data, so it cannot found a shard.", name);
        }
        if (is_founder(p, host)) {
            say(s->founders, "%lld %s" PEER_PORT, ++id, name);
            json_object_set(plan_node(p, s, host, id), "founder", json_true());
        } else {
            add_host(&s->joining, host);
        }
    }
    if (p->is_upgrading) {
        say(p->refusals, "Finish the upgrade with `florinctl cluster upgrade` before you add %s.",
            s->id);
    }
    if (id != 3 && id != 5) {
        say(p->refusals,
            "The shard %s has %lld hosts at the voting site %s. Give it three or five.", s->id, id,
            p->voting_site);
    }
    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct host_facts *host = s->hosts.all[i];

        if (is_founder(p, host)) {
            check_founder(p, s, host, has_run);
        }
    }
    s->last_id = larger(s->last_id, id);
    plan_standbys(p, s);
}

/* --- a shard that runs --- */

/* Plans an existing member. Trouble that makes install and upgrade refuse is only a note for
 * replace, which is the remedy. */
static void plan_member(struct planner *p, struct shard *s, const struct member_facts *member)
{
    json_t *trouble = does(p, "replace") ? p->notes : p->refusals;
    const struct host_facts *host = host_of(s, member);
    const char *address = member->address;
    json_int_t id = member->id;

    if (host == NULL) {
        say(trouble, "Node %lld at %s is a member of the shard %s. Add its host to the inventory.",
            id, address, s->id);
    } else if (!host->has_answered && does(p, "upgrade") && has_role(member, "standby") &&
               !member->is_connected) {
        say(p->notes, "The standby at %s is down. Repeat the playbook when it is back.", address);
    } else if (!host->has_answered) {
        say(trouble,
            "The host of node %lld at %s does not answer. Start it, replace the node, or give it "
            "up with `florinctl cluster remove`.",
            id, address);
    } else if (!host->has_data) {
        say(trouble, "Node %lld at %s has an empty disk. Mount the disk, or replace the node.", id,
            address);
    } else if (host->node_id != id) {
        say(trouble, "The host of node %lld at %s has node %lld. Finish replacing the node.", id,
            address, host->node_id);
    } else if (!host->is_active && !host->is_newcomer) {
        say(trouble, "Node %lld at %s is stopped. Start it by hand, or replace it.", id, address);
    } else if (!host->is_enabled && does(p, "upgrade")) {
        say(trouble, "Node %lld at %s would not start after a reboot. Enable florind.", id,
            address);
    } else {
        json_t *node = plan_node(p, s, host, id);

        json_object_set_new(node, "role", json_string(member->role));
        if (!does(p, "upgrade")) {
            deployment_check_adoption(host->json, p->refusals);
        }
        if (does(p, "replace")) {
            json_object_set(node, "start", json_false());
        }
    }
}

static bool can_join(const struct shard *s, const struct host_facts *host)
{
    if (!host->has_data) {
        return host->has_answered && !host->is_active;
    }
    return host->is_newcomer && host->node_id > s->leader->highest_member_id;
}

static void plan_outsider(struct planner *p, struct shard *s, const struct host_facts *host)
{
    const char *name = host->name;

    if (!host->has_answered) {
        say(p->notes, "%s is no member and does not answer, so it is left out.", name);
    } else if (can_join(s, host) && does(p, "install")) {
        add_host(&s->joining, host);
    } else if (can_join(s, host)) {
        say(p->notes, "%s is no member yet. The playbook install adds it.", name);
    } else if (host->is_active) {
        say(p->refusals, "%s runs a node that is no member of the shard %s. Stop and disable it.",
            name, s->id);
    } else {
        say(p->notes, "%s has the data of a former member, and is left alone.", name);
    }
}

static bool is_in_other_shard(const struct planner *p, const struct shard *s, const char *name)
{
    for (size_t i = 0; i < p->facts->n_hosts; i++) {
        const struct host_facts *host = &p->facts->hosts[i];

        if (strcmp(host->name, name) == 0) {
            return host->shard[0] != '\0' && strcmp(host->shard, s->id) != 0;
        }
    }
    return false;
}

/* Plans the node on `host` as the successor of the lost node. An earlier `cluster replace` may have
 * been interrupted after it removed the lost node. The newcomer's note then still has the lost
 * node's id, and says whether that node voted. */
static void plan_replacement(struct planner *p, struct shard *s, const struct host_facts *host)
{
    const char *name = host->name, *lost_host = p->facts->lost_host;
    const struct member_facts *lost = member_at(s, lost_host), *own = member_at(s, name);
    bool resumes = host->replaces != 0;
    bool is_added = resumes && own != NULL && own->id == host->node_id;
    json_int_t lost_id = lost != NULL ? lost->id : 0;
    json_int_t old = resumes ? host->replaces : lost_id;
    const struct member_facts *old_member = member_with_id(s, old);
    bool is_removed = old_member == NULL;
    bool is_lost_host = is_removed ? lost == NULL || lost == own : lost == old_member;
    bool votes = is_removed ? host->inherits_vote : has_role(old_member, "voter");

    if (old == 0) {
        say(p->refusals, "The shard %s has no member on %s.", s->id, lost_host);
    } else if (!is_lost_host || (is_removed && is_in_other_shard(p, s, lost_host))) {
        say(p->refusals,
            "The node on %s has begun to replace node %lld, whose host was not %s. Repeat the "
            "playbook with the same florin_lost as before.",
            name, old, lost_host);
    } else if (!is_removed && old_member->is_connected) {
        say(p->refusals, "Node %lld on %s still runs. Stop it first.", old, lost_host);
    } else if (!is_added && own != NULL && own != lost) {
        say(p->refusals, "%s already has a member, so it cannot take the new node.", name);
    } else if (!is_added && (!can_join(s, host) || (host->is_newcomer && !resumes))) {
        say(p->refusals, "%s must answer, run no node and have an empty data directory.", name);
    } else {
        json_int_t id = id_for(s, host);

        json_object_update_new(plan_node(p, s, host, id),
                               json_pack("{sI sb}", "replaces", old, "votes", votes));
        if (!is_removed) {
            say(s->commands, "cluster replace %lld %lld %s" PEER_PORT, old, id, name);
        } else if (!is_added) {
            plan_add(s, id, name);
        }
        if (is_removed && votes) {
            say(s->commands, "cluster promote %lld", id);
        }
    }
}

/* Once a host has the new package, any restart would cut its node off from older members. */
static void check_age(struct planner *p, const struct shard *s)
{
    if (s->leader->feature_level < FEATURE_LEVEL_MIN) {
        say(p->refusals,
            "The shard %s is below feature level %d, so it cannot be upgraded one host at a time. "
            "See docs/operating/old-data.md.",
            s->id, FEATURE_LEVEL_MIN);
        return;
    }
    for (size_t i = 0; i < s->leader->n_members; i++) {
        const char *version = s->leader->members[i].version;

        if (version[0] != '\0' && strverscmp(version, FLORIN_OLDEST_PEER) < 0) {
            say(p->refusals,
                "The shard %s has a node of version %s. First upgrade to " FLORIN_OLDEST_PEER
                ", with that release's playbooks and florinctl.",
                s->id, version);
            return;
        }
    }
}

static void plan_running(struct planner *p, struct shard *s)
{
    const char *lost = p->facts->lost_host, *new = p->facts->new_host;

    if (strcmp(s->id, HOME) == 0 && p->facts->n_listed == 0) {
        say(p->refusals, "No node of the shard " HOME " has listed the shards. Try again, and see "
                         "`florinctl shard list`.");
    }
    if (strcmp(p->facts->action, "upgrade") == 0) {
        check_age(p, s);
    }
    for (size_t i = 0; i < s->leader->n_members; i++) {
        const struct member_facts *member = &s->leader->members[i];

        if (!is_at(member, lost) && !is_at(member, new)) {
            plan_member(p, s, member);
        }
        /* The cluster says who votes: a new shard is founded beside the home shard's leader. */
        if (strcmp(s->id, HOME) == 0 && member->id == s->leader->id) {
            const struct host_facts *host = host_of(s, member);

            p->voting_site = host != NULL ? host->site : "";
            p->is_upgrading = s->leader->feature_level < FEATURE_LEVEL_MAX;
        }
    }
    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct host_facts *host = s->hosts.all[i];
        const char *name = host->name;

        if (strcmp(name, new) == 0) {
            plan_replacement(p, s, host);
        } else if (host->replaces != 0) {
            say(p->refusals, "A replacement on %s is unfinished. Repeat the playbook replace.",
                name);
        } else if (member_at(s, name) == NULL) {
            plan_outsider(p, s, host);
        }
    }
    plan_standbys(p, s);
}

/* Renewing needs no leader, because an expired certificate may be why there is none. */
static void plan_renewal(struct planner *p, struct shard *s)
{
    for (size_t i = 0; i < s->hosts.n; i++) {
        const struct host_facts *host = s->hosts.all[i];

        if (!host->has_data) {
            say(p->notes, "%s does not answer or has no node, so nothing is renewed there.",
                host->name);
        } else if (!host->is_proxied) {
            say(p->refusals, "%s has no HAProxy yet. Run the playbook install first.", host->name);
        } else {
            json_object_set(plan_node(p, s, host, host->node_id), "start", json_false());
        }
    }
}

/* Refuses a host on whose facts no plan may rest. */
static void check_host(struct planner *p, const struct shard *s, const struct host_facts *host)
{
    deployment_check_data_known(host->json, p->refusals);
    deployment_check_owner(p->facts->workstation, s->facts->json, host->json, p->refusals);
    deployment_check_restore(host->json, p->refusals);
}

static void plan_shard(struct planner *p, const struct shard_facts *facts)
{
    const char *id = facts->id;
    struct shard s = {.id = id,
                      .facts = facts,
                      .leader = &facts->leader,
                      .hosts = empty_host_list(p),
                      .joining = empty_host_list(p),
                      .founders = json_array(),
                      .planned_hosts = json_array(),
                      .commands = json_array()};
    bool is_new = !facts->has_authority && !facts->has_secret;
    bool founding = does(p, "install") && !s.leader->has_answered && (is_new || facts->is_founding);
    size_t refused = json_array_size(p->refusals);

    s.last_id = larger(facts->highest_issued, s.leader->highest_member_id);
    for (size_t i = 0; i < p->facts->n_hosts; i++) {
        const struct host_facts *host = &p->facts->hosts[i];

        if (strcmp(host->shard, id) == 0) {
            add_host(&s.hosts, host);
            s.last_id = larger(s.last_id, host->node_id);
            check_host(p, &s, host);
        }
    }
    if (json_array_size(p->refusals) > refused) {
        /* Plan nothing more, because the other facts may describe another cluster. */
    } else if (s.last_id > INT64_MAX / 2) {
        say(p->refusals, "The node id %lld is too high for the playbooks.", s.last_id);
    } else if (does(p, "renew")) {
        plan_renewal(p, &s);
    } else if (founding) {
        plan_founding(p, &s);
    } else if (s.leader->has_answered) {
        plan_running(p, &s);
    } else if (facts->rejects_key) {
        say(p->refusals, "The shard %s rejects operator.key. Put an operator's key there.", id);
    } else {
        say(p->refusals,
            "No leader of the shard %s answers with a certificate of the workstation's CA. Start "
            "its nodes and proxies. If their disks are empty, restore them from the archive.",
            id);
    }
    json_object_set_new(p->shards, id,
                        json_pack("{sb so so so}", "founding", founding, "founders", s.founders,
                                  "hosts", s.planned_hosts, "commands", s.commands));
    free(s.hosts.all);
    free(s.joining.all);
}

/* --- the whole deployment --- */

/* Another archive.pub is a rotation only if the workstation has both private keys. Secrets that are
 * older than a rotation lack the archiver's, and must not put the retired key back. */
static bool may_use_recipient(const struct planner *p, const struct archiver_facts *archiver)
{
    return strcmp(archiver->recipient, p->facts->recipient) == 0 ||
           (archiver->is_decryptable && p->facts->is_decryptable);
}

/* Returns the host whose archiver is to run, or "". An archiver that is configured but disabled
 * stays disabled. It must have been stopped on purpose, as a failover does, because a playbook
 * enables the archiver before it writes archive.env. */
static const char *plan_archiver(struct planner *p)
{
    const char *chosen = "";

    for (size_t i = 0; i < p->facts->n_hosts; i++) {
        const struct host_facts *host = &p->facts->hosts[i];
        const struct archiver_facts *archiver = &host->archiver;
        const char *name = host->name;

        if (!host->archives) {
            if (archiver->is_enabled && does(p, "install")) {
                say(p->refusals, "%s has a second archiver. Disable florin-archive there.", name);
            }
        } else if (!host->has_answered) {
            say(p->notes, "The archiver's host %s does not answer, so it is left out.", name);
        } else if (archiver->is_configured && !may_use_recipient(p, archiver)) {
            say(p->refusals,
                "The archiver on %s does not use the workstation's archive.pub. To rotate that "
                "key, keep both the old and the new private key in archive-identity.txt. Otherwise "
                "use the current secrets, or copy /etc/florin/archive.pub from that host.",
                name);
        } else if (archiver->is_configured && !archiver->is_enabled) {
            say(p->notes, "The archiver on %s is disabled, and stays so.", name);
        } else {
            chosen = name;
        }
        if (chosen == name && does(p, "install") && !host->names_remote) {
            say(p->notes, "Without florin_archive_remote, a new archiver uploads nothing.");
        }
    }
    return chosen;
}

static void check_inventory(struct planner *p)
{
    for (size_t i = 0; i < p->facts->n_listed; i++) {
        if (plan_facts_shard(p->facts, p->facts->listed[i]) == NULL) {
            say(p->refusals, "The inventory lacks the shard %s.", p->facts->listed[i]);
        }
    }
    if (plan_facts_shard(p->facts, HOME) == NULL) {
        say(p->refusals, "The inventory has no host of the shard " HOME ".");
    }
    if (does(p, "renew") && json_array_size(p->refusals) == 0 && json_object_size(p->nodes) == 0) {
        say(p->refusals, "No host with a node answers.");
    }
    if (does(p, "replace") && json_array_size(p->refusals) == 0 &&
        json_object_get(p->nodes, p->facts->new_host) == NULL) {
        say(p->refusals, "The inventory lacks the new node's host %s.", p->facts->new_host);
    }
}

static json_t *plan_deployment(const struct plan_facts *facts)
{
    struct planner p = {.facts = facts,
                        .refusals = json_array(),
                        .notes = json_array(),
                        .nodes = json_object(),
                        .shards = json_object(),
                        .voting_site = facts->voting_site};
    const struct shard_facts *home = plan_facts_shard(facts, HOME);

    if (home != NULL) {
        plan_shard(&p, home);
    }
    for (size_t i = 0; i < facts->n_shards; i++) {
        if (&facts->shards[i] != home) {
            plan_shard(&p, &facts->shards[i]);
        }
    }
    check_inventory(&p);
    const char *archiver = plan_archiver(&p);

    if (json_array_size(p.refusals) > 0) {
        json_object_clear(p.nodes);
        json_object_clear(p.shards);
        archiver = "";
    }
    return json_pack("{so so so so ss}", "refusals", p.refusals, "notes", p.notes, "nodes", p.nodes,
                     "shards", p.shards, "archiver", archiver);
}

/* Until a restored cluster opens, a repeat of the restore must still find the old hosts. */
static bool awaits_reopening(const struct plan_facts *facts, json_t *shards)
{
    json_int_t generation = 0;

    for (size_t i = 0; i < facts->n_hosts; i++) {
        generation = larger(generation, facts->hosts[i].restored_generation);
    }
    const struct restored_cluster cluster = restored_cluster_read(shards, generation);

    return generation != 0 && cluster.answers && !cluster.has_opened;
}

json_t *deployment_plan(json_t *facts)
{
    struct plan_facts read = plan_facts_read(facts);
    json_t *plan;

    if (strcmp(read.action, "restore") == 0) {
        plan = deployment_plan_restore(facts);
    } else if (strcmp(read.action, "drill") == 0) {
        plan = deployment_plan_drill(facts);
    } else {
        plan = plan_deployment(&read);
        json_object_set_new(
            plan, "keeps_old_hosts",
            json_boolean(awaits_reopening(&read, json_object_get(facts, "shards"))));
    }
    plan_facts_release(&read);
    return plan;
}
