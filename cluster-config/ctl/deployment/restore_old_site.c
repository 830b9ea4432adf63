/* Judges the old hosts and the remote for a restore: no old node may run, and the old cluster may
 * have no transaction that the operator has not given up. A first run and a repeat get the same
 * checks.
 *
 * A host is fenced if the operator names it in florin_fenced, to say that its power or network is
 * cut. That is not tested. A fenced host that does not answer at all is taken to be stopped, and
 * any later transactions on its disk go unnoticed.
 *
 * Without florin_restore_time, the restore is refused if a host's stopped node or its local archive
 * may be ahead of the remote. A node whose ledger time cannot be read counts as ahead. With
 * florin_restore_time, the operator gives up what the old nodes had when the restore began, but not
 * what they have booked since. */
#include "cluster-config/ctl/deployment/restore_planner.h"

#include "cluster-config/archive/layout.h"
#include "cluster-config/ctl/deployment/facts.h"
#include "statemachine/base/generation.h"

/* --- the old hosts --- */

/* A standby that `install` is adding to the restored cluster has no generation at first. */
bool restore_has_placed(const struct restore_planner *p, const struct restore_host *host)
{
    if (p->progress == PROGRESS_FINISHED && host->is_newcomer &&
        host->record.generation == p->record.generation) {
        return true;
    }
    return p->progress >= PROGRESS_MAY_RUN && host->generation == p->record.generation;
}

bool restore_check_stopped(struct restore_planner *p, const struct restore_host *host)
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

/* A node that cannot be read to its end may be ahead too. Files without a log are different under a
 * record: they are what an interrupted run had not moved yet. */
static bool node_is_ahead(const struct restore_planner *p, const struct restore_host *host,
                          const struct restore_point *point)
{
    const json_t *shard = json_object_get(p->facts.shards, point->shard);

    if (!host->has_data || !ctl_text_is(shard, "cluster_id", host->cluster_id) ||
        (!host->has_log && host->record.generation != 0 && !host->record.finished)) {
        return false;
    }
    return host->clock[0] == '\0' || host->has_lost_end || strcmp(host->clock, point->time) > 0;
}

/* The latest point of the remote must not drop transactions that a host still has. */
static void check_tail(struct restore_planner *p, const struct restore_host *host)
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

/* The record's clock leaves out the hosts that were fenced. If one of them answers again, the point
 * may still have all that its node has. */
static bool point_covers(const struct restore_planner *p, const struct restore_host *host)
{
    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        const struct restore_point point = restore_point_at(p->record.point, i);
        const json_t *shard = json_object_get(p->facts.shards, point.shard);

        if (ctl_text_is(shard, "cluster_id", host->cluster_id)) {
            return !host->has_lost_end && strcmp(host->clock, point.time) <= 0;
        }
    }
    return false;
}

/* With florin_restore_time, the operator has agreed to drop what the old nodes had when the restore
 * began. That does not cover what they have booked since. */
void restore_check_old_host(struct restore_planner *p, const struct restore_host *host)
{
    const bool plans_latest = p->progress < PROGRESS_MAY_RUN && p->facts.time[0] == '\0';

    if (!restore_check_stopped(p, host)) {
        return;
    }
    if (plans_latest) {
        check_tail(p, host);
    } else if (strcmp(host->clock, p->record.clock) > 0 && !point_covers(p, host)) {
        say(p->refusals,
            "%s has later transactions than the restore knew. To begin that restore "
            "again, " STOP_AND_RESTORE_OVER,
            host->name, p->latest_generation);
    }
}

/* --- the remote --- */

json_int_t restore_listed_generation(const char *key)
{
    const char *slash = strchr(key, '/');
    const char *cluster = slash == NULL ? NULL : archive_history_cluster(slash + 1);

    return cluster == NULL ? 0 : (json_int_t)generation_of(slice_of(cluster));
}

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

/* The restored cluster's archiver uploads its own history. On an old host, it also uploads what the
 * local archive had left, which the operator gave up when the restore began. */
static bool is_own_upload(const struct restore_planner *p, const char *key, json_int_t index)
{
    return restore_listed_generation(key) == p->record.generation ||
           (p->progress == PROGRESS_FINISHED && index <= number(p->record.archived, key));
}

/* An upload since the plan shows that an old cluster has run, and has bets that the point lacks. */
void restore_check_remote(struct restore_planner *p)
{
    const char *key;
    json_t *index;

    if (p->facts.remote == NULL) {
        say(p->refusals, "The remote has no history now. Check florin_archive_remote.");
    }
    json_object_foreach(p->facts.remote, key, index)
    {
        if (is_own_upload(p, key, json_integer_value(index)) ||
            json_integer_value(index) <= index_at_plan(&p->record, key)) {
            continue;
        }
        if (p->progress >= PROGRESS_MAY_RUN) {
            say(p->refusals,
                "The history %s has uploaded since the restore was planned, so that "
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
