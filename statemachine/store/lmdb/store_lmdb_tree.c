/* One of LMDB's trees: reading and writing its records.
 *
 * Nothing is believed that is read: a record is whole or damage, and that a key is not there is
 * proven by the block that would hold it, or by its neighbours. These are whole, on both sides of
 * it, and follow each other: by their numbers, or by their pages (store_lmdb_proof.h). */
#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"

/* A tree's cursor, ready for its reader. LMDB's error. */
static int bind_cursor(struct store_lmdb *s, enum store_table table, struct store_tree *t)
{
    char name[STORE_NAME_BYTES];

    if (t->cursor != NULL && !t->stale) {
        return 0;
    }
    int rc = store_proof_root(s, s->read, store_runs_name_of(s, table, t->dbi, name), &t->root);

    if (rc == 0) {
        rc = t->cursor == NULL ? mdb_cursor_open(s->read, t->dbi, &t->cursor)
                               : mdb_cursor_renew(s->read, t->cursor);
    }
    t->rows.more = false;
    t->stale = rc != 0;
    return rc;
}

void store_tree_release(struct store_tree *t)
{
    if (t->cursor != NULL) {
        mdb_cursor_close(t->cursor);
    }
    store_rows_release(&t->rows);
}

static int take_nth(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                    struct slice *value, struct fault *fault)
{
    return t->counted == 0 ? 0 : store_lmdb_take_nth(s, table, value, &t->nth, fault);
}

int store_tree_take(struct store_lmdb *s, enum store_table table, struct store_tree *t, MDB_val key,
                    MDB_val stored, struct fault *fault)
{
    /* A run's records never change, so an old copy of one is as good. */
    if ((t->run == 0 && store_prove_current(s, table, key, stored, fault) != 0) ||
        (t->proves_order && store_prove_ordered(s, table, t, key, fault) != 0) ||
        store_rows_open(s, table, t->run, key, stored, &t->rows, fault) != 0) {
        return -1;
    }
    return take_nth(s, table, t, &t->rows.value, fault);
}

/* What stands before the place where `key` belongs must be whole and lower, and directly before
 * the record `after` (no base: the end), whose number is `nth`. */
static int check_before(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                        struct slice key, struct slice after, uint64_t nth, struct fault *fault)
{
    struct slice value;
    MDB_val k, v;
    int rc = mdb_cursor_get(t->cursor, &k, &v, after.base == NULL ? MDB_LAST : MDB_PREV);

    if (rc == MDB_NOTFOUND && t->counted == 0) {
        return store_prove_adjacent(s, table, t, (struct slice){NULL, 0}, after, fault);
    }
    if (rc == MDB_NOTFOUND) {
        return nth == 0 ? 0 : store_lmdb_damaged_table(s, table, "a record is missing", fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    if (store_lmdb_take(s, table, t->run, k, v, &value, fault) < 0 ||
        take_nth(s, table, t, &value, fault) != 0) {
        return -1;
    }
    if (key_compare(store_lmdb_slice(k), key) >= 0) {
        return store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    if (t->counted == 0) {
        return store_prove_adjacent(s, table, t, store_lmdb_slice(k), after, fault);
    }
    return t->nth + 1 == nth ? 0 : store_lmdb_damaged_table(s, table, "a record is missing", fault);
}

/* The ledger is mostly read in order. True if `key` follows the one that was last asked for. */
static bool follows(struct store_tree *t, struct slice key)
{
    uint64_t previous = t->last_seq, seq;

    if (key.len != sizeof seq) {
        return false;
    }
    memcpy(&seq, key.base, sizeof seq);
    t->last_seq = be64toh(seq);
    return t->last_seq == previous + 1;
}

/* True if the cursor's next record has `key`, so that no search is needed. */
static bool step_to(struct store_tree *t, struct slice key, MDB_val *found, MDB_val *value)
{
    if (mdb_cursor_get(t->cursor, found, value, MDB_NEXT) != 0) {
        return false;
    }
    read_ahead(&t->ahead, found->mv_data);
    return slice_equal(store_lmdb_slice(*found), key);
}

/* Opens the record that can hold `key`: 1, 0 if all are lower, or -1. */
static int find_record(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                       struct slice key, bool in_order, struct fault *fault)
{
    MDB_val k, v;
    uint64_t nth;
    int rc = 0;

    t->rows.more = false;
    t->checked_leaf = 0;
    if (!in_order || !step_to(t, key, &k, &v)) {
        k = store_lmdb_val(key);
        /* LMDB knows no empty key: the first of all is asked for by another name. */
        rc = mdb_cursor_get(t->cursor, &k, &v, key.len == 0 ? MDB_FIRST : MDB_SET_RANGE);
    }
    if (rc == MDB_NOTFOUND) {
        return check_before(s, table, t, key, (struct slice){NULL, 0}, t->counted, fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    if (store_tree_take(s, table, t, k, v, fault) != 0) {
        return -1;
    }
    if (key_compare(t->rows.key, key) <= 0) {
        return key_compare(t->rows.last, key) >= 0
                   ? 1
                   : store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    nth = t->nth;
    if (check_before(s, table, t, key, t->rows.last, nth, fault) != 0) {
        return -1;
    }
    t->nth = nth;
    return 1;
}

/* True if `key` lies in the rest of the open block. */
static bool is_ahead(const struct store_rows *rows, struct slice key)
{
    return rows->more && key_compare(rows->key, key) <= 0 && key_compare(key, rows->last) <= 0;
}

int store_tree_seek(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                    struct slice key, struct slice *found, struct slice *value, struct fault *fault)
{
    const bool in_order = table == TABLE_LEDGER && follows(t, key);
    int rc = bind_cursor(s, table, t);

    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    if (!is_ahead(&t->rows, key) && (rc = find_record(s, table, t, key, in_order, fault)) != 1) {
        return rc;
    }
    if (store_rows_seek(s, table, &t->rows, key, fault) != 0) {
        return -1;
    }
    *found = t->rows.key;
    *value = t->rows.value;
    return 1;
}

/* As a search for the first key from this one on: a key that is not there is proven so in the same
 * descent. */
int store_tree_get(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                   struct slice key, struct slice *value, struct fault *fault)
{
    struct slice found, next;
    int rc = store_tree_seek(s, table, t, key, &found, &next, fault);

    if (rc == 1 && !slice_equal(found, key)) {
        return 0; /* and *value stays as it was: the neighbour's is nobody's to see */
    }
    if (rc == 1) {
        *value = next;
    }
    return rc;
}

/* What only grows at its end. Appending fills its pages to the last byte, and LMDB refuses a record
 * that is not above all others. */
static bool is_appended(enum store_table table, size_t nth_of_commit)
{
    return store_table_is(table, STORE_APPENDED) || (table == TABLE_SEEN && nth_of_commit > 0);
}

/* With one cursor, which looks for the next key on the page where it is before it goes down the
 * tree again: the keys are in order. */
int store_tree_put(struct store_lmdb *s, MDB_txn *txn, const struct store_write *writes, size_t n,
                   struct fault *fault)
{
    enum store_table table = writes[0].table;
    struct store_out out;
    size_t i;
    int rc = store_out_open(&out, s, txn, s->trees[table].dbi, table, 0);

    for (i = 0; rc == 0 && i < n; i++) {
        store_lmdb_prefetch(writes + i, n - i);
        rc = store_out_put(&out, writes[i].key, writes[i].value,
                           is_appended(table, i) ? MDB_APPEND : 0);
    }
    rc = rc == 0 ? store_out_flush(&out) : rc;
    store_out_close(&out);
    return rc == 0 ? 0 : store_lmdb_fault(s, store_lmdb_names[table], rc, fault);
}
