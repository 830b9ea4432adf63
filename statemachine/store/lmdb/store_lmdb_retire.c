/* Frees the inputs of a large merge a little at a time, as the store needs pages.
 *
 * LMDB keeps the pages that one transaction frees in one list, and every later commit rewrites that
 * list until it is used up. After a merge of 32 GB, that would be 64 MB for each commit. The merge
 * therefore does not free large inputs, but marks them as retired runs. Nothing reads a retired
 * run, because the merge's output has all its keys.
 *
 * While the file has few free pages, store_retired_shrink deletes the first records of the smallest
 * retired run. If a table runs short of slots, store_retired_drop frees a whole run at once. */
#include "statemachine/store/lmdb/store_lmdb_work.h"

constexpr int RECORDS_A_PAGE = 8; /* a run's blocks are sized so that eight fill a page */

void store_lmdb_allow_retiring(void *impl)
{
    struct store_lmdb *s = impl;

    s->retires = true;
}

/* Deletes the first `records` records of a run. Returns 0 or LMDB's error. If the run has no more
 * records than that, it deletes nothing and returns MDB_NOTFOUND. */
static int delete_first(const struct store_work *w, const struct store_run *run, uint64_t records)
{
    const MDB_dbi dbi = store_work_dbi(w, run->slot);
    struct read_ahead ahead = {0};
    struct store_guard guard;
    MDB_cursor *cursor = NULL;
    MDB_val k, v;
    int rc = store_guard_begin(&guard, w->s, w->table, dbi, run->number);

    /* All pages are checked before the first deletion. That includes the page after the last
     * record, because LMDB may merge the two pages. */
    if (rc == 0) {
        rc = mdb_cursor_open(w->txn, dbi, &cursor);
    }
    for (uint64_t i = 0; rc == 0 && i <= records; i++) {
        if ((rc = mdb_cursor_get(cursor, &k, &v, MDB_NEXT)) == 0) {
            read_ahead(&ahead, k.mv_data);
            rc = store_guard_key(&guard, i < records ? store_lmdb_slice(k) : guard.until);
        }
    }
    for (uint64_t i = 0; rc == 0 && i < records; i++) {
        rc = mdb_cursor_get(cursor, &k, &v, MDB_FIRST);
        if (rc == 0) {
            rc = mdb_cursor_del(cursor, 0);
        }
    }
    mdb_cursor_close(cursor); /* NULL is fine */
    return rc;
}

/* The retired run to free next. The smallest goes first, because it gives up its slot soonest. */
struct choice {
    enum store_table table;
    unsigned at;
    uint64_t records; /* UINT64_MAX: none yet */
};

static int find_smaller(const struct store_work *w, struct choice *c)
{
    int rc = 0;

    for (unsigned i = 0; i < w->m.n_retired && rc == 0; i++) {
        uint64_t records;

        rc = store_work_count(w, w->m.retired[i].slot, &records);
        if (records < c->records) {
            *c = (struct choice){w->table, i, records};
        }
    }
    return rc;
}

static int drop(struct store_work *w, unsigned at)
{
    const unsigned slot = w->m.retired[at].slot;

    w->m.retired[at] = w->m.retired[--w->m.n_retired];
    return store_work_empty(w, slot);
}

int store_retired_drop(struct store_work *w)
{
    struct choice c = {.records = UINT64_MAX};
    int rc = find_smaller(w, &c);

    return rc == 0 ? drop(w, c.at) : rc;
}

int store_retired_shrink(struct store_lmdb *s, MDB_txn *txn, uint64_t most, struct fault *fault)
{
    struct choice c = {.records = UINT64_MAX};
    struct store_work w;
    int rc = 0;

    for (int t = 0; t < s->n_tables && rc == 0 && s->base_free.listed < s->spare_pages; t++) {
        if (store_table_is(t, STORE_MERGED) && (rc = store_work_begin(&w, s, txn, t, fault)) == 0) {
            rc = find_smaller(&w, &c);
        }
    }
    if (rc != 0 || c.records == UINT64_MAX ||
        (rc = store_work_begin(&w, s, txn, c.table, fault)) != 0) {
        return rc;
    }
    rc = delete_first(&w, &w.m.retired[c.at], most * RECORDS_A_PAGE);
    rc = rc == MDB_NOTFOUND ? drop(&w, c.at) : store_work_fault(&w, rc);
    if (rc == 0) {
        rc = store_work_save(&w);
    }
    return rc == 0 ? 1 : rc;
}
