/* `provider requests` and `gateway requests`. They list refused requests, so that staff can see why
 * a win is missing: a malformed request leaves no ledger entry, and one that times out may leave
 * none.
 *
 * Each node keeps only the newest of these requests, in memory. A request that is not listed may
 * therefore still have been sent. A table comes with a warning if a node did not answer, or if more
 * requests match than are shown; --json has `unanswered` and `more` instead. Nothing warns of
 * requests that a node has dropped, or lost in a restart. Nor does the list prove that nothing was
 * booked: a later attempt may have succeeded, and an attempt with `outcome_unknown` may itself have
 * been applied. See docs/reference/lookups.md#refused-requests. */
#include "cluster-config/ctl/commands/refusals.h"

#include "cluster-config/ctl/client/path.h"

const char *const ctl_refusal_columns[] = {"at",     "?provider", "?gateway", "call", "id",
                                           "player", "?round",    "attempts", "?key", "from",
                                           "status", "code",      "detail",   NULL};

void ctl_warn_unanswered(const json_t *body)
{
    const json_t *list = json_object_get(body, "unanswered");

    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *place = json_array_get(list, i);
        const char *shard = json_string_value(json_object_get(place, "shard"));
        long long node = json_integer_value(json_object_get(place, "node"));
        char name[32] = "no node";

        if (node != 0) {
            snprintf(name, sizeof name, "node %lld", node);
        }
        ctl_fail(CTL_OK, "%s%s%s %s, so refused requests may be missing", name,
                 shard != NULL ? " of shard " : "", shard != NULL ? shard : "",
                 node != 0 ? "did not answer" : "answered");
    }
}

static int list_requests(struct ctl *ctl, const char *collection, const char *id)
{
    char path[CTL_PATH_MAX];
    struct ctl_reply reply = {0};

    if (!ctl_path_of(path, collection, id, "/requests")) {
        return CTL_USAGE;
    }
    ctl_path_add(path, sizeof path, "q", ctl_option(ctl, "id"));
    ctl_path_add_option(ctl, path, "player");
    ctl_path_add_option(ctl, path, "limit");
    int rc = ctl_call(ctl, path, NULL, &reply);

    if (rc == CTL_OK && ctl->options.json) {
        rc = ctl_show_json(reply.body);
    } else if (rc == CTL_OK) {
        rc = ctl_show_rows(json_object_get(reply.body, "requests"), ctl_refusal_columns);
        ctl_warn_unanswered(reply.body);
        if (json_is_true(json_object_get(reply.body, "more"))) {
            ctl_fail(CTL_OK, "there are older requests; add --id, --player or --limit");
        }
    }
    ctl_reply_release(&reply);
    return rc;
}

static int provider_requests(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return list_requests(ctl, "/v1/providers/", args[0]);
}

static int gateway_requests(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return list_requests(ctl, "/v1/gateways/", args[0]);
}

#define USAGE "ID [--id ID] [--player PLAYER] [--limit N]"

const struct ctl_command ctl_refusal_commands[] = {
    {"provider requests", USAGE, 1, 1, CTL_PLATFORM, provider_requests,
     "List a provider's recent requests that left no ledger entry, from all nodes. --id names a "
     "transaction, round or request. --json adds amounts and the dialect's own error codes.",
     .shards = CTL_ALL_SHARDS},
    {"gateway requests", USAGE, 1, 1, CTL_PLATFORM, gateway_requests,
     "List a gateway's recent requests that left no ledger entry, ignored events included.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
