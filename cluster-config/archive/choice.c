#include "cluster-config/archive/choice.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "statemachine/base/ledger_time.h"

static bool is_before_target(const struct archive_file *base, const struct archive_target *t)
{
    return base->seq <= t->seq && base->clock_ms <= t->time_ms && base->last <= t->index &&
           base->last <= t->base_index;
}

static int explain_no_base(const struct archive_target *t, const struct archive_bases *bases,
                           struct fault *fault)
{
    char time[ARCHIVE_TIME_BYTES];

    if (bases->n == 0) {
        return fault_set(fault, "%s has no base backup%s", t->shard_dir,
                         t->history != NULL ? " in that history" : "");
    }
    return fault_set(fault, "the first point that can be restored is --to-seq %" PRIu64 ", at %s",
                     bases->files[0].seq, archive_time(bases->files[0].clock_ms, time));
}

/* An earlier base of the same history leads to the same state. One of another history does not. */
static int open_newest(struct replay *r, const struct archive_target *t,
                       const struct archive_bases *bases, struct fault *fault)
{
    size_t i = bases->n;
    struct fault later;

    while (i > 0 && !is_before_target(&bases->files[i - 1], t)) {
        i--;
    }
    if (i-- == 0) {
        return explain_no_base(t, bases, fault);
    }
    if (t->remote != NULL && replay_try_identity(t, &bases->files[i], fault) != 0) {
        return -1;
    }
    if (replay_open(r, t, &bases->files[i], fault) == 0) {
        return 0;
    }
    while (i > 0 && strcmp(bases->files[i - 1].history, bases->files[i].history) == 0) {
        replay_close(r);
        if (replay_open(r, t, &bases->files[--i], &later) == 0) {
            fault_set(&r->warning, "used an earlier base backup: %s", fault->text);
            return 0;
        }
    }
    return -1;
}

/* A time in the future comes from a wrong clock, and says nothing about the order. */
static int note_time(void *context, uint64_t index, uint64_t time_ms)
{
    uint64_t *latest_ms = context;

    (void)index;
    if (time_ms > *latest_ms && time_ms < (uint64_t)time(NULL) * 1000 + CLOCK_STEP_MAX_MS) {
        *latest_ms = time_ms;
    }
    return 0;
}

/* It reads two segments, because a disaster may have cut the last one short. */
static uint64_t end_ms(struct replay *r, const struct archive_file *last_base)
{
    struct archive_file last = {0};
    uint64_t latest_ms = 0;
    struct fault ignored;
    size_t n;

    note_time(&latest_ms, last_base->last, last_base->clock_ms);
    archive_last_segment(r->target->remote, r->target->shard_dir, last_base->history, &last, &n,
                         &ignored);
    replay_each_time(r, last_base->history, last.first > 2 ? last.first - 2 : 0, note_time,
                     &latest_ms);
    return latest_ms;
}

/* Histories overlap if a second archiver has uploaded to the same place. */
static int check_older_histories(struct replay *r, struct fault *fault)
{
    char ours[ARCHIVE_TIME_BYTES], theirs[ARCHIVE_TIME_BYTES];
    struct archive_bases bases;
    int rc = archive_list_bases(r->target->shard_dir, NULL, &bases, fault);

    for (size_t i = bases.n; rc == 0 && i-- > 1;) {
        const struct archive_file *base = &bases.files[i - 1];
        bool ends_history = strcmp(base->history, bases.files[i].history) != 0;
        uint64_t time_ms = ends_history ? end_ms(r, base) : 0;

        if (time_ms > r->seal.clock_ms) {
            rc = fault_set(fault,
                           "the newest history, %s, ends at %s, but %s continued until %s. Choose "
                           "one with --history NAME",
                           r->base.history, archive_time(r->seal.clock_ms, ours), base->history,
                           archive_time(time_ms, theirs));
        }
    }
    free(bases.files);
    return rc;
}

int choice_check_end(struct replay *r, struct fault *fault)
{
    const struct archive_target *t = r->target;
    struct archive_listing histories;

    if (t->history != NULL || t->seq != UINT64_MAX || t->time_ms != UINT64_MAX) {
        return 0;
    }
    int rc = archive_list_histories(t->shard_dir, &histories, fault);
    if (histories.n > 0 &&
        strcmp(histories.entries[histories.n - 1]->d_name, r->base.history) != 0) {
        fault_set(&r->warning,
                  "the newer history %s has no base backup, so its transactions are lost",
                  histories.entries[histories.n - 1]->d_name);
    }
    archive_listing_release(&histories);
    return rc != 0 ? -1 : check_older_histories(r, fault);
}

static void list_histories(struct replay *r, const struct archive_bases *bases)
{
    char time[ARCHIVE_TIME_BYTES];

    for (const struct archive_file *b = bases->files; b < bases->files + bases->n; b++) {
        if (b + 1 == bases->files + bases->n || strcmp(b->history, b[1].history) != 0) {
            fprintf(stderr, "history %s ends at %s\n", b->history,
                    archive_time(end_ms(r, b), time));
        }
    }
}

int choice_check_opened(struct replay *r, struct fault *fault)
{
    struct archive_bases bases;

    if (r->target->history != NULL || machine_reopening(r->machine)->phase == CLUSTER_OPEN) {
        return 0;
    }
    int rc = archive_list_bases(r->target->shard_dir, NULL, &bases, fault);

    if (rc == 0 && bases.n > 0 &&
        strcmp(archive_history_cluster(bases.files[0].history), r->seal.cluster_id) != 0) {
        list_histories(r, &bases);
        rc = fault_set(fault,
                       "history %s is of a restore or recovery that had not opened by seq %" PRIu64
                       ". Add --history NAME (ID=NAME in a plan of shards): this history keeps its "
                       "point and what was resent, and an earlier one can have another point",
                       r->base.history, r->seal.seq);
    }
    free(bases.files);
    return rc;
}

/* Whether some history of another shard reaches the target's time. */
static bool sibling_reaches(const struct archive_target *t, const char *directory)
{
    struct archive_target other = *t;
    struct replay reader = {.target = &other};
    struct archive_bases bases = {0};
    struct fault ignored;
    bool reaches = false;

    if (strcmp(archive_path(other.shard_dir, "%s/%s", t->dir, directory), t->shard_dir) != 0) {
        archive_list_bases(other.shard_dir, NULL, &bases, &ignored);
    }
    for (size_t i = bases.n; !reaches && i-- > 0;) {
        reaches = end_ms(&reader, &bases.files[i]) >= t->time_ms;
    }
    free(bases.files);
    replay_close(&reader);
    return reaches;
}

/* An idle shard writes no entries, so only other shards show that the archiver still ran. A later
 * history of the same cluster shows a gap instead. */
static bool may_be_idle(const struct replay *r, const struct archive_bases *bases)
{
    const char *history = r->base.history;
    struct archive_listing shards;
    struct fault ignored;
    bool found = false;

    if (r->target->time_ms == UINT64_MAX) {
        return false;
    }
    for (const struct archive_file *b = bases->files; b < bases->files + bases->n; b++) {
        if (strcmp(b->history, history) > 0 &&
            strcmp(archive_history_cluster(b->history), archive_history_cluster(history)) == 0) {
            return false;
        }
    }
    archive_list_shards(r->target->dir, &shards, &ignored);
    for (size_t i = 0; !found && i < shards.n; i++) {
        found = sibling_reaches(r->target, shards.entries[i]->d_name);
    }
    archive_listing_release(&shards);
    return found;
}

int choice_replay(struct replay *r, const struct archive_target *target, struct fault *fault)
{
    struct archive_bases bases;

    *r = (struct replay){0};
    int rc = archive_list_bases(target->shard_dir, target->history, &bases, fault);
    if (rc == 0 && (rc = open_newest(r, target, &bases, fault)) == 0) {
        r->idle_until_target = may_be_idle(r, &bases);
        rc = replay_run(r, fault);
    }
    if (rc != 0 && bases.n > 0 &&
        strcmp(bases.files[0].history, bases.files[bases.n - 1].history) != 0) {
        struct fault cause = *fault;

        fault_set(fault, "%s. `florinctl verify` lists the other histories, for --history",
                  cause.text);
    }
    free(bases.files);
    return rc != 0 ? -1 : choice_check_end(r, fault);
}
