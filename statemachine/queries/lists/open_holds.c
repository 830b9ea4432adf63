/* The queues of pending withdrawals and held wins.
 *
 * Their indexes also have every past one. So a node remembers, in memory, the runs of seqs in which
 * a list has found only records that have ended for good, and later lists skip these runs. Adjacent
 * runs merge, which leaves about one for each open record. */
#include <sys/param.h>

#include "statemachine/queries/lists/step.h"
#include "statemachine/store/scan.h"

struct run {
    uint64_t low, high; /* both inclusive */
};

/* The index of the first run that reaches up to `seq`. Runs ascend and do not overlap. */
static size_t find_run(const struct bytes *ended, uint64_t seq)
{
    const struct run *runs = (const struct run *)ended->base;
    size_t low = 0;

    for (size_t high = ended->len / sizeof *runs; low < high;) {
        size_t middle = low + (high - low) / 2;

        if (runs[middle].high < seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Adds a run, and merges it with those that it overlaps. Returns the low end of the result. */
static uint64_t add_run(struct bytes *ended, struct run run)
{
    const size_t n = ended->len / sizeof run, first = find_run(ended, run.low);
    size_t end = first;

    bytes_room(ended, sizeof run);
    struct run *runs = (struct run *)ended->base;

    for (; end < n && runs[end].low <= run.high; end++) {
        run = (struct run){MIN(run.low, runs[end].low), MAX(run.high, runs[end].high)};
    }
    memmove(runs + first + 1, runs + end, (n - end) * sizeof run);
    runs[first] = run;
    ended->len = (first + 1 + n - end) * sizeof run;
    return run.low;
}

static bool has_ended(const struct bytes *ended, uint64_t seq)
{
    const size_t i = find_run(ended, seq);

    return i < ended->len / sizeof(struct run) && ((const struct run *)ended->base)[i].low <= seq;
}

static struct bytes *ended_of(struct machine *m, enum index_kind kind)
{
    if (m->ended_resets != m->state.n_resets) { /* an expired withdrawal may be pending again */
        m->ended_resets = m->state.n_resets;
        bytes_clear(&m->ended_withdrawals);
    }
    return kind == INDEX_HELD_WIN ? &m->ended_wins : &m->ended_withdrawals;
}

static bool has_prefix(const void *prefix, struct slice key)
{
    return key.len == INDEX_KEY_BYTES && memcmp(key.base, prefix, INDEX_NAMES_BYTES) == 0;
}

int step_scan_open_holds(struct step *step, enum index_kind kind, open_hold_fn *row)
{
    struct bytes *ended = ended_of(step->machine, kind);
    const struct index_key start = index_key(kind, slice_of(NULL), slice_of(NULL), 0);
    const struct slice prefix = {start.bytes, INDEX_NAMES_BYTES}, after = step->filter->cursor;
    uint64_t before = has_prefix(start.bytes, after) ? index_position(after) : UINT64_MAX;
    uint64_t run_high = 0; /* of the run that the last row belongs to, or 0 */
    struct slice key, value;
    struct scan scan;
    int rc;

    scan_open_filtered(&scan, &step->state->layers, TABLE_INDEX,
                       (struct scan_filter){has_prefix, start.bytes});
    for (;; step->n_rows++) {
        const struct index_key last = index_key(kind, slice_of(NULL), slice_of(NULL), before);
        const struct index_key next = index_key(kind, slice_of(NULL), slice_of(NULL), before - 1);

        scan_seek_within(&scan, prefix, (struct slice){next.bytes, INDEX_KEY_BYTES});
        if ((rc = scan_next(&scan, &key, &value, step->fault)) != 1) {
            break;
        }
        if (step_is_full(step)) {
            memcpy(step->cursor, last.bytes, step->cursor_len = INDEX_KEY_BYTES);
            break;
        }
        const uint64_t seq = index_position(key);
        bool is_over = has_ended(ended, seq);

        if (!is_over && (rc = row(step, seq, &is_over)) != 0) {
            break;
        }
        run_high = is_over ? MAX(run_high, seq) : 0;
        before = is_over ? add_run(ended, (struct run){seq, run_high}) : seq;
    }
    scan_close(&scan);
    return rc < 0 ? -1 : 0;
}
