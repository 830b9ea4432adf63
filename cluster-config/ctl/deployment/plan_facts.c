/* Reads the facts of the installing playbooks into the structs of plan_facts.h.
 *
 * Reading never fails: a fact that is missing or has another type becomes false, 0 or "". For
 * `data`, that default would get a host formatted, so host.h refuses such a host. */
#include "cluster-config/ctl/deployment/plan_facts.h"

#include <stdlib.h>
#include <string.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "statemachine/base/alloc.h"

static struct host_facts read_host(const json_t *json)
{
    const json_t *own = facts_of(json), *archiver = json_object_get(own, "archiver");
    const json_t *data = json_object_get(own, "data");
    /* A playbook writes the note before it formats the node, so a note on a host without data does
     * not count. */
    const json_t *note = json_is_true(data) ? json_object_get(own, "newcomer") : NULL;

    return (struct host_facts){
        .json = json,
        .name = ctl_text(json, "name"),
        .shard = ctl_text(json, "shard"),
        .site = ctl_text(json, "site"),
        .for_reports = flag(json, "reports"),
        .archives = flag(json, "archives"),
        .names_remote = flag(json, "names_remote"),
        .has_answered = own != NULL,
        .restored_generation = number(json_object_get(own, "restore"), "generation"),
        .has_data = json_is_true(data),
        .node_id = number(own, "node_id"),
        .founders = json_object_get(own, "members"),
        .is_active = flag(own, "active"),
        .is_enabled = flag(own, "enabled"),
        .is_proxied = flag(own, "proxied"),
        .is_newcomer = note != NULL,
        .replaces = number(note, "replaces"),
        .inherits_vote = flag(note, "votes"),
        .archiver = {.is_configured = flag(archiver, "configured"),
                     .is_enabled = flag(archiver, "enabled"),
                     .is_decryptable = flag(archiver, "decryptable"),
                     .recipient = ctl_text(archiver, "recipient")},
    };
}

const json_t *plan_facts_leader(const json_t *views)
{
    const json_t *view, *leader = NULL;
    json_int_t generation = 0;
    size_t i;

    json_array_foreach(views, i, view)
    {
        if (number(view, "generation") > generation) {
            generation = number(view, "generation");
        }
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

static struct leader_facts read_leader(const json_t *view)
{
    const json_t *members = json_object_get(view, "members");
    struct leader_facts leader = {.has_answered = view != NULL,
                                  .id = number(view, "node"),
                                  .highest_member_id = number(view, "highest_member_id"),
                                  .feature_level = number(view, "feature_level"),
                                  .n_members = json_array_size(members)};

    leader.members = xcalloc(leader.n_members + 1, sizeof *leader.members);
    for (size_t i = 0; i < leader.n_members; i++) {
        const json_t *member = json_array_get(members, i);

        leader.members[i] = (struct member_facts){.id = number(member, "id"),
                                                  .address = ctl_text(member, "address"),
                                                  .role = ctl_text(member, "role"),
                                                  .version = ctl_text(member, "version"),
                                                  .is_connected = flag(member, "connected")};
    }
    return leader;
}

static struct shard_facts read_shard(const char *id, const json_t *json)
{
    return (struct shard_facts){.json = json,
                                .id = id,
                                .cluster_id = ctl_text(json, "cluster_id"),
                                .has_authority = flag(json, "authority"),
                                .has_secret = ctl_text(json, "secret")[0] != '\0',
                                .is_founding = flag(json, "founding"),
                                .rejects_key = flag(json, "denied"),
                                .highest_issued = number(json, "highest_issued"),
                                .leader =
                                    read_leader(plan_facts_leader(json_object_get(json, "views")))};
}

struct plan_facts plan_facts_read(json_t *json)
{
    const json_t *workstation = json_object_get(json, "workstation");
    const json_t *listed = json_object_get(json, "listed"), *hosts = json_object_get(json, "hosts");
    json_t *shards = json_object_get(json, "shards"), *each;
    struct plan_facts facts = {
        .action = ctl_text(json, "action"),
        .lost_host = ctl_text(json, "lost"),
        .new_host = ctl_text(json, "new"),
        .voting_site = ctl_text(json, "voting_site"),
        .workstation = workstation,
        .recipient = ctl_text(workstation, "recipient"),
        .is_decryptable = flag(workstation, "decryptable"),
        .listed = xcalloc(json_array_size(listed) + 1, sizeof *facts.listed),
        .shards = xcalloc(json_object_size(shards) + 1, sizeof *facts.shards),
        .hosts = xcalloc(json_array_size(hosts) + 1, sizeof *facts.hosts),
    };
    const char *id;
    size_t i;

    json_array_foreach(listed, i, each)
    {
        if (json_is_string(each)) {
            facts.listed[facts.n_listed++] = json_string_value(each);
        }
    }
    json_object_foreach(shards, id, each)
    {
        facts.shards[facts.n_shards++] = read_shard(id, each);
    }
    json_array_foreach(hosts, i, each)
    {
        facts.hosts[facts.n_hosts++] = read_host(each);
    }
    return facts;
}

void plan_facts_release(struct plan_facts *facts)
{
    for (size_t i = 0; i < facts->n_shards; i++) {
        free(facts->shards[i].leader.members);
    }
    free(facts->listed);
    free(facts->shards);
    free(facts->hosts);
    *facts = (struct plan_facts){0};
}

const struct shard_facts *plan_facts_shard(const struct plan_facts *facts, const char *id)
{
    for (size_t i = 0; i < facts->n_shards; i++) {
        if (strcmp(facts->shards[i].id, id) == 0) {
            return &facts->shards[i];
        }
    }
    return NULL;
}
