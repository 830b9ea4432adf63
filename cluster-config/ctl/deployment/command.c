/* florinctl deployment plan: the command through which a playbook calls deployment_plan
 * (plan.h). */
#include "cluster-config/ctl/cli/command.h"

#include "cluster-config/ctl/deployment/plan.h"

constexpr int FACTS_BYTES_MAX = 16 << 20;

static size_t read_limited(void *buffer, size_t size, void *remaining_bytes)
{
    size_t *remaining = remaining_bytes;
    size_t n = fread(buffer, 1, size < *remaining ? size : *remaining, stdin);

    *remaining -= n;
    return n;
}

static int show_plan(struct ctl *ctl, char **args, int n_args)
{
    size_t remaining = FACTS_BYTES_MAX;
    json_error_t error;
    json_t *facts = json_load_callback(read_limited, &remaining, JSON_REJECT_DUPLICATES, &error);

    (void)ctl, (void)args, (void)n_args;
    if (facts == NULL) {
        return ctl_fail(CTL_USAGE, "standard input is not JSON of at most 16 MiB: %s", error.text);
    }
    json_t *plan = deployment_plan(facts);
    int rc = ctl_show_json(plan);

    if (rc == CTL_OK && json_array_size(json_object_get(plan, "refusals")) > 0) {
        rc = CTL_REFUSED;
    }
    json_decref(plan);
    json_decref(facts);
    return rc;
}

const struct ctl_command ctl_deployment_commands[] = {
    {"deployment plan", "", 0, 0, CTL_NOBODY, show_plan,
     "Read the facts that a playbook of florin.cluster has gathered from standard input, and print "
     "its steps or refusals as JSON. It changes nothing.",
     .shards = CTL_LOCAL},
    {0},
};
