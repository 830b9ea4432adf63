#include "cluster-config/ctl/shard/duplicates.h"

#include <stdlib.h>

#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/client/pager.h"

/* Appends all pages of /v1/shards/NAME to `list`. A release without the route has none. */
static int fetch(struct ctl *ctl, const char *name, json_t *list)
{
    char path[CTL_PATH_MAX];
    struct ctl_pager pager = {.path = path, .cursor = "after", .member = name};
    struct ctl_reply reply = {0};

    ctl->patient = true;
    snprintf(path, sizeof path, "/v1/shards/%s", name);
    int rc = ctl_pager_all(ctl, &pager, &reply);
    json_array_extend(list, json_object_get(reply.body, name));
    if (ctl->expected != NULL && ctl_is_problem(&reply, ctl->expected)) {
        rc = CTL_OK;
    }
    ctl_reply_release(&reply);
    return rc;
}

/* Appends one row to `rows` for each holder of each conflict. */
static int fetch_holders(struct ctl *ctl, json_t *rows)
{
    json_t *list = json_array(), *seen = json_object(), *conflict, *holder;
    int rc = fetch(ctl, "conflicts", list);
    size_t i, k;

    json_array_foreach(list, i, conflict)
    {
        char *key = json_dumps(conflict, 0);

        json_array_foreach(json_object_get(seen, key) ? NULL : json_object_get(conflict, "holders"),
                           k, holder)
        {
            json_t *row = json_copy(conflict);

            json_object_del(row, "holders");
            json_object_update(row, holder);
            json_array_append_new(rows, row);
        }
        json_object_set_new(seen, key, json_true());
        free(key);
    }
    json_decref(seen);
    json_decref(list);
    return rc;
}

int ctl_shard_conflicts(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"id",     "gateway",  "provider",    "shard",
                                          "player", "currency", "transaction", NULL};
    json_t *rows = json_array(), *body = json_pack("{so}", "holders", rows);
    int rc = fetch_holders(ctl, rows);

    (void)args, (void)n_args;
    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(body) : ctl_show_rows(rows, columns);
    }
    json_decref(body);
    return rc;
}

static bool has_text(const json_t *row, const char *key, const char *text)
{
    const char *value = json_string_value(json_object_get(row, key));

    return value != NULL && strcmp(value, text) == 0;
}

static int retract(struct ctl *ctl, const json_t *holder, const char *reason)
{
    json_t *body = json_pack("{sO sO sO sO sO ss}", "id", json_object_get(holder, "refund_id"),
                             "player", json_object_get(holder, "player"), "currency",
                             json_object_get(holder, "currency"), "gateway",
                             json_object_get(holder, "gateway"), "original",
                             json_object_get(holder, "transaction"), "reason", reason);
    struct ctl_reply reply = {0};

    ctl->expected = "exceeds_deposit";
    int rc = ctl_call(ctl, "/v1/refunds", body, &reply);

    if (ctl_is_problem(&reply, ctl->expected)) {
        rc = ctl_fail(CTL_REFUSED, "the whole deposit has been taken back; reverse its refund or "
                                   "chargeback with --player, then repeat");
    } else if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(reply.body) : CTL_OK;
        ctl_say(ctl, "Retracted. Refund nothing at the gateway, and unfreeze both players.");
    }
    ctl_reply_release(&reply);
    return rc;
}

int ctl_shard_retract(struct ctl *ctl, char **args, int n_args)
{
    const char *reason = ctl_option(ctl, "reason");
    json_t *row, *found = NULL;
    size_t i;

    (void)n_args;
    if (reason == NULL) {
        return ctl_fail(CTL_USAGE, "shard retract needs --reason TEXT");
    }
    json_t *rows = json_array();
    int rc = fetch_holders(ctl, rows);

    json_array_foreach(rows, i, row)
    {
        if (has_text(row, "gateway", args[0]) && has_text(row, "id", args[1]) &&
            has_text(row, "player", args[2])) {
            found = row;
        }
    }
    if (rc == CTL_OK) {
        rc = found != NULL ? retract(ctl, found, reason)
                           : ctl_fail(CTL_REFUSED, "the player has no such payment in conflict; "
                                                   "see `florinctl shard conflicts`");
    }
    json_decref(rows);
    return rc;
}

/* A row for each correction, or one for a player who needs none. */
static int show(json_t *list)
{
    static const char *const columns[] = {"player", "owner",    "strays", "contained",
                                          "shard",  "currency", "amount", NULL};
    json_t *rows = json_array(), *d;
    size_t i;

    json_array_foreach(list, i, d)
    {
        json_t *corrections = json_object_get(d, "corrections");

        for (size_t k = 0; k == 0 || k < json_array_size(corrections); k++) {
            json_t *row = json_copy(d), *correction = json_array_get(corrections, k);

            json_object_del(row, "shard");
            json_object_update(row, correction);
            json_object_set(row, "owner", json_object_get(d, "shard"));
            json_array_append_new(rows, row);
        }
    }
    int rc = ctl_show_rows(rows, columns);

    json_decref(rows);
    return rc;
}

int ctl_shard_duplicates(struct ctl *ctl, char **args, int n_args)
{
    json_t *list = json_array(), *body = json_pack("{so}", "duplicates", list);
    int rc = fetch(ctl, "duplicates", list);

    (void)args, (void)n_args;
    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(body) : show(list);
    }
    json_decref(body);
    return rc;
}

int ctl_shard_merge(struct ctl *ctl, char **args, int n_args)
{
    const char *reason = ctl_option(ctl, "reason");
    struct ctl_reply reply = {0};
    char path[CTL_PATH_MAX];

    (void)n_args;
    if (reason == NULL) {
        return ctl_fail(CTL_USAGE, "shard merge needs --reason TEXT");
    }
    if (!ctl_path_of(path, "/v1/shards/duplicates/", args[0], "/merge")) {
        return CTL_USAGE;
    }
    ctl->patient = true;
    int rc = ctl_call(ctl, path, json_pack("{ss}", "reason", reason), &reply);

    if (rc == CTL_OK) {
        json_t *list = json_pack("[O]", reply.body);

        rc = ctl->options.json ? ctl_show_json(reply.body) : show(list);
        ctl_say(ctl, "Merged. Review the account, then run: florinctl player unfreeze %s", args[0]);
        json_decref(list);
    }
    ctl_reply_release(&reply);
    return rc;
}

static bool any_has_status(const json_t *shards, const char *status, const char **id)
{
    for (size_t i = 0; i < json_array_size(shards); i++) {
        const char *found;

        if (json_unpack(json_array_get(shards, i), "{ss ss}", "id", id, "status", &found) == 0 &&
            strcmp(found, status) == 0) {
            return true;
        }
    }
    return false;
}

int ctl_shard_verify_players(struct ctl *ctl, const json_t *shards)
{
    const char *id;

    if (any_has_status(shards, "diverged", &id)) {
        return ctl_fail(CTL_REFUSED,
                        "the catalogue of shard %s differs from the home shard's; run `florinctl "
                        "shard repair`",
                        id);
    }
    if (any_has_status(shards, "replaced", &id)) {
        return ctl_fail(CTL_REFUSED,
                        "another cluster has replaced shard %s; stop one of the two for good, and "
                        "run `florinctl shard repair`",
                        id);
    }
    if (any_has_status(shards, "restored", &id)) {
        ctl_say(ctl, "Not checked for duplicate players: shard %s awaits `florinctl shard repair`.",
                id);
        return CTL_OK;
    }
    json_t *list = json_array();

    ctl->expected = "method_not_allowed"; /* from release 0.2.0 */
    int rc = fetch(ctl, "duplicates", list);

    if (rc == CTL_OK && json_array_size(list) > 0) {
        rc = ctl_fail(CTL_REFUSED,
                      "players who exist on another shard than the directory says: %zu, first %s; "
                      "see `florinctl shard duplicates`",
                      json_array_size(list),
                      json_string_value(json_object_get(json_array_get(list, 0), "player")));
    }
    if (rc == CTL_OK && (rc = fetch(ctl, "conflicts", list)) == CTL_OK &&
        json_array_size(list) > 0) {
        rc = ctl_fail(CTL_REFUSED,
                      "two shards have given payment or grant %s to different players; see "
                      "`florinctl shard conflicts`",
                      json_string_value(json_object_get(json_array_get(list, 0), "id")));
    }
    json_decref(list);
    return rc;
}
