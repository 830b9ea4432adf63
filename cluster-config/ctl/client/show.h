/* Prints a result as JSON under --json, and otherwise as fields or rows. Each function returns an
 * exit code. One thread. */
#ifndef FLORIN_CTL_SHOW_H
#define FLORIN_CTL_SHOW_H

#include "cluster-config/ctl/client/client.h"

int ctl_show(const struct ctl *ctl, const json_t *object);

/* These end a call that returned `rc`: they show its reply if it succeeded, and release it. */
int ctl_finish(const struct ctl *ctl, int rc, struct ctl_reply *reply);
int ctl_finish_rows(const struct ctl *ctl, int rc, struct ctl_reply *reply, const char *member,
                    const char *const *columns);

/* ctl_send, then ctl_finish. Takes over `body` (NULL: none). */
[[nodiscard]] int ctl_send_and_show(struct ctl *ctl, const char *method, const char *path,
                                    json_t *body);

/* Reads and shows every page of a list whose cursor is `after`. */
[[nodiscard]] int ctl_show_pages(struct ctl *ctl, const char *path, const char *member,
                                 const char *const *columns);

#endif
