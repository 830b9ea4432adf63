/* Plans the playbooks install, renew, upgrade and replace. plan.h has the guarantees, the facts and
 * the form of the plan.
 *
 * The home shard is planned first, because its leader's site is where a new shard is founded. For
 * each shard, the first case that applies decides:
 *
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
#include "cluster-config/ctl/deployment/plan.h"

#include <string.h>

#include "cluster-config/ctl/deployment/drill.h"
#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"
#include "cluster-config/ctl/deployment/restore.h"
#include "statemachine/base/feature_level.h"

#define HOME      "home"
#define PEER_PORT ":7001"

struct planner {
    json_t *facts;
    json_t *refusals, *notes, *nodes, *shards;
    const char *voting_site;
    bool is_upgrading; /* the home shard is below the highest feature level */
};

struct shard {
    const char *id;
    const json_t *facts;
    json_t *hosts;        /* the inventory's hosts of this shard */
    const json_t *leader; /* the leader's GET /v1/cluster, or NULL */
    json_int_t last_id;   /* the highest node id that was ever given out */
    json_t *founders, *planned_hosts, *commands;
};

static json_int_t larger(json_int_t a, json_int_t b)
{
    return a > b ? a : b;
}

static bool does(const struct planner *p, const char *action)
{
    return ctl_text_is(p->facts, "action", action);
}

/* Returns the newcomer's note, or NULL if the host has no newcomer. A playbook writes the note
 * before it formats the node, so a note on a host without data does not count. */
static const json_t *newcomer(const json_t *host)
{
    return flag(facts_of(host), "data") ? json_object_get(facts_of(host), "newcomer") : NULL;
}

static bool is_at(const json_t *member, const char *host)
{
    const char *address = ctl_text(member, "address");
    size_t length = strlen(host);

    return strncmp(address, host, length) == 0 && strcmp(address + length, PEER_PORT) == 0;
}

static const json_t *member_at(const struct shard *s, const char *host)
{
    const json_t *member;
    size_t i;

    json_array_foreach(json_object_get(s->leader, "members"), i, member)
    {
        if (is_at(member, host)) {
            return member;
        }
    }
    return NULL;
}

static const json_t *member_with_id(const struct shard *s, json_int_t id)
{
    const json_t *member;
    size_t i;

    json_array_foreach(json_object_get(s->leader, "members"), i, member)
    {
        if (number(member, "id") == id) {
            return member;
        }
    }
    return NULL;
}

static const json_t *host_of(const struct shard *s, const json_t *member)
{
    const json_t *host;
    size_t i;

    json_array_foreach(s->hosts, i, host)
    {
        if (is_at(member, ctl_text(host, "name"))) {
            return host;
        }
    }
    return NULL;
}

/* A leader counts only if no node knows a later generation. */
static const json_t *find_leader(const json_t *views)
{
    const json_t *view, *leader = NULL;
    json_int_t generation = 0;
    size_t i;

    json_array_foreach(views, i, view)
    {
        generation = larger(generation, number(view, "generation"));
    }
    json_array_foreach(views, i, view)
    {
        if (ctl_text_is(view, "state", "leader") && number(view, "generation") == generation &&
            number(view, "term") >= number(leader, "term")) {
            leader = view;
        }
    }
    return leader;
}

static bool is_listed(const struct planner *p, const char *shard)
{
    const json_t *id;
    size_t i;

    json_array_foreach(json_object_get(p->facts, "listed"), i, id)
    {
        if (json_is_string(id) && strcmp(json_string_value(id), shard) == 0) {
            return true;
        }
    }
    return false;
}

/* --- steps --- */

static json_t *plan_node(struct planner *p, struct shard *s, const json_t *host, json_int_t id)
{
    bool format = !flag(facts_of(host), "data");
    json_t *node =
        json_pack("{sI sb sb sb sI sb}", "id", id, "format", format, "founder", false, "start",
                  format || newcomer(host) != NULL, "replaces", (json_int_t)0, "votes", false);

    json_object_set_new(p->nodes, ctl_text(host, "name"), node);
    say(s->planned_hosts, "%s", ctl_text(host, "name"));
    return node;
}

static void plan_add(struct shard *s, json_int_t id, const char *host)
{
    say(s->commands, "cluster add %lld %s" PEER_PORT, id, host);
}

static json_int_t id_for(struct shard *s, const json_t *host)
{
    return newcomer(host) != NULL ? number(facts_of(host), "node_id") : ++s->last_id;
}

/* The cluster takes ids only in rising order, so formatted newcomers go first, lowest id first. */
static void plan_standbys(struct planner *p, struct shard *s, json_t *hosts)
{
    while (json_array_size(hosts) > 0) {
        const json_t *host, *next = json_array_get(hosts, 0);
        size_t i, at = 0;

        json_array_foreach(hosts, i, host)
        {
            if (newcomer(host) != NULL &&
                (newcomer(next) == NULL ||
                 number(facts_of(host), "node_id") < number(facts_of(next), "node_id"))) {
                next = host;
                at = i;
            }
        }
        json_int_t id = id_for(s, next);

        plan_node(p, s, next, id);
        plan_add(s, id, ctl_text(next, "name"));
        json_array_remove(hosts, at);
    }
}

/* --- a new shard --- */

static void check_founder(struct planner *p, const struct shard *s, const json_t *host,
                          bool has_run)
{
    const json_t *facts = facts_of(host);

    if (!flag(facts, "data") && has_run) {
        say(p->refusals,
            "%s has an empty disk, but %s has already run. Mount the disk, or replace the node.",
            ctl_text(host, "name"), ctl_text(s->facts, "cluster_id"));
    } else if (flag(facts, "data") && !json_equal(json_object_get(facts, "members"), s->founders)) {
        say(p->refusals,
            "%s was formatted with other founding members. Finish with the earlier inventory.",
            ctl_text(host, "name"));
    }
}

static bool is_founder(const struct planner *p, const json_t *host)
{
    return ctl_text_is(host, "site", p->voting_site) && !flag(host, "reports");
}

static void plan_founding(struct planner *p, struct shard *s)
{
    json_t *standbys = json_array(), *host;
    bool has_run = is_listed(p, s->id); /* `shard add` was interrupted */
    json_int_t id = 0;
    size_t i;

    json_array_foreach(s->hosts, i, host)
    {
        const char *name = ctl_text(host, "name");

        has_run |= number(facts_of(host), "node_id") != 0 && flag(facts_of(host), "enabled");
        if (facts_of(host) == NULL) {
            say(p->refusals, "%s does not answer, and a new shard needs all its hosts.", name);
        } else if (flag(facts_of(host), "data") && newcomer(host) == NULL) {
            say(p->refusals, "%s already has a node's data, so it cannot found a shard.", name);
        }
        if (is_founder(p, host)) {
            say(s->founders, "%lld %s" PEER_PORT, ++id, name);
            json_object_set(plan_node(p, s, host, id), "founder", json_true());
        } else {
            json_array_append(standbys, host);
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
    json_array_foreach(s->hosts, i, host)
    {
        if (is_founder(p, host)) {
            check_founder(p, s, host, has_run);
        }
    }
    s->last_id = larger(s->last_id, id);
    plan_standbys(p, s, standbys);
    json_decref(standbys);
}

/* --- a shard that runs --- */

/* Plans an existing member. Trouble that makes install and upgrade refuse is only a note for
 * replace, which is the remedy. */
static void plan_member(struct planner *p, struct shard *s, const json_t *member)
{
    json_t *trouble = does(p, "replace") ? p->notes : p->refusals;
    const json_t *host = host_of(s, member), *facts = facts_of(host);
    const char *address = ctl_text(member, "address");
    json_int_t id = number(member, "id");

    if (host == NULL) {
        say(trouble, "Node %lld at %s is a member of the shard %s. Add its host to the inventory.",
            id, address, s->id);
    } else if (facts == NULL && does(p, "upgrade") && ctl_text_is(member, "role", "standby") &&
               !flag(member, "connected")) {
        say(p->notes, "The standby at %s is down. Repeat the playbook when it is back.", address);
    } else if (facts == NULL) {
        say(trouble,
            "The host of node %lld at %s does not answer. Start it, replace the node, or give it "
            "up with `florinctl cluster remove`.",
            id, address);
    } else if (!flag(facts, "data")) {
        say(trouble, "Node %lld at %s has an empty disk. Mount the disk, or replace the node.", id,
            address);
    } else if (number(facts, "node_id") != id) {
        say(trouble, "The host of node %lld at %s has node %lld. Finish replacing the node.", id,
            address, number(facts, "node_id"));
    } else if (!flag(facts, "active") && newcomer(host) == NULL) {
        say(trouble, "Node %lld at %s is stopped. Start it by hand, or replace it.", id, address);
    } else if (!flag(facts, "enabled") && does(p, "upgrade")) {
        say(trouble, "Node %lld at %s would not start after a reboot. Enable florind.", id,
            address);
    } else {
        json_t *node = plan_node(p, s, host, id);

        json_object_set(node, "role", json_object_get(member, "role"));
        if (!does(p, "upgrade")) {
            deployment_check_adoption(host, p->refusals);
        }
        if (does(p, "replace")) {
            json_object_set(node, "start", json_false());
        }
    }
}

static bool can_join(const struct shard *s, const json_t *host)
{
    const json_t *facts = facts_of(host);

    if (!flag(facts, "data")) {
        return facts != NULL && !flag(facts, "active");
    }
    return newcomer(host) != NULL &&
           number(facts, "node_id") > number(s->leader, "highest_member_id");
}

static void plan_outsider(struct planner *p, const struct shard *s, json_t *host, json_t *standbys)
{
    const char *name = ctl_text(host, "name");

    if (facts_of(host) == NULL) {
        say(p->notes, "%s is no member and does not answer, so it is left out.", name);
    } else if (can_join(s, host) && does(p, "install")) {
        json_array_append(standbys, host);
    } else if (can_join(s, host)) {
        say(p->notes, "%s is no member yet. The playbook install adds it.", name);
    } else if (flag(facts_of(host), "active")) {
        say(p->refusals, "%s runs a node that is no member of the shard %s. Stop and disable it.",
            name, s->id);
    } else {
        say(p->notes, "%s has the data of a former member, and is left alone.", name);
    }
}

static bool is_in_other_shard(const struct planner *p, const struct shard *s, const char *name)
{
    const json_t *host;
    size_t i;

    json_array_foreach(json_object_get(p->facts, "hosts"), i, host)
    {
        if (ctl_text_is(host, "name", name)) {
            return ctl_text(host, "shard")[0] != '\0' && !ctl_text_is(host, "shard", s->id);
        }
    }
    return false;
}

/* Plans the node on `host` as the successor of the lost node. An earlier `cluster replace` may have
 * been interrupted after it removed the lost node. The newcomer's note then still has the lost
 * node's id, and says whether that node voted. */
static void plan_replacement(struct planner *p, struct shard *s, const json_t *host)
{
    const char *name = ctl_text(host, "name"), *lost_host = ctl_text(p->facts, "lost");
    const json_t *lost = member_at(s, lost_host), *own = member_at(s, name), *note = newcomer(host);
    bool resumes = number(note, "replaces") != 0;
    bool is_added = resumes && number(own, "id") == number(facts_of(host), "node_id");
    json_int_t old = resumes ? number(note, "replaces") : number(lost, "id");
    const json_t *old_member = member_with_id(s, old);
    bool is_removed = old_member == NULL;
    bool is_lost_host = is_removed ? lost == NULL || lost == own : lost == old_member;
    bool votes = is_removed ? flag(note, "votes") : ctl_text_is(lost, "role", "voter");

    if (old == 0) {
        say(p->refusals, "The shard %s has no member on %s.", s->id, lost_host);
    } else if (!is_lost_host || (is_removed && is_in_other_shard(p, s, lost_host))) {
        say(p->refusals,
            "The node on %s has begun to replace node %lld, whose host was not %s. Repeat the "
            "playbook with the same florin_lost as before.",
            name, old, lost_host);
    } else if (!is_removed && flag(lost, "connected")) {
        say(p->refusals, "Node %lld on %s still runs. Stop it first.", old, lost_host);
    } else if (!is_added && own != NULL && own != lost) {
        say(p->refusals, "%s already has a member, so it cannot take the new node.", name);
    } else if (!is_added && (!can_join(s, host) || (note != NULL && !resumes))) {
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

static void plan_running(struct planner *p, struct shard *s)
{
    const char *lost = ctl_text(p->facts, "lost"), *new = ctl_text(p->facts, "new");
    json_t *standbys = json_array(), *member, *host;
    size_t i;

    if (strcmp(s->id, HOME) == 0 && json_array_size(json_object_get(p->facts, "listed")) == 0) {
        say(p->refusals, "No node of the shard " HOME " has listed the shards. Try again, and see "
                         "`florinctl shard list`.");
    }
    json_array_foreach(json_object_get(s->leader, "members"), i, member)
    {
        if (!is_at(member, lost) && !is_at(member, new)) {
            plan_member(p, s, member);
        }
        /* The cluster says who votes: a new shard is founded beside the home shard's leader. */
        if (strcmp(s->id, HOME) == 0 && number(member, "id") == number(s->leader, "node")) {
            p->voting_site = ctl_text(host_of(s, member), "site");
            p->is_upgrading = number(s->leader, "feature_level") < FEATURE_LEVEL_MAX;
        }
    }
    json_array_foreach(s->hosts, i, host)
    {
        const char *name = ctl_text(host, "name");

        if (strcmp(name, new) == 0) {
            plan_replacement(p, s, host);
        } else if (number(newcomer(host), "replaces") != 0) {
            say(p->refusals, "A replacement on %s is unfinished. Repeat the playbook replace.",
                name);
        } else if (member_at(s, name) == NULL) {
            plan_outsider(p, s, host, standbys);
        }
    }
    plan_standbys(p, s, standbys);
    json_decref(standbys);
}

/* Renewing needs no leader, because an expired certificate may be why there is none. */
static void plan_renewal(struct planner *p, struct shard *s)
{
    const json_t *host;
    size_t i;

    json_array_foreach(s->hosts, i, host)
    {
        const json_t *facts = facts_of(host);

        if (!flag(facts, "data")) {
            say(p->notes, "%s does not answer or has no node, so nothing is renewed there.",
                ctl_text(host, "name"));
        } else if (!flag(facts, "proxied")) {
            say(p->refusals, "%s has no HAProxy yet. Run the playbook install first.",
                ctl_text(host, "name"));
        } else {
            json_object_set(plan_node(p, s, host, number(facts, "node_id")), "start", json_false());
        }
    }
}

static void plan_shard(struct planner *p, const char *id, const json_t *facts)
{
    struct shard s = {.id = id,
                      .facts = facts,
                      .hosts = json_array(),
                      .leader = find_leader(json_object_get(facts, "views")),
                      .founders = json_array(),
                      .planned_hosts = json_array(),
                      .commands = json_array()};
    bool is_new = !flag(facts, "authority") && ctl_text(facts, "secret")[0] == '\0';
    bool founding = does(p, "install") && s.leader == NULL && (is_new || flag(facts, "founding"));
    size_t i, refused = json_array_size(p->refusals);
    json_t *host;

    s.last_id = larger(number(facts, "highest_issued"), number(s.leader, "highest_member_id"));
    json_array_foreach(json_object_get(p->facts, "hosts"), i, host)
    {
        if (ctl_text_is(host, "shard", id)) {
            json_array_append(s.hosts, host);
            s.last_id = larger(s.last_id, number(facts_of(host), "node_id"));
            deployment_check_owner(json_object_get(p->facts, "workstation"), facts, host,
                                   p->refusals);
            deployment_check_restore(host, p->refusals);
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
    } else if (s.leader != NULL) {
        plan_running(p, &s);
    } else if (flag(facts, "denied")) {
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
    json_decref(s.hosts);
}

/* --- the whole deployment --- */

/* Returns the host whose archiver is to run, or "". An archiver that is configured but disabled
 * stays disabled. It must have been stopped on purpose, as a failover does, because a playbook
 * enables the archiver before it writes archive.env. */
static const char *plan_archiver(struct planner *p)
{
    const char *recipient = ctl_text(json_object_get(p->facts, "workstation"), "recipient");
    const char *chosen = "";
    const json_t *host;
    size_t i;

    json_array_foreach(json_object_get(p->facts, "hosts"), i, host)
    {
        const json_t *archiver = json_object_get(facts_of(host), "archiver");
        const char *name = ctl_text(host, "name");

        if (!flag(host, "archives")) {
            if (flag(archiver, "enabled") && does(p, "install")) {
                say(p->refusals, "%s has a second archiver. Disable florin-archive there.", name);
            }
        } else if (facts_of(host) == NULL) {
            say(p->notes, "The archiver's host %s does not answer, so it is left out.", name);
        } else if (flag(archiver, "configured") && !ctl_text_is(archiver, "recipient", recipient)) {
            say(p->refusals, "The archiver on %s does not use the workstation's archive.pub.",
                name);
        } else if (flag(archiver, "configured") && !flag(archiver, "enabled")) {
            say(p->notes, "The archiver on %s is disabled, and stays so.", name);
        } else {
            chosen = name;
        }
        if (chosen == name && does(p, "install") && !flag(host, "names_remote")) {
            say(p->notes, "Without florin_archive_remote, a new archiver uploads nothing.");
        }
    }
    return chosen;
}

static void check_inventory(struct planner *p)
{
    const json_t *shards = json_object_get(p->facts, "shards"), *id;
    size_t i;

    json_array_foreach(json_object_get(p->facts, "listed"), i, id)
    {
        if (json_is_string(id) && json_object_get(shards, json_string_value(id)) == NULL) {
            say(p->refusals, "The inventory lacks the shard %s.", json_string_value(id));
        }
    }
    if (json_object_get(shards, HOME) == NULL) {
        say(p->refusals, "The inventory has no host of the shard " HOME ".");
    }
    if (does(p, "renew") && json_array_size(p->refusals) == 0 && json_object_size(p->nodes) == 0) {
        say(p->refusals, "No host with a node answers.");
    }
    if (does(p, "replace") && json_array_size(p->refusals) == 0 &&
        json_object_get(p->nodes, ctl_text(p->facts, "new")) == NULL) {
        say(p->refusals, "The inventory lacks the new node's host %s.", ctl_text(p->facts, "new"));
    }
}

json_t *deployment_plan(json_t *facts)
{
    if (ctl_text_is(facts, "action", "restore")) {
        return deployment_plan_restore(facts);
    }
    if (ctl_text_is(facts, "action", "drill")) {
        return deployment_plan_drill(facts);
    }
    struct planner p = {.facts = facts,
                        .refusals = json_array(),
                        .notes = json_array(),
                        .nodes = json_object(),
                        .shards = json_object(),
                        .voting_site = ctl_text(facts, "voting_site")};
    json_t *shards = json_object_get(facts, "shards"), *shard;
    const char *id;

    if (json_object_get(shards, HOME) != NULL) {
        plan_shard(&p, HOME, json_object_get(shards, HOME));
    }
    json_object_foreach(shards, id, shard)
    {
        if (strcmp(id, HOME) != 0) {
            plan_shard(&p, id, shard);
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
