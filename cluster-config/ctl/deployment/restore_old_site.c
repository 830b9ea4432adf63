/* Judges the old hosts and the remote for a restore: no old node may run, and the old cluster may
 * have no transaction that the operator has not given up. A first run and a repeat get the same
 * checks.
 *
 * A host is fenced if the operator names it in florin_fenced, to say that its power or network is
 * cut. That is not tested. A fenced host that does not answer at all is taken to be stopped, and
 * any later transactions on its disk go unnoticed.
 *
 * A restore is refused if a host's stopped node or its local archive may be ahead of the point. A
 * node that cannot be read to its end may be ahead. florin_restore_time gives up all that the old
 * site has until the hosts get the restore's record. The record keeps what the run saw then, and a
 * repeat gives up no more. */
#include "cluster-config/ctl/deployment/restore_planner.h"

#include <string.h>
#include <sys/param.h>

#include "cluster-config/archive/layout.h"
#include "cluster-config/ctl/deployment/facts.h"
#include "statemachine/base/generation.h"

/* --- listings --- */

json_int_t restore_listed_generation(const char *key)
{
    const char *slash = strchr(key, '/');
    const char *cluster = slash == NULL ? NULL : archive_history_cluster(slash + 1);

    return cluster == NULL ? 0 : (json_int_t)generation_of(slice_of(cluster));
}

/* How far the point covers a listed history. The histories before the point's count as complete. */
static json_int_t index_at_point(const struct restore_record *record, const char *key)
{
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

/* The last log index of a listed history that the plan knew. A record of 0.8.0 has no listing, so
 * there the point stands for it. */
static json_int_t index_at_plan(const struct restore_record *record, const char *key)
{
    return record->remote != NULL ? number(record->remote, key) : index_at_point(record, key);
}

/* Where the host's local archives end, in the form of a remote's listing. A new reference. */
static json_t *list_local_archives(const struct restore_host *host)
{
    json_t *listing = json_object(), *end;
    const char *shard;

    json_object_foreach(host->archived, shard, end)
    {
        json_t *key = json_sprintf("%s/%s", shard, ctl_text(end, "history"));

        json_object_set(listing, json_string_value(key), json_object_get(end, "index"));
        json_decref(key);
    }
    return listing;
}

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

static const char *later_time(const char *a, const char *b)
{
    return strcmp(a, b) > 0 ? a : b;
}

/* Under an unfinished record, files without a log are what an interrupted run has yet to move. */
static bool has_node(const struct restore_host *host)
{
    return host->has_data &&
           (host->has_log || host->record.generation == 0 || host->record.finished);
}

static bool is_damaged(const struct restore_host *host)
{
    return has_node(host) && (host->clock[0] == '\0' || host->has_lost_end);
}

void restore_record_old_hosts(struct restore_planner *p)
{
    p->record.clock = "";
    p->record.archived = json_object();
    p->record.damaged = json_object();
    each_host(p)
    {
        json_t *listing = list_local_archives(host), *index;
        const char *key;

        json_object_foreach(listing, key, index)
        {
            if (json_integer_value(index) > number(p->record.archived, key)) {
                json_object_set(p->record.archived, key, index);
            }
        }
        json_decref(listing);
        p->record.clock = later_time(p->record.clock, host->clock);
        if (is_damaged(host)) {
            json_object_set_new(p->record.damaged, host->name, json_true());
        }
    }
}

/* The time of the point of the host's shard, or "" if the restore has no such shard. */
static const char *point_time_for(const struct restore_planner *p, const struct restore_host *host)
{
    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        const struct restore_point point = restore_point_at(p->record.point, i);
        const json_t *shard = json_object_get(p->facts.shards, point.shard);

        if (ctl_text_is(shard, "cluster_id", host->cluster_id)) {
            return point.time;
        }
    }
    return "";
}

static bool node_is_ahead(const struct restore_planner *p, const struct restore_host *host)
{
    const char *limit = point_time_for(p, host);
    bool may_be_damaged = false;

    if (goes_back_in_time(p)) {
        limit = later_time(limit, p->record.clock);
        may_be_damaged = flag(p->record.damaged, host->name);
    }
    return (is_damaged(host) && !may_be_damaged) || strcmp(host->clock, limit) > 0;
}

static bool archive_is_ahead(const struct restore_planner *p, const struct restore_host *host)
{
    json_t *listing = list_local_archives(host), *index;
    const char *key;
    bool is_ahead = false;

    json_object_foreach(listing, key, index)
    {
        json_int_t limit = index_at_point(&p->record, key);

        if (goes_back_in_time(p)) {
            limit = MAX(index_at_plan(&p->record, key), number(p->record.archived, key));
        }
        is_ahead |= json_integer_value(index) > limit &&
                    restore_listed_generation(key) != p->record.generation;
    }
    json_decref(listing);
    return is_ahead;
}

/* Whether a repeat can no longer take in what the old site has gained: either the point is fixed,
 * or the record has fixed what a time gives up. */
static bool must_begin_again(const struct restore_planner *p)
{
    return p->progress >= (goes_back_in_time(p) ? PROGRESS_RECORDED : PROGRESS_MAY_RUN);
}

/* Beginning again with the same time would drop the transactions that a refusal is about. */
static const char *advice_on_time(const struct restore_planner *p)
{
    return goes_back_in_time(p) ? " To keep those transactions, also remove florin_restore_time."
                                : "";
}

static void refuse_later_transactions(struct restore_planner *p, const struct restore_host *host)
{
    const char *end = "";

    if (must_begin_again(p)) {
        say(p->refusals,
            "%s may have later transactions than the restore knew. To begin that restore "
            "again, " STOP_AND_RESTORE_OVER "%s",
            host->name, p->latest_generation, advice_on_time(p));
        return;
    }
    for (size_t i = 0; i < restore_point_count(p->record.point); i++) {
        end = later_time(end, restore_point_at(p->record.point, i).time);
    }
    say(p->refusals,
        "%s may have later transactions than the remote. Recover its node, or upload its "
        "archive. To drop them, add -e florin_restore_time=%s.",
        host->name, end);
}

void restore_check_old_host(struct restore_planner *p, const struct restore_host *host)
{
    if (restore_check_stopped(p, host) && p->record.point != NULL &&
        (node_is_ahead(p, host) || archive_is_ahead(p, host))) {
        refuse_later_transactions(p, host);
    }
}

/* --- the remote --- */

/* The restored cluster's archiver uploads its own history. On an old host, it also uploads what the
 * local archive had left, which the operator gave up when the restore began. */
static bool is_own_upload(const struct restore_planner *p, const char *key, json_int_t index)
{
    return restore_listed_generation(key) == p->record.generation ||
           (must_begin_again(p) && index <= number(p->record.archived, key));
}

/* An upload since the plan shows that an old cluster has run, and has bets that the point lacks. */
void restore_check_remote(struct restore_planner *p, json_t *listing)
{
    const char *key;
    json_t *index;

    if (listing == NULL) {
        say(p->refusals, "The remote has no history now. Check florin_archive_remote.");
    }
    json_object_foreach(listing, key, index)
    {
        if (is_own_upload(p, key, json_integer_value(index)) ||
            json_integer_value(index) <= index_at_plan(&p->record, key)) {
            continue;
        }
        if (must_begin_again(p)) {
            say(p->refusals,
                "The history %s has uploaded since the restore was planned, so that "
                "restore lacks transactions. To begin it again, " STOP_AND_RESTORE_OVER "%s",
                key, p->latest_generation, advice_on_time(p));
        } else {
            say(p->refusals,
                "The history %s has uploaded since this run planned its point. Make sure that its "
                "cluster has stopped, let its archiver finish, and repeat the playbook.",
                key);
        }
    }
}
