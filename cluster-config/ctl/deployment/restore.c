/* Plans the next step of a restore. restore.h has the guarantees, and restore_old_site.c the checks
 * of the old hosts and the remote.
 *
 * If the hosts know a generation from an earlier restore or failover, a new restore needs that
 * generation in florin_restore_over. A repeat with the same options needs none, and a repeat of a
 * finished restore restores nothing. A repeat that plans another point gets a new generation,
 * because one generation must never name two ledgers.
 *
 * Each shard's voters are the first five hosts that answer at the chosen site, or else the first
 * three. Hosts for reports do not count. The voters get ids above any that the hosts and the
 * workstation know. */
#include "cluster-config/ctl/deployment/restore.h"

#include <string.h>
#include <sys/param.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"
#include "cluster-config/ctl/deployment/restore_planner.h"

static bool is_step(const struct restore_planner *p, const char *step)
{
    return strcmp(p->facts.step, step) == 0;
}

/* A digest names a position in the ledger, whichever base backup led there. */
static bool is_same_point(const json_t *plan, const json_t *other)
{
    bool is_same = restore_point_count(plan) == restore_point_count(other);

    for (size_t i = 0; is_same && i < restore_point_count(plan); i++) {
        const struct restore_point a = restore_point_at(plan, i), b = restore_point_at(other, i);

        is_same = strcmp(a.history, b.history) == 0 && strcmp(a.digest, b.digest) == 0;
    }
    return is_same;
}

/* --- how far an earlier run has got --- */

/* Returns the record of the hosts' latest generation, or NULL. A run can be killed while the hosts
 * write their records, so a restore is finished as soon as one host says that it is. */
static const struct restore_record *find_record(struct restore_planner *p)
{
    const struct restore_record *found = NULL;

    each_host(p)
    {
        p->latest_generation = MAX(p->latest_generation, MAX(host->generation, host->successor));
        p->latest_generation = MAX(p->latest_generation, host->record.generation);
    }
    each_host(p)
    {
        if (p->latest_generation != 0 && host->record.generation == p->latest_generation &&
            (found == NULL || host->record.finished)) {
            found = &host->record;
        }
    }
    return found;
}

/* A voter's data is staged until it is put in place, and just before that florin.conf gets the new
 * id. A voter that shows neither staged data nor its old id may have run and then lost its disk. */
static bool is_surely_unstarted(const struct restore_host *voter,
                                const struct restore_record *record)
{
    if (voter == NULL || !voter->is_read || voter->generation == record->generation) {
        return false;
    }
    return voter->staged.generation != 0 ||
           (voter->record.generation != 0 && voter->node_id != number(record->voters, voter->name));
}

static enum progress progress_of(const struct restore_planner *p,
                                 const struct restore_record *record)
{
    const char *name;
    json_t *id;

    if (record->finished) {
        return PROGRESS_FINISHED;
    }
    json_object_foreach(record->voters, name, id)
    {
        if (!is_surely_unstarted(restore_host_named(&p->facts, name), record)) {
            return PROGRESS_MAY_RUN;
        }
    }
    return PROGRESS_RECORDED;
}

/* --- the record of this run --- */

/* A generation is the time of its plan, and must exceed every generation that the hosts know. */
static void check_new_generation(struct restore_planner *p)
{
    if (p->record.point != NULL && p->record.generation <= p->latest_generation) {
        say(p->refusals, "The generation %lld is in the future. Correct the hosts' clocks.",
            p->latest_generation);
    }
}

/* Takes the point that this run has planned, with the generation that `restore-plan` has chosen. */
static void take_planned_point(struct restore_planner *p)
{
    p->record.point = json_copy(p->facts.point);
    p->record.generation = number(p->facts.point, "generation");
    p->record.remote = p->facts.planned_remote;
}

static void begin_record(struct restore_planner *p)
{
    p->record = (struct restore_record){
        .after = p->latest_generation, .request = p->facts.request, .voters = json_object()};
    take_planned_point(p);
    restore_record_old_hosts(p);
}

static bool remote_has_later_generation(const struct restore_planner *p, json_int_t generation)
{
    const char *key;
    json_t *index;

    json_object_foreach(p->facts.planned_remote, key, index)
    {
        if (restore_listed_generation(key) >= generation) {
            return true;
        }
    }
    return false;
}

/* The same point keeps its generation, so that the voters keep what they have staged. Another point
 * gets a new generation, because one generation must never name two different ledgers. */
static void renew_record(struct restore_planner *p, const struct restore_record *earlier)
{
    p->record = *earlier;
    p->record.voters = json_copy(earlier->voters);
    take_planned_point(p);
    if (goes_back_in_time(p)) { /* a repeat gives up no more than the first run did */
        p->record.remote = earlier->remote;
        json_incref(p->record.archived);
        json_incref(p->record.damaged);
    } else {
        restore_record_old_hosts(p);
    }
    if (p->facts.point != NULL && is_same_point(p->facts.point, earlier->point) &&
        !remote_has_later_generation(p, earlier->generation)) {
        p->record.generation = earlier->generation;
        json_object_set_new(p->record.point, "generation", json_integer(earlier->generation));
    } else {
        check_new_generation(p);
    }
}

static void keep_record(struct restore_planner *p, const struct restore_record *earlier)
{
    p->record = *earlier;
    json_incref(p->record.point);
    json_incref(p->record.voters);
    json_incref(p->record.archived);
    json_incref(p->record.damaged);
}

static void choose_record(struct restore_planner *p)
{
    const struct restore_record *found = find_record(p);
    const bool may_begin = p->latest_generation == 0 || p->facts.over == p->latest_generation;

    if (!may_begin && found != NULL && json_equal(found->request, p->facts.request)) {
        p->progress = progress_of(p, found);
        if (p->progress == PROGRESS_RECORDED) {
            renew_record(p, found);
        } else {
            keep_record(p, found);
        }
        return;
    }
    begin_record(p);
    if (!may_begin && found != NULL && !found->finished) {
        say(p->refusals,
            "A restore with other options is unfinished; see /etc/florin/restore.json. Repeat it. "
            "Or " STOP_AND_RESTORE_OVER,
            p->latest_generation);
    } else if (!may_begin) {
        say(p->refusals,
            "The hosts have a cluster from an earlier restore or failover. To restore over "
            "it, " STOP_AND_RESTORE_OVER,
            p->latest_generation);
    } else {
        check_new_generation(p);
    }
}

/* --- the new cluster --- */

/* The site's first five hosts vote, or else its first three. They get ids that no node has had. */
static void choose_voters(struct restore_planner *p, const char *shard, json_int_t highest_issued)
{
    const char *names[RESTORE_VOTERS_MAX];
    json_int_t last_id = highest_issued;
    size_t n = 0;

    each_host(p)
    {
        last_id = MAX(last_id, host->node_id);
        if (n < RESTORE_VOTERS_MAX && host->is_read &&
            restore_host_may_vote(host, shard, p->facts.site)) {
            names[n++] = host->name;
        }
    }
    if (p->facts.site[0] == '\0') {
        say(p->refusals, "Choose the site of the shard %s's voters with florin_restore_site.",
            shard);
    } else if (n < RESTORE_VOTERS_MIN) {
        say(p->refusals, "The shard %s needs three hosts that answer at the site %s, and has %zu.",
            shard, p->facts.site, n);
    } else if (last_id > INT64_MAX / 2) {
        say(p->refusals, "The node id %lld is too high for the playbooks.", last_id);
    } else {
        for (size_t i = 0; i < (n == RESTORE_VOTERS_MAX ? RESTORE_VOTERS_MAX : RESTORE_VOTERS_MIN);
             i++) {
            json_object_set_new(p->record.voters, names[i], json_integer(++last_id));
        }
    }
}

static bool has_staged(const struct restore_planner *p, const struct restore_host *host)
{
    return host->staged.generation == p->record.generation &&
           json_equal(host->staged.voters, p->record.voters) &&
           is_same_point(host->staged.point, p->record.point);
}

/* A voter that should have its data by now, and lacks it, is left out. check_voters refuses that.
 */
static void plan_voter(struct restore_planner *p, const struct restore_host *host, json_t *shard)
{
    const json_int_t id = number(p->record.voters, host->name);
    const bool is_placed = restore_has_placed(p, host);
    const bool needs_data = p->progress == PROGRESS_MAY_RUN || is_step(p, "place");

    if (id == 0 || !host->is_read || (needs_data && !is_placed && !has_staged(p, host))) {
        return;
    }
    json_object_set_new(p->nodes, host->name,
                        json_pack("{sI sb sb sb si sb}", "id", id, "format", !is_placed, "founder",
                                  true, "start", true, "replaces", 0, "votes", false));
    say(json_object_get(shard, "founders"), "%lld %s:7001", id, host->name);
    say(json_object_get(shard, "hosts"), "%s", host->name);
}

static void check_voters(struct restore_planner *p)
{
    const char *name;
    json_t *id;

    json_object_foreach(p->record.voters, name, id)
    {
        if (json_array_size(p->refusals) > 0 || json_object_get(p->nodes, name) != NULL) {
            continue;
        }
        if (p->progress == PROGRESS_NONE) {
            say(p->refusals, "The voter %s lacks its staged data. Repeat the playbook.", name);
        } else {
            say(p->refusals,
                "The voter %s is gone, or lacks its restored data. To begin the restore "
                "again, " STOP_AND_RESTORE_OVER,
                name, p->latest_generation);
        }
    }
}

static void plan_shards(struct restore_planner *p)
{
    const char *id;
    json_t *shard;

    json_object_foreach(p->facts.shards, id, shard)
    {
        if (deployment_check_secrets(id, shard, p->refusals) && p->progress == PROGRESS_NONE) {
            choose_voters(p, id, number(shard, "highest_issued"));
        }
        json_object_set_new(
            p->shards, id,
            json_pack("{sb s[] s[] s[]}", "founding", false, "founders", "hosts", "commands"));
    }
}

static void plan_cluster(struct restore_planner *p)
{
    plan_shards(p);
    each_host(p)
    {
        const json_t *shard = json_object_get(p->facts.shards, host->shard);

        deployment_check_data_known(host->json, p->refusals);
        if (!restore_has_placed(p, host)) {
            restore_check_old_host(p, host);
        }
        if (host->is_read && !restore_has_placed(p, host)) {
            say(p->old_hosts, "%s", host->name);
        }
        if (shard != NULL) {
            deployment_check_owner(p->facts.workstation, shard, host->json, p->refusals);
            plan_voter(p, host, json_object_get(p->shards, host->shard));
        }
        if (shard != NULL && host->has_data) {
            deployment_check_adoption(host->json, p->refusals);
        }
    }
    if (is_step(p, "place")) {
        restore_check_remote(p, p->facts.remote);
    } else if (p->facts.planned_remote != NULL) { /* refuse before hours of staging */
        restore_check_remote(p, p->facts.planned_remote);
    }
    check_voters(p);
    /* Only a warning: the key can be rotated afterwards, and players are waiting. */
    deployment_check_recipient(p->facts.workstation, p->notes, p->notes);
    deployment_check_points(p->facts.shards, p->record.point, p->refusals);
    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        const struct restore_point point = restore_point_at(p->record.point, i);

        say(p->notes, "The shard %s goes back to seq %lld, at %s, in the history %s.", point.shard,
            point.seq, point.time, point.history);
    }
}

/* --- a finished restore --- */

static void check_old_nodes_stopped(struct restore_planner *p)
{
    each_host(p)
    {
        if (!restore_has_placed(p, host)) {
            restore_check_stopped(p, host);
        }
    }
}

static void check_old_site(struct restore_planner *p)
{
    if (p->record.point == NULL) {
        check_old_nodes_stopped(p);
        say(p->notes,
            "An earlier release finished this restore, and did not keep its point. Before you open "
            "the cluster, make sure that the old hosts have booked nothing since.");
        return;
    }
    each_host(p)
    {
        if (!restore_has_placed(p, host)) {
            restore_check_old_host(p, host);
        }
    }
    if (is_step(p, "place")) {
        restore_check_remote(p, p->facts.remote);
    }
}

/* A shard that rejects the key runs, and may be open, so the operator must not restore over it. */
static void refuse_silent_shard(struct restore_planner *p, const char *shard)
{
    if (flag(json_object_get(p->facts.shards, shard), "denied")) {
        say(p->refusals,
            "This restore has already finished, but its shard %s rejects operator.key. Put an "
            "operator's key there, and repeat the playbook.",
            shard);
        return;
    }
    say(p->refusals,
        "This restore has already finished, but no leader of its shard %s answers. Once no old "
        "node runs, start the restored nodes and their proxies, and repeat the playbook. To "
        "restore over that cluster, and drop what it has not uploaded, " STOP_AND_RESTORE_OVER,
        shard, p->latest_generation);
}

/* Returns whether the restored cluster has yet to open. If so, the operator takes a run that passes
 * as permission to open it, so the old site is judged as for an unfinished restore. */
static bool plan_finished(struct restore_planner *p)
{
    const struct restored_cluster cluster =
        restored_cluster_read(p->facts.shards, p->record.generation);

    if (!cluster.has_opened && cluster.silent_shard != NULL) {
        check_old_nodes_stopped(p);
        refuse_silent_shard(p, cluster.silent_shard);
        return true;
    }
    say(p->notes,
        "This restore has already finished. To restore over its cluster, " STOP_AND_RESTORE_OVER,
        p->latest_generation);
    if (cluster.has_opened) {
        return false;
    }
    check_old_site(p);
    if (json_array_size(p->refusals) > 0) {
        say(p->refusals,
            "Do not open the restored cluster yet.%s If you begin again and are asked for a "
            "history, name the old site's; see docs/operating/restoring-a-site.md.",
            cluster.is_resending
                ? " It is in its resend phase, so beginning again drops the transactions that were "
                  "resent, and their senders must send them once more."
                : "");
    }
    return true;
}

/* --- the plan --- */

static const char *next_step(const struct restore_planner *p, bool is_closed)
{
    if (p->progress == PROGRESS_FINISHED) {
        return is_closed && p->record.point != NULL && !is_step(p, "place") ? "list" : "finish";
    }
    return p->progress == PROGRESS_MAY_RUN && !is_step(p, "place") ? "list" : p->facts.step;
}

/* The host that reads the remote for all: the first that has, or will get, a restored node. */
static const char *choose_reader(const struct restore_planner *p)
{
    each_host(p)
    {
        if (json_object_get(p->nodes, host->name) != NULL ||
            (host->shard[0] != '\0' && restore_has_placed(p, host))) {
            return host->name;
        }
    }
    return "";
}

/* The voters join the old hosts there, because a later restore must find them stopped too. */
static json_t *hosts_to_remember(const struct restore_planner *p)
{
    json_t *names = json_array();

    each_host(p)
    {
        if (host->is_remembered || json_object_get(p->nodes, host->name) != NULL) {
            say(names, "%s", host->name);
        }
    }
    return names;
}

static json_t *plan_to_json(struct restore_planner *p, bool is_closed)
{
    json_t *plan = json_object(), *restore = json_object();

    if (json_array_size(p->refusals) > 0) {
        json_object_clear(p->nodes);
        json_object_clear(p->shards);
        json_array_clear(p->old_hosts);
    }
    json_object_set_new(restore, "step", json_string(next_step(p, is_closed)));
    json_object_set_new(restore, "reader", json_string(choose_reader(p)));
    json_object_set_new(restore, "closed", json_boolean(is_closed));
    json_object_set_new(restore, "old", p->old_hosts);
    json_object_set_new(restore, "remembered", hosts_to_remember(p));
    json_object_set_new(restore, "record", restore_record_to_json(&p->record));
    json_object_set_new(plan, "refusals", p->refusals);
    json_object_set_new(plan, "notes", p->notes);
    json_object_set_new(plan, "nodes", p->nodes);
    json_object_set_new(plan, "shards", p->shards);
    json_object_set_new(plan, "archiver", json_string(""));
    json_object_set_new(plan, "restore", restore);
    return plan;
}

json_t *deployment_plan_restore(json_t *facts)
{
    struct restore_planner p = {.facts = restore_facts_read(facts),
                                .refusals = json_array(),
                                .notes = json_array(),
                                .nodes = json_object(),
                                .shards = json_object(),
                                .old_hosts = json_array()};
    bool is_closed = true;

    choose_record(&p);
    if (p.progress == PROGRESS_FINISHED) {
        is_closed = plan_finished(&p);
    } else if (json_array_size(p.refusals) == 0) {
        plan_cluster(&p);
    }
    json_t *plan = plan_to_json(&p, is_closed);

    json_decref(p.record.point);
    json_decref(p.record.voters);
    json_decref(p.record.archived);
    json_decref(p.record.damaged);
    restore_facts_release(&p.facts);
    return plan;
}
