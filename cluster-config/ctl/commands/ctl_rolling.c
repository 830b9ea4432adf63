/* A rolling restart: one node after the other, so that the cluster never lacks more than one.
 *
 * Guarantees: no node is touched while another is not ready, except a standby that is down, which
 * is skipped; a node counts as back when its process is a new one, it answers linearizable reads,
 * and it has applied all that was committed when it came back; the leader hands over first and is
 * the last one. It stops at the first node of which that can't be said. How a node is restarted is
 * the operator's command: this program knows neither hosts nor service managers. Given again it
 * begins anew, which only costs time. */
#define _GNU_SOURCE /* environ, strverscmp */
#include "cluster-config/config/config.h"
#include "cluster-config/ctl/cli/command.h"
#include "cluster-config/ctl/client/ctl_view.h"
#include "cluster-config/os/process.h"
#include "statemachine/base/feature_level.h"

#include <ctype.h>
#include <inttypes.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LOOK_EVERY_MS = 200, COMMAND_LOOK_MS = 1000, COMMAND_MAX = 16384, TEXT_MAX = 160 };

/* A node that trails by fewer entries only keeps up, which is no progress of its restart. */
enum { USUAL_LAG_ENTRIES = 1000 };

/* One node's restart. */
struct restart {
    json_int_t id;
    char address[64];
    char started_at[32]; /* of the process that is to end */
    json_int_t goal;     /* the index to have applied; 0: not known yet */
};

static json_int_t number_of(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

static bool is_ready(const json_t *row)
{
    return strcmp(ctl_text(row, "ready"), "yes") == 0;
}

/* --- before ------------------------------------------------------------------------------------
 */

/* Such a node has no vote and serves nobody, so a lost second site does not block patching. */
static bool is_down_standby(const struct ctl_view *v, json_int_t id)
{
    const json_t *member = ctl_view_member(v, id), *row = ctl_view_node(v, id);

    return strcmp(ctl_text(member, "role"), "standby") == 0 &&
           json_is_false(json_object_get(member, "connected")) && (row == NULL || !is_ready(row));
}

/* What speaks against taking a node down now, or an empty text. */
static void objection(const struct ctl_view *v, char text[static TEXT_MAX])
{
    json_t *member;
    size_t i;

    text[0] = '\0';
    if (v->best == NULL) {
        snprintf(text, TEXT_MAX,
                 v->denied ? "the key may not see the cluster" : "no endpoint answers");
    } else if (!ctl_view_has_leader(v)) {
        snprintf(text, TEXT_MAX, "no endpoint's node leads");
    }
    json_array_foreach(json_object_get(v->best, "members"), i, member)
    {
        json_int_t id = number_of(member, "id");
        const json_t *row = ctl_view_node(v, id);

        if (text[0] != '\0') {
            return;
        }
        if (is_down_standby(v, id)) {
            continue;
        }
        if (row == NULL) {
            snprintf(text, TEXT_MAX,
                     "none of the endpoints is node %" JSON_INTEGER_FORMAT "'s, or it is down", id);
        } else if (!is_ready(row)) {
            snprintf(text, TEXT_MAX, "node %" JSON_INTEGER_FORMAT " is not ready", id);
        }
    }
}

/* Waits until nothing speaks against it; fills `v` then, for the caller to release. */
static int wait_whole(struct ctl *ctl, struct ctl_view *v)
{
    uint64_t deadline = ctl_now_ms() + ctl->options.timeout_ms;
    char text[TEXT_MAX];

    for (;;) {
        ctl_view_take(ctl, v);
        objection(v, text);
        if (text[0] == '\0') {
            return CTL_OK;
        }
        bool denied = v->denied && v->best == NULL;
        ctl_view_release(v);
        if (denied || ctl_now_ms() >= deadline) {
            return ctl_fail(denied ? CTL_CREDENTIALS : CTL_UNAVAILABLE,
                            "no node is restarted while not all are ready: %s", text);
        }
        ctl_pause_ms(LOOK_EVERY_MS);
    }
}

/* A node of this release ignores older peers. Below FEATURE_LEVEL_MIN it serves nothing, and raises
 * the level for good if it becomes the leader. */
static int check_age(const struct ctl_view *v)
{
    const char *remedy =
        "so no node was restarted. First upgrade to " FLORIN_OLDEST_PEER ", with that release's "
        "florinctl and manual. Or take a backup, stop every node, install this release, and start "
        "them; see docs/operating/old-data.md";
    json_t *member;
    size_t i;

    if (number_of(v->best, "feature_level") < FEATURE_LEVEL_MIN) {
        return ctl_fail(CTL_REFUSED, "the cluster is below feature level %d, %s", FEATURE_LEVEL_MIN,
                        remedy);
    }
    json_array_foreach(json_object_get(v->best, "members"), i, member)
    {
        const char *version = ctl_text(member, "version");

        if (version[0] != '\0' && strverscmp(version, FLORIN_OLDEST_PEER) < 0) {
            return ctl_fail(CTL_REFUSED, "node %lld runs version %s, %s", number_of(member, "id"),
                            version, remedy);
        }
    }
    return CTL_OK;
}

/* The members' ids, the leader's last. */
static size_t order(const struct ctl_view *v, json_int_t ids[static CONFIG_MEMBERS_MAX])
{
    json_int_t leader = number_of(v->best, "leader");
    size_t n = 0, i;
    json_t *member;

    json_array_foreach(json_object_get(v->best, "members"), i, member)
    {
        json_int_t id = number_of(member, "id");

        if (id != leader && n < CONFIG_MEMBERS_MAX - 1) {
            ids[n++] = id;
        }
    }
    ids[n++] = leader;
    return n;
}

static size_t count_voters(const struct ctl_view *v)
{
    size_t n = 0, i;
    json_t *member;

    json_array_foreach(json_object_get(v->best, "members"), i, member)
    {
        n += ctl_text_is(member, "role", "voter");
    }
    return n;
}

/* Leadership goes elsewhere, if it is here; several may stand by, whoever takes it is fine. */
static int hand_over(struct ctl *ctl, json_int_t id)
{
    struct ctl_wait wait = ctl_wait_begin(ctl, CTL_WAIT_IDLE_MS);
    bool said = false;

    for (;;) {
        struct ctl_reply reply = {0};
        struct ctl_view v;
        int rc = wait_whole(ctl, &v);
        bool leads = rc == CTL_OK && number_of(v.best, "leader") == id;

        ctl_view_release(&v);
        if (rc != CTL_OK || !leads) {
            return rc;
        }
        if (!ctl_wait_goes_on(&wait, (struct ctl_work){0})) {
            return ctl_fail(CTL_UNAVAILABLE,
                            "node %" JSON_INTEGER_FORMAT " still leads; nothing was restarted", id);
        }
        if (!said) {
            ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": leads; handing over", id);
            said = true;
        }
        ctl->expected = "transfer_refused"; /* nobody took over in time: once more */
        rc = ctl_call(ctl, "/v1/cluster/transfer", json_object(), &reply);
        ctl->expected = NULL;
        if (rc != CTL_OK && !ctl_is_problem(&reply, "transfer_refused")) {
            ctl_reply_release(&reply);
            return rc;
        }
        ctl_reply_release(&reply);
        ctl_pause_ms(LOOK_EVERY_MS);
    }
}

/* --- the operator's command ---------------------------------------------------------------------
 */

/* An address comes from the cluster and goes into a shell: only what an address is made of. */
static bool is_address(const char *text)
{
    for (const char *c = text; *c != '\0'; c++) {
        if (!isalnum((unsigned char)*c) && strchr(".:-[]_", *c) == NULL) {
            return false;
        }
    }
    return text[0] != '\0';
}

/* The template with {id} and {address} filled in; false when it does not fit. */
static bool fill(const char *template, const struct restart *r, char out[static COMMAND_MAX])
{
    size_t len = 0;

    while (*template != '\0') {
        char piece[72] = {*template, '\0'};

        if (strncmp(template, "{id}", 4) == 0) {
            snprintf(piece, sizeof piece, "%" JSON_INTEGER_FORMAT, r->id);
            template += 4;
        } else if (strncmp(template, "{address}", 9) == 0) {
            snprintf(piece, sizeof piece, "%s", r->address);
            template += 9;
        } else {
            template++;
        }
        if (len + strlen(piece) >= COMMAND_MAX) {
            return false;
        }
        len += (size_t)snprintf(out + len, COMMAND_MAX - len, "%s", piece);
    }
    out[len] = '\0';
    return len > 0;
}

/* The command may patch a whole host, and shows no progress, so only an option limits it. */
static int run(struct ctl *ctl, const struct restart *r)
{
    struct ctl_wait wait = ctl_wait_begin(ctl, UINT64_MAX);
    char command[COMMAND_MAX], *argv[] = {(char *)"sh", (char *)"-c", command, NULL};
    int status = -1;
    pid_t pid;

    if (!fill(ctl->options.restart_command, r, command)) {
        return ctl_fail(CTL_USAGE, "--restart-command is empty or too long");
    }
    ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": %s", r->id, command);
    bool runs = posix_spawn(&pid, "/bin/sh", NULL, NULL, argv, environ) == 0;

    while (runs && !process_ends_within(pid, COMMAND_LOOK_MS, &status)) {
        if (!ctl_wait_goes_on(&wait, (struct ctl_work){0})) {
            process_visit(pid, SIGKILL);
            return ctl_fail(CTL_UNAVAILABLE,
                            "node %lld: the command ran out of time, and was killed. Look at the "
                            "node, then give this command again",
                            r->id);
        }
    }
    if (status == -1 || !WIFEXITED(status) || WEXITSTATUS(status) != 0) {
        return ctl_fail(CTL_REFUSED,
                        "node %" JSON_INTEGER_FORMAT ": the command ended with %s%d; look at the "
                        "node, then give this command again",
                        r->id, WIFSIGNALED(status) ? "signal " : "",
                        WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    }
    return CTL_OK;
}

/* --- after --------------------------------------------------------------------------------------
 */

/* True when the node is back; else what it lacks. */
static bool is_back(const struct ctl_view *v, struct restart *r, char text[static TEXT_MAX])
{
    const json_t *row = ctl_view_node(v, r->id);

    if (row == NULL) {
        snprintf(text, TEXT_MAX, "does not answer");
    } else if (strcmp(ctl_text(row, "started_at"), r->started_at) == 0) {
        snprintf(text, TEXT_MAX, "still runs as the process that started at %s", r->started_at);
    } else if (!is_ready(row)) {
        snprintf(text, TEXT_MAX, "is up, and not ready");
    } else if (!ctl_view_has_leader(v)) {
        snprintf(text, TEXT_MAX, "is ready; no endpoint's node leads");
    } else {
        if (r->goal == 0) {
            r->goal = number_of(v->best, "commit_index");
        }
        snprintf(text, TEXT_MAX,
                 "has applied entry %" JSON_INTEGER_FORMAT "; %" JSON_INTEGER_FORMAT
                 " was committed when it came back",
                 number_of(row, "applied_index"), r->goal);
        return number_of(row, "applied_index") >= r->goal;
    }
    return false;
}

/* The process that is to end may go on applying entries, which is no progress of the restart. */
static struct ctl_work work_of(const struct ctl_view *v, const struct restart *r)
{
    const json_t *row = ctl_view_node(v, r->id);
    const struct ctl_work work = ctl_view_work(v, r->id);

    if (row == NULL || strcmp(ctl_text(row, "started_at"), r->started_at) == 0) {
        return (struct ctl_work){0};
    }
    /* A node that has stored the log stays unready, and so without a goal, while it applies. */
    const json_int_t applied = number_of(row, "applied_index");
    const json_int_t goal =
        r->goal != 0 ? r->goal : number_of(v->best, "commit_index") - USUAL_LAG_ENTRIES;

    return work.stage != 0 || applied >= goal ? work
                                              : (struct ctl_work){CTL_STAGE_APPLY, applied, goal};
}

static int wait_back(struct ctl *ctl, struct restart *r)
{
    struct ctl_wait wait = ctl_wait_begin(ctl, CTL_WAIT_IDLE_MS);
    struct ctl_progress progress = {0};

    for (;;) {
        char text[TEXT_MAX];
        struct ctl_view v;
        bool back;

        ctl_view_take(ctl, &v);
        back = is_back(&v, r, text);
        const bool goes_on = ctl_wait_goes_on(&wait, work_of(&v, r));

        ctl_view_release(&v);
        if (back) {
            ctl_progress_end(&progress);
            ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": back, ready and caught up", r->id);
            return CTL_OK;
        }
        ctl_progress(&progress, "node %" JSON_INTEGER_FORMAT ": %s%s", r->id, text, wait.left);
        if (!goes_on) {
            ctl_progress_end(&progress);
            return ctl_fail(CTL_UNAVAILABLE,
                            "node %" JSON_INTEGER_FORMAT
                            " %s; no other is touched. Look at its log, then give this command "
                            "again",
                            r->id, text);
        }
        ctl_pause_ms(LOOK_EVERY_MS);
    }
}

static bool alone_answers_reports(const struct ctl_view *v, json_int_t id)
{
    bool own = false, other = false, behind = false;
    json_t *row;
    size_t i;

    json_array_foreach(v->rows, i, row)
    {
        const char *reports = ctl_text(row, "reports");

        *(number_of(row, "node") == id ? &own : &other) |= strcmp(reports, "current") == 0;
        behind |= strcmp(reports, "behind") == 0;
    }
    return own && !other && behind;
}

/* Of the report databases that are behind, the one that has indexed the most. */
static struct ctl_work indexing(const struct ctl_view *v)
{
    struct ctl_work best = {0};

    for (size_t i = 0; i < json_array_size(v->rows); i++) {
        const json_t *row = json_array_get(v->rows, i);

        if (strcmp(ctl_text(row, "reports"), "behind") == 0 &&
            number_of(row, "reports_seq") > best.done) {
            best =
                (struct ctl_work){1, number_of(row, "reports_seq"), number_of(row, "applied_seq")};
        }
    }
    return best;
}

static int wait_for_reports(struct ctl *ctl, json_int_t id)
{
    struct ctl_wait wait = ctl_wait_begin(ctl, CTL_WAIT_IDLE_MS);
    struct ctl_progress progress = {0};

    for (bool said = false;; said = true) {
        struct ctl_view v;

        ctl_view_take(ctl, &v);
        bool alone = alone_answers_reports(&v, id);
        bool goes_on = ctl_wait_goes_on(&wait, indexing(&v));

        ctl_view_release(&v);
        if (!alone) {
            ctl_progress_end(&progress);
            return CTL_OK;
        }
        if (!goes_on) {
            ctl_progress_end(&progress);
            return ctl_fail(CTL_UNAVAILABLE,
                            "only node %" JSON_INTEGER_FORMAT " answers reports, so it was not "
                            "restarted. Repeat this with a longer --wait, or restart it yourself",
                            id);
        }
        if (!said) {
            ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": waiting for another node's reports", id);
        }
        ctl_progress(&progress, "indexed %lld entries%s", (long long)wait.last.done, wait.left);
        ctl_pause_ms(LOOK_EVERY_MS);
    }
}

static int restart_one(struct ctl *ctl, json_int_t id, size_t *n_restarted)
{
    struct restart r = {.id = id};
    struct ctl_view v;
    int rc = wait_for_reports(ctl, id);

    rc = rc == CTL_OK ? hand_over(ctl, id) : rc;
    if (rc == CTL_OK) {
        rc = wait_whole(ctl, &v);
    }
    if (rc != CTL_OK) {
        return rc;
    }
    if (is_down_standby(&v, id)) {
        ctl_view_release(&v);
        ctl_say(ctl, "node %" JSON_INTEGER_FORMAT ": a standby that is down; not restarted", id);
        return CTL_OK;
    }
    ++*n_restarted;
    snprintf(r.address, sizeof r.address, "%s", ctl_text(ctl_view_member(&v, id), "address"));
    snprintf(r.started_at, sizeof r.started_at, "%s",
             ctl_text(ctl_view_node(&v, id), "started_at"));
    ctl_view_release(&v);
    if (r.started_at[0] == '\0' || !is_address(r.address)) {
        return ctl_fail(CTL_UNAVAILABLE,
                        "node %" JSON_INTEGER_FORMAT " is not a member any more, or does not say "
                        "since when it runs",
                        id);
    }
    rc = run(ctl, &r);
    return rc == CTL_OK ? wait_back(ctl, &r) : rc;
}

static int ctl_cluster_rolling_restart(struct ctl *ctl, char **args, int n_args)
{
    json_int_t ids[CONFIG_MEMBERS_MAX], sole_voter = 0;
    struct ctl_view v;
    size_t n = 0, n_restarted = 0, i;
    int rc;

    (void)args;
    (void)n_args;
    if (ctl->options.restart_command == NULL) {
        return ctl_fail(CTL_USAGE,
                        "give --restart-command CMD, such as 'ssh host{id} systemctl restart "
                        "florind': it is run for each node, with {id} and {address} filled in");
    }
    rc = wait_whole(ctl, &v);
    if (rc == CTL_OK) {
        rc = check_age(&v);
        n = order(&v, ids);
        /* A sole voter is the leader, and so the last. No node could take over from it. */
        if (count_voters(&v) == 1) {
            sole_voter = ids[--n];
        }
        ctl_view_release(&v);
    }
    for (i = 0; rc == CTL_OK && i < n; i++) {
        rc = restart_one(ctl, ids[i], &n_restarted);
    }
    if (rc == CTL_OK && sole_voter != 0) {
        return ctl_fail(CTL_REFUSED,
                        "node %lld is the only voter, so no node can take over, and it was not "
                        "restarted. Restart it yourself, which pauses bets meanwhile. Or give two "
                        "standbys a vote with `florinctl cluster promote`, and repeat this",
                        sole_voter);
    }
    if (rc != CTL_OK) {
        return rc;
    }
    ctl_say(ctl, "%zu nodes restarted", n_restarted);
    return ctl->options.json ? ctl_members_show(ctl) : CTL_OK;
}

const struct ctl_command ctl_rolling_commands[] = {
    {"cluster rolling-restart", "--restart-command CMD [--wait TIME] [--max-idle TIME]", 0, 0,
     CTL_OPERATOR, ctl_cluster_rolling_restart,
     "Run CMD for each node, the leader last, substituting {id} and {address}. Each node must "
     "catch up before the next one restarts.",
     .shards = CTL_NODES_OF_ONE, .flags = CTL_WAITS},
    {0},
};
