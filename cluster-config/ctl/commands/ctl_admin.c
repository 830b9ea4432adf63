/* The commands that create: currencies, principals, keys, players; and the list of keys. */
#include "cluster-config/ctl/cli/command.h"

#include <string.h>

#include "cluster-config/ctl/client/path.h"
#include "cluster-config/ctl/commands/money.h"
#include "cluster-config/config/secret.h"
#include "cluster-config/config/value.h"
#include "statemachine/types/money.h"
#include "cluster-config/ctl/dialect/setup.h"
#include "cluster-config/ctl/client/pager.h"

enum { PATH_BYTES = 512 };

/* *there: it was there before, and --if-missing was given; what it is, is to be looked at. */
static int create(struct ctl *ctl, const char *path, json_t *body, bool *there)
{
    struct ctl_reply reply = {0};
    int rc = ctl_call(ctl, path, body, &reply);

    *there = rc == CTL_OK && reply.status >= 400;
    if (rc == CTL_OK && !*there && reply.body != NULL) {
        rc = ctl_dialect_show(ctl, reply.body);
    }
    ctl_reply_release(&reply);
    return rc;
}

/* What is there under the id, or nothing when there is none of this kind; then `missing` says so.
 */
static int look_at(struct ctl *ctl, const char *folder, const char *id, const char *missing,
                   struct ctl_reply *reply)
{
    char path[PATH_BYTES];
    int rc;

    snprintf(path, sizeof path, "%s/", folder);
    ctl_path_escape(path, sizeof path, id);
    rc = ctl_look(ctl, path, reply);
    if (rc != CTL_OK || reply->status == 200) {
        return rc;
    }
    if (reply->status == 404) {
        return ctl_fail(CTL_REFUSED, "%s is there, but is no %s", id, missing);
    }
    return ctl_fail(CTL_REFUSED, "%s is there, but %s can't be looked at (%d)", id, path,
                    reply->status);
}

/* As it was asked for. */
static int already_there(struct ctl *ctl, struct ctl_reply *reply)
{
    if (ctl->options.json) {
        return ctl_show_json(reply->body);
    }
    puts("already there");
    return CTL_OK;
}

static bool member_is(const struct ctl_reply *reply, const char *name, const char *wanted)
{
    return strcmp(ctl_text(reply->body, name), wanted) == 0;
}

static json_t *with(const char *key, const char *value)
{
    json_t *body = json_object();

    json_object_set_new(body, key, json_string(value));
    return body;
}

int ctl_currency_add(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    uint64_t scale;
    json_int_t has;
    json_t *body;
    bool there;
    int rc;

    if (n_args == 2 && (slice_number(slice_of(args[1]), &scale) != 0 || scale > SCALE_MAX)) {
        return ctl_fail(CTL_USAGE, "the scale is a number from 0 to %d", SCALE_MAX);
    }
    body = with("code", args[0]);
    if (n_args == 2) {
        json_object_set_new(body, "scale", json_integer((json_int_t)scale));
    }
    rc = create(ctl, "/v1/currencies", body, &there);
    if (rc != CTL_OK || !there) {
        return rc;
    }
    rc = look_at(ctl, "/v1/currencies", args[0], "currency", &reply);
    has = json_integer_value(json_object_get(reply.body, "scale"));
    if (rc == CTL_OK && n_args == 2 && has != (json_int_t)scale) {
        rc = ctl_fail(CTL_REFUSED,
                      "%s is there, but its scale is %" JSON_INTEGER_FORMAT ", for ever", args[0],
                      has);
    }
    rc = rc == CTL_OK ? already_there(ctl, &reply) : rc;
    ctl_reply_release(&reply);
    return rc;
}

/* A set-up that runs again may find what it asks for; something else under the same name must not
 * look like success. */
static int principal_add(struct ctl *ctl, const char *path, const char *id, const char *role)
{
    const char *scope = ctl->options.ids_scope;
    struct ctl_reply reply = {0};
    json_t *body = with("id", id);
    bool there;
    int rc;

    if (ctl_put_policy(ctl, body) != CTL_OK || ctl_dialect_read(ctl, body) != CTL_OK) {
        json_decref(body);
        return CTL_USAGE;
    }
    bool has_policy = json_object_size(body) > 1U + (json_object_get(body, "dialect") != NULL);
    if (scope != NULL) {
        json_object_set_new(body, "ids_scope", json_string(scope));
    }
    rc = create(ctl, path, body, &there);
    if (rc != CTL_OK || !there) {
        return rc;
    }
    rc = look_at(ctl, path, id, role, &reply);
    if (rc == CTL_OK && has_policy) {
        ctl_fail(CTL_OK,
                 "warning: %s exists and keeps its policy; change it with `florinctl %s set`", id,
                 role);
    }
    if (rc == CTL_OK && scope != NULL && !member_is(&reply, "ids_scope", scope)) {
        rc = ctl_fail(CTL_REFUSED, "%s is there, but the scope of its ids is %s, for ever", id,
                      ctl_text_or(reply.body, "ids_scope", "unknown"));
    }
    if (rc == CTL_OK) {
        rc = ctl_option(ctl, "dialect") != NULL ? ctl_dialect_show_existing(ctl, reply.body)
                                                : already_there(ctl, &reply);
    }
    ctl_reply_release(&reply);
    return rc;
}

int ctl_provider_add(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return principal_add(ctl, "/v1/providers", args[0], "provider");
}

int ctl_gateway_add(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return principal_add(ctl, "/v1/gateways", args[0], "gateway");
}

int ctl_player_add(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    json_t *body = with("id", args[0]);
    bool there;
    int rc;

    if (n_args > 1) {
        json_t *list = json_array();

        for (int i = 1; i < n_args; i++) {
            json_array_append_new(list, json_string(args[i]));
        }
        json_object_set_new(body, "currencies", list);
    }
    if (ctl->shard != NULL) {
        json_object_set_new(body, "shard", json_string(ctl->shard));
    }
    rc = create(ctl, "/v1/players", body, &there);
    if (rc != CTL_OK || !there) {
        return rc;
    }
    rc = look_at(ctl, "/v1/players", args[0], "player", &reply);
    rc = rc == CTL_OK ? already_there(ctl, &reply) : rc;
    ctl_reply_release(&reply);
    return rc;
}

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
    } else if (rc == CTL_OK &&
               (!member_is(&reply, "principal", principal) || !member_is(&reply, "role", role))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s is there, but belongs to the %s %s", credential->key,
                      ctl_text_or(reply.body, "role", "unknown"),
                      ctl_text_or(reply.body, "principal", "unknown"));
    } else if (rc == CTL_OK && json_is_true(json_object_get(reply.body, "disabled"))) {
        rc = ctl_fail(CTL_REFUSED, "the key %s is there, but is disabled", credential->key);
    } else if (rc == CTL_OK) {
        rc = try_credential(ctl, credential);
    }
    rc = rc == CTL_OK ? already_there(ctl, &reply) : rc;
    ctl_reply_release(&reply);
    return rc;
}

int ctl_key_add(struct ctl *ctl, char **args, int n_args)
{
    struct credential_text credential = {.key = ""};
    struct fault fault;
    json_t *body;
    bool there;
    int rc;

    (void)n_args;
    body = with("principal", args[0]);
    json_object_set_new(body, "role", json_string(args[1]));
    if (ctl->options.credential_file != NULL) {
        if (config_read_credential_file(ctl->options.credential_file, &credential, &fault) != 0) {
            json_decref(body);
            return ctl_fail(CTL_CREDENTIALS, "%s", fault.text);
        }
        json_object_set_new(body, "key", json_string(credential.key));
        json_object_set_new(body, "secret", json_string(credential.secret));
    }
    rc = create(ctl, "/v1/keys", body, &there);
    return rc == CTL_OK && there ? check_key(ctl, args[0], args[1], &credential) : rc;
}

int ctl_key_list(struct ctl *ctl, char **args, int n_args)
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
