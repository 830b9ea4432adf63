/* Prints a result as JSON under --json, and otherwise as fields or rows; show.h has the contract.
 *
 * Simple commands end through these functions, so that a script can treat them alike. A failed call
 * prints nothing here, and keeps its exit code. ctl_show_pages prints a list only after its last
 * page has arrived, so a failure cannot leave a part of a list that looks complete. The price is
 * that the whole list is held in memory.
 *
 * --json prints the whole response, whereas a table has the chosen columns and any shard. */
#include "cluster-config/ctl/client/show.h"

#include "cluster-config/ctl/client/pager.h"

int ctl_show(const struct ctl *ctl, const json_t *object)
{
    return ctl->options.json ? ctl_show_json(object) : ctl_show_fields(object);
}

int ctl_finish(const struct ctl *ctl, int rc, struct ctl_reply *reply)
{
    if (rc == CTL_OK) {
        rc = ctl_show(ctl, reply->body);
    }
    ctl_reply_release(reply);
    return rc;
}

int ctl_finish_rows(const struct ctl *ctl, int rc, struct ctl_reply *reply, const char *member,
                    const char *const *columns)
{
    if (rc == CTL_OK) {
        rc = ctl->options.json ? ctl_show_json(reply->body)
                               : ctl_show_rows(json_object_get(reply->body, member), columns);
    }
    ctl_reply_release(reply);
    return rc;
}

int ctl_send_and_show(struct ctl *ctl, const char *method, const char *path, json_t *body)
{
    struct ctl_reply reply = {0};

    return ctl_finish(ctl, ctl_send(ctl, method, path, body, &reply), &reply);
}

int ctl_show_pages(struct ctl *ctl, const char *path, const char *member,
                   const char *const *columns)
{
    struct ctl_pager pager = {.path = path, .cursor = "after", .member = member};
    struct ctl_reply reply = {0};

    return ctl_finish_rows(ctl, ctl_pager_all(ctl, &pager, &reply), &reply, member, columns);
}
