/* Compares the replicated tables between the members of one cluster. Verifying one node cannot show
 * that a limit, exclusion or key is lost, because the ledger does not imply such rows.
 *
 *   1. Find each member's endpoint, and the highest log index that any member has applied.
 *   2. Ask every member for the digest of each table at that index.
 *   3. For each table that differs, name the members with which no majority agrees.
 *
 * A member computes the digests from its last checkpoint and the log, so it cannot answer once a
 * checkpoint has passed the index. All members are therefore asked at once, each from its own
 * thread, and the comparison starts again after a 503, for three attempts in all.
 *
 * The comparison changes nothing. It fails unless every member answers, because a member that is
 * left out could be the one that differs.
 *
 * A digest shows which table differs, but not which row. Nor does agreement show that the members
 * are right: a fault that all of them share goes unnoticed. */
#include "cluster-config/ctl/commands/replicas.h"

#include <pthread.h>
#include <stdlib.h>

#include "cluster-config/config/config.h"
#include "cluster-config/ctl/client/ctl_view.h"
#include "statemachine/base/alloc.h"
#include "statemachine/divergence.h"

/* A node shows no progress while it computes digests, so the request gets a day, and a further
 * second for each MiB of the store. */
enum { DIGEST_MS = 24 * 3600 * 1000, ATTEMPTS = 3 };

/* The request to one member. Its thread owns the struct until the thread is joined. */
struct member_call {
    struct ctl ctl; /* with a connection of its own, to this member only */
    json_int_t node;
    uint64_t limit_ms;
    char body[48];
    pthread_t thread;
    struct ctl_reply reply;
    struct fault fault;
};

struct comparison {
    json_int_t index;
    size_t n;
    struct member_call calls[CONFIG_MEMBERS_MAX];
};

static void *ask_member(void *context)
{
    struct member_call *call = context;
    const struct ctl_request request = {
        .method = "POST", .path = "/v1/verify/tables", .body = call->body};

    if (ctl_http_try(&call->ctl, 0, &request, call->limit_ms, &call->reply, &call->fault) ==
        TRY_ANSWERED) {
        ctl_reply_fault(&call->ctl, 0, &call->reply, &call->fault);
    }
    return NULL;
}

/* Finds each member's endpoint, and the last entry that any of them has applied. */
static int find_members(struct ctl *ctl, struct comparison *c)
{
    struct ctl_view view;
    int rc = CTL_OK;

    ctl_view_take(ctl, &view);
    const json_t *members = json_object_get(view.best, "members");

    if (json_array_size(members) == 0 || json_array_size(members) > CONFIG_MEMBERS_MAX) {
        rc = ctl_fail(view.denied ? CTL_CREDENTIALS : CTL_UNAVAILABLE, "%s",
                      view.denied ? "the key may not see the cluster" : "no endpoint answers");
    }
    while (rc == CTL_OK && c->n < json_array_size(members)) {
        struct member_call *call = &c->calls[c->n];
        json_int_t node = ctl_number(json_array_get(members, c->n), "id");
        const json_t *row = ctl_view_node(&view, node);

        if (row == NULL) {
            rc = ctl_fail(CTL_UNAVAILABLE,
                          "node %lld is down, or not among the endpoints; start it, or add its own "
                          "URL to FLORIN_ENDPOINTS",
                          node);
            break;
        }
        *call = (struct member_call){.ctl = *ctl, .node = node};
        call->limit_ms =
            DIGEST_MS + ((uint64_t)ctl_number(json_object_get(row, "store"), "bytes") >> 20) * 1000;
        snprintf(call->ctl.endpoints[0], CTL_ENDPOINT_LENGTH_MAX, "%s", ctl_text(row, "endpoint"));
        call->ctl.http = NULL;
        rc = ctl_http_open(&call->ctl);
        c->n++;
        if (ctl_number(row, "applied_index") > c->index) {
            c->index = ctl_number(row, "applied_index");
        }
    }
    ctl_view_release(&view);
    return rc;
}

/* Returns the first call that gave no digests of its node, or NULL. */
static const struct member_call *ask_members(struct comparison *c)
{
    const struct member_call *failed = NULL;

    for (size_t i = 0; i < c->n; i++) {
        snprintf(c->calls[i].body, sizeof c->calls[i].body, "{\"index\":%lld}", c->index);
        if (pthread_create(&c->calls[i].thread, NULL, ask_member, &c->calls[i]) != 0) {
            exit(ctl_fail(CTL_UNAVAILABLE, "cannot start a thread; raise the task limit"));
        }
    }
    for (size_t i = 0; i < c->n; i++) {
        struct member_call *call = &c->calls[i];

        pthread_join(call->thread, NULL);
        if (call->reply.status == 200 && ctl_number(call->reply.body, "node") != call->node) {
            fault_set(&call->fault, "another node answered; give each node's own URL, not a proxy");
        } else if (call->reply.status == 200) {
            continue;
        }
        if (failed == NULL) {
            failed = call;
        }
    }
    return failed;
}

static json_t *table_of(const struct member_call *call, size_t table)
{
    return json_array_get(json_object_get(call->reply.body, "tables"), table);
}

/* Adds a row for each member if the table differs, and names those outside the majority. */
static void compare_table(const struct comparison *c, size_t table, json_t *differences)
{
    const char *name = ctl_text(table_of(&c->calls[0], table), "table");
    char outside[CONFIG_MEMBERS_MAX * 24] = "";
    size_t len = 0;

    for (size_t i = 0; i < c->n; i++) {
        size_t agreeing = 0;

        for (size_t k = 0; k < c->n; k++) {
            agreeing +=
                json_equal(table_of(&c->calls[i], table), table_of(&c->calls[k], table)) != 0;
        }
        if (2 * agreeing <= c->n) {
            len += (size_t)snprintf(outside + len, sizeof outside - len, "%s%lld",
                                    len > 0 ? ", " : "", c->calls[i].node);
        }
    }
    for (size_t i = 0; len > 0 && i < c->n; i++) {
        json_t *row = json_pack("{sI}", "node", c->calls[i].node);

        json_object_update(row, table_of(&c->calls[i], table));
        json_array_append_new(differences, row);
    }
    if (len > 0) {
        ctl_fail(CTL_REFUSED, "table %s differs on node %s", name, outside);
    }
}

static int show_comparison(const struct ctl *ctl, const struct comparison *c)
{
    static const char *const columns[] = {"table", "node", "rows", "digest", NULL};
    json_t *differences = json_array();
    size_t n_tables = 0;
    int rc = CTL_OK;

    for (; table_of(&c->calls[0], n_tables) != NULL; n_tables++) {
        compare_table(c, n_tables, differences);
    }
    bool equal = json_array_size(differences) == 0;
    json_t *result = json_pack("{sb sI sI so}", "verified", equal, "index", c->index, "nodes",
                               (json_int_t)c->n, "differences", differences);

    if (ctl->options.json) {
        rc = ctl_show_json(result);
    } else if (equal) {
        printf("verified: %zu tables are equal on %zu node%s at log index %lld\n", n_tables, c->n,
               c->n == 1 ? "" : "s", c->index);
    } else {
        rc = ctl_show_rows(differences, columns);
    }
    json_decref(result);
    return equal ? rc
                 : ctl_fail(CTL_REFUSED,
                            "the replicas differ at log index %lld; keep every data directory, and "
                            "see " DIVERGENCE_RUNBOOK,
                            c->index);
}

int ctl_verify_replicas(struct ctl *ctl)
{
    struct comparison *c = xcalloc(1, sizeof *c);
    bool again = true;
    int rc = CTL_OK;

    for (unsigned attempt = 1; again; attempt++) {
        rc = find_members(ctl, c);
        const struct member_call *failed = rc == CTL_OK ? ask_members(c) : NULL;

        again = failed != NULL && failed->reply.status == 503 && attempt < ATTEMPTS;
        if (failed != NULL && !again) {
            rc = ctl_fail(
                failed->reply.status < 400 ? CTL_UNAVAILABLE
                                           : ctl_exit_of_status(EXITS_VERIFY, failed->reply.status),
                "node %lld gave no digests%s: %s", failed->node,
                failed->reply.status == 404 ? "; upgrade florind on it" : "", failed->fault.text);
        } else if (failed == NULL && rc == CTL_OK) {
            rc = show_comparison(ctl, c);
        }
        while (c->n > 0) {
            ctl_reply_release(&c->calls[--c->n].reply);
            ctl_http_close(&c->calls[c->n].ctl);
        }
    }
    free(c);
    return rc;
}
