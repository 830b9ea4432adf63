/* One of LMDB's trees: reading and writing its records.
 *
 * Nothing is believed that is read: a record is whole or damage, and that a key is not there is
 * proven by its neighbours, which are whole and on both sides of it. Where records are numbered,
 * the neighbours must also follow each other: a page that hides what is between them is noticed. */
#include "statemachine/store/changes.h"
#include "statemachine/store/lmdb/store_lmdb.h"

int store_tree_bind(struct store_lmdb *s, struct store_tree *t)
{
    int rc = 0;

    if (t->cursor == NULL) {
        rc = mdb_cursor_open(s->read, t->dbi, &t->cursor);
    } else if (t->stale) {
        rc = mdb_cursor_renew(s->read, t->cursor);
    }
    t->stale = false;
    return rc;
}

int store_tree_take(struct store_lmdb *s, enum store_table table, struct store_tree *t, MDB_val key,
                    MDB_val stored, struct slice *value, struct fault *fault)
{
    if (store_lmdb_take(s, table, t->run, key, stored, value, fault) != 0) {
        return -1;
    }
    return t->counted == 0 ? 0 : store_lmdb_take_nth(s, table, value, &t->nth, fault);
}

/* What stands before the place where `key` belongs must be whole and lower; and of numbered ones
 * the one before `nth`, which stands behind it. */
static int check_before(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                        struct slice key, MDB_cursor_op op, uint64_t nth, struct fault *fault)
{
    struct slice value;
    MDB_val k, v;
    int rc = mdb_cursor_get(t->cursor, &k, &v, op);

    if (rc == MDB_NOTFOUND) {
        return nth == 0 ? 0 : store_lmdb_damaged_table(s, table, "a record is missing", fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    if (store_tree_take(s, table, t, k, v, &value, fault) != 0) {
        return -1;
    }
    if (key_compare(store_lmdb_slice(k), key) >= 0) {
        return store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    return t->counted == 0 || t->nth + 1 == nth
               ? 0
               : store_lmdb_damaged_table(s, table, "a record is missing", fault);
}

/* The ledger is mostly read in order. True if the cursor's next record has `key`, so that no search
 * is needed. */
static bool step_to(struct store_tree *t, struct slice key, MDB_val *found, MDB_val *value)
{
    uint64_t previous = t->last_seq, seq;

    if (key.len != sizeof seq) {
        return false;
    }
    memcpy(&seq, key.base, sizeof seq);
    t->last_seq = be64toh(seq);
    if (t->last_seq != previous + 1 || mdb_cursor_get(t->cursor, found, value, MDB_NEXT) != 0) {
        return false;
    }
    read_ahead(&t->ahead, found->mv_data);
    return slice_equal(store_lmdb_slice(*found), key);
}

int store_tree_seek(struct store_lmdb *s, enum store_table table, struct store_tree *t,
                    struct slice key, struct slice *found, struct slice *value, struct fault *fault)
{
    MDB_val k, v;
    uint64_t nth;
    int rc = store_tree_bind(s, t);

    if (rc == 0 && !(table == TABLE_LEDGER && step_to(t, key, &k, &v))) {
        k = store_lmdb_val(key);
        /* LMDB knows no empty key: the first of all is asked for by another name. */
        rc = mdb_cursor_get(t->cursor, &k, &v, key.len == 0 ? MDB_FIRST : MDB_SET_RANGE);
    }
    if (rc == MDB_NOTFOUND) {
        return check_before(s, table, t, key, MDB_LAST, t->counted, fault);
    }
    if (rc != 0) {
        return store_lmdb_fault(s, "search", rc, fault);
    }
    if (store_tree_take(s, table, t, k, v, value, fault) != 0) {
        return -1;
    }
    *found = store_lmdb_slice(k);
    rc = key_compare(*found, key);
    if (rc < 0) {
        return store_lmdb_damaged_table(s, table, "its keys are not in order", fault);
    }
    if (rc == 0) {
        return 1;
    }
    nth = t->nth;
    if (check_before(s, table, t, key, MDB_PREV, nth, fault) != 0) {
        return -1;
    }
    t->nth = nth;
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
    MDB_cursor *cursor;
    size_t i;
    int rc = mdb_cursor_open(txn, s->trees[table].dbi, &cursor);

    if (rc != 0) {
        return store_lmdb_fault(s, store_lmdb_names[table], rc, fault);
    }
    for (i = 0; rc == 0 && i < n; i++) {
        store_lmdb_prefetch(writes + i, n - i);
        rc = store_lmdb_put(cursor, table, 0, writes[i].key, writes[i].value,
                            is_appended(table, i) ? MDB_APPEND : 0);
    }
    mdb_cursor_close(cursor);
    return rc == 0 ? 0 : store_lmdb_fault(s, store_lmdb_names[table], rc, fault);
}
