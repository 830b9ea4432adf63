/* Cluster membership and monitoring. */
#include "cluster-config/ctl/cli/command.h"

#include <time.h>
#include "statemachine/base/feature_level.h"

/* An older node answers an upgrade with success and its own highest level. */
static void warn_of_lower_level(const json_t *body)
{
    json_int_t level = json_integer_value(json_object_get(body, "feature_level"));

    if (level != 0 && level < FEATURE_LEVEL_MAX) {
        fprintf(stderr,
                "florinctl: feature level %d is not active: it needs version " FLORIN_RELEASE
                " on every node\n",
                FEATURE_LEVEL_MAX);
    }
}

/* Takes over `body`. */
static int post_and_show(struct ctl *ctl, const char *path, json_t *body)
{
    struct ctl_reply reply = {0};
    int rc;

    ctl->expected = "not_found";
    rc = ctl_call(ctl, path, body, &reply);
    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(reply.body) : ctl_show_fields(reply.body);
        warn_of_lower_level(reply.body);
    } else if (ctl_is_problem(&reply, "not_found")) {
        ctl_fail(rc, "the node that answered runs version 0.1.0: upgrade every node first");
    }
    ctl_reply_release(&reply);
    return rc;
}

static int upgrade(struct ctl *ctl, char **args, int n_args)
{
    (void)args;
    (void)n_args;
    if (!ctl_flag(ctl, "yes")) {
        return ctl_fail(CTL_USAGE, "raising the feature level is permanent: nodes cannot be "
                                   "downgraded afterwards. Take a backup, then repeat with --yes");
    }
    return post_and_show(ctl, "/v1/cluster/upgrade", json_object());
}

static int state_time(struct ctl *ctl, const char *path)
{
    const char *stated = ctl_option(ctl, "time");
    time_t now = time(NULL);
    char text[32];
    struct tm utc;

    if (stated == NULL) {
        strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&now, &utc));
        stated = text;
    }
    if (!ctl_flag(ctl, "yes")) {
        return ctl_fail(CTL_USAGE,
                        "this moves ledger time to %s. Check that time against an independent "
                        "clock, then repeat with --yes",
                        stated);
    }
    return post_and_show(ctl, path, json_pack("{s:s}", "time", stated));
}

static int confirm_clock(struct ctl *ctl, char **args, int n_args)
{
    (void)args;
    (void)n_args;
    return state_time(ctl, "/v1/cluster/clock/confirm");
}

static int reset_clock(struct ctl *ctl, char **args, int n_args)
{
    (void)args;
    (void)n_args;
    return state_time(ctl, "/v1/cluster/clock/reset");
}

const struct ctl_command ctl_cluster_commands[] = {
    {"cluster status", "", 0, 0, CTL_OPERATOR, ctl_cluster_status,
     "Show each endpoint's state, term, leader, commit index, applied index and readiness, then "
     "the members, the feature level and the clock skew."},
    {"cluster transfer", "[NODE_ID]", 0, 1, CTL_OPERATOR, ctl_cluster_transfer,
     "Transfer leadership to NODE_ID, or to the most up-to-date follower."},
    {"cluster add", "NODE_ID ADDRESS", 2, 2, CTL_OPERATOR, ctl_cluster_add,
     "Add a non-voting node. ADDRESS is the host:port at which its peers reach it."},
    {"cluster promote", "NODE_ID [--wait TIME]", 1, 1, CTL_OPERATOR, ctl_cluster_promote,
     "Make a node a voter once it has caught up."},
    {"cluster demote", "NODE_ID", 1, 1, CTL_OPERATOR, ctl_cluster_demote,
     "Make a voter a standby, which replicates the ledger without voting."},
    {"cluster remove", "NODE_ID", 1, 1, CTL_OPERATOR, ctl_cluster_remove,
     "Remove and stop a node. Its id cannot be reused. A leader transfers leadership first."},
    {"cluster replace", "OLD_ID NEW_ID ADDRESS [--wait TIME]", 3, 3, CTL_OPERATOR,
     ctl_cluster_replace,
     "Add the new node, promote it and remove the old one. Repeat the command to resume after an "
     "interruption."},
    {"cluster rolling-restart", "--restart-command CMD [--wait TIME]", 0, 0, CTL_OPERATOR,
     ctl_cluster_rolling_restart,
     "Run CMD for each node, the leader last, substituting {id} and {address}. Each node must "
     "catch up before the next one restarts."},
    {"cluster upgrade", "--yes", 0, 0, CTL_OPERATOR, upgrade,
     "Raise the feature level once every member runs the new version. This cannot be undone."},
    {"cluster confirm-clock", "[--time TIME] --yes", 0, 0, CTL_OPERATOR, confirm_clock,
     "Let ledger time follow a forward step of the nodes' clocks. TIME is the current time in RFC "
     "3339; the default is this machine's clock."},
    {"cluster reset-clock", "[--time TIME] --yes", 0, 0, CTL_OPERATOR, reset_clock,
     "Set ledger time back to the nodes' corrected clocks. No record changes. TIME is as for "
     "confirm-clock."},
    {"top", "[--once]", 0, 0, CTL_OPERATOR, ctl_top,
     "Show rates, latencies, queues, lag and members every second. Press q to quit. --once prints "
     "one sample."},
    {0},
};
