/* Reads a list page by page, following each response's `next`; pager.h has the contract.
 *
 * This loop keeps a command from taking a part of a list for the whole. A list ends only with a
 * response that has no `next`. A short or empty page does not end it, because a node examines only
 * so many rows for one request. A response that lacks the list is an error. So is a `next` that
 * repeats the request's cursor, which would otherwise be followed forever.
 *
 * Each page is a request of its own, so the pages are not a snapshot of one moment. */
#include "cluster-config/ctl/client/pager.h"

#include "cluster-config/ctl/client/path.h"

static int request(struct ctl *ctl, struct ctl_pager *p)
{
    char path[CTL_PATH_MAX];

    if (p->post) {
        json_t *body = json_pack("{sO*}", p->cursor, p->next);

        json_object_update(body, p->fields);
        return ctl_call(ctl, p->path, body, &p->reply);
    }
    snprintf(path, sizeof path, "%s", p->path);
    if (json_is_string(p->next)) {
        ctl_path_add(path, sizeof path, p->cursor, json_string_value(p->next));
    } else if (p->next != NULL) {
        ctl_path_add_number(path, sizeof path, p->cursor, (uint64_t)json_integer_value(p->next));
    }
    return ctl_call(ctl, path, NULL, &p->reply);
}

bool ctl_pager_next(struct ctl *ctl, struct ctl_pager *p)
{
    if (p->rc != CTL_OK || (p->reply.status != 0 && p->next == NULL)) {
        return false;
    }
    if (p->repeats) {
        p->rc = ctl_fail(CTL_UNAVAILABLE, "the response does not continue the list \"%s\"",
                         p->member != NULL ? p->member : p->path);
        return false;
    }
    p->rc = request(ctl, p);
    p->rows = json_object_get(p->reply.body, p->member);
    if (p->rc == CTL_OK && p->member != NULL && !json_is_array(p->rows)) {
        p->rc = ctl_fail(CTL_UNAVAILABLE, "the answer has no list \"%s\"", p->member);
    }
    json_t *next = json_object_get(p->reply.body, "next");

    p->repeats = json_equal(next, p->next);
    json_decref(p->next);
    p->next = json_is_string(next) || json_integer_value(next) != 0 ? json_incref(next) : NULL;
    return p->rc == CTL_OK;
}

void ctl_pager_collect(const struct ctl_pager *p, struct ctl_reply *all)
{
    if (all->body == NULL) {
        *all = (struct ctl_reply){.status = p->reply.status, .body = json_incref(p->reply.body)};
    } else {
        json_array_extend(json_object_get(all->body, p->member), p->rows);
        json_object_set(all->body, "next", json_object_get(p->reply.body, "next"));
    }
}

int ctl_pager_end(struct ctl_pager *p)
{
    ctl_reply_release(&p->reply);
    json_decref(p->next);
    p->next = p->rows = NULL;
    return p->rc;
}

int ctl_pager_all(struct ctl *ctl, struct ctl_pager *p, struct ctl_reply *all)
{
    while (ctl_pager_next(ctl, p)) {
        ctl_pager_collect(p, all);
    }
    if (p->rc == CTL_OK) {
        json_object_del(all->body, "next");
    } else {
        ctl_reply_release(all);
        ctl_pager_collect(p, all);
    }
    return ctl_pager_end(p);
}
