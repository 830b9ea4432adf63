/* Returning a restored cluster to service. */
#include "cluster-config/ctl/cli/command.h"

static const char open_path[] = "/v1/cluster/open";

static bool has_text(const json_t *object, const char *key, const char *text)
{
    return slice_is(slice_of(json_string_value(json_object_get(object, key))), text);
}

static void open_endpoint(struct ctl *ctl, unsigned endpoint)
{
    const struct ctl_request request = {"POST", open_path, "{}"};
    struct ctl_reply reply = {0};
    struct fault fault;

    /* The nodes' own reports decide what has been missed. */
    (void)ctl_http_try(ctl, endpoint, &request, ctl->options.timeout_ms, &reply, &fault);
    ctl_reply_release(&reply);
}

/* Below feature level 3 each node is closed by itself. Release 0.2.0 has no phase and never is. */
static int open_each_node(struct ctl *ctl)
{
    struct ctl_view view;
    json_t *member;
    size_t i;

    for (unsigned endpoint = 0; endpoint < ctl->n_endpoints; endpoint++) {
        open_endpoint(ctl, endpoint);
    }
    ctl_view_take(ctl, &view);
    int rc = view.best != NULL ? CTL_OK : ctl_fail(CTL_UNKNOWN, "no endpoint answered");

    json_array_foreach(json_object_get(view.best, "members"), i, member)
    {
        json_int_t id = json_integer_value(json_object_get(member, "id"));
        const json_t *row = ctl_view_node(&view, id);

        if (row == NULL || has_text(row, "phase", "closed")) {
            rc = ctl_fail(CTL_UNKNOWN,
                          "node %lld %s: below feature level 3 each node opens by itself. Repeat "
                          "the command when it runs and is among the endpoints",
                          id, row == NULL ? "was not reached" : "is still closed");
        }
    }
    ctl_view_release(&view);
    return rc;
}

static int open_cluster(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, open_path, json_object(), &reply);

    (void)args;
    (void)n_args;
    if (rc == CTL_OK && has_text(reply.body, "scope", "node")) {
        rc = open_each_node(ctl);
    }
    if (rc == CTL_OK) {
        json_object_del(reply.body, "scope");
        rc = ctl->options.json ? ctl_show_json(reply.body) : ctl_show_fields(reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

const struct ctl_command ctl_reopening_commands[] = {
    {"cluster open", "", 0, 0, CTL_OPERATOR, open_cluster,
     "Open a cluster that was restored closed."},
    {0},
};
