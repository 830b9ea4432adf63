/* Tables whose writes wait for their place: those that bets and sessions change anywhere.
 *
 * Every bet changes a balance and a player, and those who play are spread over the whole table: a
 * commit of some ten thousand would change as many pages of the table's tree, and write them all at
 * once, while the log waits for the same disk. So a commit puts them, in the order of their keys,
 * into a run, on few pages. When FOLD_FROM runs wait they are folded into the table's own tree
 * together, since several changes then meet on a page: in many small commits, a part after each
 * commit with writes, so that they are done before the slots for runs are used up.
 *
 * Guarantees: of a key that waits, the youngest run that has it counts; of all others, the table's
 * own tree. Folding never changes what that says: records are put into the tree first, and the runs
 * are emptied with the last of them, in one commit. So what a fold has done need not be known after
 * a crash: it begins anew, with all that waits by then.
 *
 * A run that lost records is damaged: of these, older ones would count. For the same reason each
 * record says which of its run it is: one that a damaged page hides is missed, where the table's
 * own tree could only say that there is none. */
#include <assert.h>

#include "statemachine/store/lmdb/store_hints.h"
#include "statemachine/store/lmdb/store_lmdb_pour.h"
#include "statemachine/store/lmdb/store_lmdb_work.h"

enum {
    FEW_RECORDS = 256, /* need no detour */
    FOLD_FROM = 8,
};

static_assert(FOLD_FROM < FOLD_SLOTS - 1, "others can wait while these are folded");

/* All but the table's own tree. */
static unsigned count_waiting(const struct store_work *w)
{
    return w->m.n_runs - 1;
}

/* ---- the commit's part ---- */

/* A number and a place for a new run. */
static int begin_run(struct store_work *w, struct store_run *run)
{
    *run = (struct store_run){.number = w->m.next_number++};
    return store_work_find_slot(w, &run->slot);
}

/* Behind what the run has. */
static int put_records(const struct store_work *w, const struct store_write *writes, size_t n,
                       struct store_run *run)
{
    MDB_cursor *cursor;
    size_t i;
    int rc = mdb_cursor_open(w->txn, store_work_dbi(w, run->slot), &cursor);

    if (rc != 0) {
        return store_work_fault(w, rc);
    }
    for (i = 0; i < n && rc == 0; i++) {
        store_lmdb_prefetch(writes + i, n - i);
        rc = store_lmdb_put_nth(cursor, w->table, run->number, run->written + i, writes[i].key,
                                writes[i].value, MDB_APPEND);
    }
    mdb_cursor_close(cursor);
    run->written += n;
    return store_work_fault(w, rc);
}

int store_fold_put_early(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes,
                         size_t n, struct store_run *run, struct fault *fault)
{
    struct store_work w;
    int rc = store_work_begin(&w, s, txn, writes[0].table, fault);

    if (rc == 0 && run->number == 0) {
        rc = begin_run(&w, run);
        rc = rc == 0 ? store_work_save(&w) : rc; /* nobody else gets this number */
    }
    return rc == 0 ? put_records(&w, writes, n, run) : rc;
}

int store_fold_forget(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                      struct fault *fault)
{
    struct store_work w;
    int rc = store_work_begin(&w, s, txn, table, fault);

    return rc == 0 ? store_work_empty_unused(&w) : rc;
}

static int write_run(struct store_work *w, const struct store_write *writes, size_t n,
                     struct store_run run)
{
    size_t early = run.written;
    int rc = run.number == 0 ? begin_run(w, &run) : 0;

    rc = rc == 0 && early < n ? put_records(w, writes + early, n - early, &run) : rc;
    if (rc != 0) {
        return rc;
    }
    store_hints_write(w->s->runs[store_lmdb_runs_of(w->table)]->hints, run.slot - 1, run.number,
                      writes, n);
    store_work_insert(w, 0, run);
    return store_work_save(w);
}

int store_fold_commit(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes,
                      size_t n, const struct store_run *run, struct fault *fault)
{
    struct store_work w;
    int rc = store_work_begin(&w, s, txn, writes[0].table, fault);

    if (rc != 0) {
        return rc;
    }
    return n <= FEW_RECORDS && run->number == 0 && count_waiting(&w) == 0
               ? store_tree_put(s, txn, writes, n, fault)
               : write_run(&w, writes, n, *run);
}

/* ---- folding ---- */

/* The runs that take part are the oldest: from this one on, up to the table's own tree. */
static unsigned first_folded(const struct store_work *w, const struct store_progress *at)
{
    unsigned i = 0;

    while (w->m.runs[i].number > at->until) {
        i++;
    }
    return i;
}

static uint64_t records_left(const struct store_work *w, const struct store_progress *at)
{
    uint64_t left = 0;
    unsigned i;

    for (i = first_folded(w, at); i < count_waiting(w); i++) {
        left += w->m.runs[i].written - at->done[w->m.runs[i].slot];
    }
    return left;
}

/* All that waits now takes part. */
static void begin(const struct store_work *w, struct store_progress *at)
{
    *at = (struct store_progress){.until = w->m.runs[0].number};
}

/* As much as has it done when there is no room for more: each commit takes one slot. */
static void plan(const struct store_work *w, struct store_progress *at)
{
    unsigned commits = FOLD_SLOTS - w->m.n_runs;

    if (at->until == 0 && count_waiting(w) >= FOLD_FROM) {
        begin(w, at);
    }
    at->planned = true;
    at->left = at->until == 0 ? 0 : records_left(w, at) / (commits + 1) + 1;
}

/* All records are in the tree. */
static int end(struct store_work *w, struct store_progress *at)
{
    unsigned first = first_folded(w, at), i;
    int rc = 0;

    if (records_left(w, at) != 0) {
        return store_work_damage(w, "a run that waits has more or fewer records than it should");
    }
    for (i = first; i < count_waiting(w) && rc == 0; i++) {
        rc = store_work_empty(w, w->m.runs[i].slot);
    }
    if (rc != 0) {
        return rc;
    }
    store_work_remove(w, first, count_waiting(w) - first);
    *at = (struct store_progress){.planned = true};
    return store_work_save(w);
}

static int add_runs(struct store_pour *p, const struct store_work *w,
                    const struct store_progress *at)
{
    unsigned i;
    int rc = 0;

    for (i = first_folded(w, at); i < count_waiting(w) && rc == 0; i++) {
        const struct store_run *run = &w->m.runs[i];

        rc = store_pour_add_counted(p, store_work_dbi(w, run->slot), run->number,
                                    at->done[run->slot],
                                    (struct slice){(const char *)at->last, at->last_len});
    }
    return rc;
}

/* Where it goes on, once this is committed. */
static void keep_place(const struct store_pour *p, const struct store_work *w,
                       struct store_progress *at)
{
    unsigned first = first_folded(w, at), i;

    for (i = 0; i < p->n; i++) {
        at->done[w->m.runs[first + i].slot] = p->sources[i].done;
    }
    if (p->last.len > 0) {
        memcpy(at->last, p->last.base, p->last.len);
        at->last_len = p->last.len;
    }
    at->left -= p->taken < at->left ? p->taken : at->left;
}

/* So many records at most, or a few more; all of them: ends it. */
static int fold(struct store_work *w, struct store_progress *at, uint64_t most)
{
    struct store_pour p;
    int rc = store_pour_open(&p, w->s, w->txn, w->table, store_work_dbi(w, 0), 0, w->fault);

    rc = rc == 0 ? add_runs(&p, w, at) : rc;
    rc = rc == 0 ? store_pour(&p, most, UINT64_MAX) : rc;
    if (rc >= 0) {
        keep_place(&p, w, at);
    }
    store_pour_close(&p);
    return rc == 0 ? end(w, at) : rc < 0 ? rc : 0;
}

/* How many of the records change so many pages. */
static int records_on(const struct store_work *w, const struct store_progress *at, uint64_t pages,
                      uint64_t *records)
{
    MDB_stat own = {0};
    int rc = mdb_stat(w->txn, store_work_dbi(w, 0), &own);

    *records =
        own.ms_leaf_pages == 0 ? pages : pages * (records_left(w, at) / own.ms_leaf_pages + 1);
    return store_work_fault(w, rc);
}

int store_fold_some(struct store_lmdb *s, MDB_txn *txn, enum store_table table, uint64_t most,
                    struct store_progress *at, struct fault *fault)
{
    struct store_work w;
    uint64_t records;
    int rc = store_work_begin(&w, s, txn, table, fault);

    assert(most > 0);
    if (rc != 0) {
        return rc;
    }
    if (!at->planned) {
        plan(&w, at);
    }
    if (at->left == 0) {
        return 0;
    }
    rc = records_on(&w, at, most, &records);
    rc = rc == 0 ? fold(&w, at, records < at->left ? records : at->left) : rc;
    return rc == 0 ? 1 : rc;
}

int store_fold_make_room(struct store_lmdb *s, MDB_txn *txn, enum store_table table,
                         struct store_progress *at, struct fault *fault)
{
    struct store_work w;
    int rc = store_work_begin(&w, s, txn, table, fault);

    if (rc != 0 || w.m.n_runs < FOLD_SLOTS) {
        return rc;
    }
    if (at->until == 0) {
        begin(&w, at);
    }
    return fold(&w, at, UINT64_MAX);
}
