/* The cluster as its nodes see it. */
#ifndef FLORIN_CTL_VIEW_H
#define FLORIN_CTL_VIEW_H

#include "cluster-config/ctl/base/wait.h"
#include "cluster-config/ctl/client/client.h"

struct ctl_view {
    json_t *rows; /* for each endpoint, in order: its GET /v1/cluster, or what came instead */
    json_t
        *best;   /* the row whose members count: the leader's, else any node's, or NULL; borrowed */
    bool denied; /* an endpoint did not take the key */
};

/* Asks every endpoint once; one that does not answer is a row that says so. */
void ctl_view_take(struct ctl *ctl, struct ctl_view *v);
void ctl_view_release(struct ctl_view *v);

/* True when `best` is of a node that leads. */
bool ctl_view_has_leader(const struct ctl_view *v);
/* The member of that id, or NULL: {id, address, role, connected, match_index}. Borrowed. */
json_t *ctl_view_member(const struct ctl_view *v, json_int_t id);
/* The row of the endpoint where this node answered, or NULL. */
json_t *ctl_view_node(const struct ctl_view *v, json_int_t id);
/* The row's node leads, and the cluster does not know it, or it the cluster: it has a ledger of its
 * own. */
bool ctl_view_apart(const struct ctl_view *v, const json_t *row);
/* One line about how far the member is with catching up: the copy it gets, or its entries. */
void ctl_view_progress(const struct ctl_view *v, json_int_t id, char *text, size_t cap);
/* The same as numbers. Entries count only until the member is near. */
enum { CTL_STAGE_COPY = 1, CTL_STAGE_CHECK, CTL_STAGE_LOG, CTL_STAGE_APPLY };
struct ctl_work ctl_view_work(const struct ctl_view *v, json_int_t id);
/* True when there is something to say about that: it gets a copy, or is not connected. */
bool ctl_view_behind(const struct ctl_view *v, json_int_t id);
/* True when it may have caught up, as far as can be seen from here. */
bool ctl_view_near(const struct ctl_view *v, json_int_t id);
/* The members as a table, or as JSON; an exit code. */
int ctl_members_show(struct ctl *ctl);

/* A node's id from a command line: 0, or an exit code after the line on stderr. */
int ctl_node_id(const char *text, json_int_t *id);

#endif
