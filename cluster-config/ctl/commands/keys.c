/* API keys. */
#include "cluster-config/config/secret.h"
#include "cluster-config/ctl/client/pager.h"
#include "cluster-config/ctl/commands/ctl_named.h"

enum { PATH_BYTES = 512 };

/* Whether a node takes it: a call that not every role may make tells by 403 that it does. */
static int try_credential(struct ctl *ctl, const struct credential_text *credential)
{
    struct ctl_reply reply = {0};
    char own[CTL_KEY_MAX];
    int rc;

    memcpy(own, ctl->key, sizeof own);
    snprintf(ctl->key, sizeof ctl->key, "%s.%s", credential->key, credential->secret);
    rc = ctl_look(ctl, "/v1/cluster", &reply);
    memcpy(ctl->key, own, sizeof own);
    if (rc == CTL_OK && reply.status == 401) {
        rc = ctl_fail(CTL_REFUSED, "the key %s is there, but its secret is not the one in %s",
                      credential->key, ctl->options.credential_file);
    }
    ctl_reply_release(&reply);
    return rc;
}

/* What was in the way is the key, or the principal, who has another role then. */
static int check_key(struct ctl *ctl, const char *principal, const char *role,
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
        rc = ctl_fail(CTL_REFUSED, "%s is there, but is no %s", principal, role);
    } else if (rc == CTL_OK && (!ctl_member_is(&reply, "principal", principal) ||
                                !ctl_member_is(&reply, "role", role))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s is there, but belongs to the %s %s", credential->key,
                      ctl_text_or(reply.body, "role", "unknown"),
                      ctl_text_or(reply.body, "principal", "unknown"));
    } else if (rc == CTL_OK && json_is_true(json_object_get(reply.body, "disabled"))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s is there, but is disabled", credential->key);
    } else if (rc == CTL_OK) {
        rc = try_credential(ctl, credential);
    }
    rc = rc == CTL_OK ? ctl_already_there(ctl, &reply) : rc;
    ctl_reply_release(&reply);
    return rc;
}

static int ctl_key_add(struct ctl *ctl, char **args, int n_args)
{
    struct credential_text credential = {.key = ""};
    struct fault fault;
    json_t *body;
    bool there;
    int rc;

    (void)n_args;
    body = json_pack("{ss}", "principal", args[0]);
    json_object_set_new(body, "role", json_string(args[1]));
    if (ctl->options.credential_file != NULL) {
        if (config_read_credential_file(ctl->options.credential_file, &credential, &fault) != 0) {
            json_decref(body);
            return ctl_fail(CTL_CREDENTIALS, "%s", fault.text);
        }
        json_object_set_new(body, "key", json_string(credential.key));
        json_object_set_new(body, "secret", json_string(credential.secret));
    }
    rc = ctl_create(ctl, "/v1/keys", body, &there);
    return rc == CTL_OK && there ? check_key(ctl, args[0], args[1], &credential) : rc;
}

static int ctl_key_list(struct ctl *ctl, char **args, int n_args)
{
    static const char *const columns[] = {"key",      "principal",  "role", "kind",
                                          "disabled", "created_at", NULL};
    struct ctl_pager pager = {.path = "/v1/keys?limit=1000", .cursor = "after", .member = "keys"};
    struct ctl_reply reply = {0};
    int rc = ctl_pager_all(ctl, &pager, &reply);

    (void)args;
    (void)n_args;
    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(reply.body)
                               : ctl_show_rows(json_object_get(reply.body, "keys"), columns);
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
    {"key add", "PRINCIPAL ROLE [--credential-file FILE] [--if-missing]", 2, 2, CTL_OPERATOR,
     ctl_key_add,
     "Create an API key. ROLE is provider, gateway, platform, operator or auditor. The new secret "
     "is shown once, unless KEYID.SECRET is read from FILE."},
    {"key list", "", 0, 0, CTL_OPERATOR, ctl_key_list, "List all keys, without their secrets."},
    {"key disable", "KEY_ID", 1, 1, CTL_OPERATOR, ctl_key_disable,
     "Reject requests that use this key."},
    {"key enable", "KEY_ID", 1, 1, CTL_OPERATOR, ctl_key_enable, "Accept a disabled key again."},
    {0},
};
