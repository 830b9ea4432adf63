/* The cluster at a glance, and handing leadership over. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/ctl_view.h"

#include <stdlib.h>
#include <string.h>

#include "statemachine/base/ledger_time.h"

static void show_space_warnings(const json_t *row)
{
    const json_t *store = json_object_get(row, "store"), *disk = json_object_get(row, "disk");
    long long node = json_integer_value(json_object_get(row, "node"));

    if (json_is_true(json_object_get(store, "nearly_full"))) {
        printf(
            "node %lld: the store is %s (%lld of %lld MiB): raise store_map_bytes and restart it\n",
            node,
            json_is_true(json_object_get(store, "full")) ? "full, the next checkpoint does not fit"
                                                         : "nearly full",
            json_integer_value(json_object_get(store, "bytes")) >> 20,
            json_integer_value(json_object_get(store, "limit_bytes")) >> 20);
    }
    if (json_is_true(json_object_get(disk, "short"))) {
        printf("node %lld: the disk is nearly full (%lld MiB free): free space or enlarge it\n",
               node, json_integer_value(json_object_get(disk, "free_bytes")) >> 20);
    }
    if (json_is_true(json_object_get(disk, "writes_refused"))) {
        printf("node %lld: rejects all writes as leader: too few voters have storage space\n",
               node);
    }
}

static void show_stall(const json_t *row)
{
    long long node = json_integer_value(json_object_get(row, "node"));
    long long sync_age_s = json_integer_value(json_object_get(row, "sync_age_ms")) / 1000;

    if (sync_age_s > 0) {
        printf("node %lld: a log sync has been running for %lld s: check its disk\n", node,
               sync_age_s);
    }
    if (json_is_true(json_object_get(row, "stalled"))) {
        printf("node %lld: stalled, so it refuses writes and streams: see its log\n", node);
    } else if (json_is_true(json_object_get(row, "behind"))) {
        printf("node %lld: catching up or without a leader, so it refuses writes and streams\n",
               node);
    }
}

static int show_members(const struct ctl_view *v)
{
    static const char *const columns[] = {"id",          "address", "role", "connected",
                                          "match_index", "version", NULL};
    const json_t *list = json_object_get(v->best, "members");
    char text[160];
    json_t *member, *row;
    size_t i;
    int rc;

    rc = ctl_show_rows(list, columns);
    json_array_foreach(list, i, member)
    {
        json_int_t id = json_integer_value(json_object_get(member, "id"));

        if (ctl_view_behind(v, id)) {
            ctl_view_progress(v, id, text, sizeof text);
            printf("node %" JSON_INTEGER_FORMAT ": %s\n", id, text);
        }
    }
    json_array_foreach(v->rows, i, row)
    {
        show_stall(row);
        show_space_warnings(row);
        if (ctl_view_apart(v, row)) {
            printf("node %" JSON_INTEGER_FORMAT
                   ": leads another cluster, with a ledger of its own: "
                   "was it formatted without the others' `member` lines?\n",
                   json_integer_value(json_object_get(row, "node")));
        }
    }
    if (json_is_true(json_object_get(v->best, "change_under_way"))) {
        puts("a change of the members is under way");
    }
    return rc;
}

/* Uses the row with the highest level, preferring the leader's. */
static void show_level(const struct ctl_view *v)
{
    json_t *source = v->best, *item;
    json_int_t level, supported = INT64_MAX;
    size_t i;

    json_array_foreach(v->rows, i, item)
    {
        source =
            ctl_number(item, "feature_level") > ctl_number(source, "feature_level") ? item : source;
    }
    level = ctl_number(source, "feature_level");
    if (level == 0) {
        return;
    }
    printf("\nfeature level: %lld\n", level);
    json_array_foreach(json_object_get(source, "members"), i, item)
    {
        json_int_t most = ctl_number(item, "max_feature_level");

        supported = most < supported ? most : supported;
        if (most != 0 && most < level) {
            printf("node %lld: too old for this feature level; upgrade florind on it\n",
                   ctl_number(item, "id"));
        }
    }
    if (i > 0 && supported > level) {
        printf("every member supports level %lld: activate it with `florinctl cluster upgrade`\n",
               supported);
    }
}

static void show_clocks(const struct ctl_view *v)
{
    json_int_t largest_ms = -1;
    json_t *row;
    size_t i;

    json_array_foreach(v->rows, i, row)
    {
        if (json_object_get(row, "clock_skew_ms") != NULL &&
            llabs(ctl_number(row, "clock_skew_ms")) > largest_ms) {
            largest_ms = llabs(ctl_number(row, "clock_skew_ms"));
        }
    }
    if (largest_ms >= 0) {
        printf("clock skew: %lld.%03lld s\n", largest_ms / 1000, largest_ms % 1000);
    }
    json_array_foreach(v->rows, i, row)
    {
        json_int_t skew_ms = ctl_number(row, "clock_skew_ms"),
                   skew_s = (llabs(skew_ms) + 500) / 1000;
        bool pending = json_is_true(json_object_get(row, "clock_step_pending"));

        if (pending || llabs(skew_ms) > CLOCK_STEP_MAX_MS) {
            printf("node %lld: ledger time is %lldd %02lld:%02lld:%02lld %s its clock; correct the "
                   "clock or, if it is right, run `florinctl cluster %s-clock`\n",
                   ctl_number(row, "node"), skew_s / 86400, skew_s / 3600 % 24, skew_s / 60 % 60,
                   skew_s % 60, skew_ms > 0 ? "ahead of" : "behind",
                   skew_ms > 0 ? "reset" : "confirm");
        }
    }
}

static void show_archive(const struct ctl_view *v)
{
    const json_t *freshest = NULL;
    json_t *row;
    size_t i;

    json_array_foreach(v->rows, i, row)
    {
        const json_t *archive = json_object_get(row, "archive");

        if (archive != NULL &&
            (freshest == NULL || ctl_number(archive, "lag_s") < ctl_number(freshest, "lag_s"))) {
            freshest = archive;
        }
    }
    const char *until = json_string_value(json_object_get(freshest, "complete_until"));

    if (until == NULL) {
        puts("archive lag: no archiver has reported");
        return;
    }
    printf("archive lag: %lld s (complete until %s)\n", ctl_number(freshest, "lag_s"), until);
}

static void show_checks(const struct ctl_view *v)
{
    json_t *row;
    size_t i;

    json_array_foreach(v->rows, i, row)
    {
        const json_t *scrub = json_object_get(row, "scrub");
        const char *ended = json_string_value(json_object_get(scrub, "ended_at"));
        const json_t *unverified = json_object_get(row, "unverified");

        if (json_is_true(json_object_get(unverified, "failed"))) {
            printf("node %lld: its books do not verify: see its log, and "
                   "docs/monitoring/alerts.md#florinbookswrong\n",
                   ctl_number(row, "node"));
        } else if (unverified != NULL && ctl_number(unverified, "percent") == 0) {
            printf(
                "node %lld: its books are not verified yet (waiting; if this lasts, see its log)\n",
                ctl_number(row, "node"));
        } else if (unverified != NULL) {
            printf("node %lld: its books are not verified yet (%lld %% done)\n",
                   ctl_number(row, "node"), ctl_number(unverified, "percent"));
        }
        if (json_is_true(json_object_get(scrub, "damaged"))) {
            printf("node %lld: the scrub found damage in its store: check the disk, and replace "
                   "the node with `florinctl cluster replace`\n",
                   ctl_number(row, "node"));
        } else if (scrub != NULL) {
            printf("node %lld: last scrub ended %s%s\n", ctl_number(row, "node"),
                   ended == NULL ? "never" : ended,
                   json_is_true(json_object_get(scrub, "late"))      ? "; the next is overdue"
                   : json_is_true(json_object_get(scrub, "running")) ? "; one is running"
                                                                     : "");
        }
    }
}

static void show_phases(const struct ctl_view *v)
{
    const char *lost_tail_from = NULL;
    json_t *row;
    size_t i;

    json_array_foreach(v->rows, i, row)
    {
        const char *phase = json_string_value(json_object_get(row, "phase"));

        if (phase != NULL && strcmp(phase, "open") != 0) {
            printf(
                "node %lld: phase %s after a restore; players wait for `florinctl cluster open`\n",
                ctl_number(row, "node"), phase);
        }
        if (json_is_true(json_object_get(row, "drill"))) {
            printf("node %lld: a drill copy, which talks to no other cluster\n",
                   ctl_number(row, "node"));
        }
        const char *from = json_string_value(json_object_get(row, "lost_tail_from"));

        if (from != NULL && (lost_tail_from == NULL || strcmp(from, lost_tail_from) < 0)) {
            lost_tail_from = from;
        }
    }
    if (lost_tail_from != NULL) {
        printf("lost_tail_from: %s\n", lost_tail_from);
    }
}

static int ctl_cluster_status(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"endpoint",    "node",   "state",        "ready",
                                          "term",        "leader", "commit_index", "applied_index",
                                          "applied_seq", NULL};
    struct ctl_view v;
    int rc;

    (void)args;
    (void)n_args;
    ctl_view_take(ctl, &v);
    if (ctl->options.json) {
        rc = ctl_show_json(v.rows);
    } else {
        rc = ctl_show_rows(v.rows, columns);
        if (rc == CTL_OK && v.best != NULL) {
            puts("\nmembers");
            rc = show_members(&v);
            show_level(&v);
            show_clocks(&v);
            show_archive(&v);
            show_checks(&v);
            show_phases(&v);
        }
    }
    if (rc == CTL_OK && v.best == NULL) {
        rc = v.denied ? ctl_fail(CTL_CREDENTIALS, "the key may not see the cluster")
                      : ctl_fail(CTL_UNAVAILABLE, "no endpoint answered");
    }
    ctl_view_release(&v);
    return rc;
}

int ctl_members_show(struct ctl *ctl)
{
    struct ctl_view v;
    int rc;

    ctl_view_take(ctl, &v);
    if (v.best == NULL) {
        rc = ctl_fail(CTL_UNAVAILABLE, "no endpoint answered");
    } else if (ctl->options.json) {
        rc = ctl_show_json(json_object_get(v.best, "members"));
    } else {
        rc = show_members(&v);
    }
    ctl_view_release(&v);
    return rc;
}

static int ctl_cluster_transfer(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    json_t *body;
    json_int_t id;
    int rc;

    if (n_args == 1 && (rc = ctl_node_id(args[0], &id)) != CTL_OK) {
        return rc;
    }
    body = json_object();
    if (n_args == 1) {
        json_object_set_new(body, "to", json_integer(id));
    }
    rc = ctl_call(ctl, "/v1/cluster/transfer", body, &reply);
    if (rc == CTL_OK && reply.body != NULL) {
        rc = ctl->options.json ? ctl_show_json(reply.body) : ctl_show_fields(reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

const struct ctl_command ctl_cluster_commands[] = {
    {"cluster status", "", 0, 0, CTL_OPERATOR, ctl_cluster_status,
     "Show each endpoint's state, term, leader, commit index, applied index and readiness, then "
     "the members, the feature level, the clock skew, the archive's lag and each node's last "
     "scrub.",
     .shards = CTL_NODES_OF_EACH},
    {"cluster transfer", "[NODE_ID]", 0, 1, CTL_OPERATOR, ctl_cluster_transfer,
     "Transfer leadership to NODE_ID, or to the most up-to-date follower.",
     .shards = CTL_NODES_OF_ONE},
    {0},
};
