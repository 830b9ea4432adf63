/* Shows what an archive can restore, by replaying the archive as a restore would.
 *
 * With --to-seq or --to-time, only the restore of that point is checked. Otherwise every base
 * backup is unpacked and the log is replayed. The check then goes on after a damaged file, so that
 * it also finds later ranges that can still be restored. In both cases the books are verified at
 * the final point, but only if the last replay succeeds. If it fails, the ranges are listed
 * although no books were verified. Each shard is checked by itself.
 *
 * A checksum cannot show that a log entry is missing, or that the entries lead to other books than
 * the cluster had. Only a replay can, so a verification takes at least as long as the replay of a
 * restore. The archive is only read. A check of the whole archive fails if any base backup or
 * replay fails, even if a later range can be restored.
 *
 * The books are not verified at earlier points. A base backup that a replay has already passed is
 * only unpacked, and is not compared with the replayed state. Shards are not compared with each
 * other either, but a check of the whole archive fails if a shard of the deployment has no
 * directory. In a partial download, the check fails at the first needed file that was not fetched,
 * which says nothing about the archive itself. */
#include "cluster-config/ctl/backup/verify.h"

#include <stdlib.h>

#include "cluster-config/archive/choice.h"
#include "cluster-config/archive/point.h"
#include "cluster-config/ctl/backup/ctl_backup.h"

struct check {
    struct archive_target target;
    struct replay replay;
    bool at_point; /* `replay` holds the state that `restore` would give */
    json_t *found, *ranges;
};

struct archive_options archive_options_of(const struct ctl *ctl)
{
    return (struct archive_options){.shard = ctl_option(ctl, "shard"),
                                    .history = ctl_option(ctl, "history"),
                                    .identity = ctl_option(ctl, "identity"),
                                    .to_seq = ctl_option(ctl, "to-seq"),
                                    .to_time = ctl_option(ctl, "to-time")};
}

/* Makes this error the result, and prints any earlier error. Files are checked from oldest to
 * newest, and the newest error matters most to a restore. */
static void add_error(struct check *c, const struct fault *fault)
{
    const char *earlier = json_string_value(json_object_get(c->found, "breaks"));
    json_t *text = json_string(fault->text);

    if (earlier != NULL) {
        ctl_fail(CTL_REFUSED, "%s", earlier);
    }
    json_object_set_new(c->found, "verified", json_false());
    json_object_set_new(c->found, "breaks", text != NULL ? text : json_string("unreadable"));
}

/* Whether the check needed a file that a partial download has not fetched. Such a failure says
 * nothing about the archive itself. */
static bool met_placeholder(const struct check *c)
{
    return c->target.remote != NULL && c->target.remote->failure.text[0] != '\0';
}

static void add_range(struct check *c)
{
    const struct replay *r = &c->replay;
    char from[ARCHIVE_TIME_BYTES], to[ARCHIVE_TIME_BYTES];

    json_array_append_new(c->ranges, json_pack("{ss sI ss sI ss}", "history", r->base.history,
                                               "from_seq", (json_int_t)r->base.seq, "from_time",
                                               archive_time(r->base.clock_ms, from), "to_seq",
                                               (json_int_t)r->seal.seq, "to_time",
                                               archive_time(r->seal.clock_ms, to)));
}

static bool covers(const struct replay *r, const struct archive_file *base)
{
    return r->machine != NULL && strcmp(r->base.history, base->history) == 0 &&
           base->last <= r->seal.applied_index;
}

/* Goes through the bases from oldest to newest. A base that the previous replay has already passed
 * is only unpacked, to show that it is readable. Any other base starts a new replay, and so a new
 * range. */
static void check_everything(struct check *c)
{
    struct archive_bases bases;
    struct fault fault;

    if (archive_list_bases(c->target.shard_dir, c->target.history, &bases, &fault) != 0 ||
        (bases.n == 0 && choice_replay(&c->replay, &c->target, &fault) != 0)) {
        add_error(c, &fault);
    }
    for (size_t i = 0; i < bases.n; i++) {
        bool covered = covers(&c->replay, &bases.files[i]);
        struct replay other;
        struct replay *r = covered ? &other : &c->replay;

        if (!covered) {
            replay_close(r);
        }
        int rc = replay_open(r, &c->target, &bases.files[i], &fault);
        if (!covered) {
            rc = rc != 0 ? -1 : replay_run(r, &fault);
            c->at_point = rc == 0;
        }
        if (met_placeholder(c)) {
            replay_close(r);
            break;
        }
        if (rc != 0) {
            add_error(c, &fault);
        }
        if (covered || (rc != 0 && !r->unreadable)) {
            replay_close(r);
        } else {
            add_range(c);
        }
    }
    free(bases.files);
    if (c->at_point && !met_placeholder(c) && choice_check_point(&c->replay, &fault) != 0) {
        c->at_point = false;
        add_error(c, &fault);
    }
}

static void check_point(struct check *c)
{
    struct fault fault;

    c->at_point = choice_replay(&c->replay, &c->target, &fault) == 0;
    if (met_placeholder(c)) {
        return;
    }
    if (c->at_point) {
        add_range(c);
    } else {
        add_error(c, &fault);
    }
}

static void describe_point(struct check *c)
{
    char time[ARCHIVE_TIME_BYTES];
    struct fault fault;

    if (ctl_audit_state(c->replay.machine, &c->replay.seal, c->found, &fault) != 0) {
        add_error(c, &fault);
        return;
    }
    json_object_del(c->found, "node");
    json_object_set_new(c->found, "time", json_string(archive_time(c->replay.seal.clock_ms, time)));
}

static void check_siblings(struct check *c, const char *dir)
{
    char path[ARCHIVE_PATH_MAX];
    struct shard_names names;
    struct fault fault;

    shard_names_read(c->replay.machine, &names);
    for (unsigned i = 0; names.n > 1 && i < names.n; i++) {
        archive_path(path, "%s/" ARCHIVE_SHARD_PREFIX "%s", dir, names.all[i]);
        if (!archive_is_directory(path)) {
            fault_set(&fault, "shard %s belongs to this deployment, but %s is missing",
                      names.all[i], path);
            add_error(c, &fault);
        }
    }
}

static int show(struct ctl *ctl, const struct check *c)
{
    static const char *const columns[] = {"history", "from_seq", "from_time",
                                          "to_seq",  "to_time",  NULL};

    if (ctl->options.json) {
        json_object_set(c->found, "ranges", c->ranges);
    } else if (json_array_size(c->ranges) > 0) {
        ctl_show_rows(c->ranges, columns);
        ctl_say(ctl, "%s", "");
    }
    return ctl_show_verified(ctl, c->found, "");
}

static int verify_shard(struct ctl *ctl, const char *dir, const struct archive_options *options)
{
    struct check c = {0};
    struct fault fault;

    if (archive_target_read(&c.target, dir, options, &fault) != 0) {
        return ctl_fail(CTL_USAGE, "%s", fault.text);
    }
    const char *shard = strrchr(c.target.shard_dir, '/') + 1 + strlen(ARCHIVE_SHARD_PREFIX);
    c.found = json_pack("{sb ss}", "verified", true, "shard", shard);
    c.ranges = json_array();
    bool whole = options->to_seq == NULL && options->to_time == NULL;
    if (whole) {
        check_everything(&c);
    } else {
        check_point(&c);
    }
    if (met_placeholder(&c)) {
        c.at_point = false;
        add_error(&c, &c.target.remote->failure);
    } else {
        for (size_t i = 0; i < c.replay.n_warnings; i++) {
            ctl_fail(CTL_OK, "warning: %s", c.replay.warnings[i].text);
        }
    }
    if (c.at_point) {
        describe_point(&c);
    }
    if (c.at_point && whole && ctl_option(ctl, "shard") == NULL) {
        check_siblings(&c, dir);
    }
    replay_close(&c.replay);
    int rc = show(ctl, &c);
    json_decref(c.ranges);
    json_decref(c.found);
    return rc;
}

int archive_verify(struct ctl *ctl, const char *dir)
{
    struct archive_options options = archive_options_of(ctl);
    /* Each shard has its own histories and numbers. */
    bool names_one = options.shard != NULL || options.history != NULL ||
                     (options.to_seq != NULL && strcmp(options.to_seq, "latest") != 0);
    struct archive_listing shards = {0};
    struct fault ignored;
    int worst = CTL_OK;

    if (names_one || archive_list_shards(dir, &shards, &ignored) != 0 || shards.n < 2) {
        archive_listing_release(&shards);
        return verify_shard(ctl, dir, &options);
    }
    for (size_t i = 0; i < shards.n && worst != CTL_USAGE; i++) {
        options.shard = shards.entries[i]->d_name + strlen(ARCHIVE_SHARD_PREFIX);
        ctl_say(ctl, "shard %s:", options.shard);
        int rc = verify_shard(ctl, dir, &options);
        if (worst == CTL_OK) {
            worst = rc;
        }
    }
    archive_listing_release(&shards);
    return worst;
}
