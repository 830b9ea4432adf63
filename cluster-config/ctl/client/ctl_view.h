/* A snapshot of the cluster's state as each endpoint reports it, for the commands that show the
 * members or wait for a member. Only ctl_view_take and ctl_members_show send requests. Returned
 * JSON is borrowed from the view. One thread. */
#ifndef FLORIN_CTL_VIEW_H
#define FLORIN_CTL_VIEW_H

#include "cluster-config/ctl/base/wait.h"
#include "cluster-config/ctl/client/client.h"

struct ctl_view {
    json_t *rows; /* one row an endpoint, in order: its GET /v1/cluster, or the failure */
    /* The row whose list of members is used: a leader's, or else the first answering node's.
     * NULL if no node answered. Borrowed from `rows`. */
    json_t *best;
    bool denied; /* an endpoint did not take the key */
};

/* Asks every endpoint once. An endpoint that does not answer gets a row with the state
 * "unreachable". Call ctl_view_release afterwards. */
void ctl_view_take(struct ctl *ctl, struct ctl_view *v);
void ctl_view_release(struct ctl_view *v);

/* Whether `best` is a leader's row. */
bool ctl_view_has_leader(const struct ctl_view *v);
/* The member of that id, or NULL: {id, address, role, connected, match_index}. Borrowed. */
json_t *ctl_view_member(const struct ctl_view *v, json_int_t id);
/* The row of the endpoint where this node answered, or NULL. */
json_t *ctl_view_node(const struct ctl_view *v, json_int_t id);
/* Whether the row's node leads a separate cluster, with a ledger of its own. That is so if the node
 * is a leader, and either it or the node of `best` does not list the other as a member. */
bool ctl_view_apart(const struct ctl_view *v, const json_t *row);
/* Writes one line about how far the member has caught up: its snapshot transfer, or its position in
 * the log. */
void ctl_view_progress(const struct ctl_view *v, json_int_t id, char *text, size_t cap);
/* The member's progress as numbers, for ctl_wait_goes_on. The stages are receiving a snapshot,
 * checking the snapshot, and receiving log entries; only a caller sets CTL_STAGE_APPLY. Outside a
 * snapshot transfer, the stage is 0 if the member is disconnected or ctl_view_near holds. */
enum { CTL_STAGE_COPY = 1, CTL_STAGE_CHECK, CTL_STAGE_LOG, CTL_STAGE_APPLY };
struct ctl_work ctl_view_work(const struct ctl_view *v, json_int_t id);
/* Whether the member is receiving a snapshot, or the leader reports it as not connected. */
bool ctl_view_behind(const struct ctl_view *v, json_int_t id);
/* Whether the member has nearly caught up: the leader reports it as connected and at most 1,000 log
 * entries behind, and no node is sending it a snapshot. */
bool ctl_view_near(const struct ctl_view *v, json_int_t id);
/* Prints the members as a table, or as JSON. Returns an exit code. */
[[nodiscard]] int ctl_members_show(struct ctl *ctl);

/* Parses a node id from the command line. Returns CTL_OK, or CTL_USAGE after printing the error. */
int ctl_node_id(const char *text, json_int_t *id);

#endif
