/* Reads a list page by page, following each response's `next`.
 *
 *     struct ctl_pager p = {.path = "/v1/keys", .cursor = "after", .member = "keys"};
 *     while (ctl_pager_next(ctl, &p)) { ... p.rows ... }
 *     return ctl_pager_end(&p); */
#ifndef FLORIN_CTL_PAGER_H
#define FLORIN_CTL_PAGER_H

#include "cluster-config/ctl/client/client.h"

struct ctl_pager {
    const char *path;   /* borrowed, without the cursor; may change between pages */
    const char *cursor; /* the parameter that takes `next` */
    const char *member; /* the list in each response; NULL: there is none */
    bool post;          /* the cursor goes into the body of a POST */
    json_t *fields;     /* borrowed: the rest of that body, or NULL */
    json_t *next;       /* owned; may be set beforehand, to start after the list's beginning */

    struct ctl_reply reply; /* the current page */
    json_t *rows;           /* its list; borrowed from the reply */
    int rc;                 /* an exit code; a caller that sets one ends the loop */
    bool repeats;           /* the current page's `next` is the cursor that requested it */
};

/* Fetches a page. False after the last one, and after an error, which has been printed. */
bool ctl_pager_next(struct ctl *ctl, struct ctl_pager *p);

/* Adds the current page to *all, which starts as {0}. *all becomes the first response, with the
 * rows of all pages so far and the latest `next`. */
void ctl_pager_collect(const struct ctl_pager *p, struct ctl_reply *all);

/* Releases the pager and returns its exit code. */
int ctl_pager_end(struct ctl_pager *p);

/* Collects every page into *all, without `next`, and ends the pager. After an error *all holds the
 * last response. The caller releases it either way. */
[[nodiscard]] int ctl_pager_all(struct ctl *ctl, struct ctl_pager *p, struct ctl_reply *all);

#endif
