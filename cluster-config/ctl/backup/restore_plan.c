/* Makes a restore plan. The point of each shard and the new generation are chosen once, here, so
 * that every node is restored to the same state.
 *
 *   1. Find each wanted shard's point, by replaying its archive or opening its backup. Verify the
 *      books at that point, unless --verify-later is given.
 *   2. Compare the shards with the home shard's shard map at its point. A plan of the whole
 *      deployment must have every shard of the map. A shard that the map lacks is dropped only with
 *      --abandon, because its players and their money are lost.
 *   3. Choose a generation later than any that the source has, and write the plan.
 *
 * Step 2 is skipped if the plan has no home shard, as with `--shard eu`. Each shard's point is
 * found separately, so restored shards may disagree with each other until `florinctl shard repair`
 * is run.
 *
 * Where --history names no history for a shard, choice.h chooses one. That choice must pass
 * choice_check_opened, so that the plan does not repeat an earlier restore's mistake. The choice is
 * also refused if the operator has rejected the history's generation for another shard, by naming
 * an earlier one. That generation may be a rehearsal's, because a rehearsal gives all shards the
 * same generation.
 *
 * In a directory of backups, a file that cannot be opened as a backup is skipped with a warning,
 * and two backups of one shard are refused.
 *
 * Most functions that return int give 0, or -1 with the planner's fault. write_plan, conclude and
 * the command itself return an exit code. */
#include "cluster-config/ctl/backup/restore_plan.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "cluster-config/archive/choice.h"
#include "cluster-config/archive/plan.h"
#include "cluster-config/archive/point.h"
#include "cluster-config/ctl/backup/ctl_backup.h"
#include "cluster-config/ctl/backup/verify.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/split.h"

struct planner {
    struct ctl *ctl;
    const char *source;
    struct archive_options options;
    struct archive_remote *remote; /* or NULL */
    bool verify_later;             /* no books are verified, and a backup is not read whole */
    struct plan plan;
    uint64_t known_generation; /* the latest that the source has */
    struct shard_names held;   /* the shards that the source has */
    struct shard_names map;    /* the home shard's map at its point; empty if home is not planned */
    struct fault fault;
    bool is_usage_error;
};

static void note_generation(struct planner *p, const char *cluster)
{
    p->known_generation = MAX(p->known_generation, generation_of(slice_of(cluster)));
}

static int note_held(struct planner *p, const char *shard)
{
    if (shard_names_has(&p->held, shard)) {
        return fault_set(&p->fault, "%s has two backups of shard %s; keep one there", p->source,
                         shard);
    }
    if (p->held.n == SHARDS_MAX) {
        return fault_set(&p->fault, "%s has over %d shards", p->source, SHARDS_MAX);
    }
    snprintf(p->held.all[p->held.n++], sizeof p->held.all[0], "%s", shard);
    return 0;
}

static bool is_abandoned(const struct planner *p, const char *shard)
{
    const char *given;

    for (size_t i = 0; (given = ctl_option_at(p->ctl, "abandon", i)) != NULL; i++) {
        if (strcmp(given, shard) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_wanted(const struct planner *p, const char *shard)
{
    return !is_abandoned(p, shard) &&
           (p->options.shard == NULL || strcmp(p->options.shard, shard) == 0);
}

static int add_point(struct planner *p, const struct point *point, const char *shard,
                     const char *from)
{
    struct plan_point *added = &p->plan.points[p->plan.n];
    json_t *found = json_object();
    int rc = p->verify_later ? 0 : ctl_audit_state(point->machine, &point->seal, found, &p->fault);

    json_decref(found);
    if (rc != 0) {
        return point->replay.machine != NULL ? replay_doubt_base(&point->replay, &p->fault) : -1;
    }
    if (!p->verify_later) {
        memcpy(added->verified, point_backup_digest(point), HASH_BYTES);
    }
    added->seal = point->seal;
    added->base_index = p->remote != NULL ? point->replay.base.last : 0;
    snprintf(added->shard, sizeof added->shard, "%s", shard);
    snprintf(added->from, sizeof added->from, "%s", from);
    p->plan.n++;
    if (strcmp(shard, SHARD_HOME_NAME) == 0) {
        shard_names_read(point->machine, &p->map);
    }
    return 0;
}

/* ---- an archive ---- */

/* Returns the history that the operator has named for the shard, or NULL. The last `--history NAME`
 * or `--history SHARD=NAME` wins. */
static const char *history_of(const struct planner *p, const char *shard)
{
    const char *given, *found = NULL;

    for (size_t i = 0; (given = ctl_option_at(p->ctl, "history", i)) != NULL; i++) {
        struct slice name = slice_of(given);

        if (strchr(given, '=') == NULL || slice_is(slice_cut(&name, '='), shard)) {
            found = name.base;
        }
    }
    return found;
}

static uint64_t generation_of_history(const char *history)
{
    const char *cluster = archive_history_cluster(history);

    return cluster == NULL ? 0 : generation_of(slice_of(cluster));
}

/* Whether the operator has rejected `generation` for this shard: the shard's archive has that
 * generation, but --history names a history of an earlier one. */
static bool has_passed_over(const struct planner *p, const char *shard, uint64_t generation)
{
    const char *named = history_of(p, shard);
    struct archive_listing histories;
    char path[ARCHIVE_PATH_MAX];
    struct fault ignored;
    bool found = false;

    if (named == NULL || generation_of_history(named) >= generation) {
        return false;
    }
    (void)archive_list_histories(
        archive_path(path, "%s/" ARCHIVE_SHARD_PREFIX "%s", p->source, shard), &histories,
        &ignored);
    for (size_t i = 0; i < histories.n; i++) {
        found |= generation_of_history(histories.entries[i]->d_name) == generation;
    }
    archive_listing_release(&histories);
    return found;
}

/* Refuses a default history whose generation the operator has rejected for another shard. A
 * rehearsal gives all shards the same generation. A shard that has booked nothing since the
 * rehearsal began shows no overlap of histories, so its default would be the rehearsal's
 * history. */
static int check_default_history(struct planner *p, const struct replay *r)
{
    const uint64_t generation = generation_of_history(r->base.history);

    for (unsigned i = 0; r->target->history == NULL && i < p->held.n; i++) {
        if (has_passed_over(p, p->held.all[i], generation)) {
            choice_list_histories(r->target);
            return fault_set(&p->fault,
                             "the history %s has the generation that --history passes over for "
                             "shard %s, so it may be a rehearsal's. Choose this shard's history "
                             "too, with --history ID=NAME",
                             r->base.history, p->held.all[i]);
        }
    }
    return 0;
}

static int add_archived_shard(struct planner *p, const char *shard)
{
    struct archive_options options = p->options;
    struct archive_target target;
    struct point point;

    options.shard = shard;
    options.history = history_of(p, shard);
    if (archive_target_read(&target, p->source, &options, &p->fault) != 0) {
        p->is_usage_error = true;
        return -1;
    }
    if (p->remote != NULL) {
        target.remote = p->remote;
    }
    int rc = point_open_archive(&point, &target, &p->fault);

    for (size_t i = 0; i < point.replay.n_warnings; i++) {
        ctl_fail(CTL_OK, "warning: shard %s: %s", shard, point.replay.warnings[i].text);
    }
    if (rc == 0) {
        rc = check_default_history(p, &point.replay);
    }
    if (rc == 0 && (rc = choice_check_opened(&point.replay, &p->fault)) == 0) {
        rc = add_point(p, &point, shard, point.replay.base.history);
    } else {
        const struct fault cause = p->fault;

        fault_set(&p->fault, "shard %s: %s", shard, cause.text);
    }
    point_close(&point);
    return rc;
}

static int survey_shard(struct planner *p, const char *directory)
{
    struct archive_listing histories;
    char path[ARCHIVE_PATH_MAX];
    int rc = archive_list_histories(archive_path(path, "%s/%s", p->source, directory), &histories,
                                    &p->fault);

    for (size_t i = 0; i < histories.n; i++) {
        note_generation(p, archive_history_cluster(histories.entries[i]->d_name));
    }
    archive_listing_release(&histories);
    return rc != 0 ? -1 : note_held(p, directory + strlen(ARCHIVE_SHARD_PREFIX));
}

static int plan_archive(struct planner *p, const struct archive_listing *shards)
{
    const struct archive_options *o = &p->options;
    bool names_one = o->to_seq != NULL && strcmp(o->to_seq, "latest") != 0;
    char path[ARCHIVE_PATH_MAX];
    const char *given;

    for (size_t i = 0; (given = ctl_option_at(p->ctl, "history", i)) != NULL; i++) {
        int id_length = (int)strcspn(given, "=");

        names_one |= given[id_length] == '\0';
        if (given[id_length] != '\0' &&
            !archive_is_directory(archive_path(path, "%s/" ARCHIVE_SHARD_PREFIX "%.*s", p->source,
                                               id_length, given))) {
            return fault_set(&p->fault, "--history %s names no shard of the archive", given);
        }
    }
    if (names_one && o->shard == NULL && shards->n > 1) {
        p->is_usage_error = true;
        return fault_set(&p->fault, "each shard has its own seq and histories: add --shard ID, or "
                                    "use --to-time or --history ID=NAME");
    }
    for (size_t i = 0; i < shards->n; i++) {
        if (survey_shard(p, shards->entries[i]->d_name) != 0) {
            return -1;
        }
    }
    if (is_wanted(p, SHARD_HOME_NAME) && shard_names_has(&p->held, SHARD_HOME_NAME) &&
        add_archived_shard(p, SHARD_HOME_NAME) != 0) {
        return -1;
    }
    for (unsigned i = 0; i < p->held.n; i++) {
        const char *shard = p->held.all[i];
        bool exists = p->map.n == 0 || shard_names_has(&p->map, shard);

        if (exists && is_wanted(p, shard) && strcmp(shard, SHARD_HOME_NAME) != 0 &&
            add_archived_shard(p, shard) != 0) {
            return -1;
        }
    }
    return 0;
}

/* ---- backups ---- */

/* Whether the few reads that a plan needs succeed on a backup whose digest has not been checked.
 * The reads run in a child process, because LMDB crashes on some kinds of damage. */
static bool is_readable(struct point *point)
{
    struct shard_names names;
    struct fault ignored;
    int status;
    pid_t child = fork();

    if (child == 0) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
        _exit(point_open_backup(point, &ignored) != 0 || !shard_names_read(point->machine, &names));
    }
    return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

/* Returns 1 if the file is no whole backup. */
static int add_backup(struct planner *p, const char *path)
{
    const char *slash = strrchr(path, '/');
    struct shard_names names;
    struct point point;
    int rc = point_find_backup(&point, path, &p->fault) != 0 ||
             (!(p->verify_later && is_readable(&point)) &&
              backup_check(path, &point.seal, NULL, &p->fault) != 0) ||
             point_open_backup(&point, &p->fault) != 0;

    if (rc == 0) {
        shard_names_read(point.machine, &names);
        note_generation(p, point.seal.cluster_id);
        rc = note_held(p, names.own);
    }
    if (rc == 0 && is_wanted(p, names.own)) {
        rc = add_point(p, &point, names.own, slash != NULL ? slash + 1 : path);
    }
    point_close(&point);
    return rc;
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

/* Skips, with a warning, each file that is no whole backup. If a needed shard is then missing,
 * check_shards fails. */
static int plan_backups(struct planner *p)
{
    struct archive_listing files = {0};
    char path[ARCHIVE_PATH_MAX];
    int n = scandir(p->source, &files.entries, is_visible, alphasort);
    int rc = n < 0 ? fault_set(&p->fault, "cannot read %s: %s", p->source, strerror(errno)) : 0;

    files.n = (size_t)MAX(n, 0);
    for (size_t i = 0; rc >= 0 && i < files.n; i++) {
        rc = add_backup(p, archive_path(path, "%s/%s", p->source, files.entries[i]->d_name));
        if (rc == 1) {
            ctl_fail(CTL_OK, "warning: skipped %s", p->fault.text);
        }
    }
    archive_listing_release(&files);
    return rc < 0 ? -1 : 0;
}

/* ---- the plan ---- */

static int find_points(struct planner *p)
{
    struct archive_listing shards = {0};
    bool is_directory = archive_is_directory(p->source);
    int rc = is_directory ? archive_list_shards(p->source, &shards, &p->fault) : 0;

    if (rc == 0 && shards.n > 0) {
        rc = plan_archive(p, &shards);
    } else if (rc == 0 && archive_options_given(&p->options)) {
        p->is_usage_error = true;
        rc = fault_set(&p->fault, ARCHIVE_OPTIONS_MISPLACED);
    } else if (rc == 0) {
        rc = is_directory ? plan_backups(p) : add_backup(p, p->source);
    }
    archive_listing_release(&shards);
    return rc == 0 ? 0 : -1;
}

/* The home shard's map at its point decides which shards there are. */
static int check_shards(struct planner *p)
{
    bool is_whole = p->options.shard == NULL && archive_is_directory(p->source);

    if (p->plan.n == 0 || (is_whole && p->map.n == 0)) {
        return fault_set(&p->fault, "%s has no archive or backup of shard %s", p->source,
                         p->options.shard != NULL ? p->options.shard : SHARD_HOME_NAME);
    }
    for (unsigned i = 0; p->map.n > 0 && i < p->held.n; i++) {
        const char *shard = p->held.all[i];

        if (!shard_names_has(&p->map, shard) && !is_abandoned(p, shard)) {
            return fault_set(&p->fault,
                             "shard %s was added after that point, so its players and their money "
                             "would be dropped. Choose a later point. Or stop it for good, and "
                             "add --abandon %s",
                             shard, shard);
        }
    }
    for (unsigned i = 0; i < p->map.n; i++) {
        const char *shard = p->map.all[i];

        if (is_abandoned(p, shard)) {
            return fault_set(&p->fault, "shard %s exists at that point, so it cannot be abandoned",
                             shard);
        }
        if (is_whole && !shard_names_has(&p->held, shard)) {
            return fault_set(&p->fault,
                             "%s has nothing of shard %s. If that shard still runs, plan each of "
                             "the others with --shard ID",
                             p->source, shard);
        }
    }
    return 0;
}

static int write_plan(struct ctl *ctl, const json_t *plan, const char *out)
{
    struct ctl_partial partial;
    struct fault fault;

    if (ctl_partial_begin(&partial, out, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "no plan was written: %s", fault.text);
    }
    if (json_dumpfd(plan, partial.fd, JSON_INDENT(2)) != 0 || write(partial.fd, "\n", 1) != 1) {
        ctl_fail(CTL_USAGE, "cannot write %s: %s", out, strerror(errno));
        ctl_partial_drop(&partial);
        return CTL_USAGE;
    }
    int rc = ctl_partial_end(&partial, out, ctl->options.force, &fault);

    return rc == CTL_OK ? rc : ctl_fail(rc, "no plan was written: %s", fault.text);
}

static int conclude(struct planner *p, const char *out)
{
    static const char *const columns[] = {"shard", "cluster", "seq", "time", "from", NULL};
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    p->plan.generation = generation_next(p->known_generation, (uint64_t)now.tv_sec * 1000 +
                                                                  (uint64_t)now.tv_nsec / 1000000);
    json_t *plan = plan_to_json(&p->plan);
    int rc = json_array_size(json_object_get(plan, "shards")) == p->plan.n
                 ? write_plan(p->ctl, plan, out)
                 : ctl_fail(CTL_USAGE, "a backup's file name is not UTF-8; rename it");

    if (rc == CTL_OK && p->ctl->options.json) {
        rc = ctl_show_json(plan);
    } else if (rc == CTL_OK) {
        rc = ctl_show_rows(json_object_get(plan, "shards"), columns);
        ctl_say(p->ctl,
                "Everything after these points is lost. Copy %s%s%s to each node, and "
                "run `florinctl restore` there with --plan%s%s.",
                out, p->remote != NULL ? "" : " and ", p->remote != NULL ? "" : p->source,
                p->remote != NULL ? " and --remote" : "",
                p->verify_later ? " and --verify-later" : "");
    }
    json_decref(plan);
    return rc;
}

int ctl_restore_plan(struct ctl *ctl, char **args, int n_args)
{
    const char *out = ctl_option(ctl, "out"), *remote_name = ctl_option(ctl, "remote");
    struct archive_remote remote;
    struct planner p = {.ctl = ctl,
                        .source = args[0],
                        .remote = remote_name != NULL ? &remote : NULL,
                        .options = archive_options_of(ctl),
                        .verify_later = ctl_flag(ctl, "verify-later")};

    (void)n_args;
    if (out == NULL) {
        return ctl_fail(CTL_USAGE, "--out PLAN is missing: the file to write");
    }
    if (!ctl->options.force && access(out, F_OK) == 0) {
        return ctl_fail(CTL_USAGE, "%s exists already; --force replaces it", out);
    }
    if (p.remote != NULL && archive_remote_open(p.remote, remote_name, p.source, &p.fault) != 0) {
        return ctl_fail(CTL_REFUSED, "%s", p.fault.text);
    }
    if (strlen(p.source) > ARCHIVE_DIR_MAX || access(p.source, R_OK) != 0) {
        return ctl_fail(CTL_USAGE, "cannot read %s: %s", p.source,
                        strerror(strlen(p.source) > ARCHIVE_DIR_MAX ? ENAMETOOLONG : errno));
    }
    if (find_points(&p) != 0 || check_shards(&p) != 0) {
        return ctl_fail(p.is_usage_error ? CTL_USAGE : CTL_REFUSED, "%s", p.fault.text);
    }
    return conclude(&p, out);
}
