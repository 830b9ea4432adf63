/* Tracks the withdrawals that have expired or still may; expiries.h has the contract.
 *
 * The windows are local to a node and are not stored, and no rule reads them. They are filled again
 * after a restart, and after a clock reset, which may have moved the expiries. A window that is
 * full drops its latest expiries, which a reader then gets from another pass. Readers that are far
 * behind share one window, so they can slow each other down, but miss nothing because of that.
 *
 * On a busy ledger, a window that has not moved waits up to a second between passes, because
 * opening a scan walks the memtables. A new hold lasts at least that long, so it is listed by the
 * time it expires. But a hold that a merge adopts from another shard keeps its expiry, so a reader
 * that has already passed that time never gets it. Withdrawals that never expire are not listed. */
#include "statemachine/state/expiries.h"

#include <stdlib.h>
#include <sys/param.h>

#include "statemachine/base/alloc.h"
#include "statemachine/state/index.h"
#include "statemachine/store/scan.h"

enum { STEP_ROWS = 500, SHORTEST_HOLD_MS = 1000 };

/* The longest that a hold can last, with a day to spare, because a merge can adopt a hold that was
 * dated by another shard's clock. */
#define LONGEST_HOLD_MS (UINT64_C(1000) * (HOLD_EXPIRES_S_MAX + 86400))

static int compare(const void *left, const void *right)
{
    const struct hold_expiry *a = left, *b = right;

    return a->at_ms != b->at_ms ? (a->at_ms > b->at_ms) - (a->at_ms < b->at_ms)
                                : (a->seq > b->seq) - (a->seq < b->seq);
}

/* Returns 1 with the expiry of the withdrawal `seq`, or 0 if the withdrawal never expires or has
 * been confirmed or cancelled. */
static int read_expiry(const struct state *s, uint64_t seq, struct hold_expiry *expiry,
                       struct fault *fault)
{
    struct id_space ids;
    struct record r;
    struct hold hold;

    if (state_record(s, seq, &r, fault) != 0 ||
        state_id_space(s, r.principal, r.player, &ids, fault) != 0) {
        return -1;
    }
    int rc = state_hold(s, ids, r.id, &hold, fault);

    if (rc < 1) {
        return rc;
    }
    *expiry = (struct hold_expiry){hold.expires_at_ms, seq, false};
    return hold.seq == seq && hold.closed_by == 0 && hold.expires_at_ms != HOLD_NEVER;
}

/* Removes the expiries that have ended or lie before the window, but keeps the window's bound. */
static void prune(struct expiries *e)
{
    size_t kept = 0;

    for (size_t i = 0; i < e->n; i++) {
        if (compare(&e->list[i], &e->after) > 0 &&
            (!e->list[i].ended || compare(&e->list[i], &e->last) == 0)) {
            e->list[kept++] = e->list[i];
        }
    }
    e->n = kept;
    e->n_ended = 0;
}

/* Merges from the end, where most new expiries belong. */
static void insert(struct expiries *e, struct hold_expiry *found, size_t n)
{
    size_t old = e->n;

    e->n += n;
    e->list = xreallocarray(e->list, e->n + 1, sizeof *e->list);
    qsort(found, n, sizeof *found, compare);
    while (n > 0) {
        struct hold_expiry *last = &e->list[old + n - 1];

        *last =
            old > 0 && compare(&e->list[old - 1], &found[n - 1]) > 0 ? e->list[--old] : found[--n];
    }
}

static int continue_pass(struct expiries *e, const struct state *s, struct fault *fault)
{
    struct index_key start =
        index_key(INDEX_WITHDRAWAL, slice_of(NULL), slice_of(NULL), e->continues_seq);
    struct hold_expiry found[STEP_ROWS];
    struct slice key, value;
    struct scan scan;
    const uint64_t began_seq = e->continues_seq;
    size_t n = 0;
    int rc = 0;

    scan_open_part(&scan, &s->layers, TABLE_INDEX, (struct slice){start.bytes, INDEX_NAMES_BYTES},
                   (struct slice){start.bytes, INDEX_KEY_BYTES}, STEP_ROWS);
    for (unsigned rows = 0; rows < STEP_ROWS; rows++) {
        rc = scan_next(&scan, &key, &value, fault);
        if (rc < 0) {
            break;
        }
        if (rc == 0 || index_position(key) <= e->covered_seq) {
            e->covered_seq = e->top_seq;
            e->continues_seq = 0;
            break;
        }
        rc = read_expiry(s, index_position(key), &found[n], fault);
        if (rc < 0) {
            break;
        }
        e->continues_seq = index_position(key);
        n += rc == 1 && expiries_cover(e, found[n]);
    }
    scan_close(&scan);
    if (rc < 0) {
        /* A query that was paused (store/slow_reads.h) repeats this same step. Its kept reads then
         * let it finish. */
        e->continues_seq = began_seq;
        return -1;
    }
    insert(e, found, n);
    return 0;
}

/* Whether no new pass is needed yet. Opening a scan walks the memtables, so a busy ledger gets only
 * one pass a second. A new hold lasts at least that long, so it is listed by the time it
 * expires. */
static bool is_current(const struct expiries *e, const struct state *s)
{
    return e->continues_seq == 0 &&
           (e->covered_seq == s->seq || s->clock_ms - e->top_ms < SHORTEST_HOLD_MS);
}

bool expiries_cover(const struct expiries *e, struct hold_expiry last)
{
    return compare(&e->after, &last) <= 0 &&
           (e->last.at_ms == UINT64_MAX || compare(&last, &e->last) < 0);
}

/* Empties the window and starts it at `after`, if a clock reset has changed the expiries, or if the
 * window does not cover `after` and no pass is under way. */
static void move_window(struct expiries *e, const struct state *s, struct hold_expiry after)
{
    uint64_t reset_ms = s->n_resets > 0 ? s->resets[s->n_resets - 1].to_ms : 0;

    if (reset_ms != e->reset_ms || (!expiries_cover(e, after) && e->continues_seq == 0)) {
        *e = (struct expiries){after, {.at_ms = UINT64_MAX}, e->list, .reset_ms = reset_ms};
    }
}

struct expiries *expiries_window(struct expiry_windows *all, const struct state *s,
                                 uint64_t ledger_ms, struct hold_expiry last)
{
    const struct hold_expiry oldest = {.at_ms = ledger_ms - MIN(ledger_ms, EXPIRIES_RECENT_MS)};

    move_window(&all->recent, s, oldest);
    all->recent.after.at_ms = MAX(all->recent.after.at_ms, oldest.at_ms);
    if (expiries_cover(&all->recent, last)) {
        return &all->recent;
    }
    move_window(&all->other, s, last);
    return &all->other;
}

int expiries_update(struct expiries *e, const struct state *s, uint64_t ledger_ms, size_t n_max,
                    struct fault *fault)
{
    struct index_progress progress;

    if (e->n_ended + expiries_after(e, e->after) > e->n / 2) {
        prune(e);
    }
    if (s->level < FEATURE_LEVEL_2 || is_current(e, s)) {
        return 1;
    }
    if (index_progress(s, &progress, fault) != 0) {
        return -1;
    }
    if (!index_is_complete(&progress)) {
        return 1;
    }
    if (e->top_seq == 0 && e->after.at_ms > LONGEST_HOLD_MS) {
        uint64_t too_old_seq = s->seq;

        if (state_seq_at(s, e->after.at_ms - LONGEST_HOLD_MS, &too_old_seq, fault) != 0) {
            return -1;
        }
        e->covered_seq = too_old_seq;
    }
    if (e->continues_seq == 0) {
        e->top_seq = s->seq;
        e->top_ms = ledger_ms;
        e->continues_seq = s->seq + 1;
    }
    int rc = continue_pass(e, s, fault);

    if (e->n > n_max) {
        e->n = n_max;
        e->last = e->list[n_max - 1];
    }
    return rc != 0 ? -1 : is_current(e, s);
}

size_t expiries_after(const struct expiries *e, struct hold_expiry last)
{
    size_t low = 0;

    for (size_t high = e->n; low < high;) {
        size_t middle = low + (high - low) / 2;

        if (compare(&e->list[middle], &last) <= 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

int expiries_stands(struct expiries *e, const struct state *s, size_t index, struct fault *fault)
{
    struct hold_expiry *known = &e->list[index], now = {0};

    if (known->ended) {
        return 0;
    }
    int rc = read_expiry(s, known->seq, &now, fault);

    if (rc < 0) {
        return -1;
    }
    known->ended = rc == 0 || now.at_ms != known->at_ms;
    e->n_ended += known->ended;
    return !known->ended;
}
