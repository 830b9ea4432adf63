/* Decides when the remote is compared with the directory; repair.c does the comparing.
 *
 * A note of an upload does not prove that the remote still has the file. So the newest base is
 * looked for every minute, and a pass compares every file: at the start, after the newest base was
 * lost, and every six hours. A pass goes from the newest file to the oldest, so that the latest
 * restore points come back first.
 *
 * A base that arrives after the remote was emptied hides the loss of the base before. So the log
 * after each new base is compared too.
 *
 * This is part of the base job, so no file is removed while it is being compared, and the log is
 * copied meanwhile. A pass works in slices, so that it delays no base backup for long. A failure is
 * only a warning, because a key may lack the right to list and still archive. */
#include <stdlib.h>
#include <sys/param.h>

#include "cluster-config/archiver/archiver.h"

constexpr int STOP = 1;

enum {
    LOOK_EVERY_MS = 60000,
    PASS_EVERY_MS = (6 * 60 - 5) * 60000, /* leaves time to find a loss within six hours */
    PASS_AFTER_FAILURE_MS = 3600 * 1000,
    SLICE_MS = 20000,
    WARN_EVERY_MS = 86400 * 1000,
};

struct planning {
    struct bytes *pass;
    uint64_t bucket; /* the last one that was added */
    uint64_t until;  /* the log index at which the next base takes over */
};

static int plan_bucket(void *context, const struct archive_file *segment, struct fault *fault)
{
    struct planning *p = context;

    (void)fault;
    if (segment->first > p->until) {
        return STOP;
    }
    if (segment->bucket != p->bucket) {
        bytes_append(p->pass, segment, sizeof *segment);
        p->bucket = segment->bucket;
    }
    return 0;
}

/* Adds to the pass each base from `from` on, and the first segment of each bucket up to the next
 * base. */
static int extend_pass(struct archiver *a, const struct archive_bases *bases,
                       const struct archive_file *from, struct fault *fault)
{
    for (size_t i = (size_t)(from - bases->files); i < bases->n; i++) {
        const struct archive_file *base = &bases->files[i];
        const bool has_next = i + 1 < bases->n && strcmp(base[1].history, base->history) == 0;
        struct planning p = {.pass = &a->check.pass, .until = has_next ? base[1].last : UINT64_MAX};

        if (!archiver_has_present_settings(a, base->history)) {
            continue;
        }
        bytes_append(p.pass, base, sizeof *base);
        if (archive_each_segment(NULL, a->shard_dir, base->history, base->last, plan_bucket, &p,
                                 fault) < 0) {
            return -1;
        }
    }
    return 0;
}

/* Warns of a failure, and pauses the check. Returns whether the comparison has worked. */
static bool take_result(struct archiver *a, enum repair_result result, const struct fault *fault)
{
    struct remote_check *c = &a->check;
    const uint64_t now_ms = ctl_now_ms();

    if (result == REPAIR_WHOLE || result == REPAIR_LOST) {
        c->warn_at_ms = 0;
        return true;
    }
    c->resume_at_ms = now_ms + LOOK_EVERY_MS;
    if (result == REPAIR_FAILED) {
        ctl_fail(CTL_OK, "warning: shard %s: cannot mend the remote: %s", a->shard, fault->text);
        c->pass_at_ms = MIN(c->pass_at_ms, now_ms + PASS_AFTER_FAILURE_MS);
    } else if (now_ms >= c->warn_at_ms) {
        ctl_fail(CTL_OK,
                 "warning: shard %s: cannot list the remote, so a loss there would go unnoticed. "
                 "Give the archiver's key the right to list: %s",
                 a->shard, fault->text);
        c->warn_at_ms = now_ms + WARN_EVERY_MS;
    }
    return false;
}

/* Takes the pass's next directory. After a failed listing that directory stays the next one. After
 * a failed upload it is left to the next pass, so that it keeps no older file from its repair. */
static bool continue_pass(struct archiver *a)
{
    struct bytes *pass = &a->check.pass;
    enum repair_result result = REPAIR_WHOLE;
    struct archive_file first;
    struct fault fault;
    uint64_t last;

    memcpy(&first, pass->base + pass->len - sizeof first, sizeof first);
    /* The retention may have removed the file since the pass was planned. */
    if (archiver_age_s(a, &first) != UINT64_MAX) {
        result = archiver_repair(a, &first, &last, &fault);
    }
    if (result != REPAIR_NOT_LISTED) {
        pass->len -= sizeof first;
    }
    return take_result(a, result, &fault);
}

/* The base on which the archive's lag rests, or NULL. A newer one may still wait for its upload. */
static const struct archive_file *newest_uploaded(const struct archiver *a,
                                                  const struct archive_bases *bases)
{
    for (size_t i = bases->n; i-- > 0;) {
        const struct archive_file *base = &bases->files[i];

        if (base->last <= archiver_uploaded(a, base->history, true)) {
            return archiver_has_present_settings(a, base->history) ? base : NULL;
        }
    }
    return NULL;
}

/* Returns whether the pass may go on now. After a new loss it may not, so that a new base comes
 * first: that base restores sooner than a refill of the old base and its log. */
static bool look_at_base(struct archiver *a, const struct archive_file *base)
{
    struct remote_check *c = &a->check;
    const uint64_t hole = archiver_hole(a, base->history);
    struct fault fault;

    c->look_at_ms = ctl_now_ms() + LOOK_EVERY_MS;
    const enum repair_result result = archiver_find_loss(a, base, &fault);

    if (!take_result(a, result, &fault)) {
        return false;
    }
    const bool is_new_loss =
        result == REPAIR_LOST && (!c->base_is_lost || archiver_hole(a, base->history) != hole);

    c->base_is_lost = result == REPAIR_LOST;
    if (is_new_loss) {
        ctl_fail(CTL_OK, "warning: shard %s: the remote has lost the newest base backup", a->shard);
        c->pass_at_ms = 0;
    }
    return !is_new_loss;
}

/* Begins a pass if one is due. Otherwise adds the base `newest`, which may be NULL, and its log to
 * the pass, unless a pass has had that base. */
static int plan(struct archiver *a, const struct archive_bases *bases,
                const struct archive_file *newest, struct fault *fault)
{
    struct remote_check *c = &a->check;
    const bool is_new = newest != NULL && (newest->last != c->planned.last ||
                                           strcmp(newest->history, c->planned.history) != 0);

    if (is_new) {
        c->planned = *newest;
    }
    if (ctl_now_ms() < c->pass_at_ms) {
        return is_new ? extend_pass(a, bases, newest, fault) : 0;
    }
    bytes_clear(&c->pass);
    c->pass_at_ms = ctl_now_ms() + PASS_EVERY_MS;
    return extend_pass(a, bases, bases->files, fault);
}

void archiver_check_slice(struct archiver *a, const struct archive_bases *bases)
{
    struct remote_check *c = &a->check;
    const uint64_t began_ms = ctl_now_ms();
    struct fault fault;

    if (a->settings->remote == NULL || began_ms < c->resume_at_ms) {
        return;
    }
    const struct archive_file *base = newest_uploaded(a, bases);

    if (base != NULL && began_ms >= c->look_at_ms && !look_at_base(a, base)) {
        return;
    }
    if (plan(a, bases, base, &fault) != 0) {
        take_result(a, REPAIR_FAILED, &fault);
        return;
    }
    while (c->pass.len > 0 && ctl_now_ms() - began_ms < SLICE_MS && continue_pass(a)) {
    }
}

void archiver_check_latest(struct archiver *a)
{
    struct archive_bases bases = {0};
    struct fault fault;

    if (a->settings->remote == NULL) {
        return;
    }
    const int rc = archive_list_bases(a->shard_dir, NULL, &bases, &fault);
    const struct archive_file *base = newest_uploaded(a, &bases);

    if (rc != 0 || (base != NULL && extend_pass(a, &bases, base, &fault) != 0)) {
        take_result(a, REPAIR_FAILED, &fault);
    }
    while (a->check.pass.len > 0 && continue_pass(a)) {
    }
    bytes_release(&a->check.pass);
    free(bases.files);
}
