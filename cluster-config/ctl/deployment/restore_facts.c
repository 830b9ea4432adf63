/* Reads the facts from which a restore is planned; restore_facts.h has the contract.
 *
 * Reading never fails and validates nothing: a fact that is missing or has another type becomes
 * false, 0 or "". restore.c decides what such a gap means. An empty point, listing or set of voters
 * becomes NULL, because the playbook passes an empty object for what it has not found out yet.
 *
 * Two facts lean to the safe side. A host runs a node if any of three sources says so: its service,
 * its data directory or its ports. A host has a log unless its facts deny that, so a node that
 * cannot be inspected is not taken for an empty one. */
#include "cluster-config/ctl/deployment/restore_facts.h"

#include <stdlib.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/plan_facts.h"
#include "statemachine/base/alloc.h"

/* The playbook passes an empty object for what it has not found out yet. */
static json_t *filled(const json_t *object, const char *key)
{
    json_t *value = json_object_get(object, key);

    return json_object_size(value) > 0 ? value : NULL;
}

static struct restore_record read_record(const json_t *json)
{
    return (struct restore_record){.generation = number(json, "generation"),
                                   .after = number(json, "after"),
                                   .clock = ctl_text(json, "clock"),
                                   .request = json_object_get(json, "request"),
                                   .point = filled(json, "point"),
                                   .voters = filled(json, "voters"),
                                   .remote = filled(json, "remote"),
                                   .archived = filled(json, "archived"),
                                   .damaged = filled(json, "damaged"),
                                   .finished = flag(json, "finished")};
}

json_t *restore_record_to_json(const struct restore_record *record)
{
    json_t *json = json_object();

    json_object_set_new(json, "generation", json_integer(record->generation));
    json_object_set_new(json, "after", json_integer(record->after));
    json_object_set_new(json, "clock", json_string(record->clock));
    json_object_set(json, "request", record->request);
    json_object_set(json, "point", record->point);
    json_object_set(json, "voters", record->voters);
    json_object_set(json, "remote", record->remote);
    json_object_set(json, "archived", record->archived);
    json_object_set(json, "damaged", record->damaged);
    json_object_set_new(json, "finished", json_boolean(record->finished));
    return json;
}

static struct restore_host read_host(const json_t *json)
{
    const json_t *files = facts_of(json), *data = json_object_get(json, "data");
    const bool admits_running = flag(files, "active") || flag(data, "running");

    return (struct restore_host){
        .json = json,
        .name = ctl_text(json, "name"),
        .shard = ctl_text(json, "shard"),
        .site = ctl_text(json, "site"),
        .for_reports = flag(json, "reports"),
        .is_remembered = flag(json, "remembered"),
        .address_of = ctl_text(json, "address_of"),
        .is_fenced = flag(json, "fenced"),
        .runs = admits_running || flag(json, "listens"),
        .admits_running = admits_running,
        .is_read = files != NULL,
        .cluster_id = ctl_text(files, "cluster_id"),
        .node_id = number(files, "node_id"),
        .has_data = flag(files, "data"),
        .has_log = !json_is_false(json_object_get(data, "formatted")),
        .is_newcomer = json_object_get(files, "newcomer") != NULL,
        .generation = number(data, "generation"),
        .successor = number(data, "successor"),
        .clock = ctl_text(data, "clock"),
        .has_lost_end = flag(data, "lost_end"),
        .archived = json_object_get(data, "archived"),
        .record = read_record(json_object_get(files, "restore")),
        .staged = read_record(json_object_get(data, "staged")),
    };
}

struct restored_cluster restored_cluster_read(json_t *shards, json_int_t generation)
{
    struct restored_cluster cluster = {0};
    const char *id;
    json_t *shard;

    json_object_foreach(shards, id, shard)
    {
        const json_t *leader = plan_facts_leader(json_object_get(shard, "views"));

        if (leader == NULL || number(leader, "generation") != generation) {
            cluster.silent_shard = id;
            continue;
        }
        cluster.answers = true;
        cluster.is_resending |= ctl_text_is(leader, "phase", "resend");
        cluster.has_opened |= ctl_text_is(leader, "phase", "open");
    }
    return cluster;
}

struct restore_facts restore_facts_read(json_t *facts)
{
    const json_t *asked = json_object_get(facts, "restore");
    const json_t *hosts = json_object_get(facts, "hosts");
    json_t *request = json_object_get(asked, "request");
    struct restore_facts read = {.step = ctl_text(asked, "step"),
                                 .over = number(asked, "over"),
                                 .request = request,
                                 .site = ctl_text(request, "site"),
                                 .time = ctl_text(request, "time"),
                                 .point = filled(asked, "point"),
                                 .planned_remote = filled(asked, "planned_remote"),
                                 .remote = filled(asked, "remote"),
                                 .workstation = json_object_get(facts, "workstation"),
                                 .shards = json_object_get(facts, "shards"),
                                 .n_hosts = json_array_size(hosts)};

    read.hosts = xcalloc(read.n_hosts + 1, sizeof *read.hosts);
    for (size_t i = 0; i < read.n_hosts; i++) {
        read.hosts[i] = read_host(json_array_get(hosts, i));
    }
    return read;
}

void restore_facts_release(struct restore_facts *facts)
{
    free(facts->hosts);
    *facts = (struct restore_facts){0};
}

const struct restore_host *restore_host_named(const struct restore_facts *facts, const char *name)
{
    for (size_t i = 0; i < facts->n_hosts; i++) {
        if (strcmp(facts->hosts[i].name, name) == 0) {
            return &facts->hosts[i];
        }
    }
    return NULL;
}

bool restore_host_may_vote(const struct restore_host *host, const char *shard, const char *site)
{
    return strcmp(host->shard, shard) == 0 && strcmp(host->site, site) == 0 && !host->for_reports;
}

size_t restore_point_count(const json_t *plan)
{
    return json_array_size(json_object_get(plan, "shards"));
}

struct restore_point restore_point_at(const json_t *plan, size_t i)
{
    const json_t *json = json_array_get(json_object_get(plan, "shards"), i);

    return (struct restore_point){.shard = ctl_text(json, "shard"),
                                  .history = ctl_text(json, "from"),
                                  .cluster = ctl_text(json, "cluster"),
                                  .time = ctl_text(json, "time"),
                                  .digest = ctl_text(json, "digest"),
                                  .index = number(json, "index"),
                                  .seq = number(json, "seq")};
}
