/* Who belongs to the cluster: the calls that change it one by one, and `replace` and `switchover`,
 * which make several of them in their order.
 *
 * Each call asks for a state of things, not for a step: what is so already is answered as done. So
 * every command here can be given again, after a time-out as after Ctrl-C, and goes on where the
 * cluster is. */
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/ctl_view.h"

#include <string.h>
#include <unistd.h>

enum { LOOK_EVERY_MS = 300, ASK_EVERY_MS = 10000, PATH_BYTES = 96, TEXT_MAX = 160 };
enum { MEMBERS_MAX = 16 };

static int add(struct ctl *ctl, json_int_t id, const char *address, struct ctl_reply *reply)
{
    json_t *body = json_object();

    json_object_set_new(body, "id", json_integer(id));
    json_object_set_new(body, "address", json_string(address));
    return ctl_call(ctl, "/v1/cluster/members", body, reply);
}

static void member_path(char path[static PATH_BYTES], json_int_t id, const char *action)
{
    snprintf(path, PATH_BYTES, "/v1/cluster/members/%" JSON_INTEGER_FORMAT "%s", id, action);
}

/* Looks until it is worth asking again whether the node may have its vote, telling how far it is.
 * False when the wait is over; `text` then says how far. */
static bool wait_near(struct ctl *ctl, json_int_t id, struct ctl_wait *wait,
                      struct ctl_progress *progress, char text[static TEXT_MAX])
{
    uint64_t ask_again = ctl_now_ms() + ASK_EVERY_MS;

    for (;;) {
        struct ctl_view v;
        bool near;

        ctl_view_take(ctl, &v);
        ctl_view_progress(&v, id, text, TEXT_MAX);
        near = ctl_view_near(&v, id);
        const bool goes_on = ctl_wait_goes_on(wait, ctl_view_work(&v, id));

        ctl_view_release(&v);
        ctl_progress(progress, "node %" JSON_INTEGER_FORMAT ": %s%s", id, text, wait->left);
        if (!goes_on) {
            return false;
        }
        ctl_pause_ms(LOOK_EVERY_MS);
        if (near || ctl_now_ms() >= ask_again) {
            return true;
        }
    }
}

/* Asks until the node has caught up, or the wait is over. The leader decides what that is; each
 * question is a line in its log, so it is not asked while the answer is plain. */
static int promote(struct ctl *ctl, json_int_t id, struct ctl_reply *reply)
{
    struct ctl_wait wait = ctl_wait_begin(ctl, CTL_WAIT_IDLE_MS);
    struct ctl_progress progress = {0};
    char path[PATH_BYTES];
    char text[TEXT_MAX];
    bool waiting;
    int rc;

    member_path(path, id, "/promote");
    ctl->expected = "not_caught_up";
    do {
        ctl_reply_release(reply);
        rc = ctl_send(ctl, "POST", path, NULL, reply);
        waiting = rc == CTL_REFUSED && ctl_is_problem(reply, "not_caught_up");
    } while (waiting && wait_near(ctl, id, &wait, &progress, text));
    ctl->expected = NULL;
    ctl_progress_end(&progress);
    if (waiting) {
        rc = ctl_fail(CTL_REFUSED,
                      "node %" JSON_INTEGER_FORMAT " has not caught up in time (%s); the same "
                      "command goes on waiting, --wait and --max-idle say for how long",
                      id, text);
    }
    return rc;
}

static int ctl_cluster_add(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    json_int_t id;
    int rc = ctl_node_id(args[0], &id);

    (void)n_args;
    if (rc == CTL_OK) {
        rc = add(ctl, id, args[1], &reply);
    }
    return ctl_finish(ctl, rc, &reply);
}

static int ctl_cluster_promote(struct ctl *ctl, char **args, int n_args)
{
    struct ctl_reply reply = {0};
    json_int_t id;
    int rc = ctl_node_id(args[0], &id);

    (void)n_args;
    if (rc == CTL_OK) {
        rc = promote(ctl, id, &reply);
    }
    return ctl_finish(ctl, rc, &reply);
}

/* One call for one member that is named by its id. */
static int change(struct ctl *ctl, const char *id_text, const char *method, const char *action)
{
    struct ctl_reply reply = {0};
    char path[PATH_BYTES];
    json_int_t id;
    int rc = ctl_node_id(id_text, &id);

    if (rc == CTL_OK) {
        member_path(path, id, action);
        rc = ctl_send(ctl, method, path, NULL, &reply);
    }
    if (rc == CTL_OK && reply.status == 404) { /* an attempt that was not answered removed it */
        json_decref(reply.body);
        reply.body = json_pack("{s:I,s:b}", "id", id, "removed", 1);
    }
    return ctl_finish(ctl, rc, &reply);
}

static int ctl_cluster_demote(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return change(ctl, args[0], "POST", "/demote");
}

static int ctl_cluster_remove(struct ctl *ctl, char **args, int n_args)
{
    (void)n_args;
    return change(ctl, args[0], "DELETE", "");
}

/* --- replace --- */

struct replacement {
    json_int_t old, new;
    const char *address;
    bool takes_address; /* of the old one, which must then go first */
    bool has_old;       /* still a member */
    bool has_new;       /* a member already */
    bool raised;        /* it has a vote, or the old one has none either */
};

/* The removal cannot be undone, so what would stop the new node is checked before it. */
static int check_takeover(const struct ctl_view *v, const json_t *old, const struct replacement *r)
{
    json_int_t highest = json_integer_value(json_object_get(v->best, "highest_member_id"));

    if (json_is_true(json_object_get(old, "connected"))) {
        return ctl_fail(CTL_REFUSED,
                        "node %" JSON_INTEGER_FORMAT " still runs at %s: stop it for good, or give "
                        "the new node another address",
                        r->old, r->address);
    }
    if (r->new <= highest) {
        return ctl_fail(CTL_REFUSED, "the new id must be above %" JSON_INTEGER_FORMAT, highest);
    }
    return CTL_OK;
}

/* Like any request, it waits up to --timeout for nodes that are starting. */
static void await_view(struct ctl *ctl, struct ctl_view *v)
{
    uint64_t deadline = ctl_now_ms() + ctl->options.timeout_ms;

    ctl_view_take(ctl, v);
    while (v->best == NULL && !v->denied && ctl_now_ms() < deadline) {
        ctl_view_release(v);
        ctl_pause_ms(LOOK_EVERY_MS);
        ctl_view_take(ctl, v);
    }
}

/* Where the cluster is: how much of the dance is done. */
static int look(struct ctl *ctl, struct replacement *r)
{
    struct ctl_view v;
    const json_t *old, *new;
    const char *address;
    int rc = CTL_OK;

    await_view(ctl, &v);
    old = ctl_view_member(&v, r->old);
    new = ctl_view_member(&v, r->new);
    address = json_string_value(json_object_get(new, "address"));
    r->takes_address = new == NULL && strcmp(ctl_text(old, "address"), r->address) == 0;
    r->has_old = old != NULL;
    r->has_new = new != NULL;
    r->raised = ctl_text_is(new, "role", "voter") || ctl_text_is(old, "role", "standby");
    if (v.best == NULL) {
        rc = v.denied ? ctl_fail(CTL_CREDENTIALS, "the key may not see the cluster")
                      : ctl_fail(CTL_UNAVAILABLE, "no endpoint answered");
    } else if (old == NULL && new == NULL) {
        rc = ctl_fail(CTL_REFUSED,
                      "neither node %" JSON_INTEGER_FORMAT " nor node %" JSON_INTEGER_FORMAT
                      " is a member; if the old one has been removed, go on with `cluster add` "
                      "and, for a voter, `cluster promote`",
                      r->old, r->new);
    } else if (address != NULL && strcmp(address, r->address) != 0) {
        rc = ctl_fail(CTL_REFUSED,
                      "node %" JSON_INTEGER_FORMAT " is a member already, with the address %s",
                      r->new, address);
    } else if (r->takes_address) {
        rc = check_takeover(&v, old, r);
    }
    ctl_view_release(&v);
    return rc;
}

static int add_new(struct ctl *ctl, const struct replacement *r)
{
    struct ctl_reply reply = {0};
    int rc;

    ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": adding it at %s", r->new, r->address);
    rc = add(ctl, r->new, r->address, &reply);
    ctl_reply_release(&reply);
    return rc;
}

static int raise_new(struct ctl *ctl, const struct replacement *r)
{
    struct ctl_reply reply = {0};
    int rc;

    ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": making it a voter, once it has caught up", r->new);
    rc = promote(ctl, r->new, &reply);
    ctl_reply_release(&reply);
    return rc;
}

static int remove_old(struct ctl *ctl, const struct replacement *r)
{
    char path[PATH_BYTES];

    ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": removing it", r->old);
    member_path(path, r->old, "");
    return ctl_submit(ctl, "DELETE", path, NULL);
}

static int ctl_cluster_replace(struct ctl *ctl, char **args, int n_args)
{
    struct replacement r = {.address = args[2]};
    int rc = ctl_node_id(args[0], &r.old);

    (void)n_args;
    if (rc == CTL_OK) {
        rc = ctl_node_id(args[1], &r.new);
    }
    if (rc == CTL_OK && r.old == r.new) {
        rc = ctl_fail(CTL_USAGE, "a node that lost its data comes back under a new id: its old one "
                                 "has voted, and must not vote again");
    }
    if (rc == CTL_OK) {
        rc = look(ctl, &r);
    }
    if (rc == CTL_OK && r.takes_address) {
        rc = remove_old(ctl, &r);
        r.has_old = false;
    }
    if (rc == CTL_OK && !r.has_new) {
        rc = add_new(ctl, &r);
    }
    if (rc == CTL_OK && !r.raised) {
        rc = raise_new(ctl, &r);
    }
    if (rc == CTL_OK && r.has_old) {
        rc = remove_old(ctl, &r);
    }
    if (rc == CTL_OK) {
        ctl_say(ctl, "node %" JSON_INTEGER_FORMAT " stands in for node %" JSON_INTEGER_FORMAT,
                r.new, r.old);
    }
    return rc == CTL_OK ? ctl_members_show(ctl) : rc;
}

/* --- switchover --- */

static bool is_named(const json_int_t *ids, int n, json_int_t id)
{
    while (n > 0 && ids[n - 1] != id) {
        n--;
    }
    return n > 0;
}

/* The first of these that is not a connected member, or 0. */
static json_int_t find_absent(const struct ctl_view *v, const json_int_t *ids, int n)
{
    for (int i = 0; i < n; i++) {
        const json_t *member = ctl_view_member(v, ids[i]);

        if (member == NULL || json_is_false(json_object_get(member, "connected"))) {
            return ids[i];
        }
    }
    return 0;
}

/* A node that is down would stop the switchover halfway, with voters at both sites. One that has
 * just been added gets --timeout to connect. */
static int await_targets(struct ctl *ctl, struct ctl_view *v, const json_int_t *ids, int n)
{
    uint64_t deadline = ctl_now_ms() + ctl->options.timeout_ms;
    json_int_t absent;

    await_view(ctl, v);
    while (v->best != NULL && (absent = find_absent(v, ids, n)) != 0) {
        bool is_member = ctl_view_member(v, absent) != NULL;

        if (!is_member || ctl_now_ms() >= deadline) {
            return ctl_fail(CTL_REFUSED, "node %" JSON_INTEGER_FORMAT " is %s; nothing was changed",
                            absent, is_member ? "not connected" : "not a member");
        }
        ctl_view_release(v);
        ctl_pause_ms(LOOK_EVERY_MS);
        await_view(ctl, v);
    }
    if (v->best == NULL) {
        return v->denied ? ctl_fail(CTL_CREDENTIALS, "the key may not see the cluster")
                         : ctl_fail(CTL_UNAVAILABLE, "no endpoint answered");
    }
    return CTL_OK;
}

static int demote_unless_named(struct ctl *ctl, const json_t *member, const json_int_t *ids, int n)
{
    json_int_t id = json_integer_value(json_object_get(member, "id"));
    char path[PATH_BYTES];

    if (is_named(ids, n, id) || !ctl_text_is(member, "role", "voter")) {
        return CTL_OK;
    }
    ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": making it a standby", id);
    member_path(path, id, "/demote");
    return ctl_submit(ctl, "POST", path, NULL);
}

static size_t count_voters(const struct ctl_view *v)
{
    const json_t *member;
    size_t n = 0, i;

    json_array_foreach(json_object_get(v->best, "members"), i, member)
    {
        n += ctl_text_is(member, "role", "voter");
    }
    return n;
}

/* Naming only the new leader is an easy mistake. A script is warned, and goes on. */
static int confirm_few_voters(const struct ctl_view *v, int n_voters)
{
    char answer[16];

    if (n_voters >= 3 || count_voters(v) < 3) {
        return CTL_OK;
    }
    fprintf(stderr,
            "florinctl: warning: this leaves %d of %zu voters, so the loss of one node stops the "
            "cluster. Name three to avoid that\n",
            n_voters, count_voters(v));
    if (isatty(STDIN_FILENO) != 1 || isatty(STDERR_FILENO) != 1) {
        return CTL_OK;
    }
    fputs("Type \"yes\" to go on: ", stderr);
    return fgets(answer, sizeof answer, stdin) != NULL && strcmp(answer, "yes\n") == 0
               ? CTL_OK
               : ctl_fail(CTL_REFUSED, "nothing was changed");
}

/* The endpoints may all be standbys by now, which learn of a change after the voters. */
static void await_shown(struct ctl *ctl, struct ctl_view *v, size_t n_voters)
{
    uint64_t deadline = ctl_now_ms() + ctl->options.timeout_ms;

    do {
        ctl_pause_ms(LOOK_EVERY_MS);
        ctl_view_release(v);
        ctl_view_take(ctl, v);
    } while (count_voters(v) != n_voters && ctl_now_ms() < deadline);
}

/* The leader is demoted last, so that leadership moves once, and to a node that keeps its vote. */
static int ctl_cluster_switchover(struct ctl *ctl, char **args, int n_args)
{
    json_int_t ids[MEMBERS_MAX];
    const json_t *member;
    struct ctl_view v;
    int rc = CTL_OK;
    size_t i;

    for (int n = 0; rc == CTL_OK && n < n_args; n++) {
        rc = ctl_node_id(args[n], &ids[n]);
        if (rc == CTL_OK && is_named(ids, n, ids[n])) {
            rc = ctl_fail(CTL_USAGE, "node %s is named twice", args[n]);
        }
    }
    if (rc != CTL_OK) {
        return rc;
    }
    rc = await_targets(ctl, &v, ids, n_args);
    rc = rc == CTL_OK ? confirm_few_voters(&v, n_args) : rc;
    for (int n = 0; rc == CTL_OK && n < n_args; n++) {
        rc = raise_new(ctl, &(struct replacement){.new = ids[n]});
    }
    const json_t *leader =
        ctl_view_member(&v, json_integer_value(json_object_get(v.best, "leader")));

    json_array_foreach(json_object_get(v.best, "members"), i, member)
    {
        rc = rc == CTL_OK && member != leader ? demote_unless_named(ctl, member, ids, n_args) : rc;
    }
    rc = rc == CTL_OK ? demote_unless_named(ctl, leader, ids, n_args) : rc;
    if (rc == CTL_OK) {
        await_shown(ctl, &v, (size_t)n_args);
    }
    ctl_view_release(&v);
    return rc == CTL_OK ? ctl_members_show(ctl) : rc;
}

const struct ctl_command ctl_member_commands[] = {
    {"cluster add", "NODE_ID ADDRESS", 2, 2, CTL_OPERATOR, ctl_cluster_add,
     "Add a non-voting node. ADDRESS is the host:port at which its peers reach it.",
     .shards = CTL_NODES_OF_ONE},
    {"cluster promote", "NODE_ID [--wait TIME] [--max-idle TIME]", 1, 1, CTL_OPERATOR,
     ctl_cluster_promote, "Make a node a voter once it has caught up.", .shards = CTL_NODES_OF_ONE,
     .flags = CTL_WAITS},
    {"cluster demote", "NODE_ID", 1, 1, CTL_OPERATOR, ctl_cluster_demote,
     "Make a voter a standby, which replicates the ledger without voting.",
     .shards = CTL_NODES_OF_ONE},
    {"cluster remove", "NODE_ID", 1, 1, CTL_OPERATOR, ctl_cluster_remove,
     "Remove and stop a node. Its id cannot be reused. A leader transfers leadership first.",
     .shards = CTL_NODES_OF_ONE},
    {"cluster replace", "OLD_ID NEW_ID ADDRESS [--wait TIME] [--max-idle TIME]", 3, 3, CTL_OPERATOR,
     ctl_cluster_replace,
     "Add the new node, promote it and remove the old one. If ADDRESS is the old node's, that must "
     "be stopped, and is removed first. Repeat the command to resume after an "
     "interruption.",
     .shards = CTL_NODES_OF_ONE, .flags = CTL_WAITS},
    {"cluster switchover", "NODE_ID... [--wait TIME] [--max-idle TIME]", 1, MEMBERS_MAX,
     CTL_OPERATOR, ctl_cluster_switchover,
     "Make these members the voters and all others standbys, while bets go on. Repeat the command "
     "to resume after an interruption.",
     .shards = CTL_NODES_OF_ONE, .flags = CTL_WAITS},
    {0},
};
