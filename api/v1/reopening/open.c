/* POST /v1/cluster/open. At feature level 3 it opens the cluster; below, only this node. */
#include <stdio.h>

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

static int reject(struct exchange *x, enum verdict verdict, const char *detail)
{
    problem_of_verdict(&x->problem, verdict);
    snprintf(x->problem.detail, sizeof x->problem.detail, "%s", detail);
    return -1;
}

static int open_cluster(struct exchange *x, enum opening opening, const struct reopening *before)
{
    const char payload = (char)opening;

    /* Until the cluster has decided a phase, another node may be closed locally. */
    if (before->phase == CLUSTER_OPEN && strcmp(before->cluster, x->api->phase->cluster_id) == 0) {
        return 0;
    }
    return run(x, &(struct command){COMMAND_OPEN, .payload = {&payload, 1}});
}

static int read_opening(struct exchange *x, enum opening *opening)
{
    struct request {
        bool resend, waive, force;
    } asked = {0};
    static const struct field fields[] = {
        {"resend", FIELD_BOOL, offsetof(struct request, resend), false},
        {"waive", FIELD_BOOL, offsetof(struct request, waive), false},
        {"force", FIELD_BOOL, offsetof(struct request, force), false},
    };

    if (x->tree.root != NULL && fields_read(x->tree.root, fields, 3, &asked, &x->problem) != 0) {
        return -1;
    }
    if (asked.waive && !asked.resend) {
        return problem_set(&x->problem, PROBLEM_MALFORMED, "waive needs resend");
    }
    *opening = asked.waive    ? OPENING_WAIVE
               : asked.resend ? OPENING_RESEND
               : asked.force  ? OPENING_FORCED
                              : OPENING_PLAIN;
    return asked.resend && asked.force
               ? problem_set(&x->problem, PROBLEM_MALFORMED, "give resend or force, not both")
               : 0;
}

int handle_cluster_open(struct exchange *x)
{
    struct reopening before;
    enum opening opening = OPENING_PLAIN;
    bool replicated;

    if (read_opening(x, &opening) != 0) {
        return -1;
    }
    if (x->api->phase == NULL) {
        return problem_set(&x->problem, PROBLEM_NOT_FOUND, "%s", "");
    }
    if (closed_read_phase(x, &before, &replicated) != 0) {
        return -1;
    }
    bool resend = phase_after(opening) == CLUSTER_RESEND;

    if (resend && before.phase == CLUSTER_OPEN) {
        return reject(x, VERDICT_ALREADY_OPEN, "");
    }
    if (resend && !replicated) {
        return reject(x, VERDICT_UPGRADE_REQUIRED,
                      "The resend phase needs feature level 3. Run `florinctl cluster upgrade "
                      "--yes` while the cluster is closed, then repeat the request.");
    }
    if ((replicated ? open_cluster(x, opening, &before) : open_node(x)) != 0) {
        return -1;
    }
    writer_open_map(&x->w);
    writer_put_string(&x->w, "phase", cluster_phase_name(phase_after(opening)));
    writer_put_string(&x->w, "scope", replicated ? "cluster" : "node");
    writer_close_map(&x->w);
    return 0;
}
