/* Chooses the history and the base backup from which a target is restored, and replays them.
 *
 * A restore from the wrong history succeeds, and silently has other transactions than production
 * had. So a point that an overlapping history puts in doubt (history.h) is refused, and the
 * operator must name a history.
 *
 * A result can still have warnings in r->warnings, which the caller must show. For example, an idle
 * shard writes no log entries, so its archive may end before the target's time. That end is
 * accepted with a warning, but only if another shard's archive reaches the target's time.
 *
 * A refusal lists each history's last seq. If a history's last base backup has over 4,000,000
 * ledger entries, the list gives that backup's `seq` instead, because finding the last `seq` would
 * take a long replay.
 *
 * A shard that has booked nothing since the rehearsal began shows no overlap, so its latest restore
 * point would be the rehearsal's. Therefore, once the operator's --history has passed over a
 * generation for one shard, `restore-plan` does not take that generation for any other shard by
 * default. Instead it lists that other shard's histories, and asks for a `--history` for that shard
 * too. */
#include "cluster-config/archive/choice.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "cluster-config/archive/history.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/generation.h"
#include "statemachine/base/ledger_time.h"

/* Only a replay finds a history's last seq. The message of a refusal is worth that wait only if the
 * base backup has at most this many ledger entries, which is about a gigabyte. */
constexpr int LISTING_REPLAY_SEQ_MAX = 4000000;

static void explain_no_base(const struct archive_target *t, const struct archive_bases *bases,
                            struct fault *fault)
{
    char time[ARCHIVE_TIME_BYTES];

    if (bases->n == 0) {
        fault_set(fault, "%s has no base backup%s", t->shard_dir,
                  t->history != NULL ? " in that history" : "");
        return;
    }
    fault_set(fault, "the first point that can be restored is --to-seq %" PRIu64 ", at %s",
              bases->files[0].seq, archive_time(bases->files[0].clock_ms, time));
}

/* Opens `base`, or else the newest earlier base backup of the same history that can be opened. Such
 * a backup replays to the same state, whereas a backup of another history does not. If none opens,
 * the fault is that of `base`. */
static int open_base(struct replay *r, const struct archive_target *t,
                     const struct archive_bases *bases, const struct archive_file *base,
                     struct fault *fault)
{
    struct fault later;

    if (t->remote != NULL && replay_try_identity(t, base, fault) != 0) {
        return -1;
    }
    if (replay_open(r, t, base, fault) == 0) {
        return 0;
    }
    while (base > bases->files && strcmp(base[-1].history, base->history) == 0) {
        replay_close(r);
        if (replay_open(r, t, --base, &later) == 0) {
            fault_set(replay_new_warning(r), "used an earlier base backup: %s", fault->text);
            return 0;
        }
    }
    return -1;
}

/* --- the histories --- */

/* Keeps the latest time seen. A time in the future comes from a wrong clock and says nothing about
 * the order of the histories, so it is ignored. */
static int note_time(void *context, uint64_t index, uint64_t time_ms)
{
    uint64_t *latest_ms = context;

    (void)index;
    if (time_ms > *latest_ms && time_ms < (uint64_t)time(NULL) * 1000 + CLOCK_STEP_MAX_MS) {
        *latest_ms = time_ms;
    }
    return 0;
}

/* Returns the Unix time of a history's last entry, without applying any entry. The last two
 * segments are read, because a disaster may have cut the last segment short. */
static uint64_t end_ms(const struct archive_target *t, const struct archive_file *last_base)
{
    struct replay reader = {.target = t};
    struct archive_file last = {0};
    uint64_t latest_ms = 0;
    struct fault ignored;
    size_t n;

    note_time(&latest_ms, last_base->last, last_base->clock_ms);
    (void)archive_last_segment(t->remote, t->shard_dir, last_base->history, &last, &n, &ignored);
    replay_each_time(&reader, last_base->history, last.first > 2 ? last.first - 2 : 0, note_time,
                     &latest_ms);
    replay_close(&reader);
    return latest_ms;
}

static bool wants_latest(const struct archive_target *t)
{
    return t->seq == UINT64_MAX && t->time_ms == UINT64_MAX;
}

/* Lists the histories that have a base backup, with the end times that history.h needs. `chosen`
 * names the history that has the point. The result borrows `bases`, and the caller frees its
 * `all`. */
static struct histories read_histories(const struct archive_target *t,
                                       const struct archive_bases *bases, const char *chosen)
{
    struct histories list = {.all = xcalloc(bases->n + 1, sizeof *list.all)};

    for (const struct archive_file *b = bases->files; b < bases->files + bases->n; b++) {
        if (b + 1 < bases->files + bases->n && strcmp(b->history, b[1].history) == 0) {
            continue;
        }
        if (strcmp(b->history, chosen) == 0) {
            list.chosen = &list.all[list.n];
        }
        list.all[list.n++] = (struct history){b, archive_history_began_ms(b->history), 0};
    }
    for (struct history *h = list.all; list.chosen != NULL && h < list.all + list.n; h++) {
        if (history_needs_end(&list, h, wants_latest(t))) {
            h->ended_ms = end_ms(t, h->last_base);
        }
    }
    return list;
}

/* Sets *seq to the history's last seq. If the history is too large to replay, or the replay fails,
 * sets *seq to the seq of the last base backup and returns false. */
static bool find_last_seq(const struct archive_target *t, const struct archive_file *last_base,
                          uint64_t *seq)
{
    struct archive_target whole = *t;
    struct replay r = {0};
    struct fault ignored;

    whole.seq = whole.time_ms = UINT64_MAX;
    bool found = last_base->seq <= LISTING_REPLAY_SEQ_MAX &&
                 replay_open(&r, &whole, last_base, &ignored) == 0 && replay_run(&r, &ignored) == 0;

    *seq = found ? r.seal.seq : last_base->seq;
    replay_close(&r);
    return found;
}

static void describe_history(const struct archive_target *t, const struct history *h)
{
    const char *name = h->last_base->history;
    char began[ARCHIVE_TIME_BYTES], ended[ARCHIVE_TIME_BYTES];
    uint64_t ended_ms = h->ended_ms != 0 ? h->ended_ms : end_ms(t, h->last_base), seq;
    bool is_exact = find_last_seq(t, h->last_base, &seq);

    fprintf(stderr, "history %s: generation %" PRIu64 ", from %s to %s, last seq %" PRIu64 "%s\n",
            name, generation_of(slice_of(archive_history_cluster(name))),
            archive_time(h->began_ms, began), archive_time(ended_ms, ended), seq,
            is_exact ? "" : " or higher");
}

static int check_overlap(const struct archive_target *t, const struct histories *list,
                         uint64_t point_ms, struct fault *fault)
{
    const struct history *other = history_overlapping(list, point_ms);

    if (other == NULL) {
        return 0;
    }
    const struct history *older = other < list->chosen ? other : list->chosen;
    const struct history *newer = other < list->chosen ? list->chosen : other;

    describe_history(t, older);
    describe_history(t, newer);
    return fault_set(fault,
                     "the histories %s and %s overlap: two generations were live at the same time. "
                     "A rehearsal has the later generation, so the newer history may not be "
                     "production's. Choose one with --history NAME (ID=NAME in a plan of shards)",
                     older->last_base->history, newer->last_base->history);
}

/* For a target that is the archive's end. The newest history has the latest point only if no older
 * history has later entries. Later entries of the same generation are an error. Later entries of
 * another generation have already passed check_overlap, so they count as clock skew and give only a
 * warning. */
static int check_latest(struct replay *r, const struct histories *list, struct fault *fault)
{
    const struct history *twin = history_outlasting(list, r->seal.clock_ms, true);
    const struct history *predecessor = history_outlasting(list, r->seal.clock_ms, false);
    char ours[ARCHIVE_TIME_BYTES], theirs[ARCHIVE_TIME_BYTES];
    struct archive_listing names;

    archive_time(r->seal.clock_ms, ours);
    if (twin != NULL) {
        return fault_set(fault,
                         "the newest history, %s, ends at %s, but %s continued until %s. Choose "
                         "one with --history NAME",
                         r->base.history, ours, twin->last_base->history,
                         archive_time(twin->ended_ms, theirs));
    }
    if (predecessor != NULL) {
        fault_set(replay_new_warning(r),
                  "the newest history, %s, ends at %s, and %s at %s. That is taken for clock skew. "
                  "If the newest one is a rehearsal, choose the other with --history NAME",
                  r->base.history, ours, predecessor->last_base->history,
                  archive_time(predecessor->ended_ms, theirs));
    }
    int rc = archive_list_histories(r->target->shard_dir, &names, fault);

    if (names.n > 0 && strcmp(names.entries[names.n - 1]->d_name, r->base.history) != 0) {
        fault_set(replay_new_warning(r),
                  "the newer history %s has no base backup, so its transactions are lost",
                  names.entries[names.n - 1]->d_name);
    }
    archive_listing_release(&names);
    return rc;
}

static int check_reached(struct replay *r, const struct histories *list, struct fault *fault)
{
    if (r->target->history != NULL || list->chosen == NULL) {
        return 0;
    }
    if (check_overlap(r->target, list, r->seal.clock_ms, fault) != 0) {
        return -1;
    }
    return wants_latest(r->target) ? check_latest(r, list, fault) : 0;
}

int choice_check_point(struct replay *r, struct fault *fault)
{
    struct archive_bases bases;
    int rc = archive_list_bases(r->target->shard_dir, r->target->history, &bases, fault);

    if (rc == 0) {
        struct histories list = read_histories(r->target, &bases, r->base.history);

        rc = check_reached(r, &list, fault);
        free(list.all);
    }
    free(bases.files);
    return rc;
}

static void list_histories(const struct archive_target *t, const struct archive_bases *bases)
{
    char time[ARCHIVE_TIME_BYTES];

    for (const struct archive_file *b = bases->files; b < bases->files + bases->n; b++) {
        if (b + 1 == bases->files + bases->n || strcmp(b->history, b[1].history) != 0) {
            fprintf(stderr, "history %s ends at %s\n", b->history,
                    archive_time(end_ms(t, b), time));
        }
    }
}

void choice_list_histories(const struct archive_target *target)
{
    struct archive_bases bases;
    struct fault ignored;

    if (archive_list_bases(target->shard_dir, NULL, &bases, &ignored) == 0) {
        list_histories(target, &bases);
    }
    free(bases.files);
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
        list_histories(r->target, &bases);
        rc = fault_set(fault,
                       "history %s is of a restore or recovery that had not opened by seq %" PRIu64
                       ". Add --history NAME (ID=NAME in a plan of shards): this history keeps its "
                       "point and what was resent, and an earlier one can have another point",
                       r->base.history, r->seal.seq);
    }
    free(bases.files);
    return rc;
}

/* --- the replay --- */

/* Whether `directory` belongs to another shard than the target's, and has a history that reaches
 * the target's time. */
static bool sibling_reaches(const struct archive_target *t, const char *directory)
{
    struct archive_target other = *t;
    struct archive_bases bases = {0};
    struct fault ignored;
    bool reaches = false;

    if (strcmp(archive_path(other.shard_dir, "%s/%s", t->dir, directory), t->shard_dir) != 0) {
        (void)archive_list_bases(other.shard_dir, NULL, &bases, &ignored);
    }
    for (size_t i = bases.n; !reaches && i-- > 0;) {
        reaches = end_ms(&other, &bases.files[i]) >= t->time_ms;
    }
    free(bases.files);
    return reaches;
}

/* Whether a history that ends before the target's time may end there because its shard was idle. An
 * idle shard writes no log entries, so only another shard's archive can show that the archiver was
 * still running. If the same cluster has a later history, the shard was not idle: its archive has a
 * gap. */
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
    (void)archive_list_shards(r->target->dir, &shards, &ignored);
    for (size_t i = 0; !found && i < shards.n; i++) {
        found = sibling_reaches(r->target, shards.entries[i]->d_name);
    }
    archive_listing_release(&shards);
    return found;
}

/* The key may be right and the history wrong: the newest history is chosen, whoever has uploaded
 * it. The histories' ends are not listed, because reading them takes their keys. */
static void doubt_owner(const struct archive_bases *bases, const char *chosen, struct fault *fault)
{
    const struct fault cause = *fault;

    for (const struct archive_file *b = bases->files; b < bases->files + bases->n; b++) {
        if (b == bases->files || strcmp(b->history, b[-1].history) != 0) {
            fprintf(stderr, "history %s%s\n", b->history,
                    strcmp(b->history, chosen) == 0 ? ": the private key does not fit" : "");
        }
    }
    fault_set(fault,
              "%.330s. If another cluster has uploaded that history, choose one of the others with "
              "--history NAME (ID=NAME in a plan of shards). Otherwise add its private key",
              cause.text);
}

static int replay_from(struct replay *r, const struct archive_target *t,
                       const struct archive_bases *bases, const struct archive_file *base,
                       struct fault *fault)
{
    int rc = -1;

    if (base == NULL) {
        explain_no_base(t, bases, fault);
    } else if (open_base(r, t, bases, base, fault) == 0) {
        r->idle_until_target = may_be_idle(r, bases);
        rc = replay_run(r, fault);
    }
    if (rc == 0 || bases->n == 0 ||
        strcmp(bases->files[0].history, bases->files[bases->n - 1].history) == 0) {
        return rc;
    }
    if (base != NULL && replay_lacks_identity(fault)) {
        doubt_owner(bases, base->history, fault);
    } else {
        struct fault cause = *fault;

        fault_set(fault, "%s. `florinctl verify` lists the other histories, for --history",
                  cause.text);
    }
    return rc;
}

int choice_replay(struct replay *r, const struct archive_target *target, struct fault *fault)
{
    struct archive_bases bases;

    *r = (struct replay){0};
    if (archive_list_bases(target->shard_dir, target->history, &bases, fault) != 0) {
        free(bases.files);
        return -1;
    }
    const struct archive_file *base = history_base(&bases, target);
    struct histories list = read_histories(target, &bases, base != NULL ? base->history : "");
    /* A replay can take hours, so look for an overlap before the replay as well as after it. The
     * time of a target seq is not known yet, but is no earlier than the time of its base backup. */
    int rc =
        base == NULL || list.chosen == NULL
            ? 0
            : check_overlap(target, &list,
                            target->seq == UINT64_MAX ? target->time_ms : base->clock_ms, fault);

    if (rc == 0) {
        rc = replay_from(r, target, &bases, base, fault) != 0 ? -1 : check_reached(r, &list, fault);
    }
    free(list.all);
    free(bases.files);
    return rc;
}
