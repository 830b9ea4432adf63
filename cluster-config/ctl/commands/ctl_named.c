#include "cluster-config/ctl/commands/ctl_named.h"

#include "cluster-config/ctl/dialect/setup.h"
#include "cluster-config/ctl/shard/select.h"

enum { PATH_BYTES = 512 };

int ctl_named_call(struct ctl *ctl, const char *method, const char *folder, const char *id,
                   json_t *body)
{
    struct ctl_reply reply = {0};
    char path[PATH_BYTES];
    int rc;

    if (!ctl_id_ok("name", id)) {
        json_decref(body);
        return CTL_USAGE;
    }
    snprintf(path, sizeof path, "%s/%s", folder, id);
    rc = ctl_send(ctl, method, path, body, &reply);
    if (rc == CTL_OK && reply.status < 400 && reply.body != NULL) {
        rc = ctl_show(ctl, reply.body);
        rc = rc == CTL_OK ? ctl_shard_check_applied(reply.body) : rc;
    }
    ctl_reply_release(&reply);
    return rc;
}

int ctl_set_disabled(struct ctl *ctl, const char *folder, const char *id, bool disabled)
{
    json_t *body = json_object();

    json_object_set_new(body, "disabled", json_boolean(disabled));
    return ctl_named_call(ctl, "PATCH", folder, id, body);
}

int ctl_create(struct ctl *ctl, const char *path, json_t *body, bool *there)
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

int ctl_look_at(struct ctl *ctl, const char *folder, const char *id, const char *missing,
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
        return ctl_fail(CTL_REFUSED, "%s already exists, but not as a %s", id, missing);
    }
    return ctl_fail(CTL_REFUSED, "%s already exists, but %s cannot be read (%d)", id, path,
                    reply->status);
}

int ctl_already_there(struct ctl *ctl, struct ctl_reply *reply)
{
    if (ctl->options.json) {
        return ctl_show_json(reply->body);
    }
    puts("already there");
    return CTL_OK;
}

bool ctl_member_is(const struct ctl_reply *reply, const char *name, const char *wanted)
{
    return strcmp(ctl_text(reply->body, name), wanted) == 0;
}
