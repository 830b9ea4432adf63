/* The store on LMDB: its functions, and commits as a whole. Opening is in store_lmdb_open.c.
 *
 * Guarantees: a commit is one LMDB transaction, synced before it returns (never NOSYNC, MAPASYNC or
 * WRITEMAP: a power cut may not cost the database); what a long one puts on the disk before that
 * (store_lmdb_early.c) counts from then on only. Reads go through one read transaction that
 * store_renew moves to the newest commit; so what they show never changes in between, and LMDB
 * keeps the pages they need while the checkpointer writes.
 *
 * LMDB has no checksums, so each record has one of ours (store_lmdb_record.c), and the pages that
 * an answer or a write depends on are checked (store_lmdb_proof.h). Damage is a fault, and never an
 * answer.
 *
 * Tables that are written anywhere are kept in sorted runs (store_lmdb_runs.c), all others in one
 * tree.
 *
 * Flags: MDB_NOTLS lets the loop thread hold its read transaction while another thread writes.
 * MDB_NORDAHEAD: most reads are for single random keys (is this id taken?), for which reading ahead
 * would only push useful pages out of memory once the store is larger than it. */
#include "statemachine/store/lmdb/store_lmdb.h"

#include <stdlib.h>

#include "statemachine/store/changes.h"
#include "statemachine/base/alloc.h"
#include "statemachine/base/failpoint.h"
#include "statemachine/store/lmdb/store_hints.h"
#include "statemachine/store/lmdb/store_lmdb_early.h"

enum { MERGED_TO_A_PAGE = 16 }; /* rows */

static int lmdb_get(void *impl, enum store_table table, struct slice key, struct slice *value,
                    struct fault *fault)
{
    struct store_lmdb *s = impl;

    if (s->absent[table] || store_early_hides(s, table, key)) {
        return 0;
    }
    return store_lmdb_runs_of(table) < 0
               ? store_tree_get(s, table, &s->trees[table], key, value, fault)
               : store_runs_get(s, table, key, value, fault);
}

static int lmdb_seek(void *impl, enum store_table table, struct slice key, struct slice *found,
                     struct slice *value, struct fault *fault)
{
    struct store_lmdb *s = impl;
    int rc;

    if (s->absent[table]) {
        return 0;
    }
    rc = store_lmdb_runs_of(table) < 0
             ? store_tree_seek(s, table, &s->trees[table], key, found, value, fault)
             : store_runs_seek(s, table, key, found, value, fault);
    return rc == 1 && store_early_hides(s, table, *found) ? 0 : rc;
}

/* Without room, what the commit took of the disk's last is given back. */
static int commit_failed(struct store_lmdb *s, int rc)
{
    if (rc == STORE_NO_ROOM) {
        store_lmdb_fit(s, true);
    }
    return rc;
}

/* All that was not put early. */
static int put_all(struct store_lmdb *s, MDB_txn *txn, const struct store_early *early,
                   struct fault *fault)
{
    size_t done, of_table;
    int rc = 0;

    for (done = 0; done < early->n && rc == 0; done += of_table) {
        const struct store_write *first = &early->writes[done];
        int runs = store_lmdb_runs_of(first->table);

        of_table = store_early_of_table(first, early->n - done);
        if (store_lmdb_is_folded(first->table)) {
            rc = store_fold_commit(s, txn, first, of_table, &early->runs[runs - MERGED_TABLES],
                                   fault);
        } else if (runs >= 0) {
            rc = store_merge_commit(s, txn, first, of_table, fault);
        } else if (first->table != TABLE_LEDGER || !early->ledger) {
            rc = store_tree_put(s, txn, first, of_table, fault);
        }
    }
    if (rc == 0 && (rc = store_early_end(early, s, txn)) != 0) {
        rc = store_lmdb_fault(s, "commit", rc, fault);
    }
    return rc;
}

/* A part of what a table's commits left to be done, on about `most` pages: 1, 0 when nothing is
 * left before the next one, -1, or STORE_NO_ROOM. */
static int fold_table(struct store_lmdb *s, MDB_txn *txn, enum store_table table, uint64_t most,
                      struct store_fold *at, struct fault *fault)
{
    int runs = store_lmdb_runs_of(table);

    if (runs < 0) {
        return 0;
    }
    return store_lmdb_is_folded(table)
               ? store_fold_some(s, txn, table, most, &at->waiting[runs - MERGED_TABLES], fault)
               : store_merge_fold(s, txn, table, most * MERGED_TO_A_PAGE, &at->plans[runs], fault);
}

/* What must be done before the next commit. Merges must keep up with what is written; what waits
 * may go on doing so, as long as there is room for more. */
static int finish(struct store_lmdb *s, MDB_txn *txn, struct store_fold *at, struct fault *fault)
{
    int rc = 0, t;

    for (t = 0; t < s->n_tables && rc >= 0; t++) {
        int runs = store_lmdb_runs_of(t);

        if (store_lmdb_is_folded(t)) {
            rc = store_fold_make_room(s, txn, t, &at->waiting[runs - MERGED_TABLES], fault);
        } else if (runs >= 0) {
            do {
                rc = store_merge_fold(s, txn, t, UINT64_MAX, &at->plans[runs], fault);
            } while (rc == 1);
        }
    }
    return rc;
}

/* Ends a commit, of which `rc` says whether all was put; `fold` is how far that comes. */
static int end_commit(struct store_lmdb *s, MDB_txn *txn, int rc, const struct store_fold *fold,
                      struct fault *fault)
{
    if (rc < 0) {
        mdb_txn_abort(txn);
        store_runs_committed(s, false);
        return commit_failed(s, rc);
    }
    FAILPOINT("store: changes put");
    rc = mdb_txn_commit(txn);
    FAILPOINT("store: committed");
    store_runs_committed(s, rc == 0);
    if (rc != 0) {
        return commit_failed(s, store_lmdb_fault(s, "commit", rc, fault));
    }
    s->fold = *fold;
    rc = store_lmdb_fit(s, false);
    if (rc != 0) { /* never "no room": it is durable, and must not be tried again */
        store_lmdb_fault(s, "commit", rc, fault);
        return -1;
    }
    return 0;
}

/* *txn is NULL after a fault. */
static int begin_write(struct store_lmdb *s, MDB_txn **txn, struct fault *fault)
{
    int rc = store_guard_renew(s, fault);

    *txn = NULL;
    if (rc != 0) {
        return rc;
    }
    rc = mdb_txn_begin(s->env, NULL, 0, txn);
    return rc == 0 ? 0 : store_lmdb_fault(s, "begin a commit", rc, fault);
}

/* A transaction of a commit. 1: it puts a part of the writes early; 0: it is the last one, and all
 * that is left is to be put. */
static int begin_commit(struct store_lmdb *s, MDB_txn **txn, struct store_early *early,
                        struct store_fold *at, struct fault *fault)
{
    int rc = begin_write(s, txn, fault);

    *at = s->fold;
    rc = rc == 0 ? finish(s, *txn, at, fault) : rc;
    return rc == 0 ? store_early_put(early, s, *txn, fault) : rc;
}

static int lmdb_commit(void *impl, const struct store_write *writes, size_t n, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct store_early early;
    struct store_fold at;
    MDB_txn *txn;
    int rc, i;

    if (n > 0 && (rc = store_lmdb_create_tables(s, writes[n - 1].table, fault)) != 0) {
        return commit_failed(s, rc);
    }
    store_early_begin(&early, s, writes, n);
    while ((rc = begin_commit(s, &txn, &early, &at, fault)) == 1) {
        rc = end_commit(s, txn, 0, &at, fault);
        if (rc != 0) {
            return rc;
        }
        FAILPOINT("store: a part put");
    }
    rc = rc == 0 ? put_all(s, txn, &early, fault) : rc;
    for (i = 0; i < FOLDED_TABLES; i++) {
        at.waiting[i].planned = false;
    }
    return end_commit(s, txn, rc, &at, fault);
}

static int lmdb_fold(void *impl, size_t most, struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct store_fold at = s->fold;
    MDB_txn *txn;
    int rc = begin_write(s, &txn, fault), more = 0, t;

    if (rc != 0) {
        return commit_failed(s, rc);
    }
    for (t = 0; t < s->n_tables && more == 0; t++) {
        more = fold_table(s, txn, t, most, &at, fault);
    }
    more = more == 0 ? store_retired_shrink(s, txn, most, fault) : more;
    rc = end_commit(s, txn, more, &at, fault);
    if (more == 1) {
        FAILPOINT("store: a part folded");
    }
    return rc == 0 ? more : rc;
}

static int lmdb_renew(void *impl, struct fault *fault)
{
    struct store_lmdb *s = impl;
    MDB_txn *newest;
    int t, rc;

    for (t = 0; t < TABLE_COUNT; t++) {
        s->trees[t].stale = true;
    }
    pthread_mutex_lock(&s->tables_lock);
    store_lmdb_set_visible(s, s->n_tables);
    rc = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &newest);
    pthread_mutex_unlock(&s->tables_lock);
    if (rc != 0) {
        return store_lmdb_fault(s, "renew the read transaction", rc, fault);
    }
    rc = free_pages_move(&s->free, s->read, newest);
    mdb_txn_abort(s->read);
    s->read = newest;
    return rc == 0 ? store_lmdb_look(s, FILE_FORMAT, fault)
                   : store_lmdb_fault(s, "the list of free pages", rc, fault);
}

static uint64_t lmdb_bytes(void *impl)
{
    struct store_lmdb *s = impl;
    MDB_envinfo info;
    MDB_stat stat;

    if (mdb_env_info(s->env, &info) != 0 || mdb_env_stat(s->env, &stat) != 0) {
        return 0;
    }
    return (uint64_t)(info.me_last_pgno + 1) * stat.ms_psize;
}

static void lmdb_close(void *impl)
{
    struct store_lmdb *s = impl;
    int t;

    for (t = 0; t < TABLE_COUNT; t++) {
        store_tree_release(&s->trees[t]);
    }
    store_runs_release(s);
    free_pages_release(&s->base_free);
    mdb_txn_abort(s->base); /* NULL is fine */
    mdb_txn_abort(s->read);
    if (!s->borrowed) {
        free_pages_release(&s->free);
        mdb_env_close(s->env);
    }
    free(s);
}

void store_lmdb_bind_reads(struct store_lmdb *s, struct store *store)
{
    store_proof_demand_order(s);
    *store = (struct store){
        .impl = s,
        .get = lmdb_get,
        .seek = lmdb_seek,
        .each = store_lmdb_each,
        .copy = store_lmdb_copy,
        .bytes = lmdb_bytes,
        .scrub = store_lmdb_scrub,
        .close = lmdb_close,
    };
}

static int lmdb_fetch(void *impl, enum store_table table, struct slice key, struct slice *value,
                      struct fault *fault)
{
    struct store_lmdb *s = impl;
    struct store_runs *r;
    uint64_t without;
    int rc = 0;

    if (s->absent[table] || !store_table_is(table, STORE_FOLDED)) {
        return lmdb_get(impl, table, key, value, fault);
    }
    r = s->runs[store_lmdb_runs_of(table)];
    without = r->lent == NULL ? 0 : (uint64_t)store_hints_without(r->lent, key) << 1;
    for (unsigned i = 0; rc == 0 && i < r->manifest.n_runs; i++) {
        unsigned slot = r->manifest.runs[i].slot;

        if ((without >> slot & 1) == 0) {
            rc = store_tree_get(s, table, &r->gets[slot], key, value, fault);
        }
    }
    return rc;
}

/* A reader of the same databases as `s`, without a transaction. */
static struct store_lmdb *new_view(const struct store_lmdb *s)
{
    struct store_lmdb *v = xcalloc(1, sizeof *v);

    v->env = s->env;
    for (int t = 0; t < TABLE_COUNT; t++) {
        v->trees[t].dbi = s->trees[t].dbi;
    }
    store_runs_share(v, s);
    v->map_bytes = s->map_bytes;
    v->map = s->map;
    v->page_bytes = s->page_bytes;
    memcpy(v->folder, s->folder, sizeof v->folder);
    memcpy(v->file, s->file, sizeof v->file);
    v->borrowed = true;
    return v;
}

static int lmdb_view(void *impl, struct store *view, struct fault *fault)
{
    struct store_lmdb *s = impl;

    pthread_mutex_lock(&s->tables_lock);
    struct store_lmdb *v = new_view(s);

    store_lmdb_set_visible(v, s->n_tables);
    int rc = mdb_txn_begin(v->env, NULL, MDB_RDONLY, &v->read);

    pthread_mutex_unlock(&s->tables_lock);
    if (rc != 0 || (rc = free_pages_count(&v->free, v->env)) != 0) {
        store_lmdb_fault(v, "begin a view", rc, fault);
    }
    if (rc != 0 || store_lmdb_look(v, FILE_FORMAT, fault) != 0) {
        lmdb_close(v);
        return -1;
    }
    store_lmdb_bind_reads(v, view);
    view->fetch = lmdb_fetch;
    view->scrub_part = store_lmdb_scrub_part;
    return 0;
}

int store_lmdb_share(void *impl, struct store *view, struct fault *fault)
{
    const struct store_lmdb *s = impl;
    struct store_lmdb *v = new_view(s);
    int rc = mdb_txn_begin(v->env, NULL, MDB_RDONLY, &v->read);

    memcpy(v->absent, s->absent, sizeof v->absent);
    v->free = s->free; /* borrowed */
    if (rc != 0) {
        store_lmdb_fault(v, "begin a view", rc, fault);
    } else if (mdb_txn_id(v->read) != mdb_txn_id(s->read)) {
        lmdb_close(v);
        return 0;
    }
    if (rc != 0 || store_lmdb_look(v, s->format, fault) != 0) {
        lmdb_close(v);
        return -1;
    }
    store_lmdb_bind_reads(v, view);
    return 1;
}

void store_lmdb_bind(struct store_lmdb *s, struct store *store)
{
    *store = (struct store){
        .impl = s,
        .get = lmdb_get,
        .seek = lmdb_seek,
        .each = store_lmdb_each,
        .commit = lmdb_commit,
        .pack = store_lmdb_pack,
        .allow_retiring = store_lmdb_allow_retiring,
        .fold = lmdb_fold,
        .copy = store_lmdb_copy,
        .bytes = lmdb_bytes,
        .view = lmdb_view,
        .share = store_lmdb_share,
        .split = store_lmdb_split,
        .renew = lmdb_renew,
        .close = lmdb_close,
    };
}
