/* The commands that create, change, list and disable API keys.
 *
 * `key add --if-missing` can be repeated by a script. An existing key counts as a success only if
 * it is the key that was asked for: enabled, and with the same principal, role, rights and secret.
 *
 * With --output, `key add` makes the credential itself, so that a retry after a lost response asks
 * for the same key. The credential is on the disk before the request is sent, and gets the file's
 * name only once the key exists.
 *
 * The server gives a person's key with scopes an allowance of none, unless the request has one.
 * `key add` states that default, so that it can compare an existing key. After restricting a
 * person's key, `key add` and `key set` warn of that person's enabled keys that have no allowance.
 */
#include <errno.h>
#include <sodium.h>
#include <unistd.h>

#include "cluster-config/config/secret.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/commands/ctl_named.h"
#include "cluster-config/ctl/commands/key_rights.h"
#include "cluster-config/ctl/shard/select.h"

constexpr int PATH_BYTES = 512;

/* The file that has the key's credential already, or NULL. */
static const char *credential_file(const struct ctl *ctl)
{
    const char *output = ctl_output_file(ctl);

    return output != NULL && access(output, F_OK) == 0 ? output : ctl->options.credential_file;
}

/* Checks that an existing key has the secret from the credential file, by sending a request with
 * that credential. Every role may make this request, so the node logs no denied access for it. Only
 * a 401 means a wrong secret. */
static int try_credential(struct ctl *ctl, const struct credential_text *credential)
{
    struct ctl_reply reply = {0};
    char own[CTL_KEY_MAX];
    int rc;

    memcpy(own, ctl->key, sizeof own);
    snprintf(ctl->key, sizeof ctl->key, "%s.%s", credential->key, credential->secret);
    rc = ctl_look(ctl, "/v1/whoami", &reply);
    memcpy(ctl->key, own, sizeof own);
    if (rc == CTL_OK && reply.status == 401) {
        rc = ctl_fail(CTL_REFUSED,
                      "the key %s already exists with a different secret from the one in %s",
                      credential->key, credential_file(ctl));
    }
    ctl_reply_release(&reply);
    return rc;
}

/* Called when `key add` has met an existing object. Succeeds only if that object is the requested
 * key, enabled, and with the same principal, role, rights and secret. If no such key exists, the
 * conflict was with the principal, which has another role. */
static int check_key(struct ctl *ctl, const char *principal, const char *role, const json_t *asked,
                     const struct credential_text *credential)
{
    struct ctl_reply reply = {0};
    char path[PATH_BYTES];
    int rc = CTL_OK;

    if (credential->key[0] != '\0') {
        snprintf(path, sizeof path, "/v1/keys/%s", credential->key);
        rc = ctl_look(ctl, path, &reply);
    }
    if (rc == CTL_OK && reply.status != 200) {
        rc = ctl_fail(CTL_REFUSED, "%s already exists, but its role is not %s", principal, role);
    } else if (rc == CTL_OK && (!ctl_member_is(&reply, "principal", principal) ||
                                !ctl_member_is(&reply, "role", role))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s already belongs to the %s %s", credential->key,
                      ctl_text_or(reply.body, "role", "unknown"),
                      ctl_text_or(reply.body, "principal", "unknown"));
    } else if (rc == CTL_OK && json_is_true(json_object_get(reply.body, "disabled"))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s already exists and is disabled", credential->key);
    } else if (rc == CTL_OK && !ctl_rights_match(asked, reply.body)) {
        rc = ctl_fail(CTL_REFUSED,
                      "the key %s exists with other scopes, allowance or expiry; change it with "
                      "`florinctl key set`",
                      credential->key);
    } else if (rc == CTL_OK) {
        rc = try_credential(ctl, credential);
    }
    if (rc == CTL_OK) {
        rc = ctl_already_there(ctl, &reply);
    }
    ctl_reply_release(&reply);
    return rc;
}

/* The keys of one principal, or all if it is NULL, as the member `keys` of the reply. */
static int read_keys(struct ctl *ctl, const char *principal, struct ctl_reply *reply)
{
    struct ctl_pager pager = {.path = "/v1/keys?limit=1000", .cursor = "after", .member = "keys"};
    int rc = ctl_pager_all(ctl, &pager, reply);
    json_t *keys = json_object_get(reply->body, "keys");

    for (size_t i = json_array_size(keys); principal != NULL && i-- > 0;) {
        if (strcmp(ctl_text(json_array_get(keys, i), "principal"), principal) != 0) {
            json_array_remove(keys, i);
        }
    }
    return rc == CTL_OK && principal != NULL && json_array_size(keys) == 0
               ? ctl_fail(CTL_REFUSED, "%s has no key; see `florinctl key list`", principal)
               : rc;
}

/* Warns of each enabled key of the principal that has no allowance. With such a key, the person can
 * avoid the allowance of the other keys. */
static void warn_of_unlimited(struct ctl *ctl, const char *principal)
{
    struct ctl_reply reply = {0};
    int rc = read_keys(ctl, principal, &reply);
    const json_t *keys = json_object_get(reply.body, "keys");

    for (size_t i = 0; rc == CTL_OK && i < json_array_size(keys); i++) {
        const json_t *key = json_array_get(keys, i);

        if (json_object_get(key, "allowance") == NULL &&
            !json_is_true(json_object_get(key, "disabled"))) {
            ctl_fail(CTL_OK,
                     "warning: key %s of %s has no allowance, so it moves any amount without "
                     "approval; see `florinctl key set`",
                     ctl_text(key, "key"), principal);
        }
    }
    ctl_reply_release(&reply);
}

static bool names_staff_rights(const json_t *body)
{
    return json_object_get(body, "service") == NULL &&
           (json_is_array(json_object_get(body, "scopes")) ||
            json_is_array(json_object_get(body, "allowance")));
}

/* Adds the options other than the rights. A null in `body` stands for `any` or `never`, which a
 * request states in `clear`. */
static void put_choices(const struct ctl *ctl, json_t *body)
{
    const bool has_scopes = json_is_array(json_object_get(body, "scopes"));
    json_t *clear = json_array();

    if (ctl_flag(ctl, "service")) {
        json_object_set_new(body, "service", json_true());
    } else if (has_scopes && !ctl_flag(ctl, "allowance")) {
        json_object_set_new(body, "allowance", json_array());
    }
    if (json_is_null(json_object_get(body, "allowance"))) {
        json_array_append_new(clear, json_string("allowance"));
    }
    if (json_is_null(json_object_get(body, "scopes"))) {
        json_array_append_new(clear, json_string("scopes"));
    }
    if (ctl_flag(ctl, "same-owner")) {
        json_object_set_new(body, "same_owner", json_true());
        if (json_is_null(json_object_get(body, "expires_at"))) {
            json_array_append_new(clear, json_string("expires_at"));
        }
    }
    if (json_array_size(clear) > 0) {
        json_object_set(body, "clear", clear);
    }
    json_decref(clear);
}

/* Creates the key, and prints it. With `is_saved`, the secret is in a file and is not printed. */
static int create_key(struct ctl *ctl, json_t *body, const struct credential_text *credential,
                      bool is_saved)
{
    struct ctl_reply reply = {0};

    if (credential->key[0] != '\0') {
        json_object_set_new(body, "key", json_string(credential->key));
        json_object_set_new(body, "secret", json_string(credential->secret));
    }
    int rc = ctl_call(ctl, "/v1/keys", json_incref(body), &reply);

    if (rc == CTL_OK && reply.status >= 400) {
        rc = check_key(ctl, ctl_text(body, "principal"), ctl_text(body, "role"), body, credential);
    } else if (rc == CTL_OK && reply.body != NULL) {
        if (is_saved) {
            json_object_del(reply.body, "secret");
            json_object_del(reply.body, "credential");
        }
        rc = ctl_show(ctl, reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

static int create_key_into(struct ctl *ctl, json_t *body, const char *file)
{
    enum { ID_BYTES = 8, SECRET_BYTES = 32 };
    uint8_t random[ID_BYTES + SECRET_BYTES];
    struct credential_text credential;
    struct ctl_partial partial;
    struct fault fault;

    randombytes_buf(random, sizeof random);
    sodium_bin2hex(credential.key, sizeof credential.key, random, ID_BYTES);
    sodium_bin2hex(credential.secret, sizeof credential.secret, random + ID_BYTES, SECRET_BYTES);
    if (ctl_partial_begin(&partial, file, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    int rc = dprintf(partial.fd, "%s.%s\n", credential.key, credential.secret) < 0
                 ? ctl_fail(CTL_UNAVAILABLE, "cannot write %s: %s", file, strerror(errno))
                 : create_key(ctl, body, &credential, true);

    if (rc != CTL_OK) {
        ctl_partial_drop(&partial);
        return rc;
    }
    rc = ctl_partial_end(&partial, file, false, &fault);
    return rc == CTL_OK ? rc
                        : ctl_fail(rc, "%s. The key %s exists without a file, so disable it",
                                   fault.text, credential.key);
}

static int add_key(struct ctl *ctl, json_t *body)
{
    const char *output = ctl_output_file(ctl), *file = credential_file(ctl);
    struct credential_text credential = {.key = ""};
    struct fault fault;

    if (output != NULL && (output[0] == '\0' || ctl->options.credential_file != NULL)) {
        return ctl_fail(CTL_USAGE, "--output needs a file's name, and excludes --credential-file");
    }
    if (output != NULL && file == NULL) {
        return create_key_into(ctl, body, output);
    }
    if (output != NULL && !ctl->options.if_missing) {
        return ctl_fail(CTL_USAGE,
                        "%s exists, and may hold a key that is in use; choose another name, or add "
                        "--if-missing to keep that key",
                        output);
    }
    if (file != NULL && config_read_credential_file(file, &credential, &fault) != 0) {
        return ctl_fail(CTL_CREDENTIALS, "%s", fault.text);
    }
    return create_key(ctl, body, &credential, output != NULL);
}

static int ctl_key_add(struct ctl *ctl, char **args, int n_args)
{
    json_t *body = json_pack("{ss}", "principal", args[0]);

    (void)n_args;
    json_object_set_new(body, "role", json_string(args[1]));
    if (ctl_put_rights(ctl, body) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    put_choices(ctl, body);
    const int rc = add_key(ctl, body);

    if (rc == CTL_OK && names_staff_rights(body)) {
        warn_of_unlimited(ctl, args[0]);
    }
    json_decref(body);
    return rc;
}

static int ctl_key_set(struct ctl *ctl, char **args, int n_args)
{
    json_t *body = json_object();

    (void)n_args;
    if (ctl_put_rights(ctl, body) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    bool is_staff = names_staff_rights(body);

    ctl_clear_rights(body);
    int rc = ctl_named_call(ctl, "PATCH", "/v1/keys", args[0], body);
    struct ctl_reply key = {0};

    if (rc == CTL_OK && is_staff && ctl_look_at(ctl, "/v1/keys", args[0], "key", &key) == CTL_OK &&
        names_staff_rights(key.body)) {
        warn_of_unlimited(ctl, ctl_text(key.body, "principal"));
    }
    ctl_reply_release(&key);
    return rc;
}

static int ctl_key_list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"key",      "principal",  "role",       "kind",
                                          "disabled", "created_at", "expires_at", "allowance",
                                          "scopes",   "?service",   NULL};
    struct ctl_reply reply = {0};
    int rc = read_keys(ctl, ctl_option(ctl, "principal"), &reply);
    json_t *keys = json_object_get(reply.body, "keys");

    (void)args;
    (void)n_args;
    for (size_t i = 0; !ctl->options.json && i < json_array_size(keys); i++) {
        ctl_rights_to_text(json_array_get(keys, i));
    }
    return ctl_finish_rows(ctl, rc, &reply, "keys", columns);
}

static int ctl_key_disable_all(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};

    (void)n_args;
    if (!ctl_id_ok("name", args[0])) {
        return CTL_USAGE;
    }
    int rc = ctl_call(ctl, "/v1/keys/disable-all", json_pack("{ss}", "principal", args[0]), &reply);

    if (rc == CTL_OK && reply.body != NULL) {
        rc = ctl_show(ctl, reply.body);
        rc = rc == CTL_OK ? ctl_shard_check_applied(reply.body) : rc;
    }
    ctl_reply_release(&reply);
    return rc;
}

static int ctl_key_disable(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return ctl_set_disabled(ctl, "/v1/keys", args[0], true);
}

static int ctl_key_enable(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return ctl_set_disabled(ctl, "/v1/keys", args[0], false);
}

const struct ctl_command ctl_key_commands[] = {
    {"key add",
     "PRINCIPAL ROLE " KEY_RIGHTS_USAGE
     " [--service] [--same-owner] [--output FILE | --credential-file FILE] [--if-missing]",
     2, 2, CTL_OPERATOR, ctl_key_add,
     "Create an API key. ROLE is provider, gateway, platform, operator or auditor. The new secret "
     "is shown once. --output writes KEYID.SECRET to a new private file instead, and only on "
     "success; --credential-file reads it from a file. A platform key takes scopes, and an "
     "allowance "
     "such as EUR:500,USD:600: what its principal may move in a day without approval. With scopes, "
     "the default allowance is none. --service makes a key with scopes for a back end instead of a "
     "person. A date expires at its start, UTC. --same-owner confirms a further key for a name in "
     "use, which by default expires with that owner's newest working key. If the name has had "
     "scopes, "
     "a further key must name its own.",
     .shards = CTL_ALL_SHARDS},
    {"key set", "KEY_ID " KEY_RIGHTS_USAGE, 1, 1, CTL_OPERATOR, ctl_key_set,
     "Change a key's scopes, allowance or expiry. What is left out stays as it is.",
     .shards = CTL_ALL_SHARDS},
    {"key presets", "", 0, 0, CTL_NOBODY, ctl_key_presets, "List the presets and their scopes.",
     .shards = CTL_LOCAL},
    {"key list", "[--principal NAME]", 0, 0, CTL_OPERATOR, ctl_key_list,
     "List all keys, without their secrets.", .shards = CTL_ALL_SHARDS},
    {"key disable", "KEY_ID", 1, 1, CTL_OPERATOR, ctl_key_disable,
     "Reject requests that use this key.", .shards = CTL_ALL_SHARDS},
    {"key disable-all", "PRINCIPAL", 1, 1, CTL_OPERATOR, ctl_key_disable_all,
     "Disable every key of a principal, including its sign-on.", .shards = CTL_ALL_SHARDS},
    {"key enable", "KEY_ID", 1, 1, CTL_OPERATOR, ctl_key_enable, "Accept a disabled key again.",
     .shards = CTL_ALL_SHARDS},
    {0},
};
