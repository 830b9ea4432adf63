/* The commands for rotating the secret box key, with which the nodes encrypt stored secrets.
 * `secret-box status` shows which keys each node has and which keys are still needed. `secret-box
 * reencrypt` repeats its request until no secret is left to re-encrypt, and then says which keys
 * can be removed. */
#include "cluster-config/ctl/cli/command.h"

/* A node reports its keys shortly after it has become ready, so `reencrypt` retries a
 * secret_box_mismatch for this long. */
enum { REPORT_WAIT_MS = 3000, REPORT_POLL_MS = 200 };

static int show_tables(const json_t *status)
{
    static const char *const node_columns[] = {"shard",         "id",      "reported",
                                               "encrypts_with", "accepts", NULL};
    static const char *const key_columns[] = {
        "id", "needed", "secrets", "encrypting_nodes", "on_every_node", NULL};
    const json_t *nodes = json_object_get(status, "nodes");

    if (json_array_size(nodes) > 0) {
        ctl_show_rows(nodes,
                      node_columns + (ctl_text(json_array_get(nodes, 0), "shard")[0] == '\0'));
        putchar('\n');
    }
    return ctl_show_rows(json_object_get(status, "keys"), key_columns);
}

static int show(const struct ctl *ctl, const json_t *status)
{
    json_int_t undecryptable = json_integer_value(json_object_get(status, "undecryptable"));
    int rc = ctl->options.json ? ctl_show_json(status) : show_tables(status);

    if (undecryptable > 0) {
        return ctl_fail(
            CTL_REFUSED,
            "stored secrets that the responding node cannot decrypt: %" JSON_INTEGER_FORMAT
            ", first %s. Give it their key as secret_box_accept_file, or replace them",
            undecryptable, ctl_text(status, "first_undecryptable"));
    }
    if (!ctl_is_true(status, "consistent")) {
        return ctl_fail(CTL_REFUSED, "a node lacks a key that is needed, or has not reported its "
                                     "keys. Remove no key until it runs with every needed one");
    }
    return rc;
}

static int status(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, "/v1/secret-box", NULL, &reply);

    (void)args, (void)n_args;
    if (rc == CTL_OK) {
        rc = show(ctl, reply.body);
    }
    const json_t *keys = json_object_get(reply.body, "keys");

    for (size_t i = 0; rc == CTL_OK && i < json_array_size(keys); i++) {
        if (json_is_false(json_object_get(json_array_get(keys, i), "on_every_node"))) {
            ctl_say(ctl, "Key %s is not on every node, so no node may encrypt with it.",
                    ctl_text(json_array_get(keys, i), "id"));
        }
    }
    ctl_reply_release(&reply);
    return rc;
}

/* Says which old keys can be removed. The first of `keys` is skipped, because every node encrypts
 * with that key. */
static int advise(const struct ctl *ctl, const json_t *keys)
{
    for (size_t i = 1; i < json_array_size(keys); i++) {
        const json_t *key = json_array_get(keys, i);

        if (ctl_is_true(key, "needed")) {
            return ctl_fail(CTL_UNKNOWN,
                            "a shard still has secrets under key %s; repeat the command",
                            ctl_text(key, "id"));
        }
        ctl_say(ctl,
                "Key %s can be removed from the nodes. Keep a copy for older backups and archives.",
                ctl_text(key, "id"));
    }
    return CTL_OK;
}

static int reencrypt(struct ctl *ctl, char **args, int n_args)
{
    uint64_t patience_ms = ctl_now_ms() + REPORT_WAIT_MS;
    struct ctl_reply reply = {0};
    json_int_t total = 0;
    int rc;

    (void)args, (void)n_args;
    for (bool again = true; again;) {
        ctl->expected = ctl_now_ms() < patience_ms ? "secret_box_mismatch" : NULL;
        ctl_reply_release(&reply);
        rc = ctl_send(ctl, "POST", "/v1/secret-box/reencrypt", NULL, &reply);
        json_int_t done = json_integer_value(json_object_get(reply.body, "reencrypted"));

        total += done;
        again = done > 0;
        if (ctl->expected != NULL && ctl_is_problem(&reply, ctl->expected)) {
            ctl_pause_ms(REPORT_POLL_MS);
            again = true;
        }
    }
    ctl->expected = NULL;
    if (rc == CTL_OK) {
        json_object_set_new(reply.body, "reencrypted", json_integer(total));
        ctl_say(ctl, "Secrets re-encrypted: %" JSON_INTEGER_FORMAT, total);
        rc = show(ctl, reply.body);
    }
    if (rc == CTL_OK) {
        rc = advise(ctl, json_object_get(reply.body, "keys"));
    }
    ctl_reply_release(&reply);
    return rc;
}

const struct ctl_command ctl_secret_box_commands[] = {
    {"secret-box status", "", 0, 0, CTL_OPERATOR, status,
     "Show the secret box keys of every node of every shard, and which keys are needed. Exits with "
     "1 if a node lacks one of those.",
     .shards = CTL_ALL_SHARDS},
    {"secret-box reencrypt", "", 0, 0, CTL_OPERATOR, reencrypt,
     "Encrypt every stored secret with the nodes' secret_box_file, and say which keys can be "
     "removed.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
