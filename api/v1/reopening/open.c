/* POST /v1/cluster/open. At feature level 3 it opens the cluster; below, only this node. */
#include "api/request/closed.h"
#include "api/request/fields.h"
#include "api/request/submit.h"
#include "api/v1/reopening/handlers.h"
#include "statemachine/types/command_spec.h"

static int run(struct exchange *x, struct command *c)
{
    struct outcome outcome;
    struct ticket *held;

    c->name = slice_of(x->api->phase->cluster_id);
    if (commands_run(x, c, &held, &outcome) != 0) {
        return -1;
    }
    ticket_release(held);
    return 0;
}

static int open_node(struct exchange *x)
{
    struct command audit = {COMMAND_ACTION, .id = slice_of(command_type_name(COMMAND_OPEN)),
                            .note = slice_of("scope=node")};
    struct phase_view *view = x->api->phase;
    struct fault fault;

    if (!view->closed_locally) {
        return 0;
    }
    if (run(x, &audit) != 0) {
        return -1;
    }
    return view->open_locally(view, &fault) == 0
               ? 0
               : problem_set(&x->problem, PROBLEM_INTERNAL, "This node stays closed: %s",
                             fault.text);
}

static int open_cluster(struct exchange *x, enum opening opening)
{
    const char payload = (char)opening;

    return run(x, &(struct command){COMMAND_OPEN, .payload = {&payload, 1}});
}

int handle_cluster_open(struct exchange *x)
{
    struct reopening before;
    bool replicated;

    if (x->api->phase == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    if ((x->tree.root != NULL && fields_read(x->tree.root, NULL, 0, NULL, &x->problem) != 0) ||
        closed_read_phase(x, &before, &replicated) != 0) {
        return -1;
    }
    /* Until the cluster has decided a phase, another node may be closed locally. */
    bool settled =
        before.phase == CLUSTER_OPEN && strcmp(before.cluster, x->api->phase->cluster_id) == 0;

    if (!settled && (replicated ? open_cluster(x, OPENING_PLAIN) : open_node(x)) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_string(&x->w, "phase", cluster_phase_name(CLUSTER_OPEN));
    writer_put_string(&x->w, "scope", replicated ? "cluster" : "node");
    writer_close_map(&x->w);
    return 0;
}
