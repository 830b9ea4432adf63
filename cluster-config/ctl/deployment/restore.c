/* A restore must not leave two ledgers running, and must not drop transactions that the operator
 * has not given up. restore.h has the guarantees. These are their conditions:
 *
 * A host is fenced if the operator names it in florin_fenced, to say that its power or network is
 * cut. That is not tested. A fenced host that does not answer at all is taken to be stopped, and
 * any later transactions on its disk go unnoticed.
 *
 * Without florin_restore_time, the restore is refused if a host's stopped node or its local archive
 * may be ahead of the remote. A node whose ledger time cannot be read counts as ahead. With
 * florin_restore_time, the operator gives up what the old nodes had when the restore began, but not
 * what they have booked since.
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

#include "cluster-config/archive/layout.h"
#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"
#include "cluster-config/ctl/deployment/restore_facts.h"
#include "statemachine/base/generation.h"

/* The way out of each refusal that an earlier restore causes. It takes the hosts' generation. */
#define STOP_AND_RESTORE_OVER "stop its nodes, and add -e florin_restore_over=%lld."

enum { VOTERS_MIN = 3, VOTERS_MAX = 5 };

/* How far an earlier run of the same command has got. */
enum progress {
    PROGRESS_NONE,     /* no host has its record */
    PROGRESS_RECORDED, /* old data may have been set aside, but no restored node has started */
    PROGRESS_MAY_RUN,  /* a restored node may have started */
    PROGRESS_FINISHED,
};

struct planner {
    struct restore_facts facts;
    json_int_t latest_generation; /* that any host knows */
    enum progress progress;
    struct restore_record record; /* what this run carries out; it owns `point` and `voters` */
    json_t *refusals, *notes, *nodes, *shards, *old_hosts;
};

/* Names each host `host`. */
#define each_host(p)                                                                               \
    for (const struct restore_host *host = (p)->facts.hosts;                                       \
         host < (p)->facts.hosts + (p)->facts.n_hosts; host++)

static bool is_step(const struct planner *p, const char *step)
{
    return strcmp(p->facts.step, step) == 0;
}

static const char *later_time(const char *a, const char *b)
{
    return strcmp(a, b) > 0 ? a : b;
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

/* Takes a key of a remote's listing, "SHARD/HISTORY". */
static json_int_t generation_of_listed(const char *key)
{
    const char *slash = strchr(key, '/');
    const char *cluster = slash == NULL ? NULL : archive_history_cluster(slash + 1);

    return cluster == NULL ? 0 : (json_int_t)generation_of(slice_of(cluster));
}

/* --- how far an earlier run has got --- */

/* Returns the record of the hosts' latest generation, or NULL. A run can be killed while the hosts
 * write their records, so a restore is finished as soon as one host says that it is. */
static const struct restore_record *find_record(struct planner *p)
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

static enum progress progress_of(const struct planner *p, const struct restore_record *record)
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

static const char *latest_old_clock(const struct planner *p)
{
    const char *clock = "";

    each_host(p)
    {
        clock = later_time(clock, host->clock);
    }
    return clock;
}

/* A generation is the time of its plan, and must exceed every generation that the hosts know. */
static void check_new_generation(struct planner *p)
{
    if (p->record.point != NULL && p->record.generation <= p->latest_generation) {
        say(p->refusals, "The generation %lld is in the future. Correct the hosts' clocks.",
            p->latest_generation);
    }
}

/* Takes the point that this run has planned, with the generation that `restore-plan` has chosen. */
static void take_planned_point(struct planner *p)
{
    p->record.point = json_copy(p->facts.point);
    p->record.generation = number(p->facts.point, "generation");
    p->record.remote = p->facts.planned_remote;
}

static void begin_record(struct planner *p)
{
    p->record = (struct restore_record){.after = p->latest_generation,
                                        .clock = latest_old_clock(p),
                                        .request = p->facts.request,
                                        .voters = json_object()};
    take_planned_point(p);
}

static bool remote_has_later_generation(const struct planner *p, json_int_t generation)
{
    const char *key;
    json_t *index;

    json_object_foreach(p->facts.planned_remote, key, index)
    {
        if (generation_of_listed(key) >= generation) {
            return true;
        }
    }
    return false;
}

/* The same point keeps its generation, so that the voters keep what they have staged. Another point
 * gets a new generation, because one generation must never name two different ledgers. */
static void renew_record(struct planner *p, const struct restore_record *earlier)
{
    p->record = *earlier;
    p->record.voters = json_copy(earlier->voters);
    take_planned_point(p);
    if (p->facts.time[0] == '\0') {
        p->record.clock = later_time(earlier->clock, latest_old_clock(p));
    }
    if (p->facts.point != NULL && is_same_point(p->facts.point, earlier->point) &&
        !remote_has_later_generation(p, earlier->generation)) {
        p->record.generation = earlier->generation;
        json_object_set_new(p->record.point, "generation", json_integer(earlier->generation));
    } else {
        check_new_generation(p);
    }
}

static void keep_record(struct planner *p, const struct restore_record *earlier)
{
    p->record = *earlier;
    json_incref(p->record.point);
    json_incref(p->record.voters);
}

static void choose_record(struct planner *p)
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

/* --- the old hosts --- */

/* A standby that `install` is adding to the restored cluster has no generation at first. */
static bool has_restored_node(const struct planner *p, const struct restore_host *host)
{
    if (p->progress == PROGRESS_FINISHED && host->is_newcomer &&
        host->record.generation == p->record.generation) {
        return true;
    }
    return p->progress >= PROGRESS_MAY_RUN && host->generation == p->record.generation;
}

/* Returns whether the host is known to run no node. */
static bool check_stopped(struct planner *p, const struct restore_host *host)
{
    /* Nothing overrides the probe, because it guards against two ledgers. */
    const char *doubt =
        host->admits_running
            ? ""
            : " Only its ports show that node. If the workstation's tunnel or proxy accepts "
              "every connection, run the playbook from a host inside the network.";

    if (host->runs && host->address_of[0] != '\0') {
        say(p->refusals,
            "%s, the old address of %s, runs a node. Stop it: there must never be two ledgers.%s",
            host->name, host->address_of, doubt);
    } else if (host->runs) {
        say(p->refusals,
            "%s runs a node. Stop it: there must never be two ledgers. To rehearse a restore, use "
            "the playbook drill.%s",
            host->name, doubt);
    } else if (host->is_read || host->is_fenced) {
        return true;
    } else if (host->address_of[0] == '\0') {
        say(p->refusals,
            "%s does not answer, or cannot be read. Cut its power or network, keep it cut, and "
            "name it in florin_fenced.",
            host->name);
    } else {
        /* If the name does not answer either, the name's own refusal or fence covers this. */
        const struct restore_host *named = restore_host_named(&p->facts, host->address_of);

        if (named != NULL && named->is_read) {
            say(p->notes,
                "%s, the old address of %s, does not answer. Make sure that it stays off.",
                host->name, host->address_of);
        }
    }
    return false;
}

static bool archive_is_ahead(const struct restore_host *host, const struct restore_point *point)
{
    const json_t *archived = json_object_get(host->archived, point->shard);
    int order = strcmp(ctl_text(archived, "history"), point->history);

    return order > 0 || (order == 0 && number(archived, "index") > point->index);
}

/* A node that cannot be read may be ahead too. Files without a log are different under a record:
 * they are what an interrupted run had not moved yet. */
static bool node_is_ahead(const struct planner *p, const struct restore_host *host,
                          const struct restore_point *point)
{
    const json_t *shard = json_object_get(p->facts.shards, point->shard);

    if (!host->has_data || !ctl_text_is(shard, "cluster_id", host->cluster_id) ||
        (!host->has_log && host->record.generation != 0 && !host->record.finished)) {
        return false;
    }
    return host->clock[0] == '\0' || strcmp(host->clock, point->time) > 0;
}

/* The latest point of the remote must not drop transactions that a host still has. */
static void check_tail(struct planner *p, const struct restore_host *host)
{
    const char *end = "";
    bool is_ahead = false;

    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        const struct restore_point point = restore_point_at(p->record.point, i);

        is_ahead |= archive_is_ahead(host, &point) || node_is_ahead(p, host, &point);
        end = later_time(end, point.time);
    }
    if (is_ahead) {
        say(p->refusals,
            "%s may have later transactions than the remote. Recover its node, or upload its "
            "archive. To drop them, add -e florin_restore_time=%s.",
            host->name, end);
    }
}

/* With florin_restore_time, the operator has agreed to drop what the old nodes had when the restore
 * began. That does not cover what they have booked since. */
static void check_old_host(struct planner *p, const struct restore_host *host)
{
    const bool plans_latest = p->progress < PROGRESS_MAY_RUN && p->facts.time[0] == '\0';

    if (host->is_read) {
        say(p->old_hosts, "%s", host->name);
    }
    if (!check_stopped(p, host)) {
        return;
    }
    if (plans_latest) {
        check_tail(p, host);
    } else if (strcmp(host->clock, p->record.clock) > 0) {
        say(p->refusals,
            "%s has later transactions than the unfinished restore knew. To begin that restore "
            "again, " STOP_AND_RESTORE_OVER,
            host->name, p->latest_generation);
    }
}

/* --- the remote --- */

/* The last log index of a listed history that the plan knew. A record of 0.8.0 has no listing, so
 * there the point stands for it, and the histories before the point's count as complete. */
static json_int_t index_at_plan(const struct restore_record *record, const char *key)
{
    if (record->remote != NULL) {
        return number(record->remote, key);
    }
    for (size_t i = 0; i < restore_point_count(record->point); i++) {
        const struct restore_point point = restore_point_at(record->point, i);
        const size_t len = strlen(point.shard);

        if (strncmp(key, point.shard, len) == 0 && key[len] == '/') {
            const int order = strcmp(key + len + 1, point.history);

            return order < 0 ? INT64_MAX : order == 0 ? point.index : 0;
        }
    }
    return 0;
}

/* An upload since the plan shows that an old cluster has run, and has bets that the point lacks. */
static void check_remote(struct planner *p)
{
    const char *key;
    json_t *index;

    if (p->facts.remote == NULL) {
        say(p->refusals, "The remote has no history now. Check florin_archive_remote.");
    }
    json_object_foreach(p->facts.remote, key, index)
    {
        if (generation_of_listed(key) == p->record.generation ||
            json_integer_value(index) <= index_at_plan(&p->record, key)) {
            continue;
        }
        if (p->progress == PROGRESS_MAY_RUN) {
            say(p->refusals,
                "The history %s has uploaded since the unfinished restore was planned, so that "
                "restore lacks transactions. To begin it again, " STOP_AND_RESTORE_OVER,
                key, p->latest_generation);
        } else {
            say(p->refusals,
                "The history %s has uploaded since this run planned its point. Make sure that its "
                "cluster has stopped, let its archiver finish, and repeat the playbook.",
                key);
        }
    }
}

/* --- the new cluster --- */

/* The site's first five hosts vote, or else its first three. They get ids that no node has had. */
static void choose_voters(struct planner *p, const char *shard, json_int_t highest_issued)
{
    const char *names[VOTERS_MAX];
    json_int_t last_id = highest_issued;
    size_t n = 0;

    each_host(p)
    {
        last_id = MAX(last_id, host->node_id);
        if (n < VOTERS_MAX && strcmp(host->shard, shard) == 0 &&
            strcmp(host->site, p->facts.site) == 0 && host->is_read && !host->for_reports) {
            names[n++] = host->name;
        }
    }
    if (p->facts.site[0] == '\0') {
        say(p->refusals, "Choose the site of the shard %s's voters with florin_restore_site.",
            shard);
    } else if (n < VOTERS_MIN) {
        say(p->refusals, "The shard %s needs three hosts that answer at the site %s, and has %zu.",
            shard, p->facts.site, n);
    } else if (last_id > INT64_MAX / 2) {
        say(p->refusals, "The node id %lld is too high for the playbooks.", last_id);
    } else {
        for (size_t i = 0; i < (n == VOTERS_MAX ? VOTERS_MAX : VOTERS_MIN); i++) {
            json_object_set_new(p->record.voters, names[i], json_integer(++last_id));
        }
    }
}

static bool has_staged(const struct planner *p, const struct restore_host *host)
{
    return host->staged.generation == p->record.generation &&
           json_equal(host->staged.voters, p->record.voters) &&
           is_same_point(host->staged.point, p->record.point);
}

/* A voter that should have its data by now, and lacks it, is left out. check_voters refuses that.
 */
static void plan_voter(struct planner *p, const struct restore_host *host, json_t *shard)
{
    const json_int_t id = number(p->record.voters, host->name);
    const bool is_placed = has_restored_node(p, host);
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

static void check_voters(struct planner *p)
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

static void plan_shards(struct planner *p)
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

static void plan_cluster(struct planner *p)
{
    plan_shards(p);
    each_host(p)
    {
        const json_t *shard = json_object_get(p->facts.shards, host->shard);

        if (!has_restored_node(p, host)) {
            check_old_host(p, host);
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
        check_remote(p);
    }
    check_voters(p);
    deployment_check_points(p->facts.shards, p->record.point, p->refusals);
    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        const struct restore_point point = restore_point_at(p->record.point, i);

        say(p->notes, "The shard %s goes back to seq %lld, at %s, in the history %s.", point.shard,
            point.seq, point.time, point.history);
    }
}

/* Returns whether the restored cluster is still closed. If it is, the playbook goes on to start its
 * standbys and its archiver, so the old hosts must still be stopped. */
static bool plan_finished(struct planner *p)
{
    const json_t *home = json_object_get(p->facts.shards, "home");
    const json_t *view = json_array_get(json_object_get(home, "views"), 0);
    const bool runs = number(view, "generation") == p->latest_generation;
    const bool is_closed = runs && ctl_text_is(view, "phase", "closed");

    say(runs ? p->notes : p->refusals,
        "This restore has already finished. To restore over its cluster, " STOP_AND_RESTORE_OVER,
        p->latest_generation);
    each_host(p)
    {
        if (is_closed && !has_restored_node(p, host)) {
            check_stopped(p, host);
        }
    }
    return is_closed;
}

/* --- the plan --- */

static const char *next_step(const struct planner *p)
{
    if (p->progress == PROGRESS_FINISHED) {
        return "finish";
    }
    return p->progress == PROGRESS_MAY_RUN && !is_step(p, "place") ? "list" : p->facts.step;
}

/* The voters join the old hosts there, because a later restore must find them stopped too. */
static json_t *hosts_to_remember(const struct planner *p)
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

static json_t *plan_to_json(struct planner *p, bool is_closed)
{
    json_t *plan = json_object(), *restore = json_object();

    if (json_array_size(p->refusals) > 0) {
        json_object_clear(p->nodes);
        json_object_clear(p->shards);
        json_array_clear(p->old_hosts);
    }
    json_object_set_new(restore, "step", json_string(next_step(p)));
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
    struct planner p = {.facts = restore_facts_read(facts),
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
    restore_facts_release(&p.facts);
    return plan;
}
