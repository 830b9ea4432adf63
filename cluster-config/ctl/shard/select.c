/* Runs a command on one shard, or on each in turn; select.h has the contract.
 *
 * Node ids repeat between shards, so a command such as `cluster remove 2` could reach the wrong
 * cluster. In a sharded deployment, a command that changes a shard's nodes therefore needs --shard,
 * and does not use the endpoints that are known to belong to other shards. An endpoint whose shard
 * is unknown is kept, because it may be a new member's.
 *
 * A command that runs for each shard continues after a failure, so that one shard that is down
 * does not hide the state of the others.
 *
 * Without --shard, the first endpoint that answers /healthz says whether the deployment is sharded.
 * If none answers, the command runs as for an unsharded cluster. `verify` compares the shards with
 * each other (duplicates.h) only without --shard, and only if every shard has passed. */
#include "cluster-config/ctl/shard/select.h"

#include <assert.h>

#include "cluster-config/ctl/shard/duplicates.h"

constexpr int PROBE_TIMEOUT_MS = 1000;

int ctl_shard_check_applied(const json_t *response)
{
    const json_t *shards = json_object_get(response, "shards");
    int rc = CTL_OK;

    for (size_t i = 0; i < json_array_size(shards); i++) {
        if (json_is_false(json_object_get(json_array_get(shards, i), "applied"))) {
            rc = ctl_fail(CTL_UNKNOWN,
                          "shard %s has not applied the change; it will when it reaches the home "
                          "shard, unless `florinctl shard list` asks for a repair. Repeat the "
                          "command to check",
                          ctl_text(json_array_get(shards, i), "id"));
        }
    }
    return rc;
}

/* The endpoint's shard, valid until the next request. "" if unsharded; NULL without an answer. */
static const char *probe(struct ctl *ctl, unsigned endpoint, uint64_t timeout_ms)
{
    struct ctl_reply reply = {0};
    struct fault fault;
    enum ctl_try result =
        ctl_http_try(ctl, endpoint, &(struct ctl_request){.method = "GET", .path = "/healthz"},
                     timeout_ms, &reply, &fault);

    ctl_reply_release(&reply);
    return result == TRY_ANSWERED ? ctl_http_header(ctl, "Florin-Shard") : NULL;
}

/* If no endpoint answers quickly, each gets a second try with its share of --timeout. */
static bool is_sharded(struct ctl *ctl)
{
    const char *shard = NULL;

    for (unsigned i = 0, n = ctl->n_endpoints; n > 0 && shard == NULL && i < 2 * n; i++) {
        shard = probe(ctl, i % n, i < n ? PROBE_TIMEOUT_MS : ctl->options.timeout_ms / n + 1);
    }
    return shard != NULL && shard[0] != '\0';
}

/* Returns an endpoint's shard, from the shard map or else by asking the endpoint. Returns "" if the
 * shard is unknown, as that of a new member is. */
static const char *shard_of_endpoint(struct ctl *ctl, const json_t *shards, unsigned endpoint)
{
    for (size_t i = 0; i < json_array_size(shards); i++) {
        const json_t *urls = json_object_get(json_array_get(shards, i), "endpoints");

        for (size_t k = 0; k < json_array_size(urls); k++) {
            if (slice_is(slice_of(json_string_value(json_array_get(urls, k))),
                         ctl->endpoints[endpoint])) {
                return ctl_text(json_array_get(shards, i), "id");
            }
        }
    }
    const char *shard = probe(ctl, endpoint, PROBE_TIMEOUT_MS);
    return shard == NULL ? "" : shard;
}

/* Drops the endpoints of other shards, and keeps those whose shard is unknown. If no remaining
 * endpoint is known to be this shard's, adds the shard's endpoints from the shard map. An unknown
 * endpoint is not enough, because it may be a stopped former member of another shard. */
static void keep_endpoints(struct ctl *ctl, const json_t *shards, const json_t *shard)
{
    const json_t *urls = json_object_get(shard, "endpoints");
    unsigned kept = 0;
    bool has_own = false;

    for (unsigned i = 0; i < ctl->n_endpoints; i++) {
        const char *owner = shard_of_endpoint(ctl, shards, i);
        const bool is_own = strcmp(owner, ctl->shard) == 0;

        has_own |= is_own;
        if (is_own || owner[0] == '\0') {
            memmove(ctl->endpoints[kept++], ctl->endpoints[i], sizeof ctl->endpoints[i]);
        }
    }
    ctl->n_endpoints = kept;
    for (size_t i = 0; !has_own && i < json_array_size(urls) && kept + i < CTL_ENDPOINTS_MAX; i++) {
        snprintf(ctl->endpoints[ctl->n_endpoints++], CTL_ENDPOINT_LENGTH_MAX, "%s",
                 json_string_value(json_array_get(urls, i)));
    }
}

static bool addresses_nodes(const struct ctl *ctl, const struct ctl_command *command)
{
    return command->shards == CTL_NODES_OF_ONE || command->shards == CTL_NODES_OF_EACH ||
           ctl_flag(ctl, "replicas");
}

static int run_on_each(struct ctl *ctl, const json_t *shards, const struct ctl_command *command,
                       char **args, int n_args)
{
    bool found = false;
    int worst = CTL_OK;

    for (size_t i = 0; i < json_array_size(shards); i++) {
        struct ctl one = *ctl;

        one.shard = ctl_text(json_array_get(shards, i), "id");
        if (ctl->shard == NULL) {
            ctl_say(ctl, "shard %s:", one.shard);
        } else if (strcmp(ctl->shard, one.shard) != 0) {
            continue;
        }
        if (addresses_nodes(ctl, command)) {
            keep_endpoints(&one, shards, json_array_get(shards, i));
        }
        int rc = command->run(&one, args, n_args);
        ctl->has_written = one.has_written;
        if (worst == CTL_OK) {
            worst = rc;
        }
        found = true;
    }
    return found ? worst : ctl_fail(CTL_REFUSED, "no such shard; see `florinctl shard list`");
}

int ctl_run_on_shards(struct ctl *ctl, const struct ctl_command *command, char **args, int n_args)
{
    bool per_node = addresses_nodes(ctl, command);
    bool repeatable = command->shards == CTL_EACH_SHARD || command->shards == CTL_NODES_OF_EACH ||
                      ctl->options.verify;
    struct ctl_reply reply = {0};

    assert(command->shards != CTL_LOCAL);
    ctl->shard = ctl_option(ctl, "shard");
    if (ctl->shard != NULL && command->shards == CTL_ALL_SHARDS) {
        return ctl_fail(CTL_USAGE, "%s covers all shards and takes no --shard", command->name);
    }
    if (ctl->shard != NULL ? !per_node : !((per_node || repeatable) && is_sharded(ctl))) {
        return command->run(ctl, args, n_args);
    }
    if (ctl->shard == NULL && !repeatable) {
        return ctl_fail(CTL_USAGE, "%s needs --shard ID; see `florinctl shard list`",
                        command->name);
    }
    int rc = ctl_call(ctl, "/v1/shards", NULL, &reply);
    if (rc == CTL_OK) {
        rc = run_on_each(ctl, json_object_get(reply.body, "shards"), command, args, n_args);
    }
    if (rc == CTL_OK && ctl->shard == NULL && !per_node && (command->flags & CTL_COMPARES_SHARDS)) {
        rc = ctl_shard_verify_players(ctl, json_object_get(reply.body, "shards"));
    }
    ctl_reply_release(&reply);
    return rc;
}
