/* Sets and lists a player's dated labels. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/commands/ctl_named.h"

static int set(struct ctl *ctl, char **args, int n_args)
{
    const char *since = ctl_option(ctl, "since");
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (since == NULL) {
        return ctl_fail(CTL_USAGE, "--since must say from when the label holds, such as "
                                   "2027-01-01T00:00:00Z");
    }
    if (!ctl_path_of(path, "/v1/players/", args[0], "")) {
        return CTL_USAGE;
    }
    json_t *body = json_pack("{ss ss ss}", "name", args[1], "value", args[2], "since", since);

    return body == NULL ? ctl_fail(CTL_USAGE, "an argument is not valid UTF-8")
                        : ctl_named_call(ctl, "POST", path, "labels", body);
}

static int list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"name", "value", "since", "until", NULL};
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (!ctl_path_of(path, "/v1/players/", args[0], "/labels")) {
        return CTL_USAGE;
    }
    int rc = ctl_call(ctl, path, NULL, &reply);

    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(reply.body)
                               : ctl_show_rows(json_object_get(reply.body, "labels"), columns);
    }
    if (ctl_is_true(reply.body, "more")) {
        ctl_fail(CTL_OK, "warning: older labels are left out; the player's timeline has them");
    }
    ctl_reply_release(&reply);
    return rc;
}

const struct ctl_command ctl_label_commands[] = {
    {"player label", "PLAYER NAME VALUE [--since TIME]", 3, 3, CTL_PLATFORM, set,
     "Give the player's label NAME, such as country, a value from TIME on. The same TIME replaces "
     "a value. A label cannot be erased, so keep personal data out.",
     .shards = CTL_ALL_SHARDS},
    {"player labels", "PLAYER", 1, 1, CTL_PLATFORM, list,
     "List the player's labels, with the period of each value.", .shards = CTL_ALL_SHARDS},
    {0},
};
