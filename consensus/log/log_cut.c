/* What a snapshot stands for is cut from the log: whole segments, oldest first, or all of them when
 * the log does not hold what the snapshot ends with.
 *
 * The manifest says what counts. A crash between any two steps leaves the log as it was before or
 * as it is after, and files that log_open removes. */
#include "consensus/log/log_private.h"

#include <assert.h>

#include "consensus/os/disk_io.h"
#include "statemachine/base/failpoint.h"

/* Takes the segment out and removes its file; the name is gone durably after a sync of names. */
static int remove_segment(struct log *log, struct log_segment *s, struct fault *fault)
{
    char name[DISK_NAME_MAX];
    int rv;

    /* The removal would leave a gap after segments that were not opened. */
    assert(log->unopened_from == 0 && log->damaged_through == 0);
    assert(s == log->segments[0] && log->n_segments > 1);
    memcpy(name, s->name, sizeof name);
    log_segment_drop(log, s);
    rv = log->disk->remove(log->disk->impl, name);
    FAILPOINT("log: old segment removed");
    return rv == 0 ? 0 : disk_fault(fault, log->disk, "removing", name, rv);
}

/* Writes the manifest for `snapshot` with what is synced now as its proof, and keeps it. */
static int store_manifest(struct log *log, const struct log_snapshot *snapshot,
                          uint64_t first_segment, struct fault *fault)
{
    struct log_segment *newest = log_newest(log);
    struct manifest m;
    int rv;

    assert(log->pending.len == 0 && log->synced == log->written);
    manifest_init(&m);
    log_snapshot_copy(&m.snapshot, snapshot);
    m.first_segment = first_segment;
    m.proof_segment = newest->number;
    m.proof_end = newest->end;
    rv = manifest_write(log->disk, &m, fault);
    if (rv == 0) {
        manifest_release(&log->manifest);
        log->manifest = m;
        return 0;
    }
    manifest_release(&m);
    return rv;
}

/* Begins the log anew behind `snapshot`. The step that decides is the manifest's rename: before
 * it the new segment is an empty one that log_open removes, after it the old ones don't count. */
static int restart(struct log *log, const struct log_snapshot *snapshot, struct fault *fault)
{
    if (log_segment_begin(log, snapshot->index + 1, true, log->segment_bytes, fault) != 0) {
        return -1;
    }
    FAILPOINT("restart: segment begun");
    if (store_manifest(log, snapshot, log_newest(log)->number, fault) != 0) {
        return -1;
    }
    FAILPOINT("restart: manifest counts");
    while (log->n_segments > 1) {
        if (remove_segment(log, log->segments[0], fault) != 0) {
            return -1;
        }
        FAILPOINT("restart: a segment removed");
    }
    pthread_mutex_lock(&log->lock);
    log->first = log->manifest.snapshot.index + 1;
    log->last = log->manifest.snapshot.index;
    pthread_mutex_unlock(&log->lock);
    log->last_term = log->manifest.snapshot.term;
    log_assert_invariants(log);
    return disk_sync_names(log->disk, fault);
}

/* Does the log hold the entry that the snapshot ends with? */
static int contains(struct log *log, const struct log_snapshot *snapshot, bool *yes,
                    struct fault *fault)
{
    uint64_t term;

    if (snapshot->index < log->first) { /* it begins right behind the snapshot there was */
        *yes = snapshot->term == log->manifest.snapshot.term;
        return 0;
    }
    *yes = false;
    if (snapshot->index > log->last) {
        return 0;
    }
    if (log_read_term(log, snapshot->index, &term, fault) != 0) {
        return -1;
    }
    *yes = term == snapshot->term;
    return 0;
}

static int set_snapshot(struct log *log, const struct log_snapshot *snapshot, struct fault *fault)
{
    bool contained;

    if (snapshot->index == 0 || snapshot->index < log->manifest.snapshot.index) {
        return fault_set(fault,
                         "a snapshot at %llu can't follow the one at %llu: this is a bug; report "
                         "it, and restart this node",
                         (unsigned long long)snapshot->index,
                         (unsigned long long)log->manifest.snapshot.index);
    }
    if (log_flush_and_sync(log, fault) != 0 || contains(log, snapshot, &contained, fault) != 0) {
        return -1;
    }
    return contained ? store_manifest(log, snapshot, log->manifest.first_segment, fault)
                     : restart(log, snapshot, fault);
}

int log_set_snapshot(struct log *log, const struct log_snapshot *snapshot, struct fault *fault)
{
    if (log_check(log, fault) != 0) {
        return -1;
    }
    return set_snapshot(log, snapshot, fault) == 0 ? 0 : log_break(log, fault);
}

enum {
    CUT_BYTES_MAX = 120 << 20
}; /* two segments of the default size, which are never quite full */

void log_retain(struct log *log, uint64_t index, uint64_t max_bytes)
{
    pthread_mutex_lock(&log->lock);
    log->retain_from = index;
    log->retain_bytes = max_bytes;
    pthread_mutex_unlock(&log->lock);
}

/* The bytes of the segments from `from` to before `to`. Each start of a node begins a segment, so
 * many may be short. The caller holds the lock. */
static uint64_t bytes_between(const struct log *log, const struct log_segment *from,
                              const struct log_segment *to)
{
    const uint64_t oldest = log->segments[0]->number;
    uint64_t bytes = 0;

    for (uint64_t number = from->number; number < to->number; number++) {
        bytes += MUTANT(log, MUTANT_HOLD_SEGMENTS) ? log->segment_bytes
                                                   : log->segments[number - oldest]->end;
    }
    return bytes;
}

uint64_t log_reach(struct log *log, uint64_t index, uint64_t bytes)
{
    struct log_segment *kept;
    struct log_mark mark;

    pthread_mutex_lock(&log->lock);
    if (bytes > 0 && log_index_find(&log->index, index, &kept, &mark)) {
        const struct log_run *run = log->index.runs;
        uint64_t held = bytes_between(log, run->segment, kept);

        for (; held > bytes; run++) {
            held -= bytes_between(log, run->segment, run[1].segment);
        }
        index = run->first;
    }
    pthread_mutex_unlock(&log->lock);
    return index;
}

uint64_t log_span(struct log *log, uint64_t first, uint64_t end)
{
    struct log_segment *from, *to;
    struct log_mark from_mark, to_mark;
    uint64_t bytes = 0;

    pthread_mutex_lock(&log->lock);
    if (first < end && log_index_find(&log->index, first, &from, &from_mark) &&
        log_index_find(&log->index, end, &to, &to_mark)) {
        bytes = bytes_between(log, from, to) + to_mark.offset - from_mark.offset;
    }
    pthread_mutex_unlock(&log->lock);
    return bytes;
}

void log_report_dropped(struct reporter *reporter, uint64_t index, const struct fault *why)
{
    /* The text after the semicolon asks to replace the node, which its store makes needless. */
    report(reporter, LEVEL_ERROR, "log",
           "dropped damaged log entries that were held only for others; a member that lacks them "
           "needs a snapshot transfer",
           "index=%llu why=\"%.*s\" remedy=\"check this node's disk; its store has these entries\"",
           (unsigned long long)index, (int)strcspn(why->text, ";"), why->text);
}

struct log_backlog log_backlog(struct log *log)
{
    struct log_backlog backlog = {0};
    struct log_mark mark;

    pthread_mutex_lock(&log->lock);
    struct log_segment *oldest = log->segments[0], *kept = log_newest(log);
    uint64_t last = log_index_last_in(&log->index, oldest);

    if (log->n_segments > 1 && last < log->cut_before) {
        bool needed = log->retain_from >= log->first && log->retain_from <= last;

        log_index_find(&log->index, log->cut_before, &kept, &mark);
        backlog.bytes = bytes_between(log, oldest, kept);
        backlog.removable = !needed || backlog.bytes > log->retain_bytes;
    }
    pthread_mutex_unlock(&log->lock);
    return backlog;
}

/* Oldest first, each durably before the next: a crash must not leave a gap. */
static int cut_before(struct log *log, uint64_t index, struct fault *fault)
{
    const struct log_snapshot *s = &log->manifest.snapshot;

    index = index > s->index + 1 ? s->index + 1 : index;
    pthread_mutex_lock(&log->lock);
    log->cut_before = index > log->cut_before ? index : log->cut_before;
    pthread_mutex_unlock(&log->lock);
    for (uint64_t removed = 0; removed < CUT_BYTES_MAX && log_backlog(log).removable;) {
        removed += log->segments[0]->end;
        if (remove_segment(log, log->segments[0], fault) != 0 ||
            disk_sync_names(log->disk, fault) != 0) {
            return -1;
        }
        FAILPOINT("log: removal synced");
        pthread_mutex_lock(&log->lock);
        log->first = log->index.n > 0 ? log->index.runs[0].first : log->last + 1;
        pthread_mutex_unlock(&log->lock);
    }
    return 0;
}

int log_cut_before(struct log *log, uint64_t index, struct fault *fault)
{
    if (log_check(log, fault) != 0) {
        return -1;
    }
    /* What is cut may be superseded by entries that are not synced yet: they must be first. */
    if (log_flush_and_sync(log, fault) != 0 || cut_before(log, index, fault) != 0) {
        return log_break(log, fault);
    }
    log_assert_invariants(log);
    return 0;
}

int log_restart_after(struct log *log, uint64_t index, struct fault *fault)
{
    struct log_snapshot same;
    int rv;

    if (log_check(log, fault) != 0) {
        return -1;
    }
    if (index == 0 || index != log->manifest.snapshot.index) {
        fault_set(fault,
                  "can't restart the log after %llu, the snapshot is at %llu: this is a bug; "
                  "report it, and restart this node",
                  (unsigned long long)index, (unsigned long long)log->manifest.snapshot.index);
        return log_break(log, fault);
    }
    if (log->first == index + 1 && log->last == index) {
        return 0; /* log_set_snapshot did it in its own step */
    }
    same = (struct log_snapshot){.index = 0};
    bytes_init(&same.configuration);
    bytes_init(&same.manifest);
    log_snapshot_copy(&same, &log->manifest.snapshot);
    rv = restart(log, &same, fault);
    log_snapshot_release(&same);
    return rv == 0 ? 0 : log_break(log, fault);
}
