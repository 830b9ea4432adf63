/* Decides whether the playbook `drill` may use its host, and whether the drill has passed.
 *
 * A drill compares the restored point with the live site, because a stale archive restores as well
 * as a current one (drill.h). In two cases a drill can pass without that comparison, and a note
 * then says so. If the operator has chosen a time or a history, the age of the archive is not
 * checked at all. If a shard does not answer, its point must only be no older than `due`, so the
 * current archive of an idle shard can fail as stale.
 *
 * The drill also fails if the secrets lack a shard's authority or cluster secret, if a shard
 * refuses operator.key, if no site has enough voters, or if the inventory and the archive have
 * different shards. A host of the site, or any host with a node or an archiver, is refused as the
 * drill's host, because the drill installs a package and fills a disk. */
#include "cluster-config/ctl/deployment/drill.h"

#include "cluster-config/ctl/deployment/facts.h"
#include "cluster-config/ctl/deployment/host.h"
#include "cluster-config/ctl/deployment/restore_facts.h"
#include "statemachine/base/generation.h"

/* The drill installs a package, and fills a disk. Neither may happen to a host of the site, not
 * even under another of its names. */
static void check_host(const json_t *host, json_t *refusals)
{
    const json_t *facts = facts_of(host);

    if (flag(host, "in_site") || ctl_text(facts, "cluster_id")[0] != '\0' || flag(facts, "data") ||
        flag(json_object_get(facts, "archiver"), "configured")) {
        say(refusals,
            "%s is a host of the site, or has a node or an archiver. Give the drill a host of its "
            "own in the group florin_drill.",
            ctl_text(host, "name"));
    }
}

static void check_age(const struct restore_point *point, const json_t *live, const char *due,
                      json_t *refusals, json_t *notes)
{
    const json_int_t generation = (json_int_t)generation_of(slice_of(point->cluster));

    if (live == NULL && strcmp(point->time, due) < 0) {
        say(refusals,
            "The archive of the shard %s may be stale. The site does not answer, so the drill "
            "judges by the point's age, and the point is from %s, before %s.",
            point->shard, point->time, due);
    } else if (live == NULL) {
        say(notes, "The shard %s does not answer, so the drill has judged by its point's age.",
            point->shard);
    } else if (number(live, "generation") != generation) {
        say(refusals,
            "The shard %s runs generation %lld, but a restore would take the history %s. Check "
            "that the site's archiver uploads, and that no other cluster does.",
            point->shard, number(live, "generation"), point->history);
    } else if (point->seq < number(live, "due_seq")) {
        say(refusals,
            "The archive of the shard %s is stale. It ends at seq %lld, at %s, and the site had "
            "reached seq %lld by %s. Check the archiver with `florinctl doctor`. If the remote has "
            "moved, copy the current rclone.conf into these secrets.",
            point->shard, point->seq, point->time, number(live, "due_seq"), due);
    }
}

static void check_points(const json_t *drill, json_t *refusals, json_t *notes)
{
    const json_t *plan = json_object_get(drill, "point"), *site = json_object_get(drill, "site");
    const json_t *request = json_object_get(drill, "request");
    const bool is_latest = ctl_text(request, "time")[0] == '\0' &&
                           json_array_size(json_object_get(request, "history")) == 0;

    if (restore_point_count(plan) > 0 && !is_latest) {
        say(notes, "The point was chosen by florin_restore_time or florin_restore_history, so the "
                   "drill has not checked that the archive is current.");
    }
    for (size_t i = 0; is_latest && i < restore_point_count(plan); i++) {
        const struct restore_point point = restore_point_at(plan, i);

        check_age(&point, json_object_get(site, point.shard), ctl_text(drill, "due"), refusals,
                  notes);
    }
}

static bool site_has_voters(const struct restore_facts *facts, const char *site)
{
    const char *id;
    json_t *shard;

    json_object_foreach(facts->shards, id, shard)
    {
        size_t n = 0;

        for (size_t i = 0; i < facts->n_hosts; i++) {
            n += restore_host_may_vote(&facts->hosts[i], id, site);
        }
        if (n < RESTORE_VOTERS_MIN) {
            return false;
        }
    }
    return true;
}

/* A restore puts the voters of all shards at one site. */
static void check_inventory(json_t *json, json_t *refusals)
{
    struct restore_facts facts = restore_facts_read(json);
    bool has_voters = false;

    for (size_t i = 0; i < facts.n_hosts; i++) {
        has_voters |= site_has_voters(&facts, facts.hosts[i].site);
    }
    if (!has_voters) {
        say(refusals, "A restore needs one site with three hosts for each shard, not counting "
                      "hosts for reports. Add them to the inventory.");
    }
    restore_facts_release(&facts);
}

json_t *deployment_plan_drill(json_t *facts)
{
    const json_t *drill = json_object_get(facts, "drill");
    json_t *shards = json_object_get(facts, "shards"), *shard;
    json_t *refusals = json_array(), *notes = json_array();
    const char *id;

    check_host(json_object_get(drill, "host"), refusals);
    check_inventory(facts, refusals);
    json_object_foreach(shards, id, shard)
    {
        deployment_check_secrets(id, shard, refusals);
        if (flag(json_object_get(json_object_get(drill, "site"), id), "denied")) {
            say(refusals,
                "The shard %s refuses operator.key, so a restore would refuse it too. Put a valid "
                "operator's key into operator.key, in every copy of the secrets.",
                id);
        }
    }
    deployment_check_points(shards, json_object_get(drill, "point"), refusals);
    check_points(drill, refusals, notes);
    /* This waits for the point: an identity that cannot read the remote is the graver fault. */
    if (restore_point_count(json_object_get(drill, "point")) > 0) {
        deployment_check_recipient(json_object_get(facts, "workstation"), refusals, notes);
    }
    return json_pack("{so so s{} s{} ss}", "refusals", refusals, "notes", notes, "nodes", "shards",
                     "archiver", "");
}
