/* Judges where the public name leads, from the fact that public_name.c has gathered. */
#include "cluster-config/ctl/commands/doctor/diagnosis.h"

/* Whether the answer came from a node of this deployment. A restore by hand keeps the nodes' ids,
 * so the generation must match too. The generation may also match a public endpoint's answer. */
static bool is_own_node(const struct diagnosis *e, const json_t *answer)
{
    bool is_member = false, has_generation = false;
    const json_t *item;
    size_t i;

    json_array_foreach(json_object_get(e->facts, "nodes"), i, item)
    {
        is_member |= member_of(item, ctl_number(answer, "node")) != NULL;
    }
    json_array_foreach(json_object_get(e->facts, "nodes"), i, item)
    {
        has_generation |= ctl_number(item, "generation") == ctl_number(answer, "generation");
    }
    json_array_foreach(json_object_get(e->facts, "public_endpoints"), i, item)
    {
        has_generation |= json_object_get(item, "error") == NULL &&
                          ctl_number(item, "generation") == ctl_number(answer, "generation");
    }
    /* A balancer may drop the header that names the node. */
    return has_generation && (is_member || ctl_number(answer, "node") == 0);
}

static bool was_restored(const struct diagnosis *e)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(e->facts, "nodes"), i, node)
    {
        if (ctl_number(node, "generation") != 0) {
            return true;
        }
    }
    return false;
}

/* A silent address is most likely the lost site if there was a restore or failover. Otherwise it is
 * more likely a balancer that this machine may not reach. */
void doctor_check_public_name(struct diagnosis *e, const json_t *public_name)
{
    const char *name = ctl_text(public_name, "name");
    const json_t *answer;
    size_t i;

    if (!ctl_is_true(public_name, "resolves")) {
        find(e, UNCHECKED, "name",
             "Run the doctor where the name resolves as it does for providers.",
             "where %s leads, because this machine cannot look it up", name);
    }
    json_array_foreach(json_object_get(public_name, "elsewhere"), i, answer)
    {
        if (!ctl_is_true(answer, "ready")) {
            find(e, was_restored(e) ? PROBLEM : UNCHECKED, "name",
                 "Point the name at this deployment's hosts. If that address is your balancer, let "
                 "this machine reach its port 443." SEE(
                     "troubleshooting.md#which-endpoints-it-reads"),
                 "%s leads to %s, which is no host of this deployment, and serves no request", name,
                 ctl_text(answer, "address"));
        } else if (!is_own_node(e, answer)) {
            find(e, PROBLEM, "name",
                 "Stop that cluster for good, and point the name at this deployment's hosts.",
                 "%s leads to %s, where a node of another cluster or generation takes requests",
                 name, ctl_text(answer, "address"));
        }
    }
}
