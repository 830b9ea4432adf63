#include "cluster-config/ctl/deployment/restore.h"

#include <string.h>
#include <sys/param.h>

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"

#define NAME_IT "stop its nodes, and add -e florin_restore_over=%lld."

struct planner {
    json_t *facts, *hosts, *request;
    json_t *refusals, *notes, *nodes, *shards, *old;
    json_t *record;
    bool resumes; /* the record comes from a host */
    const char *step;
    json_int_t generation; /* the latest that a host knows */
    const char *clock;     /* the latest ledger time of a stopped node */
};

static const json_t *data_of(const json_t *host)
{
    return json_object_get(host, "data");
}

static bool runs(const json_t *host)
{
    return flag(facts_of(host), "active") || flag(data_of(host), "running");
}

static bool is_placed(const struct planner *p, const json_t *host)
{
    return p->resumes && number(data_of(host), "generation") == p->generation;
}

/* For times in RFC 3339 and for histories, which both sort as text. */
static const char *later(const char *a, const char *b)
{
    return strcmp(a, b) > 0 ? a : b;
}

/* Returns the record of the latest generation, or NULL. Any host's word finishes a record. */
static json_t *survey(struct planner *p)
{
    json_t *host, *newest = NULL;
    size_t i;

    json_array_foreach(p->hosts, i, host)
    {
        json_t *record = json_object_get(facts_of(host), "restore");
        json_int_t recorded = number(record, "generation"), known = number(newest, "generation");

        newest =
            recorded > known || (recorded == known && flag(record, "finished")) ? record : newest;
        p->generation = MAX(p->generation, number(data_of(host), "generation"));
        p->generation = MAX(p->generation, number(data_of(host), "successor"));
        p->generation = MAX(p->generation, recorded);
        p->clock = later(p->clock, ctl_text(data_of(host), "clock"));
    }
    return number(newest, "generation") == p->generation ? newest : NULL;
}

static void choose_record(struct planner *p, const json_t *asked)
{
    json_t *found = survey(p), *point = json_object_get(asked, "point");
    bool is_named = p->generation == 0 || number(asked, "over") == p->generation;

    p->resumes = !is_named && json_equal(json_object_get(found, "request"), p->request);
    if (p->resumes) {
        p->record = json_incref(found);
        p->step = flag(found, "finished") ? "finish" : "place";
        return;
    }
    p->record =
        json_pack("{sO? sI ss sI sO? s{}}", "request", p->request, "after", p->generation, "clock",
                  p->clock, "generation", number(point, "generation"), "point", point, "voters");
    if (!is_named && found != NULL && !flag(found, "finished")) {
        say(p->refusals,
            "A restore with other options is unfinished; see /etc/florin/restore.json. Repeat it. "
            "Or " NAME_IT,
            p->generation);
    } else if (!is_named) {
        say(p->refusals,
            "The hosts have a cluster from an earlier restore or failover. To restore over "
            "it, " NAME_IT,
            p->generation);
    } else if (json_object_size(point) > 0 && number(point, "generation") <= p->generation) {
        say(p->refusals, "The generation %lld is in the future. Correct the hosts' clocks.",
            p->generation);
    }
}

/* --- the old cluster --- */

/* A node that cannot be read may be ahead too. */
static bool is_ahead(const struct planner *p, const json_t *host, const json_t *point)
{
    const char *id = ctl_text(point, "shard");
    const json_t *shard = json_object_get(json_object_get(p->facts, "shards"), id),
                 *data = data_of(host);
    const json_t *archived = json_object_get(json_object_get(data, "archived"), id);
    int order = strcmp(ctl_text(archived, "history"), ctl_text(point, "from"));

    if (order > 0 || (order == 0 && number(archived, "index") > number(point, "index"))) {
        return true;
    }
    return flag(facts_of(host), "data") &&
           ctl_text_is(facts_of(host), "cluster_id", ctl_text(shard, "cluster_id")) &&
           (ctl_text(data, "clock")[0] == '\0' ||
            strcmp(ctl_text(data, "clock"), ctl_text(point, "time")) > 0);
}

static const json_t *points_of(const struct planner *p)
{
    return json_object_get(json_object_get(p->record, "point"), "shards");
}

static void check_tail(struct planner *p, const json_t *host)
{
    const char *end = "";
    const json_t *point;
    bool ahead = false;
    size_t i;

    json_array_foreach(points_of(p), i, point)
    {
        ahead |= is_ahead(p, host, point);
        end = later(end, ctl_text(point, "time"));
    }
    if (ahead) {
        say(p->refusals,
            "%s may have later transactions than the remote. Recover its node, or upload its "
            "archive. To drop them, add -e florin_restore_time=%s.",
            ctl_text(host, "name"), end);
    }
}

static void check_old_host(struct planner *p, const json_t *host)
{
    const char *name = ctl_text(host, "name");

    if (runs(host) || flag(host, "listens")) {
        say(p->refusals, "%s runs a node. Stop it: there must never be two ledgers.", name);
    } else if (facts_of(host) == NULL && !flag(host, "fenced")) {
        say(p->refusals,
            "%s does not answer. Make sure that it stays off, and name it in florin_fenced.", name);
    } else if (p->resumes &&
               strcmp(ctl_text(data_of(host), "clock"), ctl_text(p->record, "clock")) > 0) {
        say(p->refusals,
            "%s has later transactions than the unfinished restore knew. To begin that restore "
            "again, " NAME_IT,
            name, p->generation);
    } else if (!p->resumes && ctl_text(p->request, "time")[0] == '\0') {
        check_tail(p, host);
    }
    if (facts_of(host) != NULL) {
        say(p->old, "%s", name);
    }
}

/* --- the new cluster --- */

/* The site's first five hosts vote, or else its first three. They get ids that no node has had. */
static void choose_voters(struct planner *p, const char *id, const json_t *shard)
{
    const char *site = ctl_text(p->request, "site"), *names[5];
    json_int_t last_id = number(shard, "highest_issued");
    const json_t *host;
    size_t i, n = 0;

    json_array_foreach(p->hosts, i, host)
    {
        last_id = MAX(last_id, number(facts_of(host), "node_id"));
        if (n < 5 && ctl_text_is(host, "shard", id) && ctl_text_is(host, "site", site) &&
            facts_of(host) != NULL && !flag(host, "reports")) {
            names[n++] = ctl_text(host, "name");
        }
    }
    if (site[0] == '\0') {
        say(p->refusals, "Choose the site of the shard %s's voters with florin_restore_site.", id);
    } else if (n < 3) {
        say(p->refusals, "The shard %s needs three hosts that answer at the site %s, and has %zu.",
            id, site, n);
    } else if (last_id > INT64_MAX / 2) {
        say(p->refusals, "The node id %lld is too high for the playbooks.", last_id);
    } else {
        for (i = 0; i < (n == 5 ? 5 : 3); i++) {
            json_object_set_new(json_object_get(p->record, "voters"), names[i],
                                json_integer(++last_id));
        }
    }
}

/* A voter that is staged a second time would forget what it has acknowledged. */
static void plan_voter(struct planner *p, const json_t *host, json_t *shard)
{
    const char *name = ctl_text(host, "name");
    json_int_t id = number(json_object_get(p->record, "voters"), name);
    bool is_staged = json_equal(json_object_get(data_of(host), "staged"), p->record);

    if (id == 0 || (strcmp(p->step, "place") == 0 && !is_staged && !is_placed(p, host))) {
        return;
    }
    json_object_set_new(p->nodes, name,
                        json_pack("{sI sb sb sb si sb}", "id", id, "format", !is_placed(p, host),
                                  "founder", true, "start", true, "replaces", 0, "votes", false));
    say(json_object_get(shard, "founders"), "%lld %s:7001", id, name);
    say(json_object_get(shard, "hosts"), "%s", name);
}

static void check_points(struct planner *p)
{
    const json_t *point;
    size_t i;

    json_array_foreach(points_of(p), i, point)
    {
        const char *id = ctl_text(point, "shard");

        if (json_object_get(p->shards, id) == NULL) {
            say(p->refusals, "The inventory lacks the shard %s.", id);
        }
        say(p->notes, "The shard %s goes back to seq %lld, at %s.", id, number(point, "seq"),
            ctl_text(point, "time"));
    }
    if (i > 0 && i < json_object_size(p->shards)) {
        say(p->refusals, "The inventory has a shard that the archive lacks at that point.");
    }
}

static void plan_cluster(struct planner *p)
{
    json_t *shards = json_object_get(p->facts, "shards"), *shard, *host;
    const char *id;
    size_t i;

    json_object_foreach(shards, id, shard)
    {
        if (!flag(shard, "authority") || ctl_text(shard, "secret")[0] == '\0') {
            say(p->refusals, "The secrets lack the pki or the secret of the shard %s.", id);
        } else if (!p->resumes) {
            choose_voters(p, id, shard);
        }
        json_object_set_new(
            p->shards, id,
            json_pack("{sb s[] s[] s[]}", "founding", false, "founders", "hosts", "commands"));
    }
    json_array_foreach(p->hosts, i, host)
    {
        if (!is_placed(p, host)) {
            check_old_host(p, host);
        }
        if ((shard = json_object_get(shards, ctl_text(host, "shard"))) != NULL) {
            deployment_check_owner(json_object_get(p->facts, "workstation"), shard, host,
                                   p->refusals);
            plan_voter(p, host, json_object_get(p->shards, ctl_text(host, "shard")));
        }
        if (shard != NULL && flag(facts_of(host), "data")) {
            deployment_check_adoption(host, p->refusals);
        }
    }
    json_object_foreach(json_object_get(p->record, "voters"), id, host)
    {
        if (json_array_size(p->refusals) == 0 && json_object_get(p->nodes, id) == NULL) {
            say(p->refusals,
                "The voter %s is gone, or lacks its restored data. To begin the restore "
                "again, " NAME_IT,
                id, p->generation);
        }
    }
    check_points(p);
}

/* Returns whether the cluster is still closed. */
static bool plan_finished(struct planner *p)
{
    const json_t *home = json_object_get(json_object_get(p->facts, "shards"), "home");
    const json_t *view = json_array_get(json_object_get(home, "views"), 0);

    say(number(view, "generation") == p->generation ? p->notes : p->refusals,
        "This restore has already finished. To restore over its cluster, " NAME_IT, p->generation);
    return ctl_text_is(view, "phase", "closed");
}

json_t *deployment_plan_restore(json_t *facts)
{
    const json_t *asked = json_object_get(facts, "restore");
    struct planner p = {.facts = facts,
                        .hosts = json_object_get(facts, "hosts"),
                        .request = json_object_get(asked, "request"),
                        .refusals = json_array(),
                        .notes = json_array(),
                        .nodes = json_object(),
                        .shards = json_object(),
                        .old = json_array(),
                        .step = ctl_text(asked, "step"),
                        .clock = ""};
    bool closed = true;

    choose_record(&p, asked);
    if (flag(p.record, "finished")) {
        closed = plan_finished(&p);
    } else if (json_array_size(p.refusals) == 0) {
        plan_cluster(&p);
    }
    if (json_array_size(p.refusals) > 0) {
        json_object_clear(p.nodes);
        json_object_clear(p.shards);
        json_array_clear(p.old);
    }
    return json_pack("{so so so so ss s{ss sb so so}}", "refusals", p.refusals, "notes", p.notes,
                     "nodes", p.nodes, "shards", p.shards, "archiver", "", "restore", "step",
                     p.step, "closed", closed, "old", p.old, "record", p.record);
}
